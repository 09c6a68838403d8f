import DistCheck

/// Split brain: a partition can leave two leaders, because the old leader does not know that it has been replaced.
/// Quorums and epochs keep writes safe. Reads need either a quorum or a lease.
///
/// Leases are due to Gray and Cheriton (1989). We model leader leases as described in Burrows, "The Chubby Lock
/// Service", 2006, and in chapter 6 of Ongaro, "Consensus: Bridging Theory and Practice", 2014.
///
/// Each leader is elected in a new epoch by a quorum of servers, and also needs a quorum for every write. A server that
/// has voted in a newer epoch rejects the old leader's requests. This is called fencing, and it prevents a deposed
/// leader from writing.
///
/// A deposed leader could still serve stale reads from its local copy. One remedy is to contact a quorum before every
/// read. A lease avoids these messages: by voting for a leader, a server promises not to vote for anyone else until the
/// lease expires. The leader then only needs to check its clock. To allow for clock skew, it stops serving reads
/// shortly before the lease expires.
///
/// ``LeaseLock`` applies the same idea to clients that share storage.
///
/// Assumptions: clocks differ by at most 1 tick, unless one of them drifts. A server collects the replies from all
/// reachable servers in a single step. Writes that fail to reach a quorum are not modelled. Bounds: each server writes
/// once, there are 3 epochs, and clocks stop at 4.
struct LeaderLease<let servers: Int>: Specification {
  enum Reads: Enumeration { case atOnce, underLease, byQuorum }

  var reads = Reads.underLease
  /// How many servers it takes to elect a leader, and to write.
  var quorumSize = servers / 2 + 1
  /// Whether a server rejects a leader whose epoch is older than its own.
  var fenced = true
  /// How long a lease lasts.
  var term = 2
  /// The safety margin: a leader stops serving reads this long before its lease expires.
  var margin = 1
  /// The servers that may stop forever. To the others, that is a partition that never heals.
  var failing = Server.Set()

  typealias Server = ID<Servers, servers>
  typealias Epoch = Bounded<0, 3>
  typealias Time = Bounded<0, 6>

  struct State: Variables {
    var links = Server.Links()
    var clocks = Server.Clocks<4>()
    /// The newest epoch in which a server has voted.
    var epoch = Server.Map<Epoch>(0)
    /// Each server's vote in its newest epoch. A leader has voted for itself.
    var leader = Server.Map<Server?>(nil)
    /// The time until which each server has promised not to vote for anyone else.
    var leaseEnd = Server.Map<Time>(0)
    /// The servers whose writes are in each copy of the data.
    var data = Server.Map<Server.Set>([])
    var acknowledged = Server.Set()
  }

  /// The servers that would vote for server i. Even i itself is excluded while it is bound by a promise.
  func voters(_ s: State, _ i: Server) -> Server.Set {
    Server.Set { j in s.links.connects(i, j) && (s.leader[j] == i || s.clocks[j] >= s.leaseEnd[j]) }
  }

  func followers(_ s: State, _ i: Server) -> Server.Set {
    Server.Set { j in s.links.connects(i, j) && (!fenced || s.epoch[j] <= s.epoch[i]) }
  }

  func answersReads(_ s: State, _ i: Server) -> Bool {
    if s.leader[i] != i { return false }
    return switch reads {
    case .atOnce: true
    case .underLease: s.clocks[i] < s.leaseEnd[i] - margin
    case .byQuorum: followers(s, i).count >= quorumSize
    }
  }

  var actions: Actions<State> {
    // Server i is elected. If it was the leader already, that renews its lease.
    Action("Elect", for: Server.self) { s, i in
      voters(s, i).contains(i) && voters(s, i).count >= quorumSize && s.epoch.max < .max
    } then: { s, i in
      let voters = voters(s, i)
      let epoch = s.epoch.max + 1
      for j in voters {
        s.epoch[j] = Epoch(epoch)
        s.leader[j] = i
        if reads == .underLease { s.leaseEnd[j] = Time(s.clocks[i] + term) }
        s.data[i].formUnion(s.data[j])
      }
    }
    // Leader i adds its write to the data, and copies the data to its followers.
    Action("Write", for: Server.self) { s, i in
      s.leader[i] == i && !s.acknowledged.contains(i) && followers(s, i).count >= quorumSize
    } then: { s, i in
      s.data[i].insert(i)
      for j in followers(s, i) { s.data[j] = s.data[i] }
      s.acknowledged.insert(i)
    }
    Action("Partition", splitting: \.links)
    Action("Heal", healing: \.links)
    if reads == .underLease {
      Action("Tick", ticking: \.clocks, drift: 1)
      Action("Drift", drifting: \.clocks)
    }
  }

