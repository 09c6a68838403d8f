import DistCheckKernel
import DistCheckSymmetry

/// Visits the states of a system breadth-first, on one thread. Under symmetry, it visits one state of each orbit.
final class ReachableStates {
  private let system: TransitionSystem
  private let states: StateSet
  /// For each state, the index of its predecessor and the step from there, or else its index among the initial states.
  private var origins: [(index: Int, choice: Path.Choice?)] = []

  init(of system: TransitionSystem) {
    self.system = system
    states = StateSet(words: system.layout.words, keyWords: system.isSymmetric ? system.packing.width : 0)
  }

  /// The states just outside the state constraint are included, because properties are evaluated there.
  func forEach<Failure>(
    until limit: EvaluationLimit, _ body: (_ state: [UInt64], _ path: @escaping () -> Path) throws(Failure) -> Void
  ) throws(Failure) {
    let scan = SuccessorScan(system)
    let packer = StatePacker(system.packing, system.symmetry)
    defer {
      scan.deallocate()
      packer.deallocate()
    }

    var key = [UInt64](repeating: 0, count: system.packing.width)
    func add(_ state: [UInt64], from index: Int, by choice: Path.Choice?) {
      if states.hasKeys { packer.pack(state, into: &key) }
      let isNew = states.hasKeys ? states.insert(state, key: key).isNew : states.insert(state).isNew
      if isNew { origins.append((index, choice)) }
    }

    for (index, state) in system.initialStates.enumerated() { add(state, from: index, by: nil) }
    var next = 0
    while next < states.count && !limit.isReached {
      let state = states.state(next)
      try body(state) { [self, next] in path(to: next) }
      let steps = unlessFailing { [system] in
        evaluating { system.isWithinConstraint(state) } ? scan.steps(from: state) : []
      }
      for step in steps ?? [] { add(step.target, from: next, by: step.choice) }
      next += 1
    }
  }

  private func path(to index: Int) -> Path {
    let ancestors = Array(sequence(first: origins[index]) { [origins] in $0.choice == nil ? nil : origins[$0.index] })
    return Path(initial: ancestors[ancestors.count - 1].index, choices: ancestors.reversed().compactMap(\.choice))
  }
}
