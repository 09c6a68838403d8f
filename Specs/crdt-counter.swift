import DistCheck

/// A replicated counter that can only grow: each node counts its own increments, and gossips the counts that it knows.
///
/// Shapiro, Preguiça, Baquero and Zawirski, "A Comprehensive Study of Convergent and Commutative Replicated Data
/// Types", 2011. Actions and names follow the modules `CRDT` and `MCCRDT` by Helwer, Merz and Kuppe.
///
/// Assumptions: gossip is delivered instantaneously. Convergence is checked only for behaviours in which increments
/// eventually stop.
///
/// The state constraint bounds each count. To allow unlimited increments, the lowest count can be subtracted from all
/// counters, in the same step as an increment or gossip.
///
/// The value of a node is the sum of its counts, plus the subtracted amounts. The specification, in the sense of
/// `crdt.swift`, requires this value to equal the number of increments that the node has seen.
struct CRDTCounter<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  typealias Count = Bounded<0, 4>

  /// The maximum count of a node.
  var limit = 3
  /// Whether the lowest count is subtracted from all counts.
  var reduces = true
  /// Whether a node keeps its count when gossip brings a lower one.
  var keepsGreater = true
  /// Whether convergence is checked only for behaviours in which increments eventually stop.
  var assumesEnd = true
  /// Whether to check that each replica's value is the one that its delivered updates should give. This needs a history
  /// of the updates, so the number of increments is bounded.
  var checksValue = false
  var maxIncrements = 4

  /// Increments are numbered in the order in which they happen.
  typealias Increments = Subset<Bounded<1, 16>>

  struct State: Variables, Equatable {
    /// For each node, the number of increments that it knows each node to have made.
    var counter = Node.Map<Node.Map<Count>>(Node.Map(0))
    /// The increments that each node has seen.
    @Ghost var seen = Node.Map<Increments>([])
    /// How much was subtracted from each count.
    @Ghost var subtracted = 0

    var hasConverged: Bool { counter.allSatisfy { $0 == counter[0] } }
  }

  static func increments(in seen: Node.Map<Increments>) -> Int {
    Node.all.reduce(Increments()) { all, n in all.union(seen[n]) }.count
  }

  func increment(_ s: inout State, _ n: Node) {
    s.counter[n][n] += 1
    if checksValue { s.$seen.update { seen in seen[n].insert(Bounded(Self.increments(in: seen) + 1)) } }
  }

  /// Merges the counts of node n into those of node o.
  func gossip(_ s: inout State, _ n: Node, _ o: Node) {
    let told = s.counter[n]
    let known = s.counter[o]
    s.counter[o] = Node.Map { node in keepsGreater ? max(told[node], known[node]) : told[node] }
    s.$seen.update { seen in seen[o].formUnion(seen[n]) }
  }

  func reduction(_ s: inout State) {
    let common = Node.all.reduce(Count.max) { least, n in min(least, s.counter[n].min) }
    for n in Node.all {
      for o in Node.all { s.counter[n][o] -= common }
    }
    if checksValue { s.subtracted += common.value }
  }

  var actions: Actions<State> {
    Action("Increment", for: Node.self) { s, n in increment(&s, n) }
    Action("Gossip", for: Node.self, Node.self, fairness: .weak.each) { s, n, o in gossip(&s, n, o) }
    if reduces {
      Action("IncrementAndReduction", for: Node.self) { s, n in
        increment(&s, n)
        reduction(&s)
      }
      Action("GossipAndReduction", for: Node.self, Node.self) { s, n, o in
        gossip(&s, n, o)
        reduction(&s)
      }
    }
  }

  func constraint(_ s: State) -> Bool {
    Node.all.allSatisfy { n in s.counter[n][n] <= limit }
      && (!checksValue || Self.increments(in: s.seen) <= maxIncrements)
  }

  /// Whether a step is pure gossip: it neither increments a count nor subtracts the common minimum from all counts.
  func isGossip(_ before: State, _ after: State) -> Bool {
    Node.all.contains { n in
      Node.all.contains { o in
        var told = before
        gossip(&told, n, o)
        return told == after
      }
    }
  }

  var onlyGossip: Formula<State> { step { before, after in isGossip(before, after) } }
  var convergence: Formula<State> { always(eventually(now { s in s.hasConverged })) }

  var properties: Properties<State> {
    Always("nobody knows more than the node itself") { s in
      Node.all.allSatisfy { n in Node.all.allSatisfy { o in s.counter[n][n] >= s.counter[o][n] } }
    }
    if checksValue {
      Always("every increment counts") { s in
        Node.all.allSatisfy { n in
          Node.all.reduce(0) { sum, o in sum + s.counter[n][o] + s.subtracted } == s.seen[n].count
        }
      }
      if reduces { Sometimes("counts are reduced") { s in s.subtracted > 0 } }
    }
    if !reduces {
      Sometimes("all know of all increments") { s in s.hasConverged && s.counter[0].min == limit }
      Step("monotonicity") { before, after in
        Node.all.allSatisfy { n in Node.all.allSatisfy { o in after.counter[n][o] >= before.counter[n][o] } }
      }
    }
    Temporal("convergence", assumesEnd ? eventually(always(onlyGossip)) ==> convergence : convergence)
  }

  static var models: Models {
    Model("three nodes", CRDTCounter<3>()).livenessWithinConstraint().expects(.holds, distinctStates: 25_000, depth: 16)
    Model("counters that only grow", CRDTCounter<3>(reduces: false)).livenessWithinConstraint()
    // There is always an increment that some node has not heard of.
    Model("increments without end", CRDTCounter<3>(assumesEnd: false)).expects(.violates("convergence"))
    Model("no gossip", CRDTCounter<2>()).fairness(.none, of: "Gossip").expects(.violates("convergence"))
    // Gossip that changes nothing does not count as a step, so fairness of the action as a whole is enough.
    Model("fair to nobody in particular", CRDTCounter<3>()).fairness(.weak, of: "Gossip").livenessWithinConstraint()
    // Gossip overwrites greater counts, so a node forgets its own increments.
    Model("the latest news", CRDTCounter<3>(keepsGreater: false))
      .expects(.violates("nobody knows more than the node itself"))
    Model("the counter and its specification", CRDTCounter<3>(checksValue: true))
      .checking("every increment counts", "counts are reduced")
  }
}
