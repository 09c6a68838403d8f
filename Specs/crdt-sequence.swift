// distcheck: with crdt.swift
// distcheck: with crdt-operations.swift
import DistCheck

/// A replicated sequence, such as a text that several people edit at the same time: a replicated growable array (RGA).
///
/// The data type is due to Roh et al. (2011). Our names and algorithm follow specification 19 of Shapiro et al., 2011.
/// See `crdt-operations.swift` for the assumptions and the code common to all operation-based types.
///
/// Because indices shift with every edit, an insertion identifies its position by its left neighbour instead. If two
/// replicas insert at the same position, the element with the later timestamp comes first. A removed element remains as
/// a tombstone, since other insertions may still refer to it.
///
/// RGA satisfies the strong list specification of Attiya, Burckhardt, Gotsman, Morrison, Yang and Zawirski,
/// "Specification and Complexity of Collaborative Text Editing", 2016, as quoted by Kleppmann, Gomes, Mulligan and
/// Beresford in `OpSets`, in Isabelle's Archive of Formal Proofs:
///
/// 1. A list contains exactly the elements whose insertion, but not deletion, its replica has seen.
/// 2. An element is inserted at the index that the user specified.
/// 3. A single total order of all elements, including deleted ones, is consistent with every list ever read.
///
/// These rules leave the order of concurrent insertions open. `specification` defines the order that RGA chooses.
struct RGA<let replicas: Int, let updates: Int>: OperationBased, Specification {
  var deliversTooEarly = false
  var deliversAgain = false
  /// Whether elements inserted at the same position are ordered by timestamp.
  var heedsTimestamps = true
  /// Whether removed elements stay as tombstones.
  var keepsTombstones = true
  /// Whether all lists that were ever read are compared. Remembering them adds states.
  var checksListOrder = true

  /// An element of the sequence, represented by its timestamp.
  typealias Vertex = Update
  typealias Vertices = Log<updates, Vertex>
  /// The number of elements to the left of a position in the list that a user sees.
  typealias Index = Bounded<0, updates>
  typealias State = Broadcast<replicas, updates, Self>
  var interchangeable: Interchangeable { Replica.self }

  struct Payload: Variables, Equatable {
    /// All vertices, from left to right.
    var VA = Vertices()
    /// The vertices that were removed.
    var VR = Updates()
  }

  enum Operation: BitwiseCopyable, Equatable {
    case insert(at: Index)
    case delete(Vertex)
  }

  enum Effect: BitwiseCopyable {
    /// Inserts a vertex to the right of another vertex, or at the start of the sequence if that is nil.
    case addRight(of: Vertex?, Vertex)
    case remove(Vertex)
  }

  var actions: Actions<State> {
    Action("Insert", for: Replica.self, Index.self) { s, g, k in
      !s.sent.isFull && k <= query(s.payload[g]).count
    } then: { s, g, k in
      let u = query(s.payload[g]).vertex(at: k.value)
      s.broadcast(.insert(at: k), of: self, from: g) { now in .addRight(of: u, now) }
    }
    Action("Delete", for: Replica.self, Vertex.self) { s, g, w in
      !s.sent.isFull && query(s.payload[g]).contains(w)
    } then: { s, g, w in
      s.broadcast(.delete(w), of: self, from: g) { _ in .remove(w) }
    }
    State.delivery(of: self) { x, effect in downstream(&x, effect) }
  }

  func downstream(_ x: inout Payload, _ effect: Effect) {
    switch effect {
    case .addRight(let u, let w):
      // With causal delivery, the left neighbour u is always present.
      guard var l = x.VA.place(of: u) else { return }
      // Skip the vertices with later timestamps.
      for r in x.VA.indices where heedsTimestamps && r == l + 1 && w < x.VA[r] { l = r }
      x.VA.insert(w, after: l)
    case .remove(let w):
      if keepsTombstones { x.VR.insert(w) } else { x.VA = x.VA.only(Updates(w).complement) }
    }
  }

  func query(_ x: Payload) -> Vertices { x.VA.only(x.VR.complement) }

