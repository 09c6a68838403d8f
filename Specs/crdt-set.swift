// distcheck: with crdt.swift
import DistCheck

/// A replicated observed-remove set (OR-Set): a remove cancels only the adds that its replica has observed. A removed
/// element can therefore be added again, and an add wins over a concurrent remove.
///
/// This is a state-based version of specification 15 of Shapiro et al., 2011, with two elements. Because replicas
/// exchange states rather than operations, the set needs tombstones. See `crdt.swift` for the full reference and for
/// the assumptions common to all state-based types.
///
/// A tombstone distinguishes a removed add from a new one, and can be garbage-collected once no replica holds that add.
/// In this model, a replica can test that condition directly. A real replica would have to ask all the others, and also
/// account for states in flight.
struct ORSet<let replicas: Int, let updates: Int>: StateBased, Specification {
  /// Whether replicas forget tombstones.
  var collects = false
  /// Whether replicas keep a tombstone for as long as any replica has the add.
  var waits = true
  /// Whether to check that each replica's value is the one that its delivered updates should give. This needs a history
  /// of the updates, which adds states.
  var checksValue = true

  typealias Element = SetElement
  typealias State = Replicas<replicas, updates, Payload, SetOperation>

  struct Payload: Variables, Equatable {
    /// The elements, each with the tags of its adds. The number of an update is its tag.
    var E = Map<Element, 2, Updates>([])
    /// The tombstones: tags of adds that were removed.
    var T = Updates()
  }

  func specification(_ seen: Updates, _ history: State.History) -> Subset<Element> { history.elements(of: seen) }

  var actions: Actions<State> {
    Action("Add", for: Replica.self, Element.self) { s, _, _ in
      s.canUpdate
    } then: { s, g, e in
      s.update(g, .add(e)) { x, tag in x.E[e].insert(tag) }
    }
    Action("Remove", for: Replica.self, Element.self) { s, g, e in
      s.canUpdate && query(s.payload[g]).contains(e)
    } then: { s, g, e in
      s.update(g, .remove(e)) { x, _ in
        x.T.formUnion(x.E[e])
        x.E[e] = []
      }
    }
    if collects {
      Action("Collect", for: Replica.self, Update.self) { s, i, tag in
        s.payload[i].T.contains(tag) && !(waits && s.payload.contains { x in has(x, tag) })
      } then: { s, i, tag in
        s.payload[i].T.remove(tag)
      }
    }
    State.gossip { x, y in merge(x, y) }
  }

  func has(_ x: Payload, _ tag: Update) -> Bool { x.E.contains { tags in tags.contains(tag) } }

  func query(_ x: Payload) -> Subset<Element> { x.E.keys { tags in !tags.isEmpty } }
  func compare(_ x: Payload, _ y: Payload) -> Bool {
    x.T.isSubset(of: y.T) && Element.all.allSatisfy { e in x.E[e].isSubset(of: y.E[e].union(y.T)) }
  }
  func merge(_ x: Payload, _ y: Payload) -> Payload {
    let T = x.T.union(y.T)
    return Payload(E: Map { e in x.E[e].union(y.E[e]).subtracting(T) }, T: T)
  }

  var properties: Properties<State> {
    // Forgetting a tombstone makes a state smaller, which breaks these laws.
    if !collects { Lemmas { semilattice } }
    eventualConsistency
    if checksValue { meetsSpecification("a remove takes away what it had observed, and nothing else") }
    Step("what was removed does not come back") { before, after in
      Replica.all.allSatisfy { i in
        before.delivered[i].allSatisfy { tag in has(before.payload[i], tag) || !has(after.payload[i], tag) }
      }
    }
    if collects {
      AlwaysPossible("all tombstones are forgotten") { s in s.payload.allSatisfy { x in x.T.isEmpty } }
    }
    if !collects { proof }
    // Updates 1 and 2 both added element a. The remove came later, but had observed only update 1.
    Sometimes("an add wins over a concurrent remove") { s in
      s.payload[0].E[.a] == [2] && s.payload[0].T == [1] && s.payload[1].E[.a] == [1]
    }
  }

  /// Merging changes nothing once all updates have arrived everywhere.
  func mayStop(_ s: State) -> Bool { !s.canUpdate }

  static var models: Models {
    Model("OR-Set", ORSet<3, 4>(checksValue: false))
      .expects(.holds, distinctStates: 82_029, generatedStates: 532_315, depth: 11)
    Model("OR-Set that collects tombstones", ORSet<3, 4>(collects: true, checksValue: false))
    // Another replica still has the add, so the next merge brings the element back.
    Model("OR-Set that collects tombstones too early", ORSet<3, 4>(collects: true, waits: false))
      .refutes("what was removed does not come back")
    // Garbage collection is optional, so this model also covers executions without it.
    Model("OR-Set and its specification", ORSet<3, 4>(collects: true))
      .checking("a remove takes away what it had observed, and nothing else")
    // For `prove --any-size`: any number of replicas and updates.
    Model("all sizes", ORSet<3, 4>()).onlyProved().acceptingEvaluationErrors().checking(
      "merge is associative", "merge is commutative", "merge is idempotent", "merge agrees with the order",
      "states only grow", "strong eventual consistency")
  }

  /// The payload of a replica is determined by the updates that it has seen.
  @PropertiesBuilder<State> var proof: Properties<State> {
    Inductive("updates are numbered without gaps") { s in s.hasNoGaps }
    Inductive("delivery is causal") { s in
      s.delivered.allSatisfy { seen in seen.allSatisfy { u in s.history.saw[u].isSubset(of: seen) } }
    }
    Inductive("tags are the seen adds without a tombstone") { s in
      Replica.all.allSatisfy { i in
        Element.all.allSatisfy { e in
          let adds = s.history.operation.keys { $0 == .add(e) }
          return s.payload[i].E[e] == s.delivered[i].intersection(adds).subtracting(s.payload[i].T)
        }
      }
    }
    Inductive("tombstones are the adds that a seen remove saw") { s in
      Replica.all.allSatisfy { i in
        s.payload[i].T == Updates { add in s.delivered[i].contains { u in removes(u, add, s.history) } }
      }
    }
  }

  func removes(_ u: Update, _ add: Update, _ history: State.History) -> Bool {
    history.saw[u].contains(add)
      && Element.all.contains { e in history.operation[add] == .add(e) && history.operation[u] == .remove(e) }
  }
}
