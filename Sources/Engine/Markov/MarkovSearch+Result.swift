import DistCheckKernel
import DistCheckRuntime

// Many specifications with quantities check nothing else apart from deadlock. For those, the exploration that builds
// the Markov model replaces the usual search.
extension MarkovSearch {
  /// The features that change neither the counts nor the verdict of a search. With any other feature, the search has to
  /// run.
  private static let neutralFeatures: Set<SearchFeature> = [
    .faultBudget, .chance, .laterStart, .threads, .fullStorage, .compactStorage, .quantities, .minimization,
    .tables,
  ]

  /// Whether this exploration can replace a search, because the search would visit the same states and only look for
  /// deadlocks.
  package static func canReplaceSearch(of system: TransitionSystem, with plan: SearchPlan) -> Bool {
    system.properties.isEmpty && !system.actions.contains(where: \.isCrash)
      && neutralFeatures.isSuperset(of: plan.features)
      && !plan.requestedFeatures.circumstances.contains(.versionComparison)
  }

  /// The result that a search would give. It is nil if states are left unexplored or something went wrong, and then a
  /// real search has to run.
  package var result: CheckResult? {
    guard fault == nil, stopReason == nil, !graph.marks.all.contains(.outside), !hasStuckState else { return nil }
    var result = CheckResult(whole, graph.coverage.all.map(\.coverage))
    result.verdict = .holds
    result.isComplete = true
    result.properties[0].verdict = .holds
    result.facts.mayStopEverywhere = mayStop(in: 0..<stateCount)

    result.distinctStates = stateCount
    result.depth = graph.level.depth
    result.stateBits = whole.packing.bits
    result.generatedStates = graph.coverage.all.reduce(whole.initialStates.count) { $0 + $1.taken }
    result.threads = threads
    result.peakMemory = MachineMemory.peak
    result.searchMemory = 8 * graph.states.width * stateCount
    result.faults = whole.faultLimits.map { FaultFindings(budget: $0.budget, isLimited: !$0.refusedKinds.isEmpty) }
    return result
  }

  /// Whether some state has no step to another state, although the system is not allowed to stop there. A search
  /// reports that as a deadlock, or in a remark.
  private var hasStuckState: Bool { !mayStop(in: (0..<stateCount).lazy.filter(leadsOnlyToItself)) }

  private func leadsOnlyToItself(_ state: Int) -> Bool {
    let first = Int(graph.firstBranches[Int(graph.firstChoices[state])])
    let end = Int(graph.firstBranches[Int(graph.firstChoices[state + 1])])
    return (first..<end).allSatisfy { graph.branches[$0].target == state }
  }

  /// An evaluation error counts as false.
  private func mayStop(in numbers: some Sequence<Int>) -> Bool {
    let state = UnsafeMutablePointer<UInt64>.allocate(capacity: whole.packing.stateWords)
    state.initialize(repeating: 0, count: whole.packing.stateWords)
    defer { state.deallocate() }
    let packing = whole.packing
    return unlessFailing { [self] () -> Bool? in
      numbers.allSatisfy { number in
        packing.unpack(graph.states[number], into: state)
        return evaluating { whole.mayStop(state) }
      }
    } ?? false
  }
}
