import DistCheck

/// Each node votes for one value. A quorum whose members agree settles on that value, and the value is then learnt.
///
/// The benchmark `naive_consensus` of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and Tripakis 2022).
/// Quorums are majorities here. The state has sets of quorums, which limits the model to six nodes.
struct NaiveConsensus<let nodes: Int, let values: Int>: Specification {
  enum Nodes {}
  enum Values {}
  typealias Node = ID<Nodes, nodes>
  typealias Value = ID<Values, values>

  /// Whether a node that has voted refuses to vote again.
  var votesOnce = true

  struct State: BitwiseCopyable {
    /// The values for which each node has voted.
    var votes = Node.Map<Value.Set>([])
    /// The quorums that have settled on each value.
    var settled = Value.Map<Subset<Node.Set>>([])
    var learnt = Value.Set()
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Vote", for: Node.self, Value.self) { s, n, _ in
      s.votes[n].isEmpty || !votesOnce
    } then: { s, n, v in
      s.votes[n].insert(v)
    }
    Action("Collect", for: Node.Set.self, Value.self) { s, quorum, v in
      quorum.isMajority && quorum.allSatisfy { n in s.votes[n].contains(v) }
    } then: { s, quorum, v in
      s.settled[v].insert(quorum)
    }
    Action("Learn", for: Node.Set.self, Value.self) { s, quorum, v in
      quorum.isMajority && s.settled[v].contains(quorum)
    } then: { s, _, v in
      s.learnt.insert(v)
    }
  }

  var properties: Properties<State> {
    Always("agreement") { s in s.learnt.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Value.self
  }

  static var models: Models {
    Model("three", NaiveConsensus<3, 2>()).expects(.holds)
    Model("broken", NaiveConsensus<3, 2>(votesOnce: false)).expects(.violates("agreement"))
  }
}
