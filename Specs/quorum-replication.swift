import DistCheck

/// Dynamo-style leaderless replication: what quorums do and do not guarantee.
///
/// DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", 2007. A value is replicated on N nodes. A
/// write is acknowledged once W of them have stored it, and a read returns the newest of R copies. If R + W > N, every
/// read contacts at least one node that holds the latest acknowledged write (Gifford, "Weighted Voting for Replicated
/// Data", 1979). This guarantee is weaker than it appears:
/// - While a write is in progress, one read may see it and a later read may miss it. Read repair writes the result
///   of a read back to any stale nodes. Dynamo does this after the read has returned, which is too late for the
///   next read. Cassandra waits for the repair before returning, so reads never go back in time as long as any two
///   read quorums overlap.
/// - A sloppy quorum replaces an unavailable node with a stand-in. A read can then miss a write, because the two
///   operations may contact different nodes. The stand-in later forwards the writes that it accepted (hinted handoff).
///
/// Assumptions: a crashed node keeps its copy and later recovers. Messages can be delayed or lost. A read is one atomic
/// step, because copies only ever get newer and so a slower read would not be any more stale.
///
/// A single client makes a bounded number of writes. For concurrent writes, see ``MultiLeaderReplication``.
struct QuorumReplication<let nodes: Int>: Specification {
  /// The replication factor, called N in the paper. The first N nodes are replicas, and the rest are stand-ins.
  var replicas = 3
  /// The sizes of the read and write quorums, called R and W in the paper.
  var readQuorum = 2
  var writeQuorum = 2
  var readRepair = ReadRepair.blocking
  /// Whether stand-ins take the place of nodes that are down.
  var isSloppy = false
  var hasHintedHandoff = true
  /// Whether a node that crashes stays down forever. Progress is then checked, which needs fair actions.
  var staysDown = false

  /// When read repair happens: never, in the background (as in Dynamo), or before the read returns (as in Cassandra).
  enum ReadRepair: Enumeration { case none, background, blocking }

  typealias Node = ID<Nodes, nodes>
  /// Each write creates a new version. Version 0 is the initial value.
  typealias Version = Bounded<0, 2>

  struct State: Variables {
    var copy = Node.Map<Version>(0)
    var down = Node.Set()
    /// The latest write, and the latest acknowledged write.
    var written: Version = 0
    var acknowledged: Version = 0

    // The latest read, for the properties only.
    var read: Version = 0
    var missedWrite = false
    var wentBack = false

    func newestCopy(in q: Node.Set) -> Version {
      var newest: Version = 0
      for n in q where copy[n] > newest { newest = copy[n] }
      return newest
    }
  }

  func isReplica(_ n: Node) -> Bool { n.index < replicas }

  /// Whether reads and writes go to a node now. In a sloppy quorum they go to the first N nodes that are up.
  func isAsked(_ s: State, _ n: Node) -> Bool {
    let nodesBefore = Node.all.count { $0.index < n.index && !(isSloppy && s.down.contains($0)) }
    return !s.down.contains(n) && nodesBefore < replicas
  }

  var actions: Actions<State> {
    Action("Put") { s in
      s.written < .max
    } then: { s in
      s.written += 1
    }
    // A write reaches a node after an arbitrary delay.
    Action("Store", for: Node.self, Version.self) { s, n, v in
      isAsked(s, n) && s.copy[n] < v && v <= s.written
    } then: { s, n, v in
      s.copy[n] = v
    }
    Action("Acknowledge", for: Version.self) { s, v in
      s.acknowledged < v && s.copy.count { $0 >= v } >= writeQuorum
    } then: { s, v in
      s.acknowledged = v
    }
    Action("Get", for: Node.Set.self, fairness: .weak.each) { s, q in
      q.count == readQuorum && q.allSatisfy { n in isAsked(s, n) }
    } then: { s, q in
      let newest = s.newestCopy(in: q)
      s.missedWrite = newest < s.acknowledged
      s.wentBack = newest < s.read
      s.read = newest
      if readRepair == .blocking { for n in q { s.copy[n] = newest } }
    }
    if readRepair == .background {
      Action("Repair", for: Node.self, fairness: .weak.each) { s, n in
        isAsked(s, n) && s.copy[n] < s.read
      } then: { s, n in
        s.copy[n] = s.read
      }
    }
    // In the paper, a hint names the intended recipient. Here, the write can go to any replica that lacks it.
    if isSloppy && hasHintedHandoff {
      Action("HandOff", for: Node.self, Node.self, fairness: .weak) { s, standIn, n in
        !isReplica(standIn) && isReplica(n) && s.down.isDisjoint(with: [standIn, n]) && s.copy[n] < s.copy[standIn]
      } then: { s, standIn, n in
        s.copy[n] = s.copy[standIn]
        s.copy[standIn] = 0
      }
    }

    Action("Crash", for: Node.self, fault: .crash) { s, n in
      !s.down.contains(n)
    } then: { s, n in
      s.down.insert(n)
    }
    Action("Restart", for: Node.self, fairness: .weak.each) { s, n in
      s.down.contains(n) && !staysDown
    } then: { s, n in
      s.down.remove(n)
    }
  }

