import DistCheck

/// Push gossip, with every node in the state. The nodes of a round call in turn.
struct PushGossip<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>

  struct State: Variables {
    var chance = Chance()
    var turn: Bounded<0, nodes> = 0
    /// Who knew at the start of the round, and who knows now.
    var knew: Node.Set = [0], knows: Node.Set = [0]
  }

  var actions: Actions<State> {
    Action("Call") { s in
      s.turn < nodes
    } then: { s in
      let caller = Node(s.turn.value)
      if s.knew.contains(caller) { s.knows.insert(s.chance.pick(from: Node.Set(caller).complement)) }
      s.turn += 1
    }
    Action("EndRound") { s in
      s.turn == nodes
    } then: { s in
      s.turn = 0
      s.knew = s.knows
    }
  }

  var properties: Properties<State> {
    Expected("rounds", of: .steps("EndRound")) { s in s.knew == .all }
  }

  static var models: Models {
    Model("gossip10", PushGossip<10>())
    Model("gossip12", PushGossip<12>())
  }
}
