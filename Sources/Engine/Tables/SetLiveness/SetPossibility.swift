import DistCheckKernel

/// Checks that a goal can be reached from every state, by going backwards through the components of the graph of cores.
package struct SetPossibility {
  package enum Outcome {
    case holds
    /// The states of a path to a state from which the goal cannot be reached.
    case violated([[UInt64]])
    /// The states of a path to a state that cannot reach the goal within the state constraint, and has a step out of it.
    case leavesConstraint([[UInt64]])
  }

  /// The product with an automaton that has one state, and accepts every behaviour.
  let product: SetProduct
  let goal: TemporalAtoms.Atom

  private var workspace: SetWorkspace { product.workspace }
  private var diagrams: Diagrams { workspace.diagrams }
  private var images: StepImages { workspace.images }

  /// - Parameter trustsExits: Whether a state outside the constraint is assumed to reach the goal.
  func outcome(trustsExits: Bool) throws(SetHalt) -> Outcome {
    if let lost = try lostStates(countingExits: true) { return .violated(try path(to: lost)) }
    guard !trustsExits, let doubtful = try lostStates(countingExits: false) else { return .holds }

    for node in product.components.elements where !doubtful[node].isEmpty {
      var leaving = Diagram.empty
      for (step, outside) in exits(from: node) {
        let sources = images.sources(among: doubtful[node], under: step, in: product.core(of: node), into: outside)
        leaving = diagrams.union(leaving, sources)
      }
      doubtful[node] = leaving
      try workspace.pause()
    }
    return .leavesConstraint(try path(to: doubtful))
  }

  private func path(to ends: DiagramArray) throws(SetHalt) -> [[UInt64]] {
    product.realStates(of: try SetPathSearch(product, within: product.reached).path(from: product.initial, to: ends))
  }

  /// The steps that leave the state constraint, with the lists to which they lead.
  private func exits(from node: Int32) -> [(step: LearnedStep, outside: Diagram)] {
    let core = product.core(of: node)
    var exits: [(step: LearnedStep, outside: Diagram)] = []
    images.forEachStep(from: core) { step in
      guard workspace.mayLeaveConstraint(step) else { return }
      let image = images.image(of: product.reached[node], under: step, in: core)
      let outside = diagrams.subtracting(workspace.states(of: step.target), from: image)
      if !outside.isEmpty { exits.append((step, outside)) }
    }
    return exits
  }

  /// The states that cannot reach the goal, or nil if there are none.
  private func lostStates(countingExits: Bool) throws(SetHalt) -> DiagramArray? {
    let saved = DiagramArray(count: product.nodeCount, in: workspace)
    let closure = SetClosure(product)
    for row in 0..<product.components.rowCount {
      let nodes = product.components[row]
      for node in nodes {
        let rest = try listsWithoutShortcut(of: node, saved, countingExits: countingExits)
        saved[node] = diagrams.subtracting(rest, from: product.reached[node])
        try workspace.pause()
      }
      guard nodes.contains(where: { saved[$0] != product.reached[$0] }) else { continue }
      try closure.addPredecessors(
        to: saved, within: product.reached, SetComponent(nodes, in: product, within: product.reached))
    }

    for node in product.components.elements {
      saved[node] = diagrams.subtracting(saved[node], from: product.reached[node])
    }
    try workspace.pause()
    return product.components.elements.contains { !saved[$0].isEmpty } ? saved : nil
  }

  /// The lists of a node that are not goals, and have no step to a state that is known to reach one.
  private func listsWithoutShortcut(of node: Int32, _ saved: DiagramArray, countingExits: Bool) throws(SetHalt)
    -> Diagram
  {
    let core = product.core(of: node)
    let goals = try workspace.lists(of: product.reached[node], in: core, satisfying: goal)
    var rest = diagrams.subtracting(goals, from: product.reached[node])
    func removeSources(of step: LearnedStep, into targets: Diagram) {
      rest = diagrams.subtracting(images.sources(among: rest, under: step, in: core, into: targets), from: rest)
    }

    for (step, outside) in exits(from: node) {
      let goals = try workspace.lists(of: outside, in: Int(step.target), satisfying: goal)
      removeSources(of: step, into: countingExits ? outside : goals)
    }

    // If all states of its target reach the goal, a step only has to be enabled.
    var sure: [LearnedStep] = []
    var unsure: [ProductEdge] = []
    product.forEachEdge(from: node, into: saved) { edge in
      let isSure = saved[edge.to] == product.reached[edge.to] && !workspace.mayLeaveConstraint(edge.step)
      if isSure { sure.append(edge.step) } else { unsure.append(edge) }
    }
    rest = sure.withUnsafeMutableBufferPointer { [rest] in images.lists(of: rest, enablingNoneOf: $0, in: core) }
    for edge in unsure where !rest.isEmpty { removeSources(of: edge.step, into: saved[edge.to]) }
    return rest
  }
}
