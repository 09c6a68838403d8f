import DistCheck

/// The consistency guarantees of a leaderless store, in which writes wait for W nodes, and reads ask R nodes.
///
/// DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", 2007. The data is replicated on N nodes, and
/// the newest copy wins. If R + W > N, every read reaches at least one node that has the latest acknowledged write.
/// (Gifford, "Weighted Voting for Replicated Data", 1979.)
///
/// | R + W          | copies are repaired     | clients see          | but not          |
/// |----------------|-------------------------|----------------------|------------------|
/// | more than N    | before the read returns | linearizability      |                  |
/// | more than N    | later                   | a regular register   | monotonic reads  |
/// | at most N      | later                   | eventual consistency | their own writes |
/// | sloppy quorums | by hinted handoff       | eventual consistency | their own writes |
///
/// ``QuorumReplication`` models the same store with fewer clients, and checks the state of its replicas.
///
/// Assumptions: a crashed node recovers with its copy intact. Once a write has been acknowledged, its remaining
/// messages are never delivered. Writes are timestamped by a perfect clock, and a read is a single step. The number of
/// operations is bounded.
struct LeaderlessConsistency<let nodes: Int>: Specification {
  /// The parameters N, R and W. The first N nodes hold the copies. Any further nodes stand in for those that are down,
  /// which is called a sloppy quorum.
  var replicas = 3
  var readQuorum = 2
  var writeQuorum = 2
  var repair = Repair.blocking
  /// Whether a stand-in later passes its writes to the node that it replaced.
  var hasHintedHandoff = true
  /// Whether histories record the real-time order of operations, which some properties need.
  var keepsTime = false

  enum Repair: Enumeration {
    case none
    /// Nodes compare their copies periodically.
    case background
    /// Before it returns, a read writes the newest value back to every node that it asked.
    case blocking
  }

  typealias Node = ID<Nodes, nodes>
  typealias Client = ID<Clients, 2>
  enum Key: Enumeration { case x }
  typealias Value = Bounded<0, 2>

  struct State: BitwiseCopyable {
    var copy = Node.Map<Value>(0)
    var down = Node.Set()
    var written: Value = 0
    /// Each client's pending write, or 0 if there is none.
    var pending = Client.Map<Value>(0)
    var operationsLeft: Bounded<0, 4> = 4
    var history: Client.Sessions<4, Key, Value>

    func isIdle(_ c: Client) -> Bool { pending[c] == 0 && operationsLeft > 0 }
  }

  var initial: Initial<State> { State(history: .init(0, keepsTime: keepsTime)) }

  func isReplica(_ n: Node) -> Bool { n.index < replicas }

  /// Whether reads and writes currently go to this node. They go to the first N nodes that are up.
  func isAsked(_ s: State, _ n: Node) -> Bool {
    !s.down.contains(n) && Node.all.count { m in m.index < n.index && !s.down.contains(m) } < replicas
  }

  /// Whether node n can get a newer copy from `other` by background repair or hinted handoff.
  func isRepaired(_ s: State, _ n: Node, from other: Node) -> Bool {
    isReplica(n) && s.copy[n] < s.copy[other] && s.down.isDisjoint(with: [n, other])
      && (isReplica(other) ? repair == .background : hasHintedHandoff)
  }

  /// Whether all writes and repairs have finished, and every node is up.
  func isOver(_ s: State) -> Bool {
    s.written == .max && s.pending.allSatisfy { $0 == 0 } && s.down.isEmpty
      && Node.all.allSatisfy { n in !Node.all.contains { other in isRepaired(s, n, from: other) } }
  }