  var properties: Properties<State> {
    Always("reads see acknowledged writes") { s in !s.missedWrite }
    Always("reads do not go back") { s in !s.wentBack }
    if staysDown {
      Eventually("the last write is acknowledged and read") { s in s.acknowledged == .max && s.read == .max }
    } else {
      EventuallyAlways("acknowledged writes reach all replicas") { s in
        Node.all.allSatisfy { n in !isReplica(n) || s.copy[n] >= s.acknowledged }
      }
    }
    Always("W nodes have what is acknowledged") { s in s.copy.count { $0 >= s.acknowledged } >= writeQuorum }
    Always("nothing is stored or read that was not written") { s in
      s.read <= s.written && s.copy.allSatisfy { $0 <= s.written }
    }
    Step("acknowledged writes stay acknowledged") { before, after in before.acknowledged <= after.acknowledged }
    Step("a replica's copy only gets newer") { before, after in
      Node.all.allSatisfy { n in !isReplica(n) || before.copy[n] <= after.copy[n] }
    }
    Step("a node that is down keeps its copy as it is") { before, after in
      before.down.allSatisfy { n in after.copy[n] == before.copy[n] }
    }
    Step("a stand-in takes writes only while a node is down") { before, after in
      !before.down.isEmpty || Node.all.allSatisfy { n in isReplica(n) || after.copy[n] <= before.copy[n] }
    }
    AlwaysPossible("all writes can be acknowledged") { s in s.acknowledged == .max }
    Sometimes("a read sees a write under way") { s in s.read > s.acknowledged }
  }

  /// After the last write, a read changes nothing unless it repairs a replica.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("R = 2, W = 2", QuorumReplication<3>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 715, generatedStates: 3_900, depth: 11)
    Model("R = 3, W = 1", QuorumReplication<3>(readQuorum: 3, writeQuorum: 1)).faults([.crash: 1])
      .expects(.holds, distinctStates: 580, generatedStates: 2_524, depth: 11)
    Model("R = 1, W = 3", QuorumReplication<3>(readQuorum: 1, writeQuorum: 3)).faults([.crash: 1])
      .checking("reads see acknowledged writes")
      .expects(.holds, distinctStates: 915, generatedStates: 5_252, depth: 12)
    Model("R = 1, W = 3, with reads that do not intersect", QuorumReplication<3>(readQuorum: 1, writeQuorum: 3))
      .faults(.none).expects(.violates("reads do not go back"))
    Model("R = 1, W = 2, which is not more than N", QuorumReplication<3>(readQuorum: 1)).faults(.none)
      .refutes("reads see acknowledged writes")
    Model("R = 2, W = 1, which is not more than N", QuorumReplication<3>(writeQuorum: 1)).faults(.none)
      .expects(.violates("reads see acknowledged writes"))

    Model("read repair in the background", QuorumReplication<3>(readRepair: .background)).faults(.none)
      .expects(.violates("reads do not go back"))
    Model("read repair in the background, in the end", QuorumReplication<3>(readRepair: .background))
      .faults([.crash: 1])
      .checking("acknowledged writes reach all replicas", "a node that is down keeps its copy as it is")
    Model("no read repair, in the end", QuorumReplication<3>(readRepair: .none)).faults(.none)
      .refutes("acknowledged writes reach all replicas")

    Model("sloppy quorum", QuorumReplication<4>(isSloppy: true)).faults([.crash: 1])
      .refutes("reads see acknowledged writes")
    // Even if only the stand-in has an acknowledged write, hinted handoff ensures that it reaches all replicas.
    Model("sloppy quorum, in the end", QuorumReplication<4>(readQuorum: 3, writeQuorum: 1, isSloppy: true))
      .faults([.crash: 1])
      .checking(
        "acknowledged writes reach all replicas", "a node that is down keeps its copy as it is",
        "a stand-in takes writes only while a node is down", "a replica's copy only gets newer",
        "W nodes have what is acknowledged"
      )
      .expects(.holds, distinctStates: 2_375, generatedStates: 13_707, depth: 12)
    Model(
      "sloppy quorum without hinted handoff, in the end",
      QuorumReplication<4>(readQuorum: 3, writeQuorum: 1, isSloppy: true, hasHintedHandoff: false)
    ).faults([.crash: 1]).refutes("acknowledged writes reach all replicas")

    Scenario("a hint comes too late for a read", QuorumReplication<4>(isSloppy: true)) {
      "Put"
      "Crash(n0)"
      "Store(n2, 1)"
      "Store(n3, 1)"
      "Acknowledge(1)"
      "Restart(n0)"
      "Get"
      Check("the read misses the write") { s in s.missedWrite }
      "HandOff(n3, n0)"
      Check("the stand-in has handed it over") { s in s.copy[0] == 1 && s.copy[3] == 0 }
    }
    .checking("nothing is stored or read that was not written")

    let progress = "the last write is acknowledged and read"
    let strict = QuorumReplication<3>(staysDown: true)
    Model("one node stays down", strict).faults([.crash: 1]).fairness(.weak)
    Model("two nodes stay down", strict).faults([.crash: 2]).fairness(.weak).mayStopAnywhere().refutes(progress)
    // With a stand-in, one more node can be down.
    let sloppy = QuorumReplication<4>(isSloppy: true, staysDown: true)
    Model("sloppy quorum, two nodes stay down", sloppy).faults([.crash: 2]).fairness(.weak).checking(progress)
    Model("sloppy quorum, three nodes stay down", sloppy).faults([.crash: 3]).fairness(.weak).mayStopAnywhere()
      .refutes(progress)
  }
}
