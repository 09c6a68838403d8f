import DistCheck

/// How multi-leader replication handles concurrent writes.
///
/// Each data centre has its own leader, which accepts writes immediately and replicates them to the other leaders
/// asynchronously. Two clients can therefore write to different leaders without seeing each other's changes. When a
/// write arrives, the leader must decide which values to keep:
///
/// | a leader keeps               | leaders agree | later writes win    | no write is lost |
/// |------------------------------|---------------|---------------------|------------------|
/// | the last write to arrive     | no            | no                  | no               |
/// | the highest timestamp        | yes           | if clocks are right | no               |
/// | all values not yet replaced  | yes           | yes                 | yes              |
///
/// The second policy is known as last writer wins. It is due to Johnson and Thomas (1975), as described in Shapiro et
/// al., "A Comprehensive Study of Convergent and Commutative Replicated Data Types", 2011. All leaders must break
/// timestamp ties in the same way; here, the larger value wins.
///
/// The third policy treats concurrent writes as a conflict. The leader keeps all the conflicting values until a client
/// reads them and writes back a single value. Concurrent writes are detected with version vectors, which are due to
/// Parker et al. (1983), as described in Kleppmann, "Designing Data-Intensive Applications", second edition, chapter 6.
///
/// Assumptions: a client reads from a leader and writes to it in one atomic step. Messages may be delayed and
/// reordered, but are never lost. The number of writes is bounded.
struct MultiLeaderReplication<let leaders: Int>: Specification {
  enum Rule: Enumeration { case lastArrival, highestTimestamp, versionVectors }

  var rule = Rule.versionVectors
  /// How far leader 0's clock is ahead of the others. One unit of time passes between consecutive writes.
  var clockAhead = 0
  /// The leaders that keep running. The others may stop forever at any moment. With nil, progress is not checked.
  var survivors: Subset<Leader>? = nil

  typealias Leader = ID<Leaders, leaders>
  /// Writes are numbered in order. Each one writes a distinct value, identified by the same number.
  enum Write: Enumeration { case a, b, c }
  typealias Writes = Subset<Write>

  struct State: Variables {
    /// The values that each leader keeps. More than one value means a conflict.
    var values = Leader.Map<Writes>([])
    /// The writes that have reached each leader. All others are still in flight.
    var received = Leader.Map<Writes>([])
    var written = Writes()

    // The timestamp and version vector that are sent with each write.
    var timestamp = Write.Map<Bounded<0, 20>>(0)
    var vector = Write.Map(Leader.VectorClock<3>())

    /// The earlier writes that each write should replace, because its client had seen them. Only the properties use
    /// this.
    var replaced = Write.Map<Writes>([])

    /// The writes that should be replaced by those that a leader has received.
    func replaced(at leader: Leader) -> Writes {
      Writes { v in received[leader].contains { w in replaced[w].contains(v) } }
    }
  }

  /// Whether a leader that has just received `new` drops v in favour of w.
  func drops(_ s: State, _ v: Write, for w: Write, new: Write) -> Bool {
    switch rule {
    case .lastArrival: v != new && w == new
    case .highestTimestamp: (s.timestamp[v].value, v.ordinal) < (s.timestamp[w].value, w.ordinal)
    case .versionVectors: s.vector[v] < s.vector[w]
    }
  }

  func receive(_ new: Write, by leader: Leader, _ s: inout State) {
    s.received[leader].insert(new)
    let values = s.values[leader].union([new])
    s.values[leader] = Writes { v in values.contains(v) && !values.contains { w in drops(s, v, for: w, new: new) } }
  }

  var running: Fairness { survivors == nil ? .none : .weak }

  func survives(_ leader: Leader) -> Bool { survivors?.contains(leader) ?? false }

