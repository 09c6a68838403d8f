import DistCheck

/// The first phase of Paxos as an election, without ballots. A proposer leads when it has the promises of a majority.
///
/// The benchmark `simple-election` of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and Tripakis 2022).
/// The nodes are the acceptors. Quorums are majorities here.
struct SimpleElection<let nodes: Int, let proposers: Int>: Specification {
  enum Nodes {}
  enum Proposers {}
  typealias Node = ID<Nodes, nodes>
  typealias Proposer = ID<Proposers, proposers>

  /// Whether a node that has given a promise refuses to give another one.
  var promisesOnce = true

  struct State: BitwiseCopyable {
    /// The proposers that have asked for promises.
    var started = Proposer.Set()
    /// The proposers that each node has promised to follow.
    var promises = Node.Map<Proposer.Set>([])
    var leaders = Proposer.Set()
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Start", for: Proposer.self) { _, _ in
      true
    } then: { s, p in
      s.started.insert(p)
    }
    Action("Promise", for: Node.self, Proposer.self) { s, n, p in
      s.started.contains(p) && (s.promises[n].isEmpty || !promisesOnce)
    } then: { s, n, p in
      s.promises[n].insert(p)
    }
    Action("Lead", for: Proposer.self) { s, p in
      s.promises.keys { $0.contains(p) }.isMajority
    } then: { s, p in
      s.leaders.insert(p)
    }
  }

  var properties: Properties<State> {
    Always("one leader") { s in s.leaders.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Proposer.self
  }

  static var models: Models {
    Model("three", SimpleElection<3, 2>()).expects(.holds)
    Model("broken", SimpleElection<3, 2>(promisesOnce: false)).expects(.violates("one leader"))
  }
}
