import DistCheck

/// Nodes ask each other for votes. A node that receives the votes of a majority leads, and decides one value.
///
/// The benchmark `consensus_epr` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and
/// Tripakis 2022). Quorums are majorities here. A message can be received more than once.
struct ConsensusWithDecide<let nodes: Int, let values: Int>: Specification {
  enum Nodes {}
  enum Values {}
  typealias Node = ID<Nodes, nodes>
  typealias Value = ID<Values, values>

  /// Whether a node that has voted refuses to vote again.
  var votesOnce = true

  struct State: BitwiseCopyable {
    /// The nodes that each candidate has asked for a vote.
    var requests = Node.Map<Node.Set>([])
    var voted = Node.Set()
    /// The candidates to which each node has sent a vote.
    var votesSent = Node.Map<Node.Set>([])
    /// The nodes whose votes each candidate has received.
    var voters = Node.Map<Node.Set>([])
    var leaders = Node.Set()
    var decided = Node.Map<Value.Set>([])
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("RequestVote", for: Node.self, Node.self) { _, _, _ in
      true
    } then: { s, candidate, n in
      s.requests[candidate].insert(n)
    }
    // As in the benchmark, the voter's own request to the candidate can appear or disappear in this step.
    Action("Vote", for: Node.self, Node.self, Bool.self) { s, n, candidate, _ in
      s.requests[candidate].contains(n) && (!s.voted.contains(n) || !votesOnce)
    } then: { s, n, candidate, asksBack in
      s.voted.insert(n)
      s.votesSent[n].insert(candidate)
      if asksBack { s.requests[n].insert(candidate) } else { s.requests[n].remove(candidate) }
    }
    Action("ReceiveVote", for: Node.self, Node.self) { s, candidate, n in
      s.votesSent[n].contains(candidate)
    } then: { s, candidate, n in
      s.voters[candidate].insert(n)
    }
    Action("Lead", for: Node.self) { s, n in
      s.voters[n].isMajority
    } then: { s, n in
      s.leaders.insert(n)
    }
    Action("Decide", for: Node.self, Value.self) { s, n, _ in
      s.leaders.contains(n) && s.decided[n].isEmpty
    } then: { s, n, v in
      s.decided[n].insert(v)
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in Value.all.count { v in s.decided.contains { $0.contains(v) } } <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Value.self
  }

  static var models: Models {
    Model("three", ConsensusWithDecide<3, 2>()).expects(.holds)
    Model("broken", ConsensusWithDecide<2, 2>(votesOnce: false)).expects(.violates("agreement"))
  }
}