  var actions: Actions<State> {
    Action("Write", for: Leader.self, fairness: running) { s, leader in
      s.written != .all
    } then: { s, leader in
      let new = Write(ordinal: s.written.count)
      s.written.insert(new)
      s.timestamp[new] = Bounded(new.ordinal + (leader == 0 ? clockAhead : 0))
      for old in s.values[leader] {
        s.vector[new].merge(s.vector[old])
        s.replaced[new].formUnion(s.replaced[old].union([old]))
      }
      s.vector[new].tick(leader)
      receive(new, by: leader, &s)
    }
    .fair(for: Leader.self) { _, leader in survives(leader) }
    Action("Receive", for: Leader.self, Write.self, fairness: running) { s, leader, w in
      s.written.contains(w) && !s.received[leader].contains(w)
    } then: { s, leader, w in
      receive(w, by: leader, &s)
    }
    .fair(for: Leader.self) { _, leader in survives(leader) }
  }

  var properties: Properties<State> {
    // Leaders only have to agree once all writes have arrived.
    Always("leaders agree") { s in
      s.received.contains { $0 != s.written } || s.values.allSatisfy { $0 == s.values[0] }
    }
    Always("later writes win") { s in
      Leader.all.allSatisfy { l in s.values[l].isDisjoint(with: s.replaced(at: l)) }
    }
    Always("no write is lost") { s in
      Leader.all.allSatisfy { l in s.received[l].isSubset(of: s.values[l].union(s.replaced(at: l))) }
    }
    AlwaysPossible("all writes can arrive") { s in s.received.allSatisfy { $0 == .all } }
    Step("a value that was dropped does not return") { before, after in
      Leader.all.allSatisfy { l in after.values[l].isDisjoint(with: before.received[l].subtracting(before.values[l])) }
    }
    if let survivors {
      Eventually("all writes are accepted, and reach the survivors") { s in
        s.written == .all && survivors.allSatisfy { l in s.received[l] == .all }
      }
    }
    if rule == .highestTimestamp {
      Always("a leader keeps one value") { s in
        Leader.all.allSatisfy { l in s.received[l].isEmpty || s.values[l].count == 1 }
      }
    }
    if rule == .versionVectors {
      Sometimes("a leader has a conflict") { s in s.values.contains { $0.count > 1 } }
      Sometimes("a client resolves a conflict") { s in s.replaced[.b].isEmpty && s.replaced[.c] == [.a, .b] }
    }
  }

  func mayStop(_ s: State) -> Bool { s.received.allSatisfy { $0 == .all } }

  static var models: Models {
    Model("version vectors", MultiLeaderReplication<2>())
      .expects(.holds, distinctStates: 141, generatedStates: 217, depth: 7)
    Model("version vectors, three leaders", MultiLeaderReplication<3>())
      .expects(.holds, distinctStates: 4_045, generatedStates: 11_260, depth: 10)

    Model("last writer wins", MultiLeaderReplication<2>(rule: .highestTimestamp))
      .checking("leaders agree", "later writes win", "a leader keeps one value")
    Model("last writer wins, with equal timestamps", MultiLeaderReplication<2>(rule: .highestTimestamp, clockAhead: 1))
      .checking("leaders agree", "a leader keeps one value")
    Model("last writer wins, with concurrent writes", MultiLeaderReplication<2>(rule: .highestTimestamp))
      .expects(.violates("no write is lost"))
    Model("last writer wins, with a clock ahead", MultiLeaderReplication<2>(rule: .highestTimestamp, clockAhead: 10))
      .refutes("later writes win")

    for claim in ["leaders agree", "later writes win", "no write is lost"] {
      Model("last arrival wins: not true that \(claim)", MultiLeaderReplication<2>(rule: .lastArrival))
        .refutes(claim)
    }

    Model("all leaders but one stop", MultiLeaderReplication<3>(survivors: [1]))
    Model("all leaders stop", MultiLeaderReplication<2>(survivors: []))
      .expects(.violates("all writes are accepted, and reach the survivors"))
  }
}
