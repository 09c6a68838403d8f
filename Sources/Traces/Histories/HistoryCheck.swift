import DistCheckLogs
import DistCheckSystem

/// Finds out which models of a lattice a history satisfies, with as few checks as the implications allow.
///
/// If the strongest model holds, one check is enough. Otherwise, the next model to check is the one whose verdict,
/// either way, implies the most other verdicts. The strongest models that hold and the weakest that do not are always
/// checked directly, so that each boundary has an explanation.
package struct HistoryCheck {
  /// Checks one model. The check should poll `isStopped` to find out whether to give up.
  package typealias Check = (ConsistencyModel, _ isStopped: () -> Bool) -> Verdict

  package let lattice: Lattice
  package let hasRealTime: Bool
  /// The number of bytes that the check of one model may use.
  package var memory: Int?
  private let check: Check

  package init(_ lattice: Lattice, hasRealTime: Bool = true, check: @escaping Check) {
    self.lattice = lattice
    self.hasRealTime = hasRealTime
    self.check = check
  }

  /// Creates a check of all consistency models that apply to the history's data type.
  package init(_ history: RecordedHistory) {
    self.init(.models(of: history), hasRealTime: history.hasRealTime, check: HistoryChecker(history).verdict)
  }

  /// Returns a check of only the given models.
  package func only(_ models: [ConsistencyModel]) -> HistoryCheck {
    HistoryCheck(lattice.only { models.contains($0.model) }, hasRealTime: hasRealTime, check: check)
  }

  /// The verdict on one model, and how it was reached.
  package struct Finding: Sendable {
    package var model: ConsistencyModel
    package var verdict: Verdict
    /// The model whose verdict implies this one, or nil if this model was checked directly.
    package var follows: ConsistencyModel?
    /// Whether the check gave up for lack of time or memory, or at the caller's request.
    package var isStopped = false
  }

  /// The findings for all models, the strongest first.
  ///
  /// - Parameters:
  ///   - limit: The time limit. No model but the last gets more than half of the remaining time, so that a hard model
  ///     leaves time for the others.
  ///   - isStopped: Polled periodically to find out whether to give up.
  package func findings(limit: Duration? = nil, isStopped: () -> Bool = { false }) -> [Finding] {
    var known = [Finding?](repeating: nil, count: lattice.entries.count)
    let clock = ContinuousClock()
    let end = limit.map { clock.now + $0 }
    var memoryGuard = MemoryGuard(limit: memory)
    while let index = next(known) {
      let entry = lattice.entries[index]
      let now = clock.now
      let isLast = open(known).count == 1
      let deadline = end.map { isLast ? $0 : now + ($0 - now) / 2 }
      var wasStopped = false
      var isFull = false
      let verdict = check(entry.model) {
        guard !wasStopped else { return true }
        let now = clock.now
        isFull = memoryGuard.isExceeded(at: now)
        wasStopped = isFull || isStopped() || deadline.map { now >= $0 } ?? false
        return wasStopped
      }

      known[index] = Finding(model: entry.model, verdict: verdict)
      if case .unknown = verdict {
        known[index]?.isStopped = wasStopped
        if isFull { known[index]?.verdict = .unknown("the check ran out of memory; raise --memory") }
      }

      for (other, weaker) in lattice.entries.enumerated() where known[other]?.verdict.isOpen ?? true {
        switch verdict {
        case .holds where lattice.implies(entry.model, weaker.model),
          .violated where lattice.implies(weaker.model, entry.model):
          known[other] = Finding(model: weaker.model, verdict: verdict, follows: entry.model)
        default: break
        }
      }
    }

    return known.enumerated().map { index, finding in
      finding
        ?? Finding(
          model: lattice.entries[index].model, verdict: .unknown("the file does not say when operations ran"))
    }
  }

  /// The indices of the checkable models that have no verdict yet.
  private func open(_ known: [Finding?]) -> [Int] {
    known.indices.filter { known[$0] == nil && (hasRealTime || !lattice.entries[$0].needsRealTime) }
  }

  /// The model to check next: first the strongest, and then the model whose verdict, either way, implies the most other
  /// verdicts.
  private func next(_ known: [Finding?]) -> Int? {
    let open = open(known)
    guard known.contains(where: { $0 != nil }) else { return open.first }
    func decided(_ index: Int) -> Int {
      let model = lattice.entries[index].model
      let weaker = open.count { lattice.implies(model, lattice.entries[$0].model) }
      let stronger = open.count { lattice.implies(lattice.entries[$0].model, model) }
      return min(weaker, stronger)
    }
    let counts = open.map { (index: $0, count: decided($0)) }
    let most = counts.map(\.count).max() ?? 0
    // Break ties in favour of the weakest model, since weak models are cheap to check.
    return counts.last { $0.count == most }?.index
  }
}

extension [HistoryCheck.Finding] {
  var holding: [HistoryCheck.Finding] { filter(\.verdict.isHolding) }

  /// The models that hold, excluding any that a stronger satisfied model implies.
  package func strongest(in lattice: Lattice) -> [HistoryCheck.Finding] {
    let holding = holding
    return holding.filter { one in
      !holding.contains { $0.model != one.model && lattice.implies($0.model, one.model) }
    }
  }

  /// The weakest models that are violated.
  package func weakestViolated(in lattice: Lattice) -> [HistoryCheck.Finding] {
    let violated = filter { $0.verdict.violation != nil }
    return violated.filter { one in
      !violated.contains { $0.model != one.model && lattice.implies(one.model, $0.model) }
    }
  }

  /// The findings whose verdict is inconclusive.
  package var undecided: [HistoryCheck.Finding] { filter(\.verdict.isOpen) }
}
