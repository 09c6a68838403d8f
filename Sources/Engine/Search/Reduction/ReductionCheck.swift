import DistCheckKernel

/// Tests the assumptions of a reduced search in a state that the search has stored.
///
/// The reductions were derived from the original system, but they are applied together. In a stored state, dead fields
/// have been reset, identities permuted and fault counters added.
final class ReductionCheck {
  /// The system, with actions that do not reset dead fields.
  private let system: TransitionSystem
  private let scan: SuccessorScan
  private let deadFields: DeadFieldCheck
  private let chooser: StepChooser?

  private struct Transition {
    var action: Int
    var step: Int
    var target: [UInt64]
  }

  /// Returns nil unless the system is reduced.
  init?(_ searched: TransitionSystem, _ chooser: StepChooser?) {
    guard chooser != nil || !searched.reductions.deadFields.isEmpty else { return nil }
    var system = searched
    system.actions = searched.reductions.actionsWithDeadFields ?? searched.actions
    self.system = system
    self.chooser = chooser
    scan = SuccessorScan(system)
    deadFields = DeadFieldCheck(searched.reductions.deadFields, in: system)
  }

  deinit { scan.deallocate() }

  /// - Parameters:
  ///   - maxSteps: The maximum number of steps to test.
  ///   - seed: Selects which steps are tested.
  func flaw(in state: [UInt64], maxSteps: Int, seed: Int) -> Flaw? {
    var reason: String?
    // An evaluation error happens again when the state is explored, and is reported then.
    ignoringTraps { [self] in
      let all = transitions(from: state)
      for index in 0..<min(maxSteps, all.count) where reason == nil {
        let first = all[(seed + index) % all.count]
        reason = deadFields.flaw(in: first.target) ?? flawOfRelation(first, among: all, from: state)
      }
    }
    return reason.map(Flaw.wrongReduction)
  }

  private func flawOfRelation(_ first: Transition, among all: [Transition], from state: [UInt64]) -> String? {
    guard let relation = system.reductions.relation, system.isWithinConstraint(first.target) else { return nil }
    let name = system.actions[first.action].name
    let later = transitions(from: first.target)
    let enabled = Set(all.map(\.step))

    for second in later where !enabled.contains(second.step) {
      let obstacles = relation.guards[second.step].map { relation.conditions[$0] }.filter { !$0.isTrue(of: state) }
      if ([relation.enablers[second.step]] + obstacles.map(\.enablers)).contains(where: { !$0.contains(first.step) }) {
        return "\(name) enables \(system.actions[second.action].name)"
      }
    }

    for second in all where second.step != first.step && !relation.conflicts[first.step].contains(second.step) {
      guard !relation.conflicts[second.step].contains(first.step) else { continue }
      let ends = Set(later.filter { $0.step == second.step }.map(\.target))
      let back = transitions(from: second.target, action: first.action)
      if !back.contains(where: { $0.step == first.step && ends.contains($0.target) }) {
        return "\(name) and \(system.actions[second.action].name) do not commute"
      }
    }
    return nil
  }

  private func transitions(from state: [UInt64], action: Int? = nil) -> [Transition] {
    scan.steps(from: state, action: action).map { choice, target in
      let step = chooser?.step(choice.action, UInt32(choice.ordinal), in: state) ?? 0
      return Transition(action: choice.action, step: step, target: target)
    }
  }
}
