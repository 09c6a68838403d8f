import DistCheckCore

extension Checker {
  /// Looks for the smallest numbers of faults that break a property.
  ///
  /// Searches with no fault, then with one of each kind that there would have been, and so on. What breaks with some faults
  /// breaks with more, so these are left out; and a kind of which there would have been no more is not tried again. Each search is a
  /// whole one, so each verdict is exact, and each counterexample is shortest for its numbers.
  ///
  /// `Sometimes` properties are left out: fewer faults can only take witnesses away.
  ///
  /// - Parameters:
  ///   - limit: How many faults there are at most, all kinds together.
  ///   - budget: How many of each kind.
  /// - Returns: The first result that is violated, else the last; with `faults`.
  public func checkWithFewestFaults(limit: Int, within budget: FaultBudget = .unlimited) -> CheckResult {
    let start = ContinuousClock.now
    let kinds = system.faultKinds
    var plain = system
    plain.properties.removeAll { if case .sometimes = $0.predicate { true } else { false } }
    var (found, front): (CheckResult?, [[Int]]) = (nil, [])
    var last: CheckResult?
    var isLimited = false
    var occurring = Set<Int>()
    var next: [[Int]] = [kinds.map { _ in 0 }]
    for total in 0...limit {
      var following: [[Int]] = []
      for counts in next where !front.contains(where: { zip($0, counts).allSatisfy { $0 <= $1 } }) {
        var checker = self
        checker.system = plain.withFaults(
          FaultBudget(limits: Dictionary(zip(kinds, counts)) { $1 }, others: 0, total: .max))
        checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - (ContinuousClock.now - start)) }
        let result = checker.check()
        switch result.verdict {
        case .violated, .specificationError:
          front.append(counts)
          found = found ?? result
        case .inconclusive:
          return finished(found ?? result, front, kinds, limit: limit, isLimited: true, occurring, start)
        case .holds:
          last = result
          for kind in checker.system.faultLimits?.refusedKinds ?? [] {
            guard let kindIndex = kinds.firstIndex(of: kind), budget.limit(of: kind) > 0 else { continue }
            occurring.insert(kindIndex)
            guard total < limit, counts[kindIndex] < budget.limit(of: kind) else {
              isLimited = true
              continue
            }
            var more = counts
            more[kindIndex] += 1
            if !following.contains(more) { following.append(more) }
          }
        }
      }
      next = following
      if next.isEmpty { break }
    }
    guard let result = found ?? last else { return check() }
    return finished(result, front, kinds, limit: limit, isLimited: isLimited, occurring, start)
  }

  private func finished(
    _ result: CheckResult, _ front: [[Int]], _ kinds: [FaultKind], limit: Int, isLimited: Bool,
    _ occurring: Set<Int>, _ start: ContinuousClock.Instant
  ) -> CheckResult {
    var result = result
    result.elapsed = ContinuousClock.now - start
    result.faults = FaultFindings(
      budget: isLimited ? .atMost(limit) : .unlimited, isLimited: isLimited,
      fewest: front.map { counts in FaultCount(zip(kinds, counts).map { ($0, $1) }) },
      occurring: occurring.union(front.flatMap { counts in counts.indices.filter { counts[$0] > 0 } })
        .sorted().map { kinds[$0] })
    return result
  }
}
