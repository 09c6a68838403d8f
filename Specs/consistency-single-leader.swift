import DistCheck

/// The consistency guarantees of a single-leader store, depending on which nodes answer reads.
///
/// The leader orders all writes in a log, which the followers replicate. A follower's state is therefore always an
/// earlier state of the leader. Kleppmann, "Designing Data-Intensive Applications", second edition, chapter 6,
/// describes the anomalies that this replication lag causes. Clients can track versions as in Terry et al., "Session
/// Guarantees for Weakly Consistent Replicated Data", 1994, which provides the same consistency as ZooKeeper (Hunt et
/// al., 2010).
///
/// | who answers reads              | followers confirm writes | clients see                 | but not          |
/// |--------------------------------|--------------------------|-----------------------------|------------------|
/// | the leader                     | one, or nobody crashes   | linearizability             |                  |
/// | any follower                   | none                     | eventual consistency        | their own writes |
/// | for each client the same one   | none                     | a prefix of the log         | their own writes |
/// | any that has what a client saw | none                     | sequential consistency      | the latest write |
/// | any follower                   | all                      | a regular register          | monotonic reads  |
///
/// ``SingleLeaderReplication`` models the same store, and checks what happens to its writes. In ``ChainReplication``
/// the followers form a chain.
///
/// Assumptions: crashes are always detected, and the follower with the longest log takes over. A client waits for each
/// response before sending its next request. The number of operations is bounded.
struct SingleLeaderConsistency<let nodes: Int, let clients: Int>: Specification {
  /// How many followers must confirm a write before it is acknowledged. If there are fewer, all of them must.
  var confirmations = 0
  var readers = Readers.leader
  /// Whether the leader exposes writes before they are confirmed.
  var showsUnconfirmed = false
  /// How many writes a follower can lag behind. The leader waits for those that are slower.
  var maxLag = 2
  /// Whether histories record the real-time order of operations. Some properties need this, but it takes ten times as
  /// many states.
  var keepsTime = false

  enum Readers: Enumeration {
    case leader, anyFollower
    /// Sticky sessions: a client always reads from the same follower.
    case ownFollower
    /// A client remembers how much of the log it has seen. It asks only followers that have at least as much.
    case followersWithVersion
  }

  typealias Node = ID<Nodes, nodes>
  typealias Client = ID<Clients, clients>
  enum Key: Enumeration { case x, y }
  typealias Index = Bounded<0, 2>

  /// Values are numbered in the order in which they are written. Every key initially holds 0.
  struct Write {
    var key: Key
    var value: Index
  }

  struct State: BitwiseCopyable {
    var leader: Node = 0
    var up = Node.Set.all
    var log = Log<2, Write>()
    /// How much of the log each node has.
    var copied = Node.Map<Index>(0)
    var written: Index = 0

    /// Each client's pending write, or 0 if there is none.
    var pending = Client.Map<Index>(0)
    /// How much of the log a client has seen.
    var seen = Client.Map<Index>(0)
    var operationsLeft: Bounded<0, 4> = 4
    var history: Client.Sessions<4, Key, Index>

    func isIdle(_ c: Client) -> Bool { pending[c] == 0 && operationsLeft > 0 }
    var followers: Node.Set { up.subtracting([leader]) }

    func index(of write: Index) -> Int? { log.indices.first { i in log[i].value == write } }

    /// The value of a key at a node.
    func value(_ k: Key, at n: Node) -> Index {
      log.indices.last { i in i <= copied[n] && log[i].key == k }.map { i in log[i].value } ?? 0
    }
  }

  var initial: Initial<State> { State(history: .init(0, keepsTime: keepsTime)) }

  func isConfirmed(_ s: State, _ index: Int) -> Bool {
    s.followers.count { n in s.copied[n] >= index } >= min(confirmations, s.followers.count)
  }

  func answers(_ s: State, _ n: Node, _ c: Client) -> Bool {
    switch readers {
    case .leader: n == s.leader && (showsUnconfirmed || isConfirmed(s, s.log.count))
    case .anyFollower: s.followers.contains(n)
    case .ownFollower: n.index == c.index + 1
    case .followersWithVersion: s.followers.contains(n) && s.copied[n] >= s.seen[c]
    }
  }

