import DistCheck

/// Each node votes for one value. A value is decided when a majority has voted for it.
///
/// The benchmark `toy_consensus_epr` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik
/// and Tripakis 2022). Quorums are majorities here.
struct ToyConsensus<let nodes: Int, let values: Int>: Specification {
  enum Nodes {}
  enum Values {}
  typealias Node = ID<Nodes, nodes>
  typealias Value = ID<Values, values>

  /// Whether a node that has voted refuses to vote again.
  var votesOnce = true

  struct State: BitwiseCopyable {
    var voted = Node.Set()
    /// The values for which each node has voted.
    var votes = Node.Map<Value.Set>([])
    var decided = Value.Set()
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Vote", for: Node.self, Value.self) { s, n, _ in
      !s.voted.contains(n) || !votesOnce
    } then: { s, n, v in
      s.voted.insert(n)
      s.votes[n].insert(v)
    }
    Action("Decide", for: Value.self) { s, v in
      s.votes.keys { $0.contains(v) }.isMajority
    } then: { s, v in
      s.decided.insert(v)
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in s.decided.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Value.self
  }

  static var models: Models {
    Model("three", ToyConsensus<3, 2>()).expects(.holds)
    Model("broken", ToyConsensus<3, 2>(votesOnce: false)).expects(.violates("agreement"))
  }
}
