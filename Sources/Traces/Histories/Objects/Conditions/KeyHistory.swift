/// The operations on one key of a store with conditional updates, or an excerpt of them.
struct KeyHistory {
  struct Entry {
    /// The operation's index in the history.
    var index: Int32
    var request: KeyRequest
    var interval: Interval
    /// The operation whose reply has added to what is known about this one, or -1.
    var evidence: Int32 = -1
    /// When the last operation began that found the value which this one wrote.
    var lastUse: Int64 = .min
  }

  /// The operations, in the order in which they began.
  var entries: [Entry] = []
  var initial: KeyState = KeyState(value: Names.none)
  let rules: KeyRules
  /// Whether a version that the key once had can come back with another value.
  private(set) var mayRestart: Bool = false

  init(_ part: ObjectPart, of objects: ObjectHistory) {
    rules = KeyRules(objects.history)
    entries.reserveCapacity(part.intervals.count)
    for (index, interval) in zip(part.historyIndices, part.intervals) {
      guard let request = request(of: objects.operations[Int(index)], objects.history.versions),
        interval.isRequired || !request.isReadOnly
      else { continue }
      entries.append(Entry(index: index, request: request, interval: interval))
    }
    entries.sort { $0.interval.begin < $1.interval.begin }
    mayRestart = rules.kind == .counter && entries.contains { $0.request.written == rules.absent }
    if objects.history.versions?.reading.kind == .opaque { findOwners() }
  }

  /// Returns nil for an operation that claims nothing and changes nothing.
  private func request(of operation: RecordedHistory.Operation, _ versions: RecordedVersions?) -> KeyRequest? {
    var request = KeyRequest()
    let isKnown = operation.span.outcome == .ok
    let version = isKnown && operation.version >= 0 ? versions?.number(operation.version) : nil
    guard let written = operation.call.writtenValue else {
      request.expected = operation.result
      if operation.result != rules.absent { request.condition = version.map { .version($0) } }
      return request
    }

    if case .compareAndSet(let expected, _) = operation.call { request.expected = expected }
    if let versions { request.condition = versions.condition(of: operation)?.map(versions.number) }
    if request.condition == .absent, request.expected == Names.unknown {
      request.condition = nil
      request.expected = rules.absent
    }
    let isConditional = request.condition != nil || request.expected != Names.unknown

    if operation.answer == 0 {
      if isConditional {
        request.isRefused = true
      } else {
        guard !operation.isRefused else { return nil }
        // A plain delete has found nothing to remove.
        request.expected = written
      }
      return request
    }
    if operation.answer == 1, !isConditional { request.condition = .present }
    request.written = written
    if written != rules.absent { request.version = version }
    return request
  }

  /// Finds the value that each opaque token stands for: the first one that a reply shows with it.
  private mutating func findOwners() {
    var owners: [Int: Int32] = [:]
    var uses: [Int: Int] = [:]
    for place in entries.indices {
      let request = entries[place].request
      guard let token = request.isReadOnly && !request.isRefused ? request.expectedVersion : request.version else {
        continue
      }
      let value = request.isReadOnly ? request.expected : request.written
      let owner = owners[token] ?? value
      owners[token] = owner
      if !request.isReadOnly { entries[place].request.reusesToken = owner != value }
    }

    for place in entries.indices {
      guard let token = entries[place].request.expectedVersion else { continue }
      if let owner = owners[token] {
        entries[place].request.owner = owner
      } else if !entries[place].request.isRefused {
        uses[token, default: 0] += 1
      }
    }
    for place in entries.indices where !uses.isEmpty && !entries[place].request.isRefused {
      guard let token = entries[place].request.expectedVersion else { continue }
      entries[place].request.sharesUnseenToken = uses[token, default: 0] > 1
    }
  }

  /// The marks in ``writers()`` for values that do not have exactly one writer.
  static let initialWriter: Int = -1
  static let severalWriters: Int = -2

