import DistCheckKernel

extension Checker {
  /// Looks for the smallest numbers of faults that break a property.
  ///
  /// The first search allows no faults. Each later search allows one more fault of a kind that an earlier search had to
  /// suppress. A violation with some faults is also a violation with more, so larger budgets are skipped once a smaller
  /// one has failed. Every search runs in full, so each verdict is exact, and each counterexample is the shortest for
  /// its fault budget.
  ///
  /// `Sometimes` properties are skipped, because allowing fewer faults can only remove witnesses.
  ///
  /// - Parameters:
  ///   - limit: The maximum number of faults of all kinds together.
  ///   - budget: Further bounds, for example on each kind.
  /// - Returns: The first result with a violation, or the last result if there is none. Its `faults` property names
  ///   each bound that prevented a fault.
  package func checkWithFewestFaults(limit: Int, within budget: FaultBudget = .unlimited) -> CheckResult {
    let start = ContinuousClock.now
    let kinds = system.faultKinds
    let limit = min(limit, budget.total)
    var plain = system
    plain.properties.removeAll { $0.kind == .sometimes }

    var found: CheckResult?
    var front: [[Int]] = []
    var last: CheckResult?
    var open: CheckResult?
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
        case .inconclusive where result.facts.beyondConstraint.isEmpty || result.stopReason != nil:
          last = result
          isKindLimited = true
          isTotalLimited = true
          break search
        case .holds, .inconclusive:
          // More faults may still cause a violation within the state constraint.
          if result.verdict == .inconclusive { open = open ?? result }
          // The verdict covers all searches, so it must mention the state constraint even if only one of them reached
          // it.
          result.statesOutsideConstraint = max(result.statesOutsideConstraint, last?.statesOutsideConstraint ?? 0)
          if let last {
            result.facts.assumesConstraint = result.facts.assumesConstraint || last.facts.assumesConstraint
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

    guard var result = found ?? open ?? last else { return check() }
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
