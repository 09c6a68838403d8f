import DistCheckKernel
import DistCheckTemporal

/// The behaviours within the explored states that violate one temporal property.
package final class SetBehaviours {
  /// The states of a behaviour that returns from the last one to the one at `loop`.
  package struct Lasso {
    package let states: [[UInt64]]
    package let loop: Int
  }

  private let product: SetProduct
  private let workspace: SetWorkspace
  private let diagrams: Diagrams
  private let cycles: FairCycleSearch
  /// For each node, the lists in which a violation can stop, and a component with a cycle, if there are no such lists.
  private let stops: DiagramArray
  private var cyclic: SetComponent?
  private var strengths: [Fairness.Strength?] = []
  private var acceptedStops: [[UInt64]: Bool] = [:]

  init(_ product: SetProduct) {
    self.product = product
    workspace = product.workspace
    diagrams = workspace.diagrams
    cycles = FairCycleSearch(product)
    stops = DiagramArray(count: product.nodeCount, in: workspace)
  }

  /// The number of states of the product, or `Int.max` if there are more.
  package var stateCount: Int {
    Int(
      clamping: product.components.elements.reduce(0 as UInt64) {
        $0.saturatingSum(diagrams[product.reached[$1]].count)
      })
  }

  package var hasUsedFixpoint: Bool { cycles.hasUsedFixpoint }

  // MARK: Violations

  /// - Parameter strengths: For each fairness condition, how it is assumed.
  package func hasViolation(assuming strengths: [Fairness.Strength?]) throws(SetHalt) -> Bool {
    self.strengths = strengths
    cyclic = nil
    for node in product.components.elements {
      stops[node] = try stoppingLists(of: node)
      try workspace.pause()
      if !stops[node].isEmpty { return true }
    }
    cyclic = try cycles.find(assuming: strengths)
    try workspace.pause()
    return cyclic != nil
  }

  /// The lists in which nothing fair is enabled, and in which the automaton accepts a behaviour that stays forever.
  private func stoppingLists(of node: Int32) throws(SetHalt) -> Diagram {
    guard !product.reached[node].isEmpty else { return .empty }
    let core = product.core(of: node)
    let idle = workspace.images.lists(of: product.reached[node], in: core) { step in
      let condition = workspace.images.condition(of: step)
      return condition >= 0 && strengths[condition] != nil
    }
    guard !idle.isEmpty else { return idle }

    var stopping = Diagram.empty
    for (lists, letter) in workspace.letters(of: idle, in: core, product.atoms) {
      guard let letter else { throw workspace.giveUp("a temporal property has an evaluation error in some state") }
      let key = [letter, product.state(of: node).word]
      let isAccepted = acceptedStops[key] ?? product.automaton.accepts(constant: letter, from: product.state(of: node))
      acceptedStops[key] = isAccepted
      if isAccepted { stopping = diagrams.union(stopping, lists) }
    }
    return stopping
  }

  /// The violation that the last call of `hasViolation` has found.
  package func lasso() throws(SetHalt) -> Lasso {
    guard let cyclic else {
      for node in product.components.elements {
        stops[node] = try stoppingLists(of: node)
        try workspace.pause()
      }
      let states = product.realStates(of: try path(to: stops))
      return Lasso(states: states, loop: states.count - 1)
    }

    let loops = try FairLoop(cyclic, cycles.candidates, in: product, strengths)
    let stem = try path(to: loops.states)
    let loop = try loops.loop(from: stem.last)
    let before = product.realStates(of: stem)
    return Lasso(states: before + product.realStates(of: loop).dropFirst(), loop: before.count - 1)
  }

  private func path(to ends: DiagramArray) throws(SetHalt) -> ProductPath {
    try SetPathSearch(product, within: product.reached).path(from: product.initial, to: ends)
  }

  // MARK: Explanations

  /// Whether one of some formulas over the state atoms is true in some state.
  package func isSometimesTrue(_ formulas: [LTL]) throws(SetHalt) -> Bool {
    let mask = formulas.reduce(0) { $0 | $1.atoms }
    for core in 0..<workspace.coreCount {
      let letters = workspace.letters(of: workspace.states(of: core), in: core, product.atoms, mask: mask).map(\.letter)
      try workspace.pause()
      if letters.contains(where: { letter in formulas.contains { $0.value(letter ?? 0) } }) { return true }
    }
    return false
  }

  // MARK: The state constraint

  /// What the behaviours do at the state constraint.
  package enum Exits {
    case none
    case withoutObligation
    /// The states of a path from whose end a step leaves the constraint, and the automaton's state at that end.
    case withObligation(after: [[UInt64]], in: Int)
  }

  /// All reachable states must have been explored.
  ///
  /// - Parameter owes: For the atoms of a state outside the constraint, whether something is still owed there in each
  ///   state of the automaton, and then in `waiting`. Nil if no obligation matters.
  package func exits(owes: ((UInt64) -> [Bool])?) throws(SetHalt) -> Exits {
    let ends = DiagramArray(count: product.nodeCount, in: workspace)
    var leaves = false
    for node in 0..<Int32(product.nodeCount) where !product.reached[node].isEmpty {
      product.forEachEdge(from: node) { edge in
        guard !edge.step.isStandstill, workspace.mayLeaveConstraint(edge.step) else { return }
        let target = Int(edge.step.target)
        let outside = diagrams.subtracting(
          workspace.states(of: target), from: product.image(of: product.reached[node], under: edge))
        leaves = leaves || !outside.isEmpty
        guard let owes else { return }

        for (lists, letter) in workspace.letters(of: outside, in: target, product.atoms)
        where letter.map({ owes($0)[product.targetState(of: edge)] }) ?? true {
          ends[node] = diagrams.union(
            ends[node], product.sources(among: product.reached[node], under: edge, into: lists))
        }
      }
      try workspace.pause()
    }

    guard ends.indices.contains(where: { !ends[$0].isEmpty }) else { return leaves ? .withoutObligation : .none }
    let path = try path(to: ends)
    return .withObligation(after: product.realStates(of: path), in: product.state(of: path.last.node))
  }
}

extension SetWorkspace {
  func mayLeaveConstraint(_ step: LearnedStep) -> Bool {
    model.plainStatus(of: CompiledParts.constraint, in: Int(step.target)) != .holds
  }
}
