/// Tries earlier values in a state, to find out what keeps a step from being enabled.
package struct GuardTrials {
  /// A value with a longer description is narrowed down to the elements that matter.
  private static var maxLength: Int { 60 }
  /// More parts than this that a helper function merely names would only mislead.
  private static var maxGuesses: Int { 3 }

  private let system: TransitionSystem
  private let choice: Path.Choice
  private let state: [UInt64]
  private let earlier: [[UInt64]]

  /// - Parameter earlier: The states that supply the other values, oldest first.
  package init(_ system: TransitionSystem, _ choice: Path.Choice, in state: [UInt64], after earlier: [[UInt64]]) {
    self.system = system
    self.choice = choice
    self.state = state
    self.earlier = earlier
  }

  /// The parts that a false condition has read. Where its text is not precise about them, these are the parts in which
  /// another value would make it true.
  package func values(of condition: WatchedCondition, named: [WatchedCondition.Read]) -> [WatchedCondition.Read] {
    let exact = named.filter { !$0.isGuess && $0.value.description.utf8.count <= Self.maxLength }
    if exact.count == named.count, !condition.mayReadMore { return named }

    let root = (system.ownLayout ?? system.layout).value(at: state)
    let decisive = decisivePaths(for: condition).filter { path in
      !exact.contains { Value.path($0.path, contains: path) }
    }
    let found = decisive.compactMap { path in
      root.part(at: path, from: "").map { WatchedCondition.Read(path: path, value: $0, isGuess: false) }
    }
    if !found.isEmpty { return exact + found }
    return named.count(where: \.isGuess) <= Self.maxGuesses ? named : named.filter { !$0.isGuess }
  }

  /// What would enable the step, worded to follow "if". This also serves for a condition that is not in the source, such
  /// as the line at which a process has to be.
  package var remedy: String? {
    let trials = Counterfactuals(system, of: state, among: earlier + [state])
    defer { trials.end() }
    let isSame = sameInstance
    return trials.condition(for: [choice.action], by: trials.parts, triesPairs: false, where: isSame)
  }

  /// An ordinal can mean another instance once a collection has changed.
  private var sameInstance: (Path.Choice, UnsafePointer<UInt64>) -> Bool {
    let action = system.actions[choice.action]
    let arguments = unlessFailing { [state, choice] in action.arguments(state, choice.ordinal) }
    return { action.arguments($1, $0.ordinal) == arguments }
  }

  private func decisivePaths(for condition: WatchedCondition) -> [String] {
    let trials = Counterfactuals(system, of: state, among: earlier + [state])
    defer { trials.end() }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    let isSame = sameInstance
    let holds: (UnsafeRawPointer) -> Bool = { [system, choice] bytes in
      let words = Array(
        UnsafeBufferPointer(start: bytes.assumingMemoryBound(to: UInt64.self), count: system.layout.words))
      guard choice.ordinal < system.actions[choice.action].instanceCount(bytes), isSame(choice, words) else {
        return false
      }
      var isEnabled = false
      let seen = ConditionWatch.conditions { isEnabled = scan.successor(of: words, choice) != nil }
      return isEnabled || seen.contains { $0.holds && $0.isAtSamePlace(as: condition) }
    }
    return trials.decisiveParts(holds).flatMap { index in
      let pieces = trials.decisivePaths(of: index, holds)
      return pieces.isEmpty ? [trials.parts[index].path] : pieces
    }
  }
}