  var properties: Properties<State> {
    Always("whoever answers reads knows all writes") { s in
      Server.all.allSatisfy { i in !answersReads(s, i) || s.acknowledged.isSubset(of: s.data[i]) }
    }
    Sometimes("there are two leaders") { s in Server.all.count { i in s.leader[i] == i } > 1 }
    Sometimes("all have written") { s in s.acknowledged == .all }
    Sometimes("a write needs only a quorum") { s in s.data.contains { !s.acknowledged.isSubset(of: $0) } }
    Sometimes("a leader answers with the write of an earlier one") { s in
      Server.all.contains { i in answersReads(s, i) && s.data[i].contains { j in j != i } }
    }
    if reads == .underLease {
      Always("one leader has a lease") { s in Server.all.count { i in answersReads(s, i) } <= 1 }
      Sometimes("a lease is renewed before it ends") { s in
        s.epoch.max > 1 && Server.all.allSatisfy { i in s.clocks[i] < term }
      }
    }
    Step("epochs never fall, and a server votes once in each") { s, t in
      Server.all.allSatisfy { i in s.epoch[i] < t.epoch[i] || s.epoch[i] == t.epoch[i] && s.leader[i] == t.leader[i] }
    }
    Step("a write is on a quorum when it is acknowledged") { s, t in
      t.acknowledged.subtracting(s.acknowledged).allSatisfy { i in t.data.count { $0.contains(i) } >= quorumSize }
    }
    if !failing.isEmpty {
      let survivors = failing.complement
      let haveStopped: Formula<State> = now { s in
        survivors.allSatisfy { i in Server.Set { j in s.links.connects(i, j) } == survivors }
      }
      // The bounds must leave room for another epoch, and enough time for a lease to expire.
      let hasRoom: Formula<State> = now { s in
        s.epoch.max < .max && Server.all.allSatisfy { i in s.clocks[i] + term <= 4 }
      }
      let answers: Formula<State> = now { s in survivors.contains { i in answersReads(s, i) } }
      let hasWritten: Formula<State> = now { s in
        survivors.contains { i in s.leader[i] == i && s.acknowledged.contains(i) }
      }
      Temporal(
        "a survivor reads and writes",
        (hasRoom && always(haveStopped)) ~> (eventually(answers) && eventually(hasWritten)))
    }
  }

  /// Stopping is not a deadlock, because the model runs out of epochs and time.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("no quorum", LeaderLease<3>(reads: .atOnce, quorumSize: 1))
      .expects(.violates("whoever answers reads knows all writes"))
    Model("reads ask nobody", LeaderLease<3>(reads: .atOnce))
      .expects(.violates("whoever answers reads knows all writes"))
    Model("reads ask a quorum", LeaderLease<3>(reads: .byQuorum))
      .expects(.holds, distinctStates: 4_156, generatedStates: 9_754, depth: 14)
    // After the partition, servers accept the old leader again.
    Model("reads ask a quorum, without fencing", LeaderLease<3>(reads: .byQuorum, fenced: false))
      .expects(.violates("whoever answers reads knows all writes"))
    Model("a lease", LeaderLease<3>()).faults([.partition: .max])
      .expects(.holds, distinctStates: 289_100, generatedStates: 1_020_304, depth: 28)
    // The leader's clock is behind, and its successor is already writing.
    Model("a lease, the leader does not stop early", LeaderLease<3>(margin: 0)).faults([.partition: .max])
      .refutes("whoever answers reads knows all writes")
    Model("a lease, a clock drifts", LeaderLease<3>()).faults([.partition: .max, .drift: 1])
      .refutes("whoever answers reads knows all writes")

    Model("one of three stops", LeaderLease<3>(reads: .byQuorum, failing: [0])).fairness(
      .weak.each, of: "Elect", "Write")
    Model("a lease, one of three stops", LeaderLease<3>(failing: [0])).faults([.partition: 1]).fairness(
      .weak.each, of: "Elect", "Write", "Tick")
    Model("two of three stop", LeaderLease<3>(reads: .byQuorum, failing: [0, 1])).fairness(
      .weak.each, of: "Elect", "Write"
    )
    .expects(.violates("a survivor reads and writes"))
  }
}
