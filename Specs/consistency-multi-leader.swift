import DistCheck

/// The consistency guarantees of a multi-leader store, in which each leader serves its local client.
///
/// A leader accepts writes immediately and replicates them asynchronously. When several writes to a key conflict, the
/// one with the highest timestamp takes effect (last writer wins). Version vectors record which writes a client had
/// seen when it wrote. The new write supersedes those writes regardless of their timestamps.
///
/// | writes are received  | clocks      | version vectors | clients see          | but not                |
/// |----------------------|-------------|-----------------|----------------------|------------------------|
/// | after their causes   | right       | no              | causal convergence   | sequential consistency |
/// | in any order         | right       | no              | cache consistency    | PRAM                   |
/// | after their causes   | one ahead   | no              | eventual consistency | causal consistency     |
/// | after their causes   | one ahead   | yes             | causal convergence   | sequential consistency |
///
/// The timestamps are those of Johnson and Thomas (1975), and the version vectors those of Parker et al. (1983).
/// ``MultiLeaderReplication`` lists the sources for both files, and shows which writes are lost. Lloyd et al., "Don't
/// Settle for Eventual", 2011, describe a store that delivers writes in causal order.
///
/// Assumptions: an operation is a single step, since leaders never wait for each other. No write is lost in flight. The
/// number of operations is bounded.
struct MultiLeaderConsistency<let leaders: Int>: Specification {
  var hasVersionVectors = false
  /// Whether a leader receives a write only after all the writes that its originating leader had seen.
  var deliversCausally = true
  /// How far ahead leader 0's clock is. One unit of time passes between consecutive writes.
  var clockAhead = 0
  var writes = 3

  /// Each leader has one local client, which shares its identity.
  typealias Leader = ID<Leaders, leaders>
  enum Key: Enumeration { case x, y }
  /// Writes are numbered from 1, and so are their values. Every key initially holds 0.
  typealias Write = Bounded<0, 3>

  struct State: Variables {
    var written: Write = 0
    var key = Write.Map<Key>(.x)
    var timestamp = Write.Map<Bounded<0, 6>>(0)
    /// The causes of each write: the writes that its leader had already received.
    var causes = Write.Map<Subset<Write>>([])
    var received = Leader.Map<Subset<Write>>([])
    var operationsLeft: Bounded<0, 5> = 5
    var history = Leader.Sessions<5, Key, Write>(0)
  }

  var interchangeable: Interchangeable { if clockAhead == 0 { Leader.self } }

  /// The value that a leader returns for a key. If two writes have the same timestamp, the higher value wins.
  func value(_ s: State, _ k: Key, at l: Leader) -> Write {
    let writes = Subset<Write> { w in s.received[l].contains(w) && s.key[w] == k }
    var newest: Write = 0
    for w in writes where s.timestamp[w] >= s.timestamp[newest] {
      if hasVersionVectors && writes.contains(where: { s.causes[$0].contains(w) }) { continue }
      newest = w
    }
    return newest
  }

  var actions: Actions<State> {
    Action("Write", for: Leader.self, Key.self) { s, _, _ in
      s.written < writes && s.operationsLeft > 0
    } then: { s, l, k in
      s.operationsLeft -= 1
      s.written += 1
      s.key[s.written] = k
      s.timestamp[s.written] = Bounded(s.written.value + (l == 0 ? clockAhead : 0))
      s.causes[s.written] = s.received[l]
      s.received[l].insert(s.written)
      s.history.invoke(.write(s.written), on: k, by: l)
      s.history.respond(.ok, to: l)
    }
    Action("Receive", for: Leader.self, Write.self) { s, l, w in
      w > 0 && w <= s.written && !s.received[l].contains(w)
        && (!deliversCausally || s.causes[w].isSubset(of: s.received[l]))
    } then: { s, l, w in
      s.received[l].insert(w)
    }
    Action("Read", for: Leader.self, Key.self) { s, _, _ in
      s.operationsLeft > 0
    } then: { s, l, k in
      s.operationsLeft -= 1
      let isOver = s.written == writes && s.received.allSatisfy { $0.count == writes }
      s.history.invoke(.read, on: k, by: l)
      s.history.respond(.value(value(s, k, at: l)), to: l, isFinal: isOver)
    }
  }

  var properties: Properties<State> {
    SequentiallyConsistent(\.history)
    CausalConvergence(\.history)
    Causal(\.history)
    PRAM(\.history)
    CacheConsistent(\.history)
    EventuallyConsistent(\.history)
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("last writer wins", MultiLeaderConsistency<2>())
      .checking("causal convergence", "causal", "eventually consistent")
    // Each client writes one key, and reads the other one before the other client's write arrives.
    Model("last writer wins: not sequentially consistent", MultiLeaderConsistency<2>())
      .refutes("sequentially consistent")
    Model("received in any order", MultiLeaderConsistency<2>(deliversCausally: false))
      .checking("cache consistent", "eventually consistent")
    // A client sees another client's second write, but not its first.
    Model("received in any order: not PRAM", MultiLeaderConsistency<2>(deliversCausally: false)).refutes("PRAM")

    // A client overwrites a value whose timestamp is in the future, and then still reads that value.
    Model("a clock is ahead", MultiLeaderConsistency<2>(clockAhead: 3)).refutes("causal")
    Model("a clock is ahead, in the end", MultiLeaderConsistency<2>(clockAhead: 3)).checking("eventually consistent")
    Model("a clock is ahead, with version vectors", MultiLeaderConsistency<2>(hasVersionVectors: true, clockAhead: 3))
      .checking("causal convergence", "eventually consistent")
    Model("equal timestamps", MultiLeaderConsistency<2>(clockAhead: 1, writes: 2)).checking("eventually consistent")
    // FIFO delivery is enough for two leaders, but a third leader can receive an effect before its cause.
    Model("three leaders", MultiLeaderConsistency<3>(writes: 2)).symmetric().checking("causal convergence")
    Model("received in any order: not causal", MultiLeaderConsistency<2>(deliversCausally: false)).refutes("causal")

    Scenario("a clock that is ahead overrules a later write", MultiLeaderConsistency<2>(clockAhead: 3, writes: 2)) {
      "Write(l0, x)"
      "Write(l1, x)"
      "Receive(l0, 2)"
      "Receive(l1, 1)"
      Check("both leaders have both writes") { s in s.received[0] == [1, 2] && s.received[1] == [1, 2] }
      "Read(l0, x)"
      "Read(l1, x)"
      Check("the first write has the higher timestamp") { s in s.timestamp[1] > s.timestamp[2] }
    }
  }
}
