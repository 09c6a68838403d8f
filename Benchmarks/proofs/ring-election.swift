import DistCheck

/// Chang and Roberts's election in a ring. Each node sends its rank to the next node, and passes on only ranks above
/// its own. A node that gets its own rank back is the leader.
///
/// The benchmark `ring_id` of mypyvy, as used by IC3PO (Goel and Sakallah 2021). Every order of the ranks around the
/// ring is an initial state, so there are `nodes`! of them. A message can be received more than once.
struct RingElection<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  typealias Rank = Bounded<1, nodes>

  /// Whether a node drops ranks below its own.
  var dropsLower = true

  struct State: BitwiseCopyable {
    /// No two nodes have the same rank, and no action changes a rank.
    var rank: Node.Map<Rank>
    /// The ranks that are in flight to each node.
    var pending = Node.Map<Subset<Rank>>([])
    var leaders = Node.Set()
  }

  var initial: Initial<State> {
    for rank in Node.Map<Rank>.allValues {
      if Node.all.allSatisfy({ a in Node.all.allSatisfy { b in a == b || rank[a] != rank[b] } }) { State(rank: rank) }
    }
  }

  var actions: Actions<State> {
    Action("Send", for: Node.self) { _, _ in
      true
    } then: { s, n in
      s.pending[n.next].insert(s.rank[n])
    }
    Action("Receive", for: Node.self, Rank.self, Bool.self) { s, n, rank, _ in
      s.pending[n].contains(rank)
    } then: { s, n, rank, leavesCopy in
      if !leavesCopy { s.pending[n].remove(rank) }
      if rank == s.rank[n] {
        s.leaders.insert(n)
      } else if rank > s.rank[n] || !dropsLower {
        s.pending[n.next].insert(rank)
      }
    }
  }

  var properties: Properties<State> {
    Always("one leader") { s in s.leaders.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three", RingElection<3>()).expects(.holds)
    Model("broken", RingElection<3>(dropsLower: false)).expects(.violates("one leader"))
  }
}
