import DistCheck

/// Fencing tokens: a storage service remembers the newest lease, and rejects late requests from older leases. This is
/// safe regardless of clock errors and client pauses.
///
/// Kleppmann, "How to do distributed locking", 2016. ``LeaseLock`` also models clocks, and shows what happens without
/// tokens.
///
/// A token is a number that increases with each lease. Clients repeatedly read a file, modify it, and write the whole
/// file back. The file's version number counts these writes.
///
/// Assumptions: the storage service never fails and responds immediately. There are no timing assumptions: the lock
/// service may grant a new lease at any time, without the previous holder noticing. A thread that is stuck in a late
/// request is modelled as a separate client.
///
/// A search can handle only a few tokens and versions. A proof covers executions of any length, in this case with
/// 60,000 tokens and versions:
///
///     distcheck prove Specs/fencing-tokens.swift -D highest=60000
struct FencingTokens<let clients: Int, let highest: Int>: Specification {
  /// Whether the storage refuses a write if it has seen a newer token.
  var fencesWrites = true
  /// Whether the storage refuses a read if it has seen a newer token.
  var fencesReads = true

  typealias Client = ID<Clients, clients>
  typealias Token = Bounded<0, highest>
  typealias Version = Bounded<0, highest>

  struct State: Variables {
    var lastToken: Token = 0

    // The state of the storage service.
    var version: Version = 0
    /// The token of the file's last writer.
    var writer: Token = 0
    var newestToken: Token = 0

    // The clients' state.
    /// Each client's token, or 0 if it has no lease.
    var token = Client.Map<Token>(0)
    /// The version that each client last read or wrote under its current lease.
    var copy = Client.Map<Version?>(nil)
  }

  func canWrite(_ s: State, _ c: Client) -> Bool {
    s.copy[c] != nil && (!fencesWrites || s.token[c] >= s.newestToken)
  }

  var actions: Actions<State> {
    Action("Acquire", for: Client.self) { s, _ in
      s.lastToken < .max
    } then: { s, c in
      s.lastToken += 1
      s.token[c] = s.lastToken
      s.copy[c] = nil
    }
    Action("Read", for: Client.self) { s, c in
      s.token[c] > 0 && (!fencesReads || s.token[c] >= s.newestToken)
    } then: { s, c in
      if fencesReads { s.newestToken = s.token[c] }
      s.copy[c] = s.version
    }
    Action("Write", for: Client.self) { s, c in
      canWrite(s, c) && s.version < .max
    } then: { s, c in
      if fencesWrites { s.newestToken = s.token[c] }
      s.writer = s.token[c]
      s.version += 1
      s.copy[c] = s.version
    }
  }

  var properties: Properties<State> {
    Step("no older holder writes after a newer one") { before, after in before.writer <= after.writer }
    // A client that writes back a stale copy undoes all later changes.
    Always("no change is lost") { s in
      Client.all.allSatisfy { c in !canWrite(s, c) || s.copy[c] == s.version }
    }

    // The lemmas needed to prove the property above.
    Inductive("each lease has its own token") { s in
      Client.all.allSatisfy { c in
        s.token[c] <= s.lastToken
          && Client.all.allSatisfy { d in c == d || s.token[c] == 0 || s.token[c] != s.token[d] }
      }
    }
    Inductive("the storage has seen the token of whoever has read") { s in
      Client.all.allSatisfy { c in s.copy[c] == nil || s.token[c] > 0 && s.token[c] <= s.newestToken }
    }
    Inductive("the storage has seen the token of whoever has written") { s in s.writer <= s.newestToken }

    Sometimes("the first holder writes") { s in s.writer == 1 }
    Sometimes("a client writes twice under one lease") { s in s.version > s.lastToken }
    Sometimes("a client has a copy that is out of date") { s in
      Client.all.contains { c in s.copy[c] != nil && s.copy[c] != s.version }
    }
  }

  /// The system stops when it runs out of tokens or versions.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("all is fenced", FencingTokens<3, 4>())
      .expects(.holds, distinctStates: 6_157, generatedStates: 15_343, depth: 13)
    Model("nothing is fenced", FencingTokens<3, 4>(fencesWrites: false, fencesReads: false))
      .refutes("no older holder writes after a newer one")
    // The new holder has read the file without presenting its token.
    Model("only writes are fenced", FencingTokens<3, 4>(fencesReads: false)).refutes("no change is lost")
    Model("without the lemmas", FencingTokens<2, 3>())
      .checking("no older holder writes after a newer one", "no change is lost")
  }
}
