import DistCheckHistories
import TestSupport

/// A random history of a store with versions, and a brute-force checker that shares no code with distcheck's.
struct VersionedSample {
  enum Condition: Equatable { case none, absent, present, version(Int), value(Int) }
  enum Outcome { case ok, refused, unknown }

  struct Operation {
    var process: Int
    var key: Int
    var isRead: Bool
    /// The value that is written or read. Nil for a delete, and for a missing key.
    var value: Int?
    var condition: Condition = .none
    /// The version in the reply, if it has one.
    var version: Int?
    var outcome: Outcome = .ok
    var begin: Int = 0
    var end: Int = 0
  }

  private struct Key: Hashable {
    var value: Int?
    var version: Int = -20
    /// The value that each opaque token stands for.
    var tokens: [Int: Int] = [:]

    func meets(_ condition: Condition) -> Bool {
      switch condition {
      case .none: true
      case .absent: value == nil
      case .present: value != nil
      case .version(let expected): value != nil && version == expected
      case .value(let expected): value == expected
      }
    }
  }

  let kind: String
  var operations: [Operation] = []

  /// Runs clients against a correct store. With `faults`, that many replies or conditions are then changed.
  init(kind: String, count: Int, faults: Int, seed: Int) {
    self.kind = kind
    var random = SplitMix64(seed: seed)
    func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }
    let keyCount = chance(25) ? 2 : 1
    let isUnique = chance(60)
    let shown = chance(50) ? 100 : 50
    let lost = chance(50) ? 35 : 10
    let deletes = chance(50) ? 20 : 0
    var keys = [Key](repeating: Key(version: 0), count: keyCount)
    var clients = (0..<3).map { (process: $0, free: 0) }

    for step in 0..<count {
      let key = Int.random(in: 0..<keyCount, using: &random)
      // The operation takes effect at the time 100 * (step + 1).
      let now = 100 * (step + 1)
      let client = clients.indices.filter { clients[$0].free < now }.randomElement(using: &random) ?? clients.count
      if client == clients.count { clients.append((1000 + client, 0)) }
      var operation = Operation(process: clients[client].process, key: key, isRead: chance(35))
      operation.begin = max(clients[client].free + 1, now - Int.random(in: 1..<200, using: &random))
      operation.end = now + Int.random(in: 1..<200, using: &random)
      clients[client].free = operation.end

      var hasEffect = !operation.isRead
      if !operation.isRead {
        operation.value = chance(deletes) ? nil : isUnique ? step + 1 : .random(in: 1...2, using: &random)
        let recent = max(1, keys[key].version - (chance(70) ? 0 : 1))
        let rare: [Condition] = [.absent, .absent, .present, .value(keys[key].value ?? 1)]
        operation.condition = chance(30) ? .none : chance(75) ? .version(recent) : rare.randomElement(using: &random)!
        hasEffect = keys[key].meets(operation.condition)
        operation.outcome = hasEffect ? .ok : .refused
        if chance(lost) {
          operation.outcome = .unknown
          hasEffect = hasEffect && chance(70)
          clients[client].process = 10 + step
        }
      }

      if hasEffect {
        let restarts = kind == "counter" && keys[key].value == nil
        if let value = operation.value {
          let next = keys[key].version + (kind == "increasing" ? .random(in: 1...2, using: &random) : 1)
          keys[key].version = restarts ? 1 : kind == "opaque" && seed % 2 == 0 ? value : next
        }
        keys[key].value = operation.value
      }
      if operation.isRead { operation.value = keys[key].value }
      if operation.outcome == .ok, operation.value != nil, chance(shown) { operation.version = keys[key].version }
      operations.append(operation)
    }

