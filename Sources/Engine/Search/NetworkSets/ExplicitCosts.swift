import DistCheckKernel
import DistCheckTables

/// Estimates the time of an explicit search from its counters, in the unit of the sets' work. A clock would make the
/// choice between the two searches differ from run to run.
struct ExplicitCosts {
  /// The times of exploring a state, of trying an action in it, and of taking a step.
  private typealias Costs = (state: Double, action: Double, step: Double)

  private static var withStepCache: Costs { (6, 0, 2) }
  private static var withTables: Costs { (1, 0, 0.25) }
  /// A clock decides between the two caches, so the estimate must not depend on that choice.
  private static var withEitherCache: Costs { (3, 0, 1) }

  private let search: Costs
  /// The check of a temporal or `possible` property takes all steps again.
  private let check: Costs
  private let checkCount: Double
  private let actionCount: Double
  private let runsAllCode: Bool
  private let hasStepCache: Bool
  private let learnsSameSteps: Bool

  /// - Parameter mayUseTables: Whether the search tries the transition cache, which then comes before the step cache.
  init(_ system: TransitionSystem, mayUseTables: Bool, checkCount: Int) {
    self.checkCount = Double(checkCount)
    hasStepCache = system.suitsStepCache
    learnsSameSteps = hasStepCache && !mayUseTables
    runsAllCode = !system.reductions.observedSets.isEmpty
    actionCount = Double(system.actions.count)
    search =
      if runsAllCode { (6, 3, 12) } else if learnsSameSteps { Self.withStepCache } else if hasStepCache {
        Self.withEitherCache
      } else { Self.withTables }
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
    // The first cores have few states in any model. If later ones do too, the sets only run the same code more slowly.
    if runsAllCode && sets.coreCount > 1_000 && sets.stateCount < 2 * sets.coreCount && sets.work.earlier == 0 {
      return 0
    }
    let states = Double(sets.stateCount) + Double(sets.knownStateCount ?? 0) / 4
    // The step cache cannot remember a predicate over messages, so it runs such code in every state.
    let uncached = hasStepCache ? 15 * Double(sets.filteringPartCount) : 0
    return states * (uncached + wholeWork(counters) / Double(max(1, counters.exploredStates)))
  }

  /// The share of its own work that the explicit search gives to sets that do not pay yet.
  ///
  /// - Parameter gain: How many times as fast as the explicit search they have been so far.
  func trialShare(of sets: NetworkSetSearch, gain: Double) -> Double {
    // Without a cache, the explicit search costs the same for every state. The sets gain as their cores fill.
    guard runsAllCode else { return min(gain / 8, 1 / 12) }
    return min(gain / 4, Double(sets.stateCount) / Double(max(1, sets.coreCount)) / 24, 1 / 4)
  }

  /// The work of the sets that the explicit search has too, because the step cache learns the same steps.
  func sharedWork(with sets: NetworkSetSearch) -> Double {
    learnsSameSteps && sets.work.earlier == 0 ? Double(sets.learningWork) : 0
  }

  /// Whether the search is so large that the sets are worth trying. A small search stays explicit even if its states are
  /// expensive, because it then has its depth in the report.
  func exceeds(_ leastWork: Int, _ counters: SearchCounters) -> Bool {
    work(runsAllCode ? Self.withStepCache : search, counters) >= Double(leastWork)
  }
}
