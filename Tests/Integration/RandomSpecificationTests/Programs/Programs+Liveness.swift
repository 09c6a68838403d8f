extension Programs {
  /// Looks for fair behaviours, with the algorithm of Emerson and Lei ("Modalities for Model Checking", 1987).
  struct FairBehaviours {
    private let graph: Graph
    /// Maps each state to the first state that is equal to it, ignoring the ghost field if nothing reads it.
    private let representatives: [Int]
    /// For each state, the successors of each fair agent. Faults and stuttering steps do not count.
    private let moves: [[Agent: Set<Int>]]

    init(_ graph: Graph, observed: Set<Observed>) {
      var firsts: [State: Int] = [:]
      let representatives = graph.states.enumerated().map { node, state in
        let stored = graph.design.stored(state, observed: observed, alive: nil)
        firsts[stored] = firsts[stored] ?? node
        return firsts[stored]!
      }
      moves = graph.edges.enumerated().map { node, edges in
        edges.reduce(into: [:]) { moves, edge in
          let target = representatives[edge.target]
          guard let agent = edge.step.agent, graph.design.fairness(of: agent) != .none else { return }
          // A step still counts as a change if renumbering its counters leads back to the same state.
          let changes = target != representatives[node] || edge.target == node && edge.step.state != graph.states[node]
          if edge.step.fault == nil && changes { moves[agent, default: []].insert(target) }
        }
      }
      self.graph = graph
      self.representatives = representatives
    }

    private func successors(_ node: Int) -> [Int] { graph.edges[node].map { representatives[$0.target] } }

    func violate(_ claim: Property.Claim) -> Bool {
      switch claim {
      case .eventually(let goal): avoid(from: [0]) { graph.holds(goal, at: $0) }
      case .leadsTo(let trigger, let goal):
        avoid(from: graph.states.indices.filter { graph.holds(trigger, at: $0) }) { graph.holds(goal, at: $0) }
      case .always, .step: preconditionFailure("no temporal property")
      }
    }

    /// Whether a fair behaviour can start in one of the given states and never reach a goal state.
    func avoid(from starts: [Int], _ isGoal: (Int) -> Bool) -> Bool {
      var reached: Set<Int> = []
      var pending = starts.map { representatives[$0] }
      while let node = pending.popLast() {
        if !isGoal(node) && reached.insert(node).inserted { pending += successors(node) }
      }
      return reached.contains { moves[$0].isEmpty } || hasFairCycle(in: reached)
    }

    private func hasFairCycle(in nodes: Set<Int>) -> Bool {
      Components(nodes, successors).cyclic.contains { component in
        let members = Set(component)
        let neglected = Set(component.flatMap { moves[$0].keys }).filter { agent in
          component.allSatisfy { members.isDisjoint(with: moves[$0][agent] ?? []) }
        }
        if neglected.contains(where: { agent in component.allSatisfy { moves[$0][agent] != nil } }) { return false }
        let strong = neglected.filter { graph.design.fairness(of: $0) == .strong }
        return strong.isEmpty || hasFairCycle(in: members.filter { strong.isDisjoint(with: moves[$0].keys) })
      }
    }
  }
}

extension Programs.Design {
  func fairness(of agent: Programs.Agent) -> Programs.Fairness {
    switch agent {
    case .thread(let role, _, _, _): roles[role].fairness
    case .action(let index, _): actions[index].fairness
    case .handler, .expiry: .weak
    }
  }
}
