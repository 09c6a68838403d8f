import DistCheckKernel
import DistCheckTemporal

/// Checks temporal and `possible` properties on the states that a `NetworkSetSearch` has explored.
///
/// The search must not advance during the lifetime of this object. Documentation/Engine/Diagrams.md describes the method.
package final class SetLiveness {
  private let workspace: SetWorkspace

  /// - Parameters:
  ///   - maxWork: The work after which any check ends, in the unit of `NetworkSetSearch.work`.
  ///   - onProgress: Is called regularly, with the number of sets that the check has looked at.
  package init(_ search: NetworkSetSearch, maxWork: Int, onProgress: @escaping (_ visits: Int) -> Void) throws(SetHalt)
  {
    workspace = SetWorkspace(search, onProgress: onProgress)
    remainingWork = maxWork
    if search.isCut { try learnStepsOfFrontier() }
    try TakenAtomCheck(workspace: workspace).run()
  }

  /// All work so far, including that of the search.
  package var work: Int { workspace.work }

  package var remainingWork: Int {
    get { workspace.workLimit - work }
    set { workspace.workLimit = work + min(newValue, .max - work) }
  }

  /// Like the explicit search, the check includes the states at the bound on the depth, which the search has not explored.
  private func learnStepsOfFrontier() throws(SetHalt) {
    for core in 0..<workspace.coreCount {
      var fails = false
      workspace.model.steps.forEachStep(from: core, workspace.states(of: core)) { step in
        if case .fails = step.result { fails = true }
      }
      if fails { throw workspace.giveUp("a step beyond the bound on the depth has an evaluation error") }
      try workspace.pause()
    }
  }

  /// - Parameter property: The index of the property whose atoms the automaton reads, or nil if it reads none.
  package func behaviours(acceptedBy automaton: BuchiAutomaton, of property: Int?) throws(SetHalt) -> SetBehaviours {
    let atoms = property.flatMap { workspace.model.atoms.ofProperty[$0] } ?? []
    return SetBehaviours(try SetProduct(automaton, atoms, in: workspace))
  }

  /// All reachable states must have been explored.
  ///
  /// - Parameter trustsExits: Whether a state outside the state constraint is assumed to reach the goal.
  package func outcome(ofPossibility property: Int, trustsExits: Bool) throws(SetHalt) -> SetPossibility.Outcome {
    guard let automaton = try? TemporalProperty.never.automatonOfViolations(), automaton.readsEveryWord,
      let goal = workspace.model.atoms.ofProperty[property]?.first
    else { preconditionFailure("property \(property) is not a possibility") }
    let product = try SetProduct(automaton, [], in: workspace)
    return try SetPossibility(product: product, goal: goal).outcome(trustsExits: trustsExits)
  }

  /// Makes the search give up, because the specification contradicts a result.
  package func failedTest(_ reason: String) -> SetHalt { workspace.giveUp(reason, isFailedTest: true) }
}
