import DistCheck

/// A lock service that grants leases, and a file that clients modify while holding a lease. A lease alone does not
/// protect the file from a client that pauses, or whose clock is wrong. Fencing tokens do.
///
/// Leases are due to Gray and Cheriton (1989). This file follows Kleppmann, "How to do distributed locking", 2016.
///
/// A lease is a lock that expires, so that a crashed client cannot hold it forever. A client reads the file, modifies
/// it, and writes the whole file back. It checks its clock before each request, and stops shortly before the lease
/// expires to allow for clock skew. If the client pauses just after this check, however, its write can arrive too late.
///
/// A fencing token is a number that increases with each lease. The storage service rejects a request if it has already
/// seen a newer token. Fencing only the writes is not enough, because the storage service would not see the new
/// holder's token when that client reads the file. It would accept a late write from the previous holder, which the new
/// holder would then overwrite.
///
/// Assumptions: the lock service and the storage service never fail, and respond immediately. Bounds: each client
/// changes the file once, and clocks stop at 5.
struct LeaseLock<let machines: Int>: Specification {
  enum Requests: Enumeration { case none, writes, all }

  /// Which requests carry a fencing token.
  var fenced = Requests.none
  /// How long a lease lasts.
  var term = 2
  /// How long before its lease expires a client stops using it. Clocks differ by at most 1 tick, unless one drifts.
  var margin = 1
  /// Whether client 1 stops forever as soon as it has a lease.
  var holderStops = false

  enum Machines {}
  /// Machine 0 is the lock service, the others are its clients.
  typealias Machine = ID<Machines, machines>
  typealias Time = Bounded<0, 8>
  typealias Token = Bounded<0, 8>

  struct State: Variables {
    var clocks = Machine.Clocks<5>()

    // The lock service: its latest lease.
    var lastToken: Token = 0
    var leaseEnd: Time = 0

    // The state of the storage service.
    /// The clients whose changes are in the file.
    var file = Machine.Set()
    var newestToken: Token = 0

    // The clients' state.
    /// The token of a client's lease, and when it ends; 0 for none.
    var token = Machine.Map<Token>(0)
    var expiry = Machine.Map<Time>(0)
    /// The copy of the file that each client has read but not yet written back.
    var copy = Machine.Map<Machine.Set?>(nil)
    /// The clients that have checked their clock, and then paused.
    var paused = Machine.Set()
    /// The clients whose write has been confirmed.
    var done = Machine.Set()

    /// Whether the storage accepts client c's token. It refuses a token if it has seen a newer one.
    mutating func accepts(_ c: Machine) -> Bool {
      if token[c] < newestToken { return false }
      newestToken = token[c]
      return true
    }

    /// Client c gives its lease back, unless there is a newer one.
    mutating func release(_ c: Machine) {
      if token[c] == lastToken { leaseEnd = 0 }
      token[c] = 0
      expiry[c] = 0
      copy[c] = nil
      paused.remove(c)
    }
  }

  /// Whether client c believes that its lease is valid, by its own clock.
  func holds(_ s: State, _ c: Machine) -> Bool { s.clocks[c] < s.expiry[c] - margin }

  func hasStopped(_ s: State, _ c: Machine) -> Bool { holderStops && c == 1 && s.token[c] > 0 }

  var actions: Actions<State> {
    Action("Acquire", for: Machine.self) { s, c in
      if hasStopped(s, c) { return false }
      return c != 0 && s.clocks[0] >= s.leaseEnd && !holds(s, c) && !s.paused.contains(c) && !s.done.contains(c)
    } then: { s, c in
      s.lastToken += 1
      s.leaseEnd = Time(s.clocks[0] + term)
      s.token[c] = s.lastToken
      s.expiry[c] = s.leaseEnd
      s.copy[c] = nil
    }
    Action("Read", for: Machine.self) { s, c in
      if hasStopped(s, c) { return false }
      return s.copy[c] == nil && holds(s, c)
    } then: { s, c in
      if fenced != .all || s.accepts(c) { s.copy[c] = s.file } else { s.release(c) }
    }
    Action("Write", for: Machine.self) { s, c in
      s.copy[c] != nil && (holds(s, c) || s.paused.contains(c))
    } then: { s, c in
      if fenced == .none || s.accepts(c) {
        s.file = s.copy[c]!.union([c])
        s.done.insert(c)
      }
      s.release(c)
    }
    // The client pauses after checking its clock, so its write can arrive arbitrarily late.
    Action("Pause", for: Machine.self, fault: .pause) { s, c in
      s.copy[c] != nil && holds(s, c) && !s.paused.contains(c)
    } then: { s, c in
      s.paused.insert(c)
    }
    Action("Tick", ticking: \.clocks, drift: 1)
    Action("Drift", drifting: \.clocks)
  }

  var properties: Properties<State> {
    Always("no change is lost") { s in s.done.isSubset(of: s.file) }
    Always("leases do not overlap on the clock of the service") { s in s.expiry.count { s.clocks[0] < $0 } <= 1 }
    Step("tokens never fall, and each lease has a new one") { before, after in
      before.lastToken <= after.lastToken && before.newestToken <= after.newestToken
        && Machine.all.allSatisfy { c in after.expiry[c] <= before.expiry[c] || after.token[c] > before.lastToken }
    }
    if holderStops {
      // Clocks stop at 5, so only leases that begin early enough can end.
      LeadsTo("the lock passes to the next client") { s in
        hasStopped(s, 1) && s.clocks[0] + term <= 5
      } then: { s in
        s.token[2] > s.token[1] || s.done.contains(2)
      }
    }
    Sometimes("everybody has changed the file") { s in s.done.count == machines - 1 }
    Sometimes("nobody has waited for a lease to end") { s in s.done.count == machines - 1 && s.clocks[0] == 0 }
    AlwaysPossible("a late write arrives") { s in s.paused.isEmpty }
    if fenced != .none {
      Sometimes("the storage has seen a newer token") { s in s.paused.contains { c in s.token[c] < s.newestToken } }
    }
    Step("a client reads only while it takes its lease for valid") { s, t in
      Machine.all.allSatisfy { c in t.copy[c] == nil || t.copy[c] == s.copy[c] || s.clocks[c] + margin < s.expiry[c] }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("a lease", LeaseLock<3>()).faults(.none)
      .expects(.holds, distinctStates: 3_380, generatedStates: 8_077, depth: 24)
    Model("a lease, a client that does not stop early", LeaseLock<3>(margin: 0)).faults(.none)
      .expects(.violates("no change is lost"))
    Model("a lease, a clock drifts", LeaseLock<3>()).faults([.drift: 1]).expects(.violates("no change is lost"))
    Model("a lease, a client pauses", LeaseLock<3>()).faults([.pause: 1]).expects(.violates("no change is lost"))
    // The new holder has read the file without presenting its token.
    Model("writes are fenced, a client pauses", LeaseLock<3>(fenced: .writes)).faults([.pause: 1])
      .expects(.violates("no change is lost"))
    Model("all is fenced, clients pause and clocks drift", LeaseLock<3>(fenced: .all))
      .expects(.holds, distinctStates: 38_086, generatedStates: 185_192, depth: 24)

    Model("the holder stops", LeaseLock<3>(holderStops: true)).faults(.none).fairness(.weak, of: "Acquire", "Tick")
      .checking("no change is lost", "the lock passes to the next client")
    // Without fairness, the service need not grant another lease.
    Model("the holder and the service stop", LeaseLock<3>(holderStops: true)).faults(.none).fairness(.weak, of: "Tick")
      .refutes("the lock passes to the next client")
  }
}
