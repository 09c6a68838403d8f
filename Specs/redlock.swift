import DistCheck

/// Redlock: a client holds a lock while its key is stored on a majority of independent Redis servers.
///
/// The steps are from Sanfilippo, "Distributed Locks with Redis", in the Redis documentation. Kleppmann, "How to do
/// distributed locking", 2016, explains how the algorithm can fail.
///
/// Keys have an expiry time, and a client stops using the lock before they expire. Several things can go wrong:
/// - A server's clock jumps forward, so a key expires early and two clients can hold the lock.
/// - A server crashes and loses a key. Two clients can then hold the lock, unless the server delays its restart until
///   the key would have expired.
/// - A client pauses. This is harmless while it is acquiring keys, because it checks the time again before taking the
///   lock. But if it pauses while holding the lock, it may resume after another client has taken over. ``LeaseLock``
///   shows how to fix this with fencing tokens, which Redlock lacks.
/// - A reply is lost, so a client holds a key without knowing it. This is safe, but the server accepts no other key
///   until that one expires. A client that gives up therefore asks every server to delete its key. Some servers may
///   hold another client's key, which they must keep, so each client tags its keys with a random value.
///
/// Assumptions: clocks run at the same rate. Each command is one atomic step, as is releasing the lock on all servers.
/// Steps can take arbitrarily long. The state stores remaining times rather than absolute times, so it is finite.
struct Redlock<let servers: Int>: Specification {
  /// Whether a server that restarts waits until the keys that it has lost would have expired.
  var delaysRestart = true
  /// Whether a client deducts the time spent acquiring the keys. Otherwise its timer starts once it has them.
  var countsFromStart = true
  /// Whether a client deletes its key from all servers. Otherwise it leaves out those that have not confirmed it.
  var unlocksAll = true
  /// Whether a server checks the random value, to avoid deleting another client's key.
  var comparesValue = true
  /// How many servers are down forever.
  var down = 0
  /// Whether each attempt runs undisturbed: no other client competes, it takes less than a tick, and the client does
  /// not give up. Liveness requires this. In practice, clients retry after random delays until it happens.
  var isCalm = false

  typealias Server = ID<Servers, servers>
  typealias Client = ID<Clients, 2>
  enum Phase: Enumeration { case idle, asking, locked }
  /// A key lives for two ticks, and so does a lock.
  typealias Ticks = Bounded<0, 2>

  struct State: Variables {
    /// The client whose key each server holds, and how long the server will refuse other keys.
    var key = Server.Map<Client?>(nil)
    var timeToLive = Server.Map<Ticks>(0)

    var phase = Client.Map<Phase>(.idle)
    /// How much time a client has before its first key can expire.
    var validity = Client.Map<Ticks>(0)
    /// The servers that have confirmed the key of a client.
    var confirmed = Client.Map<Server.Set>([])
    var paused = Client.Set()

    /// Whether a client believes that it has the lock. It stops in time, unless it has paused.
    func holds(_ c: Client) -> Bool { phase[c] == .locked && (validity[c] > 0 || paused.contains(c)) }

    func canSet(_ c: Client, _ i: Server) -> Bool { phase[c] == .asking && timeToLive[i] == 0 }

    mutating func set(_ c: Client, _ i: Server) {
      key[i] = c
      timeToLive[i] = .max
    }

    mutating func delete(_ i: Server) {
      if key[i] == nil { return }
      key[i] = nil
      timeToLive[i] = 0
    }
  }

  func isUndisturbed(_ s: State) -> Bool { isCalm && s.phase.contains(.asking) }