    for _ in 0..<faults { damage(using: &random) }
  }

  private mutating func damage(using random: inout SplitMix64) {
    let lastRead = Bool.random(using: &random) ? operations.lastIndex(where: \.isRead) : nil
    let index = lastRead ?? operations.indices.randomElement(using: &random)!
    let other = operations[...index].randomElement(using: &random)!
    var operation = operations[index]
    switch Int.random(in: 0..<4, using: &random) {
    case 0 where operation.version != nil: operation.version = max(1, operation.version! + (index % 2 == 0 ? 1 : -1))
    case _ where operation.isRead:
      operation.value = other.value
      operation.version = other.version
    case 1 where operation.condition != .none:
      operation.outcome = operation.outcome == .ok ? .refused : .ok
      operation.version = nil
    default:
      let seen = other.version.map(Condition.version) ?? .absent
      operation.condition = other.condition == .none ? seen : other.condition
    }
    operations[index] = operation
  }

  var text: String {
    var events: [(time: Int, line: String)] = []
    for operation in operations {
      let function = operation.isRead ? "get" : operation.value == nil ? "delete" : "put"
      func line(_ type: String, _ rest: String) -> String {
        #"{"process": \#(operation.process), "type": "\#(type)", "f": "\#(function)", "key": \#(operation.key), \#(rest)}"#
      }
      let value = #""value": \#(operation.value.map(String.init) ?? "null")"#
      let condition =
        switch operation.condition {
        case .none: ""
        case .absent: #", "if-absent": true"#
        case .present: #", "if-version": "*""#
        case .version(let version): #", "if-version": \#(version)"#
        case .value(let value): #", "if-value": \#(value)"#
        }
      events.append((2 * operation.begin, line("invoke", operation.isRead ? #""value": null"# : value + condition)))

      let completion =
        switch operation.outcome {
        case .ok: line("ok", value + (operation.version.map { #", "version": \#($0)"# } ?? ""))
        case .refused where operation.end % 2 == 0: line("ok", #""value": false"#)
        case .refused: line("fail", #""error": "PreconditionFailed""#)
        case .unknown: line("info", value)
        }
      events.append((2 * operation.end + 1, completion))
    }
    return events.sorted { $0.time < $1.time }.map(\.line).joined(separator: "\n")
  }

  func history() throws -> RecordedHistory {
    var options = ReadingOptions(type: .versioned)
    _ = options.versions.add(kind)
    return try RecordedHistory(parsing: text, options: options)
  }

  // MARK: Brute force

  /// Tries every order of the operations, with every version that the store could have chosen.
  func isPossible(inRealTime: Bool) -> Bool {
    var failed: Set<[AnyHashable]> = []
    func explains(_ left: [Int], _ keys: [Key]) -> Bool {
      if left.allSatisfy({ operations[$0].outcome == .unknown }) { return true }
      guard failed.insert([left, keys]).inserted else { return false }
      return left.contains { index in
        let operation = operations[index]
        let mustWait = left.map { operations[$0] }.contains {
          $0.outcome != .unknown && $0.end < operation.begin && (inRealTime || $0.process == operation.process)
        }
        return !mustWait
          && results(of: operation, on: keys[operation.key]).contains { key in
            var next = keys
            next[operation.key] = key
            return explains(left.filter { $0 != index }, next)
          }
      }
    }
    return explains(Array(operations.indices), [Key(), Key()])
  }

  private func results(of operation: Operation, on key: Key) -> [Key] {
    if operation.isRead {
      return key.value == operation.value && operation.version ?? key.version == key.version ? [key] : []
    }
    guard key.meets(operation.condition) else { return operation.outcome == .refused ? [key] : [] }
    guard operation.outcome != .refused else { return [] }
    guard let value = operation.value else { return [Key(value: nil, version: key.version, tokens: key.tokens)] }

    // The history mentions only the versions from 1 to `highest`. Those outside leave room for all its puts.
    let highest = operations.map {
      if case .version(let old) = $0.condition { max(old, $0.version ?? 0) } else { $0.version ?? 0 }
    }.max()!
    let choices: [Int] =
      switch kind {
      case "counter": key.value == nil ? Array(-operations.count...highest + 1) : [key.version + 1]
      case "increasing": [key.version + 1] + (0...highest + 1).filter { $0 > key.version + 1 }
      default: (0...highest).filter { $0 == 0 || key.tokens[$0] ?? value == value }
      }
    return choices.filter { operation.version ?? $0 == $0 }.map { version in
      var next = Key(value: value, version: version, tokens: key.tokens)
      if kind == "opaque", version > 0 { next.tokens[version] = value }
      return next
    }
  }
}
