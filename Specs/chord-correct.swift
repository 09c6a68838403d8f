// distcheck: with chord.swift
import DistCheck

/// A corrected version of Chord, whose ring never falls apart.
///
/// This is Zave's correction, from her "Model in Alloy of a Correct Version of the Chord Ring-Maintenance Protocol",
/// 2016. We use the same actions and properties. ``Chord`` models the original protocol, explains the ring and defines
/// its invariants. The main differences are:
/// - A node copies entire successor lists, so its own list is always full and correctly ordered.
/// - A node fetches a new successor's list before adopting that successor, and so detects if it is dead.
/// - The initial ring has more members than fit in a successor list, and the ring always retains that many principals.
///   A principal is a member that no successor list skips.
///
/// Assumptions: failure detection is perfect, and a failure never leaves a member without a live successor. In each
/// step, a node queries the pointers of one other node. Messages are not modelled, so a notified node rectifies its
/// predecessor pointer immediately.
struct CorrectChord<let nodes: Int>: Specification {
  /// The initial size of the ring, which is also the minimum number of principals.
  var base = 3
  /// Whether failures must leave `base` principals. Otherwise they must leave `base` members of any kind.
  var keepsPrincipals = true
  /// Whether a node fetches a new successor's list before adopting that successor.
  var asksSuccessor = true
  /// Whether every failure leaves each member a live successor. Otherwise both nodes of a list can fail.
  var keepsSuccessor = true
  /// Whether a member whose successors are all dead tries each position in turn. A real identifier circle is too large
  /// for that.
  var searchesCircle = true

  typealias Node = ID<Nodes, nodes>
  typealias Successors = Queue<2, Node>

  struct State: BitwiseCopyable {
    var members: Node.Set
    /// The successors that a member knows, nearest first.
    var succ = Node.Map(Successors())
    var prdc = Node.Map<Node?>(nil)
    /// A closer successor that a member has discovered but not yet queried.
    var saved = Node.Map<Node?>(nil)

    var pointers: Chord<nodes>.State { Chord.State(members: members, succ: succ, prdc: prdc) }

    mutating func setSuccessors(of n: Node, _ first: Node, _ second: Node) {
      succ[n] = Successors()
      succ[n].enqueue(first)
      succ[n].enqueue(second)
    }
  }

  var chord: Chord<nodes> { Chord(minMembers: base) }
  func between(_ a: Node, _ b: Node, _ c: Node) -> Bool { chord.between(a, b, c) }

  func principals(_ s: State) -> Node.Set {
    Node.Set { p in
      s.members.contains(p)
        && s.members.allSatisfy { n in !between(n, p, s.succ[n][0]) && !between(s.succ[n][0], p, s.succ[n][1]) }
    }
  }

  var initial: Initial<State> {
    for s in chord.initial { State(members: s.members, succ: s.succ, prdc: s.prdc) }
  }

  /// Node n notifies its successor that it may be its predecessor.
  func rectifySuccessor(of n: Node, _ s: inout State) {
    let m = s.succ[n][0]
    if !s.members.contains(m) { return }
    if between(s.prdc[m]!, n, m) || !s.members.contains(s.prdc[m]!) { s.prdc[m] = n }
  }