  /// For each value, the place in `entries` of the only operation that may have written it.
  func writers() -> [Int32: Int] {
    var writers: [Int32: Int] = [initial.value: Self.initialWriter]
    for (place, entry) in entries.enumerated() where !entry.request.isReadOnly {
      let value = entry.request.written
      if writers.updateValue(place, forKey: value) != nil { writers[value] = Self.severalWriters }
    }
    return writers
  }

  /// Whether no value is written twice, except that the key may be deleted many times.
  var hasUniqueValues: Bool { writers().allSatisfy { $1 != Self.severalWriters || $0 == rules.absent } }

  /// Adds to each put what the first operation that found its value has shown.
  ///
  /// This relies on the put being the only writer of that value. The put has then taken effect, even if its outcome
  /// is unknown, has done so before that operation ended, and has created the version which that operation found.
  mutating func resolve() {
    let writers = writers()
    var firsts = [Int32](repeating: -1, count: entries.count)
    for place in entries.indices where entries[place].interval.isRequired && !entries[place].request.isRefused {
      let interval = entries[place].interval
      guard let writer = writers[entries[place].request.observed], writer >= 0,
        entries[writer].interval.begin <= interval.end
      else { continue }
      entries[writer].lastUse = max(entries[writer].lastUse, interval.begin)
      if firsts[writer] < 0 || interval.end < entries[Int(firsts[writer])].interval.end {
        firsts[writer] = Int32(place)
      }
    }

    for writer in entries.indices where firsts[writer] >= 0 {
      let first = entries[Int(firsts[writer])]
      if first.interval.end < entries[writer].interval.end {
        entries[writer].interval.end = first.interval.end
        entries[writer].interval.isRequired = true
        entries[writer].evidence = first.index
      }
      if entries[writer].request.version == nil, entries[writer].request.written != rules.absent,
        let version = first.request.expectedVersion
      {
        entries[writer].request.version = version
        entries[writer].evidence = first.index
      }
    }
  }

  /// The operations between two moments, starting from an unknown state. If they are not linearizable, neither is the
  /// whole history.
  ///
  /// An operation that crosses either moment may have taken effect outside, so it becomes optional.
  func excerpt(from start: Int64, to end: Int64) -> KeyHistory {
    var excerpt = self
    excerpt.entries = []
    for var entry in entries.prefix(while: { $0.interval.begin <= end }) {
      if entry.interval.begin < start { excerpt.initial.value = Names.unknown }
      guard entry.interval.end >= start else {
        // Unless it can restart, a number never falls below one that the key has had.
        if rules.kind != .opaque, !mayRestart, entry.interval.isRequired, !entry.request.isRefused,
          let version = entry.request.version ?? entry.request.expectedVersion
        {
          excerpt.initial.version = max(excerpt.initial.version, version)
        }
        continue
      }
      if entry.interval.begin < start || entry.interval.end > end {
        if entry.request.isReadOnly { continue }
        entry.interval.isRequired = false
      }
      excerpt.entries.append(entry)
    }
    return excerpt
  }

  /// A copy in which only some operations are required. The other updates may or may not have happened.
  func requiring(_ places: Set<Int>) -> KeyHistory {
    var copy = self
    copy.entries = []
    for (place, var entry) in entries.enumerated() where places.contains(place) || !entry.request.isReadOnly {
      entry.interval.isRequired = places.contains(place)
      copy.entries.append(entry)
    }
    return copy
  }

  /// A copy in which all values that no operation asks about are the same value.
  ///
  /// This relies on values mattering only where a request names them. An unseen token can stand for any value, so
  /// the values are kept if several operations share one.
  var withoutUnnoticedValues: KeyHistory {
    guard !entries.contains(where: \.request.sharesUnseenToken) else { return self }
    var noticed: Set<Int32> = [rules.absent, Names.unknown]
    for entry in entries {
      noticed.insert(entry.request.expected)
      if entry.request.owner != entry.request.expected { noticed.insert(entry.request.owner) }
    }
    var copy = self
    for place in entries.indices where !noticed.contains(entries[place].request.written) {
      copy.entries[place].request.written = Self.unnoticedValue
    }
    return copy
  }

  static let unnoticedValue: Int32 = .max
}
