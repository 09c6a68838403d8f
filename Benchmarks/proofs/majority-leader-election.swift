import DistCheck

/// Each node votes for one candidate. A candidate collects its votes one by one, and leads when it has a majority.
///
/// The benchmark `majorityset-leader-election` of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and
/// Tripakis 2022). Every node is a candidate.
struct MajorityLeaderElection<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>

  /// Whether a candidate needs more than half of the votes. If not, half of them is enough, rounded down.
  var needsMoreThanHalf = true

  struct State: BitwiseCopyable {
    /// The candidates for which each node has voted.
    var votes = Node.Map<Node.Set>([])
    /// The nodes whose votes each candidate has received.
    var voters = Node.Map<Node.Set>([])
    var leaders = Node.Set()
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Vote", for: Node.self, Node.self) { s, n, _ in
      s.votes[n].isEmpty
    } then: { s, n, candidate in
      s.votes[n].insert(candidate)
    }
    Action("ReceiveVote", for: Node.self, Node.self) { s, candidate, n in
      s.votes[n].contains(candidate) && !s.voters[candidate].contains(n)
    } then: { s, candidate, n in
      s.voters[candidate].insert(n)
    }
    Action("Lead", for: Node.self) { s, candidate in
      needsMoreThanHalf ? s.voters[candidate].isMajority : s.voters[candidate].count >= nodes / 2
    } then: { s, candidate in
      s.leaders.insert(candidate)
    }
  }

  var properties: Properties<State> {
    Always("one leader") { s in s.leaders.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", MajorityLeaderElection<3>()).expects(.holds)
    Model("broken", MajorityLeaderElection<3>(needsMoreThanHalf: false)).expects(.violates("one leader"))
  }
}