  var actions: Actions<State> {
    Action("Write", for: Client.self, Key.self) { s, c, _ in
      s.isIdle(c) && s.written < .max && s.followers.allSatisfy { n in s.log.count - s.copied[n] < maxLag }
    } then: { s, c, k in
      s.operationsLeft -= 1
      s.written += 1
      s.log.append(Write(key: k, value: s.written))
      s.copied[s.leader] += 1
      s.pending[c] = s.written
      s.history.invoke(.write(s.written), on: k, by: c)
    }
    Action("Copy", for: Node.self) { s, n in
      s.up.contains(n) && s.copied[n] < s.log.count
    } then: { s, n in
      s.copied[n] += 1
    }
    Action("Acknowledge", for: Client.self) { s, c in
      s.index(of: s.pending[c]).map { i in isConfirmed(s, i) } ?? false
    } then: { s, c in
      if readers == .followersWithVersion { s.seen[c] = Index(s.index(of: s.pending[c])!) }
      s.pending[c] = 0
      s.history.respond(.ok, to: c)
    }
    Action("Read", for: Client.self, Key.self, Node.self) { s, c, _, n in
      s.isIdle(c) && answers(s, n, c)
    } then: { s, c, k, n in
      s.operationsLeft -= 1
      if readers == .followersWithVersion { s.seen[c] = s.copied[n] }
      let isOver = s.written == .max && s.up.allSatisfy { n in s.copied[n] == s.log.count }
      s.history.invoke(.read, on: k, by: c)
      s.history.respond(.value(s.value(k, at: n)), to: c, isFinal: isOver)
    }
    // Writes that the new leader does not have are lost, and their clients are not told.
    Action("Crash", for: Node.self, fault: .crash) { s, new in
      s.followers.contains(new) && s.followers.allSatisfy { n in s.copied[n] <= s.copied[new] }
    } then: { s, new in
      s.up.remove(s.leader)
      s.leader = new
      s.log.truncate(after: s.copied[new].value)
    }
  }

