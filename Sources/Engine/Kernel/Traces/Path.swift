/// An execution, given only by its choices: the initial state, and the action and instance of each step.
@usableFromInline
package struct Path: Equatable, Sendable {
  @usableFromInline
  package struct Choice: Equatable, Sendable {
    @usableFromInline package var action: Int
    @usableFromInline package var ordinal: Int

    @inlinable
    package init(action: Int, ordinal: Int) {
      self.action = action
      self.ordinal = ordinal
    }
  }
  package var initial: Int
  package var choices: [Choice]

  package init(initial: Int, choices: [Choice]) {
    self.initial = initial
    self.choices = choices
  }

  /// The states along the path, starting with the initial state.
  ///
  /// - Throws: `ReplayFailure` if a step is not enabled where the path takes it.
  package func states(
    in system: TransitionSystem, control: UnsafeMutablePointer<SearchControl>? = nil
  ) throws(ReplayFailure) -> [[UInt64]] {
    guard system.initialStates.indices.contains(initial) else { throw .noSuchInitialState(initial) }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var states = [system.initialStates[initial]]
    for (index, choice) in choices.enumerated() {
      if control?.pointee.isLeft ?? false { throw .stopped }
      guard system.actions.indices.contains(choice.action),
        system.isLogged(choice) || choice.ordinal < system.actions[choice.action].instanceCount(states.last!),
        let next = scan.successor(of: states.last!, choice)
      else { throw .notEnabled(step: index + 1) }
      states.append(next)
    }
    return states
  }

  package func appending(_ choice: Choice?) -> Path {
    choice.map { Path(initial: initial, choices: choices + [$0]) } ?? self
  }

  package func dropLast() -> Path { Path(initial: initial, choices: choices.dropLast()) }
}