  /// The elements that the given updates insert and do not delete.
  func elements(_ seen: Updates, _ history: State.History) -> Updates {
    Updates { a in
      guard seen.contains(a), case .insert = history.operation[a] else { return false }
      return !seen.contains { u in history.operation[u] == .delete(a) }
    }
  }

  /// The list obtained by applying all insertions sequentially in timestamp order, each directly after its original
  /// left neighbour, and then applying the deletions.
  func specification(_ seen: Updates, _ history: State.History) -> Vertices {
    var list = Vertices()
    for a in seen {
      guard case .insert(let k) = history.operation[a] else { continue }
      let shown = list.only(elements(history.saw[a], history))
      list.insert(a, after: list.place(of: shown.vertex(at: min(k.value, shown.count)))!)
    }
    return list.only(elements(seen, history))
  }

  @PropertiesBuilder<State> var strongListSpecification: Properties<State> {
    Always("a list has what was inserted and not deleted") { s in
      Replica.all.allSatisfy { i in
        let list = query(s.payload[i])
        let expected = elements(s.delivered[i], s.history)
        return Updates(list) == expected && list.count == expected.count
      }
    }
    Step("an element is inserted at its index") { before, after in
      if after.sent.count == before.sent.count { return true }
      let a = Update(after.sent.count)
      guard case .insert(let k) = after.history.operation[a] else { return true }
      return Replica.all.allSatisfy { i in
        !after.delivered[i].contains(a) || query(after.payload[i]).place(of: a) == k + 1
      }
    }
    if checksListOrder {
      // Such an order exists unless "was read to the left of" has a cycle.
      Always("one order agrees with all lists ever read") { s in
        var left = Vertex.Map<Updates>([])
        for list in s.reads {
          for i in list.indices.dropFirst() { left[list[i]].insert(list[i - 1]) }
        }
        for a in Vertex.all {
          for b in Vertex.all where left[b].contains(a) { left[b].formUnion(left[a]) }
        }
        return Vertex.all.allSatisfy { a in !left[a].contains(a) }
      }
    }
  }

  var properties: Properties<State> {
    if heedsTimestamps && keepsTombstones { State.commutativity(of: self) }
    eventualConsistency
    strongListSpecification
    meetsSpecification("of insertions in one place, the later comes first")
    Sometimes("an element outlives its left neighbour") { s in
      s.payload.contains { x in x.VR == [1] && x.VA.place(of: 2) == 2 }
    }
  }

  static var models: Models {
    Model("sequence", RGA<3, 4>(checksListOrder: false)).symmetric()
      .expects(.holds, distinctStates: 23_053, generatedStates: 69_155, depth: 13)
    // Each replica puts the element that arrives last in front.
    Model("sequence without timestamps", RGA<3, 4>(heedsTimestamps: false)).refutes("strong eventual consistency")
    // An element cannot be placed once its left neighbour is gone.
    Model("sequence without tombstones", RGA<3, 4>(keepsTombstones: false)).refutes("strong eventual consistency")
    // An element is lost if it arrives before its left neighbour.
    Model("sequence without causal delivery", RGA<3, 4>(deliversTooEarly: true)).refutes("strong eventual consistency")
    // An element that arrives twice is inserted twice.
    Model("sequence with repeated delivery", RGA<3, 4>(deliversAgain: true)).refutes("strong eventual consistency")
    Model("the strong list specification", RGA<3, 4>()).symmetric()
      .checking(
        "a list has what was inserted and not deleted", "an element is inserted at its index",
        "one order agrees with all lists ever read")
  }
}

extension Log where Entry: Finite {
  /// The position of a vertex, counting from 1. Nil stands for the start of the sequence, at position 0.
  fileprivate func place(of u: Entry?) -> Int? { u == nil ? 0 : indices.first { self[$0] == u } }
  fileprivate func vertex(at place: Int) -> Entry? { place == 0 ? nil : self[place] }

  fileprivate func only(_ kept: Subset<Entry>) -> Self {
    var result = Self()
    for v in self where kept.contains(v) { result.append(v) }
    return result
  }

  fileprivate mutating func insert(_ w: Entry, after place: Int) {
    let old = self
    truncate(after: place)
    append(w)
    for i in old.indices where i > place { append(old[i]) }
  }
}