  var properties: Properties<State> {
    if keepsTime {
      Linearizable(\.history)
      Regular(\.history)
      BoundedStaleness(\.history, versions: 2)
    }
    SequentiallyConsistent(\.history)
    Causal(\.history)
    ReadYourWrites(\.history)
    MonotonicReads(\.history)
    Guarantees(\.history, [.monotonicReads, .monotonicWrites, .writesFollowReads], named: "consistent prefix")
    EventuallyConsistent(\.history)
    Always("the leader has the whole log") { s in s.copied[s.leader] == s.log.count }
    Always("followers keep up") { s in s.followers.allSatisfy { n in s.log.count - s.copied[n] <= maxLag } }
    Step("a node that is down copies nothing") { s, t in s.up.complement.allSatisfy { s.copied[$0] == t.copied[$0] } }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    // A store that satisfies a model also satisfies the models that it implies: see ``ConsistencyModels``.
    Model("the leader answers", SingleLeaderConsistency<3, 2>(keepsTime: true)).faults(.none)
      .checking("linearizable", "causal")
    // No follower had the write when the leader crashed.
    Model("the leader answers, one crash", SingleLeaderConsistency<3, 2>()).faults([.crash: 1])
      .refutes("read your writes")
    Model("semi-synchronous, one crash", SingleLeaderConsistency<3, 2>(confirmations: 1, keepsTime: true))
      .faults([.crash: 1]).checking("linearizable")
    Model("primary and backup, one crash", SingleLeaderConsistency<2, 2>(confirmations: 1, keepsTime: true))
      .faults([.crash: 1]).checking(
        "linearizable", "the leader has the whole log", "a node that is down copies nothing")
    // A client reads a write that only the leader has, and never sees it again.
    Model("unconfirmed writes are shown", SingleLeaderConsistency<3, 2>(confirmations: 1, showsUnconfirmed: true))
      .faults([.crash: 1]).refutes("monotonic reads")

    Model("any follower answers, in the end", SingleLeaderConsistency<3, 2>(readers: .anyFollower)).faults(.none)
      .checking("eventually consistent")
    Model("any follower answers: not read your writes", SingleLeaderConsistency<3, 2>(readers: .anyFollower))
      .faults(.none).refutes("read your writes")
    Model("any follower answers: not monotonic reads", SingleLeaderConsistency<3, 2>(readers: .anyFollower))
      .faults(.none).refutes("monotonic reads")
    Model(
      "any follower answers: not bounded staleness",
      SingleLeaderConsistency<3, 2>(readers: .anyFollower, keepsTime: true)
    ).faults(.none).refutes("bounded staleness")
    Model(
      "followers are at most one write behind",
      SingleLeaderConsistency<3, 2>(readers: .anyFollower, maxLag: 1, keepsTime: true)
    ).faults(.none).checking("bounded staleness", "eventually consistent")

    Model("sticky clients", SingleLeaderConsistency<3, 2>(readers: .ownFollower)).faults(.none)
      .checking("consistent prefix", "monotonic reads", "eventually consistent")
    Model("sticky clients: not read your writes", SingleLeaderConsistency<3, 2>(readers: .ownFollower)).faults(.none)
      .refutes("read your writes")
    Model("clients with versions", SingleLeaderConsistency<3, 2>(readers: .followersWithVersion)).faults(.none)
      .checking(
        "sequentially consistent", "causal", "read your writes", "monotonic reads", "consistent prefix",
        "eventually consistent", "the leader has the whole log", "followers keep up")
    Model(
      "clients with versions: not regular",
      SingleLeaderConsistency<3, 2>(readers: .followersWithVersion, keepsTime: true)
    ).faults(.none).refutes("regular")

    Model(
      "synchronous followers answer",
      SingleLeaderConsistency<3, 2>(confirmations: 2, readers: .anyFollower, keepsTime: true)
    ).faults(.none).checking("regular", "read your writes")
    // While a write is in progress, the next follower may not have it yet.
    Model(
      "synchronous followers answer: not monotonic reads",
      SingleLeaderConsistency<3, 2>(confirmations: 2, readers: .anyFollower)
    ).faults(.none).refutes("monotonic reads")
    // No single client's reads go back in time, but one client can miss a write that another has already seen.
    Model(
      "synchronous, with versions: not linearizable",
      SingleLeaderConsistency<3, 3>(confirmations: 2, readers: .followersWithVersion, keepsTime: true)
    ).faults(.none).refutes("linearizable")

    // Causal consistency requires read-your-writes and monotonic reads, so clients must track versions.
    Model("any follower answers: not causal", SingleLeaderConsistency<3, 2>(readers: .anyFollower)).faults(.none)
      .refutes("causal")
    Model("sticky clients: not causal", SingleLeaderConsistency<3, 2>(readers: .ownFollower)).faults(.none)
      .refutes("causal")
    Model(
      "synchronous followers answer: not causal", SingleLeaderConsistency<3, 2>(confirmations: 2, readers: .anyFollower)
    ).faults(.none).refutes("causal")

    Scenario("a confirmed write survives the leader", SingleLeaderConsistency<3, 2>(confirmations: 1)) {
      "Write(c0, x)"
      "Copy(n1)"
      "Acknowledge(c0)"
      "Crash(n1)"
      Check("n1 has taken over") { s in s.leader == 1 && s.followers == [2] }
      "Copy(n2)"
      "Read(c0, x, n1)"
      "Write(c1, y)"
    }
    Scenario("a follower answers while it is two writes behind", SingleLeaderConsistency<3, 3>(readers: .anyFollower)) {
      "Write(c0, x)"
      "Write(c1, y)"
      "Read(c2, x, n1)"
    }
    Scenario("each sticky client asks its own follower", SingleLeaderConsistency<3, 2>(readers: .ownFollower)) {
      "Read(c0, x, n1)"
      "Read(c1, x, n2)"
    }
    Scenario(
      "a follower with the client's version answers", SingleLeaderConsistency<3, 2>(readers: .followersWithVersion)
    ) {
      "Write(c0, x)"
      "Acknowledge(c0)"
      "Copy(n1)"
      "Read(c0, x, n1)"
    }
  }
}
