import DistCheck

/// Chord as originally published. When nodes join and fail, its ring can fall apart.
///
/// Stoica et al., "Chord: A Scalable Peer-to-peer Lookup Service for Internet Applications", 2001; `Flush` is from
/// later versions. Zave showed that the protocol is incorrect (2012). This file follows her Alloy model of the
/// published protocol; we use the same actions and properties. ``CorrectChord`` is her corrected protocol.
///
/// Nodes are arranged on a circle, as in ``ConsistentHashing``, but each node knows only its predecessor and its two
/// nearest successors. A new member starts with a single successor. The other nodes gradually learn about the new
/// member as they stabilize.
///
/// Assumptions: failure detection is perfect, and a failure never leaves a member without a live successor. Messages
/// are not modelled: a node reads other nodes' pointers and notifies them instantaneously. We also omit lookups, since
/// they find every key once the ring is correct.
struct Chord<let nodes: Int>: Specification {
  /// The initial and minimum number of members.
  var minMembers = 2
  /// Whether a node checks that a new successor is alive before adopting it. The paper does not specify this check.
  var asksSuccessor = true

  typealias Node = ID<Nodes, nodes>
  typealias Successors = Queue<2, Node>

  struct State: BitwiseCopyable, Equatable {
    var members: Node.Set
    /// The successors that a member knows, nearest first.
    var succ = Node.Map(Successors())
    var prdc = Node.Map<Node?>(nil)

    func bestSucc(_ n: Node) -> Node? { succ[n].first { m in members.contains(m) } }

    func reachable(from n: Node) -> Node.Set {
      var reached = Node.Set()
      var next = bestSucc(n)
      while let m = next, !reached.contains(m) {
        reached.insert(m)
        next = bestSucc(m)
      }
      return reached
    }

    /// The members that can reach themselves by following successors. The others are appendages, which have joined but
    /// are not yet known to the ring.
    var ring: Node.Set { Node.Set { n in reachable(from: n).contains(n) } }
  }

  /// Whether b lies between a and c on the circle.
  func between(_ a: Node, _ b: Node, _ c: Node) -> Bool {
    var n = a.next
    while n != b && n != c { n = n.next }
    return n != c
  }

  /// A successor list that starts with node m, followed by as many of the others as fit.
  func list(_ m: Node, _ others: Successors) -> Successors {
    var list = Successors()
    list.enqueue(m)
    for n in others where !list.isFull { list.enqueue(n) }
    return list
  }

  /// A ring in which all pointers are correct.
  func ideal(_ members: Node.Set) -> State {
    var s = State(members: members)
    for n in members {
      var m = n.next
      while !s.succ[n].isFull {
        if members.contains(m) { s.succ[n].enqueue(m) }
        m = m.next
      }
      s.prdc[s.succ[n][0]] = n
    }
    return s
  }

  var initial: Initial<State> {
    for members in Node.Set.allValues where members.contains(0) && members.count == minMembers { ideal(members) }
  }

