import DistCheckConformance
import DistCheckKernel
import DistCheckRuntime
import DistCheckStateSpace

/// Decides which steps can be requested from the driver.
///
/// Without hidden actions, a step must be enabled in all tracked states, because the implementation may be in any of
/// them. With hidden actions, one state is enough, and the implementation is allowed to refuse the step.
extension ModelJudge {
  /// With hidden actions, `options(into:)` takes its steps from at most this many states.
  private static let maxStatesForOptions: Int = 16

  // MARK: The current states

  /// The hash of the first tracked state.
  var stateHash: UInt64 { hash(tracker.current[0], width: words) }

  /// The index of the first tracked state in `graph`.
  var node: Int? { graph?.states.index(of: tracker.current[0]) }

  /// Whether this is the only tracked state.
  func isOnly(_ state: UnsafePointer<UInt64>) -> Bool {
    tracker.stateCount == 1 && equal(tracker.current[0], state, width: words)
  }

  /// Whether the implementation may be in this state, possibly after hidden steps.
  func fits(_ state: UnsafePointer<UInt64>) -> Bool {
    tracker.afterHiddenSteps { tracker.current.index(of: state) != nil }
  }

  // MARK: Steps

  var probes: [Step] {
    for step in table.met[knownProbes.examined...] {
      if let action = table.action(of: step), isRefusable[action] { knownProbes.steps.append(step) }
    }
    knownProbes.examined = table.met.count
    return knownProbes.steps
  }

  func canAsk(_ step: Step) throws(Halt) -> Bool {
    guard let action = table.action(of: step), !isHidden[action] else { return false }
    // A scenario of a larger model may name identities that the driver does not have.
    if isRefusable[action], trustsSteps || table.met.contains(where: { $0.hash == step.hash }) { return true }

    var enablingStates = 0
    try evaluate { [self] in
      enablingStates = tracker.afterHiddenSteps {
        (0..<tracker.stateCount).count { table.isEnabled(step, in: tracker.current[$0]) }
      }
    }
    guard enablingStates > 0 else { return false }
    return hasHidden || enablingStates == tracker.stateCount
  }

  /// Appends the steps that can be requested now.
  func options(into steps: inout [Step]) throws(Halt) {
    // An escaping closure cannot capture `steps`. Swapping reuses the array's memory.
    var found: [Step] = []
    swap(&found, &steps)
    try evaluate { [self] in
      forEachCandidate { step, state in
        // In the first state, only the previous step is compared, which keeps the usual case linear.
        let isRepeated = state == 0 ? found.last?.hash == step.hash : found.contains { $0.hash == step.hash }
        if isRepeated { return }
        if hasHidden || isEnabledInOtherStates(step) { found.append(step) }
      }
    }
    swap(&found, &steps)
  }

  /// Visits the enabled steps that are not hidden, each with the index of its state. Without hidden actions, only the
  /// first state is needed, because an option has to be enabled in every state.
  private func forEachCandidate(_ body: (Step, _ state: Int) -> Void) {
    tracker.afterHiddenSteps {
      let stateCount = hasHidden ? min(Self.maxStatesForOptions, tracker.stateCount) : 1
      for state in 0..<stateCount {
        for action in isHidden.indices where !isHidden[action] {
          table.forEachEnabled(action, in: tracker.current[state]) { step in
            body(step, state)
            return true
          }
        }
      }
    }
  }

  /// Whether a step is enabled in all tracked states after the first.
  private func isEnabledInOtherStates(_ step: Step) -> Bool {
    (1..<tracker.stateCount).allSatisfy { table.isEnabled(step, in: tracker.current[$0]) }
  }
}
