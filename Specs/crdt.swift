// distcheck: continued in Companions/crdt-replicas.swift
// distcheck: continued in Companions/crdt-lemmas.swift
import DistCheck

/// State-based conflict-free replicated data types. Each replica accepts updates at any time without coordination, and
/// periodically merges another replica's state into its own. Eventually all replicas converge to the same value.
///
/// Shapiro, Preguiça, Baquero and Zawirski, "A Comprehensive Study of Convergent and Commutative Replicated Data
/// Types", 2011. The specification numbers below refer to that paper. The same authors define strong eventual
/// consistency in "Conflict-free Replicated Data Types", 2011.
///
/// States are partially ordered. An update moves a state up in this order, and `merge` returns the least upper bound of
/// two states. It follows that `merge` is associative, commutative and idempotent, so states can be merged in any order
/// and any number of times. We check these laws for all states that the replicas can hold simultaneously.
///
/// The file starts with two counters. ``StateBased`` then defines the gossip, laws and assumptions common to all types.
/// Their state is `Replicas`, from Companions/crdt-replicas.swift. It holds each replica's `payload`, the updates that
/// have been `delivered` to it, and a `history` of all updates.
///
/// Specification 6: a counter that can only be incremented. Each replica counts its own increments.
struct GCounter<let replicas: Int, let updates: Int>: StateBased, Specification {
  /// Whether all replicas increment the same entry.
  var sharesEntry = false
  /// Whether replica 0 may stop forever, at any moment.
  var oneMayStop = false

  typealias Counts = Replica.Map<Bounded<0, updates>>
  struct Payload: Variables, Equatable { var P = Counts(0) }
  typealias State = Replicas<replicas, updates, Payload, CounterOperation>

  func query(_ x: Payload) -> Int { Replica.all.reduce(0) { sum, i in sum + x.P[i] } }
  func compare(_ x: Payload, _ y: Payload) -> Bool { Replica.all.allSatisfy { i in x.P[i] <= y.P[i] } }
  func merge(_ x: Payload, _ y: Payload) -> Payload { Payload(P: Counts { i in max(x.P[i], y.P[i]) }) }

  var actions: Actions<State> {
    Action("Increment", for: Replica.self) { s, _ in
      s.canUpdate
    } then: { s, g in
      s.update(g, .increment) { x, _ in x.P[sharesEntry ? 0 : g] += 1 }
    }
    State.gossip(oneMayStop: oneMayStop) { x, y in merge(x, y) }
  }

  func mayStop(_ s: State) -> Bool { !s.canUpdate }

  func specification(_ seen: Updates, _ history: State.History) -> Int { seen.count }

  var properties: Properties<State> {
    Lemmas { semilattice }
    eventualConsistency
    meetsSpecification("every increment counts")
    proof
    if oneMayStop {
      EventuallyAlways("the others converge") { s in s.allPairs { i, j in i == 0 || j == 0 || s[i] == s[j] } }
    }
    Sometimes("the value is \(updates)") { s in s.payload.contains { x in query(x) == updates } }
  }

  static var models: Models {
    Model("G-Counter", GCounter<3, 4>()).expects(.holds, distinctStates: 7_397, generatedStates: 47_575, depth: 10)
    Model("G-Counter without gossip", GCounter<3, 4>()).fairness(.none, of: "Merge").expects(.violates("convergence"))
    // Two concurrent increments count as one. All laws hold, so the replicas agree, but on the wrong number.
    Model("G-Counter with one entry for all", GCounter<3, 4>(sharesEntry: true)).expects(
      .violates("every increment counts"))
    // The others converge without replica 0. But an increment is lost if its replica stops before it gossips.
    Model("G-Counter with a replica that stops", GCounter<3, 4>(oneMayStop: true)).checking("the others converge")
    Model("G-Counter with a replica left behind", GCounter<3, 4>(oneMayStop: true)).refutes("convergence")
    // For `prove --any-size`: any number of replicas and updates. "convergence" is liveness, which no proof covers.
    Model("all sizes", GCounter<3, 4>()).onlyProved().acceptingEvaluationErrors().checking(
      "merge is associative", "merge is commutative", "merge is idempotent", "merge agrees with the order",
      "states only grow", "strong eventual consistency")
  }
}

/// Specification 7: a counter that can be decremented as well. Decrements are counted separately, since states only
/// grow.
struct PNCounter<let replicas: Int, let updates: Int>: StateBased, Specification {
  /// Whether counts are added when states are merged. Otherwise the greater one is taken.
  var mergesByAddition = false
  /// Whether to check that each replica's value is the one that its delivered updates should give. This needs a history
  /// of the updates, which adds states.
  var checksValue = true

  typealias Count = Bounded<0, updates>
  typealias Counts = Replica.Map<Count>
  struct Payload: Variables, Equatable { var P = Counts(0), N = Counts(0) }
  typealias State = Replicas<replicas, updates, Payload, CounterOperation>

  func query(_ x: Payload) -> Int { Replica.all.reduce(0) { sum, i in sum + x.P[i] - x.N[i] } }
  func compare(_ x: Payload, _ y: Payload) -> Bool {
    Replica.all.allSatisfy { i in x.P[i] <= y.P[i] && x.N[i] <= y.N[i] }
  }
  func merge(_ x: Payload, _ y: Payload) -> Payload {
    func join(_ a: Count, _ b: Count) -> Count { mergesByAddition ? Count(a + b) : max(a, b) }
    return Payload(P: Counts { i in join(x.P[i], y.P[i]) }, N: Counts { i in join(x.N[i], y.N[i]) })
  }

