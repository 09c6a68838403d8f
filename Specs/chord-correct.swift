// distcheck: with chord.swift
import DistCheck

/// A corrected version of Chord, whose ring never falls apart.
///
/// Zave's correction, as specified in her "Model in Alloy of a Correct Version of the Chord Ring-Maintenance Protocol",
/// 2016; we use the same actions and properties. ``Chord`` is the protocol as it was published. It explains the ring,
/// and has its invariants. The main differences are:
/// - A node copies whole successor lists. So its own list is always full, and in order.
/// - It asks a new successor for its list before it uses it. So it notices if that node is dead.
/// - The ring begins with more members than a list holds. It always keeps that many principals, which are the members
///   that no list skips.
///
/// Assumptions: a node can tell whether another is alive. No failure leaves a member without any live successor. In one
/// step a node asks one other node for its pointers. Messages are left out, and a node that is notified rectifies its
/// predecessor at once.
struct CorrectChord<let nodes: Int>: Specification {
  /// How many members the ring has at first, and how many principals it keeps.
  var base = 3
  /// Whether failures must leave `base` principals. Otherwise they must leave `base` members of any kind.
  var keepsPrincipals = true
  /// Whether a node asks a new successor for its list before it uses it.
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
    /// A closer successor that a member has heard of, and is going to ask.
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
    // Node n has found the member m that comes before it, and takes over its list.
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
    // The proof rests on this: no repair makes a list skip a principal.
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
