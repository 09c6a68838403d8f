/// Reduces a conflict among conditional updates to a small counterexample.
struct ConditionalExplainer {
  let history: RecordedHistory
  /// The whole history of the key.
  let key: KeyHistory
  let conflict: ConditionalCheck.Conflict

  private static let maxVisits: Int = 20_000
  /// A longer excerpt is not reduced. The report shows only its end.
  private static let maxOperations: Int = 2_500

  private var excerpt: KeyHistory { conflict.excerpt }

  /// A minimal set of places in the excerpt that cannot be linearized, even if all other updates are optional.
  func core(isStopped: () -> Bool) -> (places: [Int], caveat: String) {
    let required = excerpt.entries.indices.filter { excerpt.entries[$0].interval.isRequired }
    guard required.count <= Self.maxOperations else {
      return (required.suffix(12), "; the conflict is too long to show more than its end")
    }
    let least = LeastCore(of: required, isStopped: isStopped) { isImpossible(excerpt.requiring(Set($0)), isStopped) }
    return (least.core, least.caveat)
  }

  func violation(isStopped: () -> Bool) -> Violation {
    let (places, caveat) = core(isStopped: isStopped)
    let culprit = places.max { excerpt.entries[$0].interval.end < excerpt.entries[$1].interval.end }
      .flatMap { last in ([last] + places.reversed()).first { hasWrongCondition($0, among: places, isStopped) } }
    if let culprit, let lost = lostUpdate(with: excerpt.entries[culprit], isStopped) {
      return lost.violation(in: history)
    }

    var summary = "no order that respects real time explains these results"
    if let entry = culprit.map({ excerpt.entries[$0] }) {
      summary +=
        "; \(history.label(Int(entry.index))) "
        + (entry.request.isRefused
          ? "was refused, although its condition was true" : "succeeded, although its condition was false")
    }
    let entries = places.map { excerpt.entries[$0] }
    let shown =
      entries.map(\.index) + (entries + entries.suffix(20).flatMap(sources)).flatMap { [$0.index, $0.evidence] }
    return Violation(core: Set(shown).subtracting([-1]).map { Int($0) }.sorted(), summary: summary + caveat)
  }

  /// Nil if the search was stopped.
  private func isImpossible(_ part: KeyHistory, _ isStopped: () -> Bool) -> Bool? {
    var search = ConditionalSearch(part, supply: conflict.supply)
    let answer = search.run(maxVisits: Self.maxVisits, isStopped: isStopped)
    return answer == .stopped ? nil : answer == .impossible
  }

  /// Whether the core would be linearizable if one update had no condition, or had not been refused.
  private func hasWrongCondition(_ place: Int, among core: [Int], _ isStopped: () -> Bool) -> Bool {
    let request = excerpt.entries[place].request
    guard !request.isRefused else { return true }
    guard !request.isReadOnly, request.expectedVersion != nil || request.expected != Names.unknown else { return false }
    var lenient = excerpt
    lenient.entries[place].request = KeyRequest(
      written: request.written, version: request.version, reusesToken: request.reusesToken)
    return isImpossible(lenient.requiring(Set(core)), isStopped) == false
  }

  /// Looks for another successful update with the same condition, such that the two alone are impossible.
  private func lostUpdate(with one: KeyHistory.Entry, _ isStopped: () -> Bool) -> LostUpdate? {
    func isSuccess(_ entry: KeyHistory.Entry) -> Bool {
      !entry.request.isReadOnly && history.span(Int(entry.index)).outcome == .ok
    }
    guard isSuccess(one),
      let other = key.entries.last(where: {
        $0.index != one.index && $0.interval.begin < one.interval.end && isSuccess($0)
          && $0.request.condition == one.request.condition && $0.request.expected == one.request.expected
      })
    else { return nil }
    let both = key.excerpt(
      from: min(one.interval.begin, other.interval.begin), to: max(one.interval.end, other.interval.end))
    let places = both.entries.indices.filter { [one.index, other.index].contains(both.entries[$0].index) }
    return isImpossible(both.requiring(Set(places)), isStopped) == true ? LostUpdate(other, one, in: key, history) : nil
  }

  /// The operations that show where the value or the versions in an operation come from.
  private func sources(of entry: KeyHistory.Entry) -> [KeyHistory.Entry] {
    let request = entry.request
    let earlier = key.entries.prefix { $0.interval.begin < entry.interval.end }.lazy.filter { $0.index != entry.index }
    var sources: [KeyHistory.Entry?] = []
    if request.expected != Names.unknown, request.expected != key.rules.absent {
      sources.append(earlier.last { $0.request.written == request.expected })
    }
    if let version = request.expectedVersion, !request.isReadOnly || request.isRefused {
      sources.append(key.source(ofVersion: version, before: entry))
    }
    // A token that stands for another value was first seen in this operation.
    let isReused =
      request.expected != Names.unknown && request.owner != Names.unknown && request.owner != request.expected
    if let token = request.reusesToken ? request.version : isReused ? request.expectedVersion : nil {
      sources.append(key.entries.first { $0.request.shows(version: token) })
    }
    return sources.compactMap { $0 }
  }
}

extension KeyRequest {
  /// Whether the operation's reply has the version.
  func shows(version shown: Int) -> Bool { (isReadOnly && !isRefused ? expectedVersion : version) == shown }
}

extension KeyHistory {
  /// The operation from which a client can have got the version in its condition, preferably the put that created it.
  func source(ofVersion version: Int, before user: Entry) -> Entry? {
    let earlier = entries.prefix { $0.interval.begin < user.interval.end }
    return earlier.last { $0.index != user.index && $0.request.version == version }
      ?? earlier.last { $0.request.shows(version: version) }
  }
}
