import DistCheckKernel

extension Checker {
  /// Looks for the smallest numbers of faults that break a property.
  ///
  /// Searches with no fault, then with one of each kind that there would have been, and so on. What breaks with some
  /// faults breaks with more, so these are left out; and a kind of which there would have been no more is not tried
  /// again. Each search is a whole one, so each verdict is exact, and each counterexample is shortest for its numbers.
  ///
  /// `Sometimes` properties are left out: fewer faults can only take witnesses away.
  ///
  /// - Parameters:
  ///   - limit: How many faults there are at most, all kinds together.
  ///   - budget: Further bounds, for example on each kind.
  /// - Returns: The first result that is violated, else the last. Its `faults` name each bound that has kept a fault
  ///   from happening.
  public func checkWithFewestFaults(limit: Int, within budget: FaultBudget = .unlimited) -> CheckResult {
    let start = ContinuousClock.now
    let kinds = system.faultKinds
    let limit = min(limit, budget.total)
    var plain = system
    plain.properties.removeAll { $0.kind == .sometimes }

    var found: CheckResult?
    var front: [[Int]] = []
    var last: CheckResult?
    var isKindLimited = false
    var isTotalLimited = false
    var occurring = Set<Int>()
    var next: [[Int]] = [kinds.map { _ in 0 }]
    search: for total in 0...limit {
      var following: [[Int]] = []
      for counts in next where !front.contains(where: { zip($0, counts).allSatisfy { $0 <= $1 } }) {
        var checker = self
        checker.seeksFewestFaults = true
        checker.system = plain.withFaults(
          FaultBudget(limits: Dictionary(zip(kinds, counts)) { $1 }, others: 0, total: .max))
        checker.bounds.timeout = bounds.timeout.map { max(.milliseconds(1), $0 - (ContinuousClock.now - start)) }
        var result = checker.check()
        switch result.verdict {
        case .violated, .specificationError:
          front.append(counts)
          found = found ?? result
        case .inconclusive:
          last = result
          isKindLimited = true
          isTotalLimited = true
          break search
        case .holds:
          // The verdict is about all searches, so it has to name a state constraint that only one of them has met.
          result.statesOutsideConstraint = max(result.statesOutsideConstraint, last?.statesOutsideConstraint ?? 0)
          if let last {
            result.facts.mayStopEverywhere = result.facts.mayStopEverywhere && last.facts.mayStopEverywhere
          }
          last = result
          for kind in checker.system.faultLimits?.refusedKinds ?? [] {
            guard let kindIndex = kinds.firstIndex(of: kind) else { continue }
            if budget.limit(of: kind) > 0 { occurring.insert(kindIndex) }
            if counts[kindIndex] >= budget.limit(of: kind) {
              isKindLimited = true
            } else if total >= limit {
              isTotalLimited = true
            } else {
              var more = counts
              more[kindIndex] += 1
              if !following.contains(more) { following.append(more) }
            }
          }
        }
      }
      next = following
      if next.isEmpty { break }
    }

    guard var result = found ?? last else { return check() }
    result.stopReason = last?.stopReason
    var covered = isKindLimited ? budget : .unlimited
    covered.limits = covered.limits.filter { kinds.contains($0.key) }
    covered.total = isTotalLimited ? limit : .max
    result.elapsed = ContinuousClock.now - start
    result.faults = FaultFindings(
      budget: covered, isLimited: isKindLimited || isTotalLimited,
      fewest: front.map { counts in FaultCount(zip(kinds, counts).map { ($0, $1) }) },
      occurring: occurring.union(front.flatMap { counts in counts.indices.filter { counts[$0] > 0 } })
        .sorted().map { kinds[$0] })
    listSometimesAsLeftOut(in: &result)
    return result
  }

  private func listSometimesAsLeftOut(in result: inout CheckResult) {
    for (index, var property) in CheckResult(system, []).properties.enumerated() where property.kind == .sometimes {
      property.verdict = .leftOut
      result.properties.insert(property, at: index)
    }
  }
}
