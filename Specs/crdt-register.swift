// distcheck: with crdt.swift
import DistCheck

/// A replicated register in which the last writer wins (LWW-Register). Timestamps decide which write is last.
///
/// This is specification 8 of Shapiro et al., 2011. See `crdt.swift` for the full reference and for the assumptions
/// common to all state-based types.
///
/// Assumptions: timestamps are unique, and each write has a later timestamp than every write that its replica has seen.
/// Lamport clocks guarantee this if ties are broken by replica ID. Physical clocks guarantee it only while they stay
/// synchronised. When two writes are concurrent, one of them is always lost.
///
/// `maxTime` is the maximum clock value. The models use the alias `LWWRegister<3, 4>`, which sets it to a constant.
struct LastWriterWins<let replicas: Int, let updates: Int, let maxTime: Int>: StateBased, Specification {
  enum Clock: Enumeration {
    /// A clock that reads one more than the latest timestamp that the replica knows of.
    case logical
    /// A perfect clock. The true time is the number of the update.
    case synchronised
    /// A clock that is two ticks ahead at replica 0, and correct at the other replicas.
    case skewed
  }
  var clock = Clock.logical
  /// Whether the identity of the replica breaks the tie between two writes with the same time.
  var breaksTies = true
  /// Whether to check that each replica's value is the one that its delivered updates should give. This needs a history
  /// of the updates, which adds states.
  var checksValue = true

  typealias Time = Bounded<0, maxTime>
  struct Timestamp: BitwiseCopyable, Equatable {
    var time: Time = 0
    var replica: Replica = 0
  }

  struct Payload: Variables, Equatable {
    /// The value. Every write writes its own number.
    var x: Update? = nil
    var t = Timestamp()
  }
  enum Operation: Enumeration { case assign }
  typealias State = Replicas<replicas, updates, Payload, Operation>

  /// The register holds the last write in a total order of all writes, called the arbitration order. With logical
  /// clocks, writes are ordered by the length of their causal chains, and ties are broken by replica number. With other
  /// clocks, they are ordered by real time.
  func specification(_ seen: Updates, _ history: State.History) -> Update? {
    if clock != .logical { return seen.max() }
    var chain = Update.Map<Int>(0)
    for w in seen { chain[w] = 1 + history.saw[w].reduce(0) { longest, v in max(longest, chain[v]) } }
    return seen.max { v, w in (chain[v], history.source[v]!.index) < (chain[w], history.source[w]!.index) }
  }

  func now(_ r: Payload, _ g: Replica, _ number: Update) -> Timestamp {
    let time =
      switch clock {
      case .logical: r.t.time + 1
      case .synchronised: number.value
      case .skewed: g == 0 ? number + 2 : number.value
      }
    return Timestamp(time: Time(time), replica: g)
  }

  var actions: Actions<State> {
    Action("Assign", for: Replica.self) { s, _ in
      s.canUpdate
    } then: { s, g in
      s.update(g, .assign) { r, w in r = Payload(x: w, t: now(r, g, w)) }
    }
    State.gossip { x, y in merge(x, y) }
  }

  func query(_ r: Payload) -> Update? { r.x }
  func compare(_ r: Payload, _ o: Payload) -> Bool {
    if r.t.time == o.t.time && breaksTies { return r.t.replica.index <= o.t.replica.index }
    return r.t.time <= o.t.time
  }
  func merge(_ r: Payload, _ o: Payload) -> Payload { compare(r, o) ? o : r }

  var properties: Properties<State> {
    // Without a tie-break, merge is not commutative. With skewed clocks, a write can make the state smaller.
    if breaksTies && clock != .skewed { Lemmas { semilattice } }
    eventualConsistency
    // This ensures that a write never loses to an older write that its replica had already seen.
    Step("a value that was replaced does not come back") { before, after in
      Replica.all.allSatisfy { i in
        after.payload[i].x == before.payload[i].x || !before.delivered[i].contains(after.payload[i].x!)
      }
    }
    if checksValue { meetsSpecification("the last writer wins") }
    if clock == .logical && breaksTies { proof }
    if clock == .logical {
      Sometimes("two writes have the same time") { s in
        s.payload[0].t.time == s.payload[1].t.time && s.payload[0].x != s.payload[1].x
      }
    }
  }

  /// Merging changes nothing once all updates have arrived everywhere.
  func mayStop(_ s: State) -> Bool { !s.canUpdate }

  static var models: Models {
    Model("LWW-Register", LWWRegister<3, 4>(checksValue: false))
      .expects(.holds, distinctStates: 10_632, generatedStates: 68_311, depth: 10)
    Model("LWW-Register with synchronised clocks", LWWRegister<3, 4>(clock: .synchronised))
    // A replica that merges two writes with the same time keeps the write that arrives last.
    Model("LWW-Register without a tie-break", LWWRegister<3, 4>(breaksTies: false))
      .refutes("strong eventual consistency")
    // A replica replaces a value that came from the clock that is ahead. The next merge brings the old value back.
    Model("LWW-Register with skewed clocks", LWWRegister<3, 4>(clock: .skewed))
      .refutes("a value that was replaced does not come back")
    Model("LWW-Register and its specification", LWWRegister<3, 4>()).checking("the last writer wins")
    // For `prove --any-size`: any number of replicas and updates, and logical clocks of any range.
    Model("all sizes", LWWRegister<3, 4>()).onlyProved().acceptingEvaluationErrors().checking(
      "merge is associative", "merge is commutative", "merge is idempotent", "merge agrees with the order",
      "states only grow", "strong eventual consistency")
  }

  /// Each replica has the write with the latest timestamp among the writes that it has seen.
  @PropertiesBuilder<State> var proof: Properties<State> {
    Inductive("updates are numbered without gaps") { s in s.hasNoGaps }
    Inductive("a writer's clock is not behind its writes") { s in
      s.payload.allSatisfy { r in r.t.time <= s.payload[r.t.replica].t.time }
    }
    Inductive("a timestamp belongs to one write") { s in
      s.allPairs { i, j in s.payload[i].t != s.payload[j].t || s.payload[i].x == s.payload[j].x }
    }
    Inductive("a replica has seen its value") { s in
      Replica.all.allSatisfy { i in
        guard let w = s.payload[i].x else { return s.payload[i].t == Timestamp() }
        return s.delivered[i].contains(w)
      }
    }
    Inductive("a replica is not behind a write that it has seen") { s in
      s.allPairs { i, j in
        guard let w = s.payload[i].x, s.delivered[j].contains(w) else { return true }
        return compare(s.payload[i], s.payload[j])
      }
    }
  }
}

/// The register with clocks up to 99, which is enough for every search. The proof covers clocks of any range.
typealias LWWRegister<let replicas: Int, let updates: Int> = LastWriterWins<replicas, updates, 99>
