/// Works out from a history how its store chooses versions, and what placeholders such as 0 mean in conditions.
///
/// The strictest interpretation that fits the file is checked first. The others are kept as alternatives, so a wrong
/// guess can make a violation inconclusive, but cannot invent one.
struct VersionInference {
  private typealias Meaning = VersionOptions.Meaning

  /// The texts that clients write in a condition when they have no version to give.
  private static let placeholders: [String] = ["0", "-1", "", "null"]

  private let operations: [RecordedHistory.Operation]
  private let names: Names
  private let options: VersionOptions
  /// Whether all keys are missing at first, so that the history has all their puts.
  private let startsEmpty: Bool
  private let numbers: [Int?]
  /// For each version, whether the store returned it for a key that exists.
  private var isLive: [Bool]

  init(_ operations: [RecordedHistory.Operation], names: Names, options: VersionOptions, startsEmpty: Bool) {
    self.startsEmpty = startsEmpty
    self.operations = operations
    self.names = names
    self.options = options
    numbers = (0..<Int32(names.count)).map { id in
      Int(names[id]).flatMap { $0.magnitude < KeyState.far / 2 ? $0 : nil }
    }
    isLive = [Bool](repeating: false, count: names.count)
    for operation in operations {
      if let id = operation.liveVersion { isLive[Int(id)] = true }
    }
  }

  /// Returns nil if the user has asked for numbers, but some version is not an integer.
  func versions() -> RecordedVersions? {
    var choices: [(id: Int32, meanings: [Meaning])] = []
    let words = (0..<Int32(names.count)).filter { !isLive[Int($0)] && numbers[Int($0)] == nil }.map { names[$0] }
      .filter { OutcomeWords.isPlaceholder($0) || OutcomeWords.maySayNothing($0) }
    for text in Set(Self.placeholders + words).union(options.meanings.keys).sorted() {
      guard let id = names.existingNumber(of: text), operations.contains(where: { $0.condition == .version(id) }) else {
        continue
      }
      choices.append((id, options.meanings[text].map { [$0] } ?? meanings(ofPlaceholder: id)))
    }

    let placeholders = Set(choices.filter { $0.meanings != [.version] }.map(\.id))
    let areNumbers = operations.allSatisfy { operation in
      if let id = operation.liveVersion, numbers[Int(id)] == nil { return false }
      guard case .version(let id) = operation.condition else { return true }
      return numbers[Int(id)] != nil || placeholders.contains(id)
    }
    guard areNumbers || options.kind ?? .opaque == .opaque else { return nil }

    var readings = (options.kind.map { [$0] } ?? (areNumbers ? kindsOfNumbers : [.opaque])).map {
      RecordedVersions.Reading(kind: $0)
    }
    for (id, meanings) in choices {
      readings = meanings.flatMap { meaning in
        readings.map { .init(kind: $0.kind, meanings: $0.meanings.merging([id: meaning]) { $1 }) }
      }
    }
    return RecordedVersions(
      names: names, numbers: numbers.map { $0 ?? 0 }, reading: readings[0], alternatives: Array(readings.dropFirst()))
  }

  /// The possible meanings of a placeholder, the most likely first.
  private func meanings(ofPlaceholder id: Int32) -> [Meaning] {
    guard !isLive[Int(id)] else { return [.version] }
    var isRefused = false
    // Whether every client that uses the placeholder has just found the key missing.
    var followsMisses = true
    var misses: Set<KeyedValue> = []
    for operation in operations {
      let session = KeyedValue(operation.key, operation.span.process)
      if operation.condition == .version(id) {
        isRefused = isRefused || operation.answer == 0
        followsMisses = followsMisses && misses.contains(session)
      } else if operation.span.outcome == .ok, operation.answer != 0 {
        if operation.leavesKeyMissing { misses.insert(session) } else { misses.remove(session) }
      }
    }

    if followsMisses { return [.absent] }
    // In etcd and Consul, 0 is the version of a missing key. In ZooKeeper it is the first version, and Go writes it
    // for a field that is not set.
    if names[id] == "0" {
      let hasOtherWay = operations.contains { $0.condition == .absent }
      return (hasOtherWay ? [.version, .absent] : [.absent, .version]) + (isRefused ? [] : [.any])
    }
    return isRefused ? [.absent] : [.any]
  }

  /// The possible kinds of versions that are all integers, the strictest first.
  private var kindsOfNumbers: [VersionOptions.Kind] {
    var keys: [Int32: (least: Int, most: Int, puts: Int)] = [:]
    var firstKeys = [Int32?](repeating: nil, count: names.count)
    var isShared = false
    var steps = (all: 0, odd: 0)
    for operation in operations where operation.span.outcome != .failed && operation.answer != 0 {
      var key = keys[operation.key] ?? (startsEmpty ? 1 : .max, .min, 0)
      if operation.call != .read, !operation.deletes { key.puts += 1 }
      var ids = [operation.liveVersion, nil]
      if case .version(let id) = operation.condition, operation.span.outcome == .ok { ids[1] = id }
      if let new = ids[0].flatMap({ numbers[Int($0)] }), let old = ids[1].flatMap({ numbers[Int($0)] }), old > 0 {
        steps.all += 1
        if new != old + 1 { steps.odd += 1 }
      }
      for case let id? in ids {
        // Numbers below 1 may be placeholders.
        guard let number = numbers[Int(id)], number > 0 || isLive[Int(id)] else { continue }
        key.least = min(key.least, number)
        key.most = max(key.most, number)
        isShared = isShared || firstKeys[Int(id)] ?? operation.key != operation.key
        firstKeys[Int(id)] = operation.key
      }
      keys[operation.key] = key
    }

    // Counters start at 0 or 1, and rise by 1 with each put, unless they skip a few numbers by mistake. Keys that never have the same
    // version draw from one sequence, as etcd's do.
    let known = keys.values.filter { $0.least <= $0.most }
    let rise = known.reduce(0.0) { $0 + Double($1.most - $1.least) }
    let puts = known.reduce(0.0) { $0 + Double(max(0, $1.puts - 1)) }
    let mayBeHashes = mayBeHashes
    let mayRestart = operations.contains(where: \.deletes)
    if rise <= 1.1 * puts, 10 * steps.odd <= steps.all, isShared || known.count < 2 { return [.counter, .increasing] }
    return [.increasing] + (mayRestart && (rise <= 1.1 * puts || isShared || mayBeHashes) ? [.counter] : [])
      + (mayBeHashes ? [.opaque] : [])
  }

  /// Whether the numbers may have no order. A client would then see them fall about as often as rise.
  private var mayBeHashes: Bool {
    var latest: [KeyedValue: Int] = [:]
    var changes = 0
    var falls = 0
    for operation in operations {
      guard let number = operation.liveVersion.flatMap({ numbers[Int($0)] }),
        let old = latest.updateValue(number, forKey: KeyedValue(operation.key, operation.span.process))
      else { continue }
      if number != old { changes += 1 }
      if number < old { falls += 1 }
    }
    return changes < 30 || 10 * falls > changes
  }
}

extension RecordedHistory.Operation {
  /// Whether the operation removes its key. This is valid until an initial value has been applied.
  var deletes: Bool { call.writtenValue == Names.none }

  var leavesKeyMissing: Bool { call == .read ? result == Names.none : deletes }

  /// The version that the store returned, unless the key was missing afterwards.
  fileprivate var liveVersion: Int32? {
    version >= 0 && span.outcome == .ok && answer != 0 && !leavesKeyMissing ? version : nil
  }
}
