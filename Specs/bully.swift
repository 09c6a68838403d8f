import DistCheck

/// The bully algorithm: the highest-numbered live node makes itself the coordinator, overriding all the others. There
/// is never more than one coordinator, provided that every live node responds in time.
///
/// Garcia-Molina's algorithm (1982), as described in the notes on Stoller's version of it at
/// https://github.com/chlin501/bully.
///
/// A node starts an election when it loses its coordinator or recovers from a crash. It first contacts all
/// higher-numbered nodes. If one of them responds, that node takes over the election. Otherwise the initiator halts all
/// lower-numbered nodes, becomes the coordinator, and announces the result to them.
///
/// The algorithm provides two guarantees. First, all nodes that have a coordinator always agree on which node it is.
/// Second, after a long enough period without crashes or recoveries, every live node has a coordinator. Until then,
/// some nodes may still follow a coordinator that has crashed.
///
/// Many textbooks omit the step that halts the lower nodes. A node that recovers can then become a second coordinator,
/// alongside the one that was elected while it was down.
///
/// Assumptions: a live node responds immediately, and the caller waits long enough for the response. A call is
/// therefore a single step, and a node that does not respond must be down. We do not model the tasks that a new
/// coordinator assigns. The state space is finite without any extra bounds.
struct Bully<let nodes: Int>: Specification {
  var halts = true
  /// Whether a node calls others from the highest to the lowest. Otherwise it calls them in any order.
  var highestFirst = true
  /// Whether to check that some node eventually becomes the coordinator. At least one node must be up for that.
  var claimsCoordinator = false

  /// A higher number is a higher priority.
  typealias Node = ID<Nodes, nodes>
  /// The procedure that a node is currently calling on other nodes.
  enum Stage: Enumeration { case idle, areYouThere, halt, newCoordinator }

  struct State: Variables, Equatable {
    var up = Node.Set.all
    /// The coordinator that each node follows, which may be itself. A node without one is taking part in an election.
    var coordinator = Node.Map<Node?>(nil)
    /// For each node, the node that halted it. It accepts only that node as its new coordinator.
    var haltedBy = Node.Map<Node?>(nil)
    var stage = Node.Map<Stage>(.idle)
    var toCall = Node.Map<Node.Set>([])

    /// Abandons whatever node i was doing, for example because it crashes or another node halts it.
    mutating func stop(_ i: Node, haltedBy halter: Node?) {
      coordinator[i] = nil
      haltedBy[i] = halter
      stage[i] = .idle
      toCall[i] = []
    }
  }

  func higher(_ i: Node) -> Node.Set { Node.Set { j in j.index > i.index } }
  func lower(_ i: Node) -> Node.Set { Node.Set { j in j.index < i.index } }

  /// Whether node i has no coordinator that is up, or is the coordinator and some live node does not follow it.
  func missesSomething(_ s: State, _ i: Node) -> Bool {
    guard let c = s.coordinator[i] else { return true }
    return !s.up.contains(c) || c == i && s.up.contains { j in s.coordinator[j] != i }
  }

  func calls(_ s: State, _ i: Node, _ j: Node) -> Bool {
    s.toCall[i].contains(j) && (!highestFirst || s.toCall[i].isDisjoint(with: higher(j)))
  }

