// distcheck: with crdt.swift
import DistCheck

/// A replicated register in which the last writer wins (LWW-Register). Who was last is for the clocks to say.
///
/// Specification 8 of Shapiro et al., 2011. `crdt.swift` has the reference, and what all state-based types assume.
///
/// Assumed: no two writes have the same timestamp, and a write has a later one than all writes that its replica knew
/// of. Lamport's logical clocks see to that, together with the identity of the replica. Clocks that show the time do so
/// while they are synchronised. Of two concurrent writes one is lost in any case.
struct LWWRegister<let replicas: Int, let updates: Int>: StateBased, Specification {
  enum Clock: Enumeration {
    /// Shows one more than the latest timestamp that the replica knows of.
    case logical
    /// Shows the time, which is the number of the update.
    case synchronised
    /// Shows the time, but is two ahead at replica 0.
    case skewed
  }
  var clock = Clock.logical
  /// Whether the identity of the replica decides where two writes have the same time.
  var breaksTies = true
  /// Whether the value is compared with the specification. The history that this needs makes more states.
  var checksValue = true

  typealias Time = Bounded<0, 99>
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

  /// The value is that of the last write in one order of all writes, the arbitration order. With logical clocks a write
  /// is later if a longer chain of writes led to it, or else if its replica has the greater number. With other clocks
  /// it is later if it happened later.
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
    // Without a tie-break merge is not commutative. A write with a clock that is behind leads downwards.
    if breaksTies && clock != .skewed { Lemmas { semilattice } }
    eventualConsistency
    // So a write is never lost to one that its replica knew of.
    Step("a value that was replaced does not come back") { before, after in
      Replica.all.allSatisfy { i in
        after.payload[i].x == before.payload[i].x || !before.delivered[i].contains(after.payload[i].x!)
      }
    }
    if checksValue { meetsSpecification("the last writer wins") }
    if clock == .logical {
      Sometimes("two writes have the same time") { s in
        s.payload[0].t.time == s.payload[1].t.time && s.payload[0].x != s.payload[1].x
      }
    }
  }

  static var models: Models {
    Model("LWW-Register", LWWRegister<3, 4>(checksValue: false))
      .expects(.holds, distinctStates: 10_632, generatedStates: 68_311, depth: 10)
    Model("LWW-Register with synchronised clocks", LWWRegister<3, 4>(clock: .synchronised))
    // Whoever merges two such writes keeps the one that it hears of last.
    Model("LWW-Register without a tie-break", LWWRegister<3, 4>(breaksTies: false))
      .refutes("strong eventual consistency")
    // A replica replaces a value that came from the clock that is ahead. The next merge brings the old value back.
    Model("LWW-Register with skewed clocks", LWWRegister<3, 4>(clock: .skewed))
      .refutes("a value that was replaced does not come back")
    Model("LWW-Register and its specification", LWWRegister<3, 4>()).checking("the last writer wins")
  }
}
