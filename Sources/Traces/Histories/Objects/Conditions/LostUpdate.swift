/// Two successful updates with the same condition, although the first one must have made that condition false for good.
///
/// Neither order of the two is possible, so a lost update violates sequential consistency as well as linearizability.
struct LostUpdate {
  let first: Int
  let second: Int
  /// What both updates expected, such as "version 3".
  let condition: String
  /// The operations that show where the expected version or value comes from.
  var sources: [Int] = []

  /// Finds the first two updates that make the same claim.
  ///
  /// - Parameter updates: Successful updates, each with a condition that can be true only until the key next changes.
  static func firstPair<Update, Claim: Hashable>(among updates: some Sequence<(Update, Claim)>) -> (Update, Update)? {
    var earlier: [Claim: Update] = [:]
    for (update, claim) in updates {
      if let first = earlier.updateValue(update, forKey: claim) { return (first, update) }
    }
    return nil
  }

  func violation(in history: RecordedHistory) -> Violation {
    var violation = Violation(
      core: Set(sources + [first, second]).sorted(),
      summary: "\(history.label(first)) and \(history.label(second)) both succeeded, and both expected \(condition). "
        + "Whichever came second should have been refused, but overwrote the other")
    violation.anomaly = "lost update"
    return violation
  }
}

extension LostUpdate {
  init(_ one: KeyHistory.Entry, _ other: KeyHistory.Entry, in key: KeyHistory, _ history: RecordedHistory) {
    first = Int(min(one.index, other.index))
    second = Int(max(one.index, other.index))
    let source: KeyHistory.Entry?
    if let version = one.request.expectedVersion {
      let name = key.rules.kind == .opaque ? history.versions?.names[Int32(version)] : nil
      condition = VersionCondition.version(name ?? String(version)).text
      source = key.source(ofVersion: version, before: one)
    } else {
      let value = one.request.expected
      condition = value == key.rules.absent ? "the key to be absent" : "the value \(history.names[value])"
      source = value == key.rules.absent ? nil : key.entries.last { $0.request.written == value }
    }
    sources = source.map { [Int($0.index)] + ($0.evidence < 0 ? [] : [Int($0.evidence)]) } ?? []
  }

  /// Finds a lost update without a search, in linear time.
  init?(in objects: ObjectHistory) {
    let history = objects.history
    if let store = history.object as? EtcdStore {
      guard let found = store.lostUpdate(in: objects) else { return nil }
      self = found
      return
    }

    guard objects.hasConditionalKeys, objects.type != .register else { return nil }
    for part in objects.parts() {
      var key = KeyHistory(part, of: objects)
      guard let (one, other) = Self.firstPair(among: key.claims()) else { continue }
      key.resolve()
      self.init(key.entries[one], key.entries[other], in: key, history)
      return
    }
    return nil
  }
}

extension KeyHistory {
  fileprivate enum Claim: Hashable {
    case version(Int)
    case value(Int32)
  }

  /// The places of the successful updates whose conditions the key can meet only once.
  ///
  /// A number does not come back unless counters restart. A value or its token does not unless it is written twice.
  fileprivate func claims() -> [(Int, Claim)] {
    let writers = writers()
    let hasUniqueValues = writers.allSatisfy { $1 != Self.severalWriters || $0 == rules.absent }
    func isUnique(_ value: Int32) -> Bool { value != Names.unknown && writers[value] != Self.severalWriters }

    return entries.indices.compactMap { place in
      let request = entries[place].request
      guard entries[place].interval.isRequired, !request.isReadOnly else { return nil }
      guard let version = request.expectedVersion else {
        return isUnique(request.expected) ? (place, .value(request.expected)) : nil
      }
      let isOnce = rules.kind == .opaque ? hasUniqueValues || isUnique(request.owner) : !mayRestart
      return isOnce ? (place, .version(version)) : nil
    }
  }
}