  var actions: Actions<State> {
    // Node n has found the preceding member m, and adopts its successor.
    Action("Join", for: Node.self, Node.self) { s, n, m in
      !s.members.contains(n) && s.members.contains(m) && between(m, n, s.succ[m][0])
        && (s.members.contains(s.succ[m][0]) || !asksSuccessor)
    } then: { s, n, m in
      s.members.insert(n)
      s.succ[n].enqueue(s.succ[m][0])
    }
    // Node n adopts its successor's predecessor if that is closer, and then notifies its successor.
    Action("Stabilize", for: Node.self, fairness: .weak.each) { s, n in
      s.members.contains(n) && s.members.contains(s.succ[n][0])
    } then: { s, n in
      let old = s.succ[n][0]
      if let x = s.prdc[old], between(n, x, old), s.members.contains(x) || !asksSuccessor {
        _ = s.succ[n].dequeue()
        s.succ[n] = list(x, s.succ[n])
      }
      let new = s.succ[n][0]
      if !s.members.contains(new) { return }
      if let p = s.prdc[new], !between(p, n, new) { return }
      s.prdc[new] = n
    }
    // The second successor is the successor's successor.
    Action("Reconcile", for: Node.self, fairness: .weak.each) { s, n in
      s.members.contains(n) && s.members.contains(s.succ[n][0])
    } then: { s, n in
      s.succ[n] = list(s.succ[n][0], s.succ[s.succ[n][0]])
    }
    // The second successor takes the place of a dead one.
    Action("Update", for: Node.self, fairness: .weak.each) { s, n in
      s.members.contains(n) && !s.members.contains(s.succ[n][0]) && s.succ[n].count == 2
    } then: { s, n in
      _ = s.succ[n].dequeue()
    }
    Action("Flush", for: Node.self, fairness: .weak.each) { s, n in
      if let p = s.prdc[n] { !s.members.contains(p) } else { false }
    } then: { s, n in
      s.prdc[n] = nil
    }
    Action("Fail", for: Node.self, fault: .crash) { s, n in
      let others = s.members.subtracting([n])
      return s.members.contains(n) && others.count >= minMembers
        && others.allSatisfy { m in s.succ[m].contains { others.contains($0) } }
    } then: { s, n in
      s.members.remove(n)
      s.succ[n] = Successors()
      s.prdc[n] = nil
    }
  }

  /// The invariants of the ring, for any state that has such pointers. ``CorrectChord`` checks them too.
  @inline(__always) @PropertiesBuilder<S>
  func invariants<S: BitwiseCopyable>(of pointers: @escaping (S) -> State) -> Properties<S> {
    Always("at least one ring") { s in !pointers(s).ring.isEmpty }
    Always("at most one ring") { state in
      let s = pointers(state)
      return s.ring.allSatisfy { n in s.ring.isSubset(of: s.reachable(from: n)) }
    }
    Always("ordered ring") { state in
      let s = pointers(state)
      return s.ring.allSatisfy { n in !s.ring.contains { m in between(n, m, s.bestSucc(n)!) } }
    }
    Always("connected appendages") { state in
      let s = pointers(state)
      return s.members.allSatisfy { n in !s.reachable(from: n).isDisjoint(with: s.ring) }
    }
  }

  var properties: Properties<State> {
    invariants { s in s }
    Sometimes("a member is not on the ring yet") { s in s.ring != s.members }
    // With a bounded number of failures, nodes cannot keep joining forever.
    EventuallyAlways("in the end the ring is ideal") { s in s == ideal(s.members) }
  }

  /// Stabilisation changes nothing once the ring has settled.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("nobody fails", Chord<4>()).faults(.none)
      .expects(.holds, distinctStates: 503, generatedStates: 3_963, depth: 11)
    Model("one member fails", Chord<4>()).faults([.crash: 1])
      .expects(.holds, distinctStates: 46_042, generatedStates: 363_622, depth: 20)
    // Two new members fail before the old ones have read their lists. Each old member is then left with only itself as
    // a successor.
    Model("two members fail", Chord<4>()).faults([.crash: 2]).expects(.violates("at most one ring"))
    Model("three members always stay", Chord<4>(minMembers: 3)).expects(.violates("at most one ring"))
    Model("new successors can be dead", Chord<4>(asksSuccessor: false)).expects(.violates("connected appendages"))

    Scenario("a new member takes the place of one that fails", Chord<4>()) {
      Check("a ring of two") { s in s.members == [0, 1] }
      "Join(n2, n1)"
      "Fail(n1)"
      "Update(n0)"
      "Stabilize(n2)"
      "Stabilize(n0)"
      Check("a ring of two again") { s in s.members == [0, 2] && s.ring == s.members }
    }

    Model("two members fail, and the ring never heals", Chord<4>()).faults([.crash: 2]).refutes(
      "in the end the ring is ideal")
  }
}
