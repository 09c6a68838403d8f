import DistCheckKernel
import DistCheckSymmetry

/// An infinite behaviour: a path, and the position to which the behaviour returns from the end of the path. If that
/// position is the end itself, the behaviour stops there.
struct Lasso {
  var path: Path
  /// How many steps come before the loop.
  var loop: Int

  var stops: Bool { loop == path.choices.count }
}

/// A lasso of the product, in terms of state numbers.
struct NumberedLasso {
  struct Step {
    var action: Int
    var ordinal: Int
    var number: Int
    /// The step atoms that are true of this step, or nil if they do not matter.
    var letter: UInt64?
    /// Under symmetry, the fairness conditions that the step must satisfy. If an action has two steps into the same
    /// orbit, only one of them might also count as a step of another action.
    var conditions: Set<Int> = []
  }
  var initial: Int
  var steps: [Step]
  var loop: Int

  func number(after count: Int) -> Int { count == 0 ? initial : steps[count - 1].number }
}

extension Lasso {
  /// Reconstructs the execution that a lasso of stored states stands for.
  ///
  /// Under symmetry the stored states are representatives, and the execution takes the same actions into their orbits.
  /// The loop is repeated until it returns to the same actual state. That must happen, because some power of every
  /// permutation is the identity.
  ///
  /// Returns nil if there is no such execution, which means that the specification is not symmetric or not
  /// deterministic.
  init?(
    _ lasso: NumberedLasso, of system: TransitionSystem, _ automaton: ProductAutomaton,
    _ conditions: FairnessConditions, state: (Int) -> [UInt64]
  ) {
    assert(
      state(lasso.number(after: lasso.loop)) == state(lasso.number(after: lasso.steps.count)),
      "the loop does not end where it begins")
    let packing = system.packing
    let packer = StatePacker(packing, system.symmetry)
    defer { packer.deallocate() }
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }

    let first = state(lasso.initial)
    guard let initial = system.initialStates.firstIndex(where: { packer.pack($0) == first }) else { return nil }
    path = Path(initial: initial, choices: [])
    loop = lasso.loop
    var current = system.initialStates[initial]

    func take(_ step: NumberedLasso.Step) -> Bool {
      if !system.isSymmetric {
        let choice = Path.Choice(action: step.action, ordinal: step.ordinal)
        guard let successor = scan.successor(of: current, choice) else { return false }
        path.choices.append(choice)
        current = successor
        return true
      }

      let target = state(step.number)
      let before = packing.pack(current)
      var candidates: [(choice: Path.Choice, state: [UInt64])] = []
      var satisfied: [[UInt64]: Set<Int>] = [:]
      for (choice, words) in scan.steps(from: current) {
        if !step.conditions.isEmpty {
          satisfied[packing.pack(words), default: []].insert(
            conditions.condition(of: choice.action, choice.ordinal, in: current))
        }
        if choice.action == step.action && packer.pack(words) == target && packing.pack(words) != before
          && step.letter ?? automaton.letter(current, words) == automaton.letter(current, words)
        {
          candidates.append((choice, words))
        }
      }

      let found = candidates.first { step.conditions.isSubset(of: satisfied[packing.pack($0.state)] ?? []) }
      guard let found else { return false }
      path.choices.append(found.choice)
      current = found.state
      return true
    }

    for step in lasso.steps[..<lasso.loop] where !take(step) { return nil }
    if lasso.loop == lasso.steps.count { return }

    // The states in which the iterations of the loop have started so far.
    var entries = [packing.pack(current)]
    while true {
      for step in lasso.steps[lasso.loop...] where !take(step) { return nil }
      if let round = entries.firstIndex(of: packing.pack(current)) {
        loop += round * (lasso.steps.count - lasso.loop)
        return
      }
      entries.append(packing.pack(current))
    }
  }
}
