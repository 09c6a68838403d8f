import DistCheckKernel

/// Counts action instances on some random walks. The counts estimate how much time a guard filter would save, and never
/// affect its answers.
final class GuardFilterSample {
  private var stateCount = 0
  private var tried: [Int]
  /// For each action and ordinal, how often the constraint excluded the successor.
  private var excluded: [[Int: Int]]

  init(_ system: TransitionSystem) {
    tried = system.actions.map { _ in 0 }
    excluded = system.actions.map { _ in [:] }
    // Ignore evaluation errors here, because the search will find and report them.
    for seed in 0..<24 { ignoringTraps { self.walk(seed: seed, system) } }
  }

  private func walk(seed: Int, _ system: TransitionSystem) {
    var walk = PlainWalk(system, seed: seed)
    for _ in 0..<60 where system.isWithinConstraint(walk.state) {
      let state = walk.state
      stateCount += 1
      for (index, action) in system.actions.enumerated() { tried[index] += action.instanceCount(state) }
      walk.scan.forEachSuccessor(of: state) { choice, successor in
        if !system.isWithinConstraint(successor) { excluded[choice.action][choice.ordinal, default: 0] += 1 }
        return true
      }
      for attempt in 1...16 {
        if walk.step() && system.isWithinConstraint(walk.state) { break }
        walk = PlainWalk(system, seed: stateCount * 16 + attempt, from: state)
      }
    }
  }

  /// How many instances of an action are tried in a state, on average.
  func instances(of action: Int) -> Double { Double(tried[action]) / Double(max(1, stateCount)) }

  /// The fraction of states in which an instance leads out of the constraint.
  func exclusions(of action: Int, _ ordinal: Int) -> Double {
    Double(excluded[action][ordinal] ?? 0) / Double(max(1, stateCount))
  }
}
