import DistCheck

/// Leader election on a unidirectional ring. Names are passed round the ring, and a candidate discards any name larger
/// than its own. Other nodes forward every name. A candidate that receives its own name becomes the leader.
///
/// The algorithm is due to Chang and Roberts (1979). This file follows Merz's PlusCal module `ChangRoberts` from
/// https://github.com/tlaplus/Examples, and uses the same labels and identifiers. As in that module, the smallest name
/// wins rather than the largest.
///
/// Assumptions: messages may be reordered but are never lost, names are unique, and nodes do not fail. Names are
/// arranged in increasing or decreasing order round the ring, which covers every arrangement of three nodes. The state
/// space is finite without any extra bounds.
///
/// You can prove, for any number of steps, that there is at most one leader and that the smallest name wins. For eight
/// nodes:
///
///     distcheck prove Specs/ring-election.swift -D nodes=8
struct RingElection<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  typealias Name = Bounded<1, nodes>
  enum Label: Enumeration { case n0, n1 }
  enum Phase: Enumeration { case cand, lost, won }

  /// Whether no two nodes have the same name. Otherwise the last node has the same name as the first.
  var namesAreUnique = true
  var passesSmaller = true
  /// Whether names increase, rather than decrease, in the direction in which messages travel.
  var namesRise = true

  struct State: BitwiseCopyable {
    /// The names that are waiting at each node.
    var msgs = Node.Map<Subset<Name>>([])
    var pc = Node.Map<Label>(.n0)
    /// Whether each node stands for election.
    var initiator: Node.Map<Bool>
    var state: Node.Map<Phase>
  }

  func name(_ n: Node) -> Name {
    let rank = namesAreUnique || n.next != 0 ? n.index : 0
    return Name(namesRise ? rank + 1 : nodes - rank)
  }

  var initial: Initial<State> {
    for candidates in Node.Set.allValues {
      State(
        initiator: Node.Map { n in candidates.contains(n) },
        state: Node.Map { n in candidates.contains(n) ? .cand : .lost })
    }
  }

  var actions: Actions<State> {
    Action("n0", for: Node.self, fairness: .weak.each(0).together("node")) { s, n in
      s.pc[n] == .n0
    } then: { s, n in
      if s.initiator[n] { s.msgs[n.next].insert(name(n)) }
      s.pc[n] = .n1
    }
    Action("n1", for: Node.self, Name.self, fairness: .weak.each(0).together("node")) { s, n, name in
      s.pc[n] == .n1 && s.msgs[n].contains(name)
    } then: { s, n, name in
      s.msgs[n].remove(name)
      if s.state[n] == .lost {
        s.msgs[n.next].insert(name)
      } else if name < self.name(n) {
        s.state[n] = .lost
        if passesSmaller { s.msgs[n.next].insert(name) }
      } else if name == self.name(n) {
        s.state[n] = .won
      }
    }
  }

  var someCandidate: Formula<State> { now { s in s.state.contains(.cand) } }
  var someLeader: Formula<State> { now { s in s.state.contains(.won) } }

  var properties: Properties<State> {
    Always("the smallest wins, all others know that they have lost") { s in
      Node.all.allSatisfy { n in
        s.state[n] != .won
          || s.initiator[n]
            && Node.all.allSatisfy { m in m == n || s.state[m] == .lost && (!s.initiator[m] || name(m) > name(n)) }
      }
    }
    // The lemmas needed to prove the property above.
    Inductive("whoever does not stand has lost") { s in
      Node.all.allSatisfy { n in s.initiator[n] || s.state[n] == .lost }
    }
    Inductive("only names of those who stand travel") { s in
      Node.all.allSatisfy { n in s.initiator[n] || s.msgs.allSatisfy { names in !names.contains(name(n)) } }
    }
    Inductive("whoever stands loses only to a smaller name") { s in
      Node.all.allSatisfy { n in
        !s.initiator[n] || s.state[n] != .lost || Node.all.contains { m in s.initiator[m] && name(m) < name(n) }
      }
    }
    Inductive("a name has passed only those who have lost") { s in
      Node.all.allSatisfy { origin in
        var n = origin.next
        var allHaveLost = true
        for _ in 0..<nodes {
          if s.msgs[n].contains(name(origin)) && !allHaveLost { return false }
          allHaveLost = allHaveLost && s.state[n] == .lost
          n = n.next
        }
        return true
      }
    }

    Temporal("a leader is elected", someCandidate ==> eventually(someLeader))
    EventuallyAlways("the election ends") { s in s.msgs.allSatisfy { $0.isEmpty } }
  }

  /// Only the leader learns who has won. Without candidates there is no election.
  func mayStop(_ s: State) -> Bool { s.msgs.allSatisfy { $0.isEmpty } && !s.pc.contains(.n0) }

  static var models: Models {
    Model("three nodes", RingElection<3>()).expects(.holds, distinctStates: 137, generatedStates: 227, depth: 10)
    Model("five nodes", RingElection<5>())
    Model("nodes that may stop", RingElection<3>()).fairness(.none).expects(.violates("a leader is elected"))
    // Every step brings the election closer to its end, so joint fairness is enough.
    Model("somebody moves", RingElection<3>()).fairness(.weak.together("node"))
    Model("namesakes", RingElection<3>(namesAreUnique: false))
      .expects(.violates("the smallest wins, all others know that they have lost"))
    Model("smaller names are kept", RingElection<3>(passesSmaller: false)).expects(.violates("a leader is elected"))
    Model("names fall, without the lemmas", RingElection<3>(namesRise: false))
      .checking("the smallest wins, all others know that they have lost", "a leader is elected")
  }
}
