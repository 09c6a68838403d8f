import DistCheck

/// Single-leader replication: which acknowledged writes survive a leader crash, and at what cost.
///
/// Clients write to the leader, and followers copy its log. When the leader crashes, a follower takes its place. Before
/// the leader acknowledges a write, it can wait for followers to confirm that they have it. With three nodes:
///
/// | the leader waits for | mode             | acknowledged writes survive | writes go on after |
/// |----------------------|------------------|-----------------------------|--------------------|
/// | nobody               | asynchronous     | no crash                    | two crashes        |
/// | one follower         | semi-synchronous | one crash                   | one crash          |
/// | all followers        | synchronous      | two crashes                 | no crash           |
///
/// The terminology follows Kleppmann, "Designing Data-Intensive Applications", second edition, chapter 6.
///
/// Assumptions: every crash is detected, and a slow leader is never mistaken for a crashed one. A crashed node never
/// recovers, and its disk is lost. The number of writes is bounded.
struct SingleLeaderReplication<let nodes: Int>: Specification {
  /// How many followers must confirm a write before it is acknowledged.
  var confirmations = 1
  /// Whether the follower with the longest log becomes the leader. Otherwise any follower can.
  var promotesLongestLog = true
  /// Whether the leader acknowledges a write without the followers when they take too long, as MySQL does.
  var timesOut = false

  typealias Node = ID<Nodes, nodes>
  typealias Count = Bounded<0, 2>

  struct State: Variables {
    var leader: Node = 0
    var up = Node.Set.all
    /// How many writes are in the log of each node. Followers copy them in order, so a count is enough.
    var log = Node.Map<Count>(0)
    var acknowledged: Count = 0

    var hasLeader: Bool { up.contains(leader) }
  }

  var actions: Actions<State> {
    Action("Write", fairness: .weak) { s in
      s.hasLeader && s.log[s.leader] < .max
    } then: { s in
      s.log[s.leader] += 1
    }
    Action("Replicate", for: Node.self, fairness: .weak.each) { s, follower in
      s.hasLeader && s.up.contains(follower) && s.log[follower] < s.log[s.leader]
    } then: { s, follower in
      s.log[follower] += 1
    }
    // The next write is stored on the leader and on enough followers.
    Action("Acknowledge", fairness: .weak) { s in
      s.hasLeader && s.log[s.leader] > s.acknowledged && s.log.count { $0 > s.acknowledged } > confirmations
    } then: { s in
      s.acknowledged += 1
    }
    if timesOut {
      Action("TimeOut", fault: .delay) { s in
        s.hasLeader && s.log[s.leader] > s.acknowledged
      } then: { s in
        s.acknowledged += 1
      }
    }

    Action("Crash", for: Node.self, fault: .crash) { s, n in
      s.up.contains(n)
    } then: { s, n in
      s.up.remove(n)
      s.log[n] = 0
    }
    // Writes that the new leader does not have are lost. The other followers remove them from their logs.
    Action("Failover", for: Node.self, fairness: .weak) { s, n in
      !s.hasLeader && s.up.contains(n) && (!promotesLongestLog || s.log[n] == s.log.max)
    } then: { s, n in
      s.leader = n
      for follower in Node.all where s.log[follower] > s.log[n] { s.log[follower] = s.log[n] }
    }
  }

  var properties: Properties<State> {
    Always("no acknowledged write is lost") { s in !s.hasLeader || s.log[s.leader] >= s.acknowledged }
    Always("no follower is ahead of its leader") { s in !s.hasLeader || s.log.allSatisfy { $0 <= s.log[s.leader] } }
    Step("acknowledged writes stay acknowledged") { before, after in before.acknowledged <= after.acknowledged }
    if !timesOut {
      Step("what is acknowledged was confirmed") { before, after in
        before.acknowledged == after.acknowledged
          || after.up.count { n in after.log[n] >= after.acknowledged } >= confirmations + 1
      }
    }
    Eventually("writes go on") { s in s.acknowledged == .max }
    if confirmations < nodes - 1 {
      Sometimes("a follower lacks an acknowledged write") { s in
        s.hasLeader && s.up.contains { n in s.log[n] < s.acknowledged }
      }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("asynchronous, no crash", SingleLeaderReplication<3>(confirmations: 0)).faults(.none)
      .expects(.holds, distinctStates: 36, generatedStates: 76, depth: 9)
    Model("asynchronous, one crash", SingleLeaderReplication<3>(confirmations: 0)).faults([.crash: 1])
      .expects(.violates("no acknowledged write is lost"))
    Model("asynchronous, two crashes: writes go on", SingleLeaderReplication<3>(confirmations: 0)).faults([.crash: 2])
      .checking("writes go on").expects(.holds, distinctStates: 187, generatedStates: 556, depth: 10)

    Model("semi-synchronous, one crash", SingleLeaderReplication<3>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 108, generatedStates: 243, depth: 10)
    Model("semi-synchronous, two crashes", SingleLeaderReplication<3>()).faults([.crash: 2])
      .expects(.violates("no acknowledged write is lost"))
    Model("semi-synchronous, two crashes: writes stop", SingleLeaderReplication<3>()).faults([.crash: 2])
      .refutes("writes go on")
    Model("semi-synchronous, any follower is promoted", SingleLeaderReplication<3>(promotesLongestLog: false))
      .faults([.crash: 1]).expects(.violates("no acknowledged write is lost"))
    Model("any follower is promoted, the others follow", SingleLeaderReplication<3>(promotesLongestLog: false))
      .faults([.crash: 1]).checking("no follower is ahead of its leader")
    Model("semi-synchronous, with a timeout", SingleLeaderReplication<3>(timesOut: true))
      .faults([.crash: 1, .delay: 1]).expects(.violates("no acknowledged write is lost"))

    Model("synchronous, no crash", SingleLeaderReplication<3>(confirmations: 2)).faults(.none)
      .expects(.holds, distinctStates: 20, generatedStates: 33, depth: 9)
    Model("synchronous, two crashes: nothing is lost", SingleLeaderReplication<3>(confirmations: 2)).faults([.crash: 2])
      .checking("no acknowledged write is lost")
      .expects(.holds, distinctStates: 116, generatedStates: 286, depth: 12)
    Model("synchronous, one crash", SingleLeaderReplication<3>(confirmations: 2)).faults([.crash: 1])
      .expects(.violates("writes go on"))

    Scenario("a write survives its leader", SingleLeaderReplication<3>()) {
      "Write"
      "Replicate(n2)"
      "Acknowledge"
      "Crash(n0)"
      "Failover(n2)"
      Check("the new leader has it") { s in s.leader == 2 && s.log[2] == 1 && s.acknowledged == 1 }
    }
  }
}