  var actions: Actions<State> {
    Action("Increment", for: Replica.self) { s, _ in
      s.canUpdate
    } then: { s, g in
      s.update(g, .increment) { x, _ in x.P[g] += 1 }
    }
    Action("Decrement", for: Replica.self) { s, _ in
      s.canUpdate
    } then: { s, g in
      s.update(g, .decrement) { x, _ in x.N[g] += 1 }
    }
    State.gossip { x, y in merge(x, y) }
  }

  func mayStop(_ s: State) -> Bool { !s.canUpdate }

  func specification(_ seen: Updates, _ history: State.History) -> Int { history.sum(of: seen) }

  var properties: Properties<State> {
    // Addition breaks these laws at once. They are left out, so that the search can show the consequence.
    if !mergesByAddition { Lemmas { semilattice } }
    eventualConsistency
    if checksValue { meetsSpecification("every increment and decrement counts") }
    if !mergesByAddition { proof }
    Sometimes("the value is negative") { s in s.payload.contains { x in query(x) < 0 } }
    Sometimes("the value is positive") { s in s.payload.contains { x in query(x) > 0 } }
  }

  static var models: Models {
    Model("PN-Counter", PNCounter<3, 4>(checksValue: false))
      .expects(.holds, distinctStates: 90_846, generatedStates: 588_979, depth: 10)
    // Addition is not idempotent: an increment that is gossiped back is counted again.
    Model("PN-Counter merged by addition", PNCounter<3, 4>(mergesByAddition: true))
      .refutes("strong eventual consistency")
    Model("PN-Counter and its specification", PNCounter<3, 4>()).checking("every increment and decrement counts")
    // For `prove --any-size`: any number of replicas and updates.
    Model("PN-Counter, all sizes", PNCounter<3, 4>()).onlyProved().acceptingEvaluationErrors().checking(
      "merge is associative", "merge is commutative", "merge is idempotent", "merge agrees with the order",
      "states only grow", "strong eventual consistency")
  }
}

/// The protocol that the counters above share with the types of `crdt-register.swift` and `crdt-set.swift`. Types that
/// send operations instead of states are in `crdt-operations.swift` and `crdt-sequence.swift`.
///
/// Agreement alone is a weak guarantee: a counter that ignores its updates converges too. Each type therefore also has
/// a specification, which gives its value as a function of the operations that a replica has seen. This style of
/// specification is due to Burckhardt et al. (2014), as described in Attiya et al., "Specification and Complexity of
/// Collaborative Text Editing", 2016.
///
/// Assumptions: a replica always merges another replica's current state, so states are never in flight or delayed.
/// Every replica hears from every other replica infinitely often, and never loses its state. Only the G-Counter has
/// models in which a replica stops. The number of updates is bounded, so that the replicas can converge after the last
/// one. `crdt-counter.swift` removes this bound.
protocol StateBased: ReplicatedType where State.Payload: Equatable {
  /// Whether x is less than or equal to y in the order of states.
  func compare(_ x: State.Payload, _ y: State.Payload) -> Bool
  func merge(_ x: State.Payload, _ y: State.Payload) -> State.Payload
}

extension Replicas {
  /// Replica i merges the state of replica j into its own. Each type passes in its `merge`, since `distcheck mutate`
  /// changes only the functions that `actions` calls by name.
  static func gossip(oneMayStop: Bool = false, _ merge: @escaping (Payload, Payload) -> Payload) -> Action<Self> {
    let action = Action<Self>("Merge", for: Replica.self, Replica.self, fairness: .weak.each) { _, i, j in
      i != j
    } then: { s, i, j in
      s.payload[i] = merge(s.payload[i], s.payload[j])
      s.delivered[i].formUnion(s.delivered[j])
    }
    return oneMayStop ? action.fair(for: Replica.self, Replica.self) { _, i, j in i != 0 && j != 0 } : action
  }
}

extension StateBased {
  @PropertiesBuilder<State> var semilattice: Properties<State> {
    Always("merge is associative") { s in s.allTriples { x, y, z in merge(merge(x, y), z) == merge(x, merge(y, z)) } }
    Always("merge is commutative") { s in s.allTriples { x, y, _ in merge(x, y) == merge(y, x) } }
    Always("merge is idempotent") { s in s.allTriples { x, _, _ in merge(x, x) == x } }
    Always("merge agrees with the order") { s in s.allTriples { x, y, _ in compare(x, y) == (merge(x, y) == y) } }
    Step("states only grow") { before, after in
      Replica.all.allSatisfy { i in compare(before[i].payload, after[i].payload) }
    }
  }
}

extension ReplicatedType {
  /// The property that every replica's value matches the specification.
  func meetsSpecification(_ name: String) -> Property<State> {
    Always(name) { s in Replica.all.allSatisfy { query(s[$0].payload) == specification(s[$0].delivered, s.history) } }
  }

  @PropertiesBuilder<State> var eventualConsistency: Properties<State> {
    // Replicas that have seen the same updates have the same value, regardless of how the updates reached them.
    Always("strong eventual consistency") { s in
      s.allPairs { i, j in s[i].delivered != s[j].delivered || query(s[i].payload) == query(s[j].payload) }
    }
    EventuallyAlways("convergence") { s in
      s.allPairs { i, j in s[i].delivered == s[j].delivered && query(s[i].payload) == query(s[j].payload) }
    }
  }
}

extension ReplicatedType {
  /// No lemmas, in case crdt-lemmas.swift comes from a release that did not have this proof yet.
  @PropertiesBuilder<State> fileprivate var proof: Properties<State> {}
}