  var actions: Actions<State> {
    // Node n has found the preceding member m, and copies its successor list.
    Action("Join", for: Node.self, Node.self) { s, n, m in
      !s.members.contains(n) && s.members.contains(m) && between(m, n, s.succ[m][0])
    } then: { s, n, m in
      s.members.insert(n)
      s.succ[n] = s.succ[m]
      s.prdc[n] = m
    }
    Action("StabilizeFromSuccessor", for: Node.self, fairness: .weak.each) { s, n in
      s.members.contains(n) && s.saved[n] == nil && (searchesCircle || s.pointers.bestSucc(n) != nil)
    } then: { s, n in
      let first = s.succ[n][0]
      let second = s.succ[n][1]
      if s.members.contains(first) {
        s.setSuccessors(of: n, first, s.succ[first][0])
        // The successor's predecessor may be closer.
        if let p = s.prdc[first], between(n, p, first) {
          s.saved[n] = p
          return
        }
      } else {
        // Pad the list with the next position on the circle, whether or not a member is there.
        s.setSuccessors(of: n, second, second.next)
      }
      rectifySuccessor(of: n, &s)
    }
    Action("StabilizeFromPredecessor", for: Node.self, fairness: .weak.each) { s, n in
      s.saved[n] != nil
    } then: { s, n in
      let p = s.saved[n]!
      s.saved[n] = nil
      if s.members.contains(p) {
        s.setSuccessors(of: n, p, s.succ[p][0])
      } else if !asksSuccessor {
        s.setSuccessors(of: n, p, s.succ[n][0])
      }
      rectifySuccessor(of: n, &s)
    }
    Action("Fail", for: Node.self, fault: .crash) { s, n in
      let others = s.members.subtracting([n])
      return s.members.contains(n)
        && (others.allSatisfy { m in s.succ[m].contains { others.contains($0) } } || !keepsSuccessor)
        && (keepsPrincipals ? principals(s).subtracting([n]) : others).count >= base
    } then: { s, n in
      s.members.remove(n)
      s.succ[n] = Successors()
      s.prdc[n] = nil
      s.saved[n] = nil
    }
  }

  var properties: Properties<State> {
    chord.invariants { s in s.pointers }
    // The key lemma of the proof: a repair never causes a list to skip a principal.
    if keepsPrincipals { Always("enough principals") { s in principals(s).count >= base } }
    if keepsPrincipals && asksSuccessor {
      Always("a list is in order, and has no node twice") { s in
        s.members.allSatisfy { n in s.succ[n][1] != n && between(n, s.succ[n][0], s.succ[n][1]) }
      }
    }
    // On a small circle, a member that ignores its list would find a successor by luck.
    Step("a member turns only to a successor that it knows") { s, t in
      s.members.intersection(t.members).allSatisfy { n in s.succ[n].contains(t.succ[n][0]) || s.saved[n] == t.succ[n][0]
      }
    }
    Temporal(
      "once nobody joins or fails, the ring becomes ideal",
      eventually(always(step { before, after in before.members == after.members }))
        ==> eventually(always { s in s.pointers == chord.ideal(s.members) }))
    Sometimes("a member is not on the ring yet") { s in s.pointers.ring != s.members }
    Sometimes("a first member has failed") { s in !s.members.contains(0) }
  }

  /// Stabilisation changes nothing once the ring has settled.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three principals stay", CorrectChord<5>())
      .expects(.holds, distinctStates: 10_986, generatedStates: 70_191, depth: 36)
    // The lists skip the members that are left.
    Model("three members stay, but not three principals", CorrectChord<5>(keepsPrincipals: false))
      .expects(.violates("at most one ring"))
    // Eventually two members are left, and each one's list holds only a dead node and itself.
    Model("a ring of two", CorrectChord<5>(base: 2, keepsPrincipals: false)).expects(.violates("at most one ring"))
    // A member's whole list is dead.
    Model("new successors can be dead", CorrectChord<5>(asksSuccessor: false)).expects(.violates("at least one ring"))

    Model("one node of a list fails", CorrectChord<5>(keepsSuccessor: false, searchesCircle: false)).faults([.crash: 1])
    // The ring breaks. It heals here only because a member tries each position in turn, and the circle is small.
    Model("both nodes of a list fail", CorrectChord<5>(keepsSuccessor: false)).faults([.crash: 2])
      .refutes("at least one ring")
    Model("both fail, and the ring never heals", CorrectChord<5>(keepsSuccessor: false, searchesCircle: false))
      .faults([.crash: 2]).refutes("once nobody joins or fails, the ring becomes ideal")
  }
}