  var actions: Actions<State> {
    Action("Write", for: Client.self) { s, c in
      s.isIdle(c) && s.written < .max
    } then: { s, c in
      s.operationsLeft -= 1
      s.written += 1
      s.pending[c] = s.written
      s.history.invoke(.write(s.written), on: .x, by: c)
    }
    Action("Store", for: Client.self, Node.self) { s, c, n in
      isAsked(s, n) && s.copy[n] < s.pending[c]
    } then: { s, c, n in
      s.copy[n] = s.pending[c]
    }
    Action("Acknowledge", for: Client.self) { s, c in
      s.pending[c] > 0 && s.copy.count { v in v >= s.pending[c] } >= writeQuorum
    } then: { s, c in
      s.pending[c] = 0
      s.history.respond(.ok, to: c)
    }
    Action("Read", for: Client.self, Node.Set.self) { s, c, q in
      s.isIdle(c) && q.count == readQuorum && q.allSatisfy { n in isAsked(s, n) }
    } then: { s, c, q in
      s.operationsLeft -= 1
      let isFinal = isOver(s)
      var newest: Value = 0
      for n in q where s.copy[n] > newest { newest = s.copy[n] }
      if repair == .blocking { for n in q { s.copy[n] = newest } }
      s.history.invoke(.read, on: .x, by: c)
      s.history.respond(.value(newest), to: c, isFinal: isFinal)
    }
    if repair == .background || nodes > replicas {
      Action("Repair", for: Node.self, Node.self) { s, n, other in
        isRepaired(s, n, from: other)
      } then: { s, n, other in
        s.copy[n] = s.copy[other]
      }
    }

    Action("Crash", for: Node.self, fault: .crash) { s, n in
      !s.down.contains(n)
    } then: { s, n in
      s.down.insert(n)
    }
    Action("Restart", for: Node.self) { s, n in
      s.down.contains(n)
    } then: { s, n in
      s.down.remove(n)
    }
  }

  var properties: Properties<State> {
    if keepsTime {
      Linearizable(\.history)
      Regular(\.history)
    }
    SequentiallyConsistent(\.history)
    Causal(\.history)
    ReadYourWrites(\.history)
    MonotonicReads(\.history)
    EventuallyConsistent(\.history)
    Step("a node that is down stores nothing") { s, t in s.down.allSatisfy { n in s.copy[n] == t.copy[n] } }
    // Eventual consistency only constrains the reads after this point.
    Sometimes("writes and repairs end") { s in isOver(s) }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("R + W > N", LeaderlessConsistency<3>(keepsTime: true)).faults([.crash: 1]).checking("linearizable", "causal")
    // A read sees a write that is in progress. The next read asks other nodes, which do not have the write yet.
    Model("R + W > N, repaired later", LeaderlessConsistency<3>(repair: .background, keepsTime: true))
      .faults([.crash: 1]).checking("regular", "read your writes", "eventually consistent")
    Model("R + W > N, repaired later: not monotonic reads", LeaderlessConsistency<3>(repair: .background))
      .faults([.crash: 1]).refutes("monotonic reads")
    // The write will reach all nodes, but a read does not wait for that.
    Model("R = 1, W = N: not monotonic reads", LeaderlessConsistency<3>(readQuorum: 1, writeQuorum: 3))
      .faults([.crash: 1]).refutes("monotonic reads")

    Model("R + W = N", LeaderlessConsistency<3>(readQuorum: 1, repair: .background)).faults([.crash: 1])
      .checking("eventually consistent", "writes and repairs end")
    Model("R + W = N: not read your writes", LeaderlessConsistency<3>(readQuorum: 1, repair: .background))
      .faults([.crash: 1]).refutes("read your writes")
    Model("R + W = N, never repaired", LeaderlessConsistency<3>(readQuorum: 1, repair: .none)).faults([.crash: 1])
      .refutes("eventually consistent")

    Model("sloppy quorums", LeaderlessConsistency<4>()).faults([.crash: 1])
      .checking("eventually consistent", "writes and repairs end", "a node that is down stores nothing")
    // A node recovers, and a read queries it instead of the stand-in that accepted the write.
    Model("sloppy quorums: not read your writes", LeaderlessConsistency<4>()).faults([.crash: 1])
      .refutes("read your writes")
    Model("sloppy quorums without hinted handoff", LeaderlessConsistency<4>(hasHintedHandoff: false))
      .faults([.crash: 1]).refutes("eventually consistent")

    Model("R + W > N, repaired later: not causal", LeaderlessConsistency<3>(repair: .background)).faults(.none)
      .refutes("causal")
    Model("R + W = N: not causal", LeaderlessConsistency<3>(readQuorum: 1, repair: .background)).faults(.none)
      .refutes("causal")
    Model("sloppy quorums: not causal", LeaderlessConsistency<4>()).faults([.crash: 1]).refutes("causal")

    Scenario("hinted handoff", LeaderlessConsistency<4>()) {
      "Crash(n0)"
      "Write(c0)"
      "Store(c0, n1)"
      "Store(c0, n3)"
      "Acknowledge(c0)"
      "Restart(n0)"
      "Repair(n0, n3)"
      Check("n0 has the write that it missed") { s in s.copy[0] == 1 }
      "Read(c0, {n0, n2})"
      Check("the read has repaired n2") { s in s.copy[2] == 1 }
    }
  }
}