  var actions: Actions<State> {
    // Step 1: the client records the current time.
    Action("Begin", for: Client.self) { s, c in
      s.phase[c] == .idle && !isUndisturbed(s)
    } then: { s, c in
      s.phase[c] = .asking
      s.validity[c] = .max
    }
    // Step 2: the client contacts each server in turn.
    Action("Set", for: Client.self, Server.self) { s, c, i in
      s.canSet(c, i) && i.index >= down
    } then: { s, c, i in
      s.set(c, i)
      s.confirmed[c].insert(i)
    }
    Action("LoseReply", for: Client.self, Server.self, fault: .loss) { s, c, i in
      s.canSet(c, i)
    } then: { s, c, i in
      s.set(c, i)
    }
    // Steps 3 and 4: the client checks the time again. It has the lock if most servers have confirmed the key in time.
    Action("Lock", for: Client.self) { s, c in
      s.phase[c] == .asking && s.confirmed[c].isMajority && (s.validity[c] > 0 || !countsFromStart)
    } then: { s, c in
      s.phase[c] = .locked
      if !countsFromStart { s.validity[c] = .max }
    }
    // Step 5: the client deletes its keys when it has done its work, or when it gives up, which it can do at any time.
    Action("Unlock", for: Client.self) { s, c in
      isCalm ? s.phase[c] == .locked : s.phase[c] != .idle
    } then: { s, c in
      for i in unlocksAll ? .all : s.confirmed[c] where s.key[i] == c || !comparesValue {
        s.delete(i)
      }
      s.phase[c] = .idle
      s.validity[c] = 0
      s.confirmed[c] = []
      s.paused.remove(c)
    }
    Action("Tick") { s in
      !isUndisturbed(s)
    } then: { s in
      for i in Server.all where s.timeToLive[i] > 0 {
        s.timeToLive[i] -= 1
        if s.timeToLive[i] == 0 { s.key[i] = nil }
      }
      for c in Client.all where s.validity[c] > 0 { s.validity[c] -= 1 }
    }

    // The clock of a server jumps forward, so that its key expires.
    Action("ClockJump", for: Server.self, fault: .clockJump) { s, i in
      s.key[i] != nil
    } then: { s, i in
      s.delete(i)
    }
    // A server crashes before its key is on disk.
    Action("Crash", for: Server.self, fault: .crash) { s, i in
      s.key[i] != nil
    } then: { s, i in
      s.delete(i)
      if delaysRestart { s.timeToLive[i] = .max }
    }
    // A client pauses while it holds the lock, and does not notice that time is passing.
    Action("Pause", for: Client.self, fault: .pause) { s, c in
      s.holds(c) && !s.paused.contains(c)
    } then: { s, c in
      s.paused.insert(c)
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in Client.all.count { c in s.holds(c) } <= 1 }
    Always("no key is left behind") { s in
      Client.all.allSatisfy { c in s.phase[c] != .idle || !s.key.contains(c) }
    }
    Always("every key expires") { s in Server.all.allSatisfy { i in s.key[i] == nil || s.timeToLive[i] > 0 } }
    Step("a server has the key that it confirms") { before, after in
      Client.all.allSatisfy { c in
        after.confirmed[c].subtracting(before.confirmed[c]).allSatisfy { i in after.key[i] == c }
      }
    }
    Step("a lock is taken in time") { before, after in
      Client.all.allSatisfy { c in before.phase[c] == .locked || after.phase[c] != .locked || after.validity[c] > 0 }
    }
    Step("a release frees the servers at once") { before, after in
      Client.all.allSatisfy { c in
        after.phase[c] != .idle
          || before.confirmed[c].allSatisfy { i in before.key[i] != c || after.timeToLive[i] == 0 }
      }
    }
    // Mutual exclusion depends on this invariant. A crashed server has lost its key, but does not accept a new one.
    Always("most servers are closed to others for as long as a lock is valid") { s in
      Client.all.allSatisfy { c in
        s.phase[c] != .locked || s.validity[c] == 0
          || Server.Set { i in (s.key[i] ?? c) == c && s.timeToLive[i] >= s.validity[c] }.isMajority
      }
    }
    if isCalm {
      LeadsTo("whoever asks gets the lock", for: Client.self) { s, c in
        s.phase[c] == .asking
      } then: { s, c in
        s.holds(c)
      }
    }
    AlwaysPossible("the lock can be taken") { s in s.holds(0) }
    Sometimes("the lock is taken") { s in s.phase.contains(.locked) }
    Sometimes("a key lives to its last tick") { s in
      Server.all.contains { i in s.key[i] != nil && s.timeToLive[i] == 1 }
    }
    // This shows that the other servers may be down.
    Sometimes("the smallest majority is enough") { s in
      Client.all.contains { c in s.holds(c) && s.confirmed[c].count == servers / 2 + 1 }
    }
    Sometimes("a client has a majority too late") { s in
      Client.all.contains { c in s.phase[c] == .asking && s.confirmed[c].isMajority && s.validity[c] == 0 }
    }
  }

  static var models: Models {
    Model("nothing goes wrong", Redlock<3>()).faults(.none)
      .expects(.holds, distinctStates: 6_543, generatedStates: 29_386, depth: 15)
    Model("a clock jumps", Redlock<3>()).faults([.clockJump: 1]).refutes("mutual exclusion")
    // More servers do not help.
    Model("a clock jumps, five servers", Redlock<5>()).faults([.clockJump: 1]).refutes("mutual exclusion")
    Model("servers crash, and restart late", Redlock<3>()).faults([.crash: .max])
      .expects(.holds, distinctStates: 40_198, generatedStates: 201_661, depth: 18)
    Model("a server crashes, and restarts at once", Redlock<3>(delaysRestart: false)).faults([.crash: 1])
      .refutes("mutual exclusion")
    Model("a client pauses", Redlock<3>()).faults([.pause: 1]).refutes("mutual exclusion")
    // A slow client takes a lock whose keys have expired.
    Model("the time to get the keys is not counted", Redlock<3>(countsFromStart: false)).faults(.none)
      .refutes("mutual exclusion")
    Model("replies are lost", Redlock<3>()).faults([.loss: .max])
      .expects(.holds, distinctStates: 25_395, generatedStates: 124_084, depth: 15)
    Model("a reply is lost, and its key not deleted", Redlock<3>(unlocksAll: false)).faults([.loss: 1])
      .expects(.violates("no key is left behind"))
    // A client that gives up deletes another client's keys.
    Model("no random value", Redlock<3>(comparesValue: false)).faults(.none).refutes("mutual exclusion")

    Model("one of three servers is down", Redlock<3>(down: 1, isCalm: true)).faults(.none).mayStopAnywhere()
      .fairness(.weak, of: "Set", "Lock", "Unlock").checking(
        "mutual exclusion", "whoever asks gets the lock", "the lock is taken")
    Model("two of three servers are down", Redlock<3>(down: 2, isCalm: true)).faults(.none).mayStopAnywhere()
      .fairness(.weak, of: "Set", "Lock", "Unlock").refutes("whoever asks gets the lock")
  }
}