  var actions: Actions<State> {
    Action("Election", for: Node.self, fairness: .weak.each) { s, i in
      s.up.contains(i) && s.stage[i] == .idle && missesSomething(s, i)
    } then: { s, i in
      s.stage[i] = .areYouThere
      s.toCall[i] = higher(i)
    }
    // A higher node answers, so node i leaves the election to it.
    Action("AreYouThere", for: Node.self, Node.self, fairness: .weak.each) { s, i, j in
      s.stage[i] == .areYouThere && calls(s, i, j) && s.up.contains(j)
    } then: { s, i, _ in
      s.stage[i] = .idle
      s.toCall[i] = []
    }
    // No higher node has answered, so node i starts halting the lower nodes.
    Action("BeginHalting", for: Node.self, fairness: .weak.each) { s, i in
      s.stage[i] == .areYouThere && s.toCall[i].isEmpty
    } then: { s, i in
      s.stop(i, haltedBy: i)
      s.stage[i] = .halt
      if halts { s.toCall[i] = lower(i) }
    }
    Action("Halt", for: Node.self, Node.self, fairness: .weak.each) { s, i, j in
      s.stage[i] == .halt && calls(s, i, j) && s.up.contains(j)
    } then: { s, i, j in
      s.stop(j, haltedBy: i)
      s.toCall[i].remove(j)
    }
    Action("Coordinate", for: Node.self, fairness: .weak.each) { s, i in
      s.stage[i] == .halt && s.toCall[i].isEmpty
    } then: { s, i in
      s.coordinator[i] = i
      s.stage[i] = .newCoordinator
      s.toCall[i] = lower(i)
    }
    Action("NewCoordinator", for: Node.self, Node.self, fairness: .weak.each) { s, i, j in
      s.stage[i] == .newCoordinator && calls(s, i, j) && s.up.contains(j)
    } then: { s, i, j in
      if !halts || s.haltedBy[j] == i { s.coordinator[j] = i }
      s.toCall[i].remove(j)
    }
    Action("Finish", for: Node.self, fairness: .weak.each) { s, i in
      s.stage[i] == .newCoordinator && s.toCall[i].isEmpty
    } then: { s, i in
      s.stage[i] = .idle
    }

    // Node j is down, so it does not answer.
    Action("Timeout", for: Node.self, Node.self, fairness: .weak.each) { s, i, j in
      calls(s, i, j) && !s.up.contains(j)
    } then: { s, i, j in
      s.toCall[i].remove(j)
    }
    // Node j is up, but its answer comes after the timeout.
    Action("EarlyTimeout", for: Node.self, Node.self, fault: .delay) { s, i, j in
      s.stage[i] == .areYouThere && calls(s, i, j) && s.up.contains(j)
    } then: { s, i, j in
      s.toCall[i].remove(j)
    }
    Action("Crash", for: Node.self, fault: .crash) { s, i in
      s.up.contains(i)
    } then: { s, i in
      s.up.remove(i)
      s.stop(i, haltedBy: nil)
    }
    Action("Recovery", for: Node.self) { s, i in
      !s.up.contains(i)
    } then: { s, i in
      s.up.insert(i)
    }
  }

  var properties: Properties<State> {
    Always("one coordinator") { s in
      Node.all.count { c in s.coordinator.contains(c) } <= 1
    }
    EventuallyAlways("all follow the highest") { s in
      let highest = Node.allValues.last { i in s.up.contains(i) }
      return s.up.allSatisfy { i in s.coordinator[i] == highest }
    }
    Sometimes("somebody follows a node that has crashed") { s in
      Node.all.contains { c in !s.up.contains(c) && s.coordinator.contains(c) }
    }
    Sometimes("a higher node is back, and not the coordinator yet") { s in
      Node.all.contains { c in s.coordinator[c] == c && !s.up.isDisjoint(with: higher(c)) }
    }
    if claimsCoordinator {
      EventuallyAlways("somebody coordinates") { s in
        s.up.contains { i in s.coordinator[i] == i && s.stage[i] == .idle }
      }
    }
    if halts {
      Always("a node follows only the one that has halted it") { s in
        Node.all.allSatisfy { i in s.coordinator[i] == nil || s.coordinator[i] == s.haltedBy[i] }
      }
    }
    Temporal("every run ends", eventually(always(step { before, after in before == after })))
  }

  /// Once all nodes follow the highest live node, nothing happens until a node crashes.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("nodes crash and recover", Bully<3>()).faults([.crash: 3])
      .expects(.holds, distinctStates: 3_137, generatedStates: 13_540, depth: 24)
    Model("nodes crash and recover for ever", Bully<3>()).faults([.crash: .max]).checking("one coordinator")
      .expects(.holds, distinctStates: 1_433, generatedStates: 7_882, depth: 25)
    Model("a timeout is too short", Bully<3>()).faults([.delay: 1]).expects(.violates("one coordinator"))
    Model("lower nodes are not halted", Bully<3>(halts: false)).faults([.crash: 1])
      .expects(.violates("one coordinator"))
    // In two concurrent elections, the loser wins back a node that the winner has halted already.
    Model("lower nodes are halted in any order", Bully<3>(highestFirst: false)).faults([.crash: 3])
      .expects(.violates("one coordinator"))

    // Recovery is not fair, so a node may stay down forever.
    Model("two of three stop", Bully<3>(claimsCoordinator: true)).faults([.crash: 2])
    Model("all three stop", Bully<3>(claimsCoordinator: true)).faults([.crash: 3]).expects(
      .violates("somebody coordinates"))
  }
}
