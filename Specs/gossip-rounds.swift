import DistCheck

/// How many rounds gossip takes. In each round, every node calls one other node. With push, an informed caller passes
/// the update to the callee. With pull, the caller fetches it from an informed callee.
///
/// Anti-entropy, as in Demers et al., "Epidemic Algorithms for Replicated Database Maintenance", 1987. Pull reaches the
/// last few nodes much sooner than push.
///
/// A call costs 1 for its header, plus 1 per database entry for each direction in which the database is sent. Push-pull
/// can therefore be the most expensive style, even though it needs the fewest calls.
///
/// Assumptions: calls are never lost, and a node does not forward an update in the round in which it receives it. Nodes
/// are interchangeable, so the state stores only counts.
///
///     distcheck Specs/gossip-rounds.swift -D nodes=2...16 -D style=push,pull,both --plot rounds.svg
struct GossipRounds: Specification {
  enum Style { case push, pull, both }
  var nodes = 5
  var style = Style.push
  var entries = 100

  typealias Count = Bounded<0, 1000>

  struct State: Variables {
    var chance = Chance()
    /// The number of nodes that were informed at the start of the round, and the number that have been informed since.
    var knowing: Count = 1, learned: Count = 0
    /// The number of calls so far in this round. Uninformed nodes call first.
    var calls: Count = 0
  }

  var assumptions: Assumptions { Assume("there is somebody to call") { nodes > 1 } }

  func mayStop(_ s: State) -> Bool { s.knowing == nodes }

  var actions: Actions<State> {
    Action("Call") { s in
      s.knowing < nodes && s.calls < nodes
    } then: { s in
      let ignorant: Int = nodes - s.knowing.value
      // The number of callees for which this call would inform a new node.
      let useful =
        s.calls < ignorant ? (style == .push ? 0 : s.knowing.value) : (style == .pull ? 0 : ignorant - s.learned.value)
      if s.chance.flip(Fraction(useful, nodes - 1)) { s.learned += 1 }
      s.calls += 1
    }
    Action("EndRound") { s in
      s.calls == nodes
    } then: { s in
      s.knowing += s.learned.value
      s.learned = 0
      s.calls = 0
    }
  }

  var properties: Properties<State> {
    Always("a node calls once in a round") { s in s.calls <= nodes }
    Expected("rounds", of: .steps("EndRound")) { s in s.knowing == nodes }
    let size = 1 + (style == .both ? 2 : 1) * entries
    Expected("cost", of: .steps { before, after in Fraction(after.calls > before.calls ? size : 0) })
    Probability("all know after three rounds", within: 3, counting: "EndRound") { s in s.knowing == nodes }
    Quantile("rounds for 99 %", 0.99, counting: "EndRound") { s in s.knowing == nodes }
  }

  static var models: Models {
    let three = "all know after three rounds"
    Model("push", GossipRounds()).expects("rounds", is: 72271 / 18375).expects(three, is: 849 / 2048)
      .expects("cost", is: Fraction(72271 * 5 * 101, 18375))  // Rounds × nodes × size, just below 1987.
    Model("pull", GossipRounds(style: .pull)).expects("rounds", is: 2924 / 875).expects(
      three, is: 10_622_593 / 16_777_216)
    Model("push and pull", GossipRounds(style: .both)).expects("rounds", is: 76367 / 32258)
      .expects(three, is: 1_030_837 / 1_048_576)
    // The third node is missed in round 1, and in each later round with probability 1/4.
    Model("three nodes", GossipRounds(nodes: 3)).expects("rounds", is: 7 / 3).expects("rounds for 99 %", is: 5)
    Model("ten nodes", GossipRounds(nodes: 10)).checking("rounds")
      .expects("rounds", is: "22646428578863490804364445916119/3744986481670686413375590376000")
    Model("fewer calls cost less", GossipRounds(style: .both)).expects("cost", atMost: 1987).refutes("cost")
    Model("the number who know doubles in each round", GossipRounds(nodes: 8)).expects("rounds", atMost: 3).refutes(
      "rounds")
  }
}

/// A rumour that dies out: each node spreads it until it calls a node that has already heard it. This saves messages,
/// but in a large group about a fifth of the nodes never hear the rumour.
///
/// Demers et al. call this rumour mongering with feedback and a counter of 1. Calls happen one at a time.
struct DyingRumour: Specification {
  var nodes = 5

  struct State: Variables {
    var chance = Chance()
    var heard: Bounded<0, 1000> = 1
    var spreading: Bounded<0, 1000> = 1
  }

  func mayStop(_ s: State) -> Bool { s.spreading == 0 }

  var actions: Actions<State> {
    Action("Call") { s in
      s.spreading > 0
    } then: { s in
      if s.chance.flip(Fraction(nodes - s.heard.value, nodes - 1)) {
        s.heard += 1
        s.spreading += 1
      } else {
        s.spreading -= 1
      }
    }
  }

  var properties: Properties<State> {
    Probability("all hear") { s in s.heard == nodes }
    Expected("never hear") { s in
      Fraction(nodes - s.heard.value)
    } when: { s in
      s.spreading == 0
    }
  }

  static var models: Models {
    Model("a rumour", DyingRumour()).expects("all hear", is: 123 / 256).expects("never hear", is: 201 / 256)
    Model("a rumour reaches everybody", DyingRumour()).expects("all hear", atLeast: 0.99).expects(.violates("all hear"))
  }
}
