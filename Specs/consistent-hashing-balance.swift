import DistCheck

/// How evenly a hash ring distributes its keys, and how many keys move when a node leaves. Each node places its tokens
/// in random slots, and a slot belongs to the owner of the next token on the ring.
///
/// With one token per node, the most heavily loaded node owns far more than its fair share. Additional tokens, called
/// virtual nodes in DeCandia et al., "Dynamo", 2007, reduce the imbalance. When a node leaves, only its own keys have
/// to move, which on average is 1/n of all keys.
///
/// Assumptions: no two tokens share a slot, and all placements are equally likely. The model walks backwards round the
/// ring from one of node 0's tokens, choosing at random which token, if any, occupies each slot.
struct RingBalance<let nodes: Int>: Specification {
  var slots = 12
  var tokens = 2

  typealias Node = ID<Nodes, nodes>
  typealias Count = Bounded<0, 63>

  struct State {
    var chance = Chance()
    var unplaced: Node.Map<Count>
    var load = Node.Map<Count> { $0 == 0 ? 1 : 0 }
    var owner: Node = 0
    var slotsLeft: Count
  }

  var assumptions: Assumptions { Assume("each token has a slot") { 0 < tokens && nodes * tokens <= slots } }

  var initial: Initial<State> {
    State(unplaced: Node.Map { Count($0 == 0 ? tokens - 1 : tokens) }, slotsLeft: Count(slots - 1))
  }

  func mayStop(_ s: State) -> Bool { s.slotsLeft == 0 }

  var actions: Actions<State> {
    Action("NextSlot") { s in
      s.slotsLeft > 0
    } then: { s in
      let unplaced = s.unplaced
      let left = s.slotsLeft.value
      let empty = Node.all.reduce(left) { rest, node in rest - unplaced[node].value }
      let token = s.chance.draw(from: Node?.allValues) { node in
        Fraction(node.map { unplaced[$0].value } ?? empty, left)
      }
      if let token {
        s.unplaced[token] -= 1
        s.owner = token
      }
      s.load[s.owner] += 1
      s.slotsLeft -= 1
    }
  }

  var properties: Properties<State> {
    Always("each slot is counted once") { s in
      Node.all.reduce(s.slotsLeft.value) { sum, node in sum + s.load[node].value } == slots
    }
    Expected("greatest load") { s in
      Fraction(s.load.max)
    } when: { s in
      s.slotsLeft == 0
    }
    Expected("keys that move") { s in
      Fraction(s.load[0].value, slots)
    } when: { s in
      s.slotsLeft == 0
    }
  }

  static var models: Models {
    Model("two tokens", RingBalance<3>()).expects("greatest load", is: 40 / 7).expects("keys that move", is: 1 / 3)
    Model("three tokens", RingBalance<3>(tokens: 3)).expects("greatest load", is: 276 / 55)
    Model("one token", RingBalance<3>(slots: 8, tokens: 1)).expects("greatest load", is: 31 / 7)
    Model("hashing alone balances the load", RingBalance<2>(slots: 8, tokens: 1)).expects("greatest load", atMost: 5)
      .expects(.violates("greatest load"))
  }
}

/// Hashing modulo the number of nodes spreads keys evenly, but when one of n nodes leaves, all but 1/n of the keys
/// move.
struct ModuloHashing: Specification {
  var nodes = 3

  struct State: Variables {
    var chance = Chance()
    var moves: Bool?
  }

  func mayStop(_ s: State) -> Bool { s.moves != nil }

  var actions: Actions<State> {
    Action("PickKey") { s in
      s.moves == nil
    } then: { s in
      // The two remainders repeat after this many values.
      let hash = s.chance.pick(from: 0..<nodes * (nodes - 1))
      s.moves = hash % nodes != hash % (nodes - 1)
    }
  }

  var properties: Properties<State> {
    Probability("keys that move") { s in s.moves == true }
  }

  static var models: Models {
    Model("modulo 3", ModuloHashing()).expects("keys that move", is: 2 / 3)
    Model("modulo 10", ModuloHashing(nodes: 10)).expects("keys that move", is: 9 / 10)
  }
}
