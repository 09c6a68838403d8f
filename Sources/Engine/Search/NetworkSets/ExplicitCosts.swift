import DistCheckKernel
import DistCheckTables

/// Estimates the time of an explicit search from its counters, in the unit of the sets' work. A clock would make the
/// choice between the two searches differ from run to run.
struct ExplicitCosts {
  /// The times of exploring a state, of trying an action in it, and of taking a step.
  private typealias Costs = (state: Double, action: Double, step: Double)

  private static var withStepCache: Costs { (6, 0, 2) }

  private let search: Costs
  /// The check of a temporal or `possible` property takes all steps again.
  private let check: Costs
  private let checkCount: Double
  private let actionCount: Double
  private let runsAllCode: Bool
  private let hasStepCache: Bool

  init(_ system: TransitionSystem, checkCount: Int) {
    self.checkCount = Double(checkCount)
    hasStepCache = system.suitsStepCache
    runsAllCode = !system.reductions.observedSets.isEmpty
    actionCount = Double(system.actions.count)
    // A search of bounded types has the transition cache.
    search = runsAllCode ? (6, 3, 12) : hasStepCache ? Self.withStepCache : (1, 0, 0.25)
    // The check cannot use the step cache, and the transition cache often does not pay for a model with a network.
    check = runsAllCode ? search : hasStepCache ? (0, 8, 2) : (0, 4, 1)
  }

  private func work(_ costs: Costs, _ counters: SearchCounters) -> Double {
    (costs.state + costs.action * actionCount) * Double(counters.exploredStates)
      + costs.step * Double(counters.generatedStates)
  }

  func work(ofSearch counters: SearchCounters) -> Double { work(search, counters) }

  /// The same, together with the liveness checks of those states.
  func wholeWork(_ counters: SearchCounters) -> Double {
    work(search, counters) + checkCount * work(check, counters)
  }

  /// What the explicit search would need for the states that the sets have found.
  func savedWork(by sets: NetworkSetSearch, _ counters: SearchCounters) -> Double {
    let states = Double(sets.stateCount) + Double(sets.knownStateCount ?? 0) / 4
    // The step cache cannot remember a predicate over messages, so it runs such code in every state.
    let uncached = hasStepCache ? 15 * Double(sets.filteringPartCount) : 0
    return states * (uncached + wholeWork(counters) / Double(max(1, counters.exploredStates)))
  }

  /// The work of the sets that the explicit search has too, because the step cache learns the same steps.
  func sharedWork(with sets: NetworkSetSearch) -> Double {
    hasStepCache && sets.work.earlier == 0 ? Double(sets.learningWork) : 0
  }

  /// Whether the search is so large that the sets are worth trying. A small search stays explicit even if its states are
  /// expensive, because it then has its depth in the report.
  func exceeds(_ leastWork: Int, _ counters: SearchCounters) -> Bool {
    work(runsAllCode ? Self.withStepCache : search, counters) >= Double(leastWork)
  }
}
