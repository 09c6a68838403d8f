import DistCheck

/// Termination detection on a ring with asynchronous messages. A circulating token counts the messages in transit.
///
/// This is Safra's algorithm, from Dijkstra's note "Shmuel Safra's version of termination detection" (1987, EWD 998).
/// Each node keeps a counter of messages sent minus messages received. Because the token reads the counters at
/// different times, their sum can be misleading. A node therefore turns black when it receives a message, which
/// invalidates the current probe.
///
/// We extend Dijkstra's note with steps in which node 0 announces the result and the nodes shut down. ``SafraLog`` maps
/// the logs of an implementation to this specification.
///
/// Assumptions: neither messages nor the token are lost. A state constraint bounds the counters and the messages in
/// transit.
struct SafraTermination<let nodes: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  enum Colour: Enumeration { case white, black }

  /// The bound of the state constraint.
  var limit = 2
  /// Whether all nodes are initially active. Otherwise any subset of them may be active.
  var allBeginActive = false
  /// Whether a node that receives a message turns black.
  var blackens = true
  /// Whether node 0 looks at the sum of the counters.
  var counts = true

  struct Token: BitwiseCopyable {
    /// The node that has the token, or that gets it next.
    var position: Node
    /// The sum of the counters that this probe has read.
    var count = 0
    var colour = Colour.white
  }

  struct State: BitwiseCopyable {
    var active: Node.Set
    var counter = Node.Map<Int>(0)
    var colour = Node.Map<Colour>(.white)
    /// The number of messages in flight, by sender and then by receiver.
    var channel = Node.Map<Node.Map<Int>>(Node.Map<Int>(0))
    /// The token starts out black, so that node 0 has to begin a probe.
    var token = Token(position: 0, colour: .black)
    /// The nodes to which node 0 has sent the result.
    var told = Node.Set()
    var stopped = Node.Set()

    var inTransit: Int { Node.all.reduce(0) { sum, i in Node.all.reduce(sum) { sum, j in sum + channel[i][j] } } }
    var isTerminated: Bool { active.isEmpty && inTransit == 0 }

    func counters(where includes: (Node) -> Bool) -> Int {
      Node.all.reduce(0) { sum, i in includes(i) ? sum + counter[i] : sum }
    }
  }

  var initial: Initial<State> {
    for active in Node.Set.allValues where !allBeginActive || active == .all { State(active: active) }
  }

  func probeSucceeds(_ s: State) -> Bool {
    s.token.colour == .white && s.colour[0] == .white && (!counts || s.token.count + s.counter[0] == 0)
  }

  func isDetected(_ s: State) -> Bool { s.token.position == 0 && !s.active.contains(0) && probeSucceeds(s) }

  var actions: Actions<State> {
    // The computation whose termination is to be detected.
    Action("Send", for: Node.self, Node.self) { s, i, j in
      s.active.contains(i) && i != j
    } then: { s, i, j in
      s.channel[i][j] += 1
      s.counter[i] += 1
    }
    Action("Receive", for: Node.self, Node.self) { s, i, sender in
      s.channel[sender][i] > 0
    } then: { s, i, sender in
      s.channel[sender][i] -= 1
      s.active.insert(i)
      s.counter[i] -= 1
      if blackens { s.colour[i] = .black }
    }
    Action("BecomePassive", for: Node.self) { s, i in
      s.active.contains(i)
    } then: { s, i in
      s.active.remove(i)
    }

    // A probe: the token goes from node 0 to the last node, and from there downwards.
    Action("BeginProbe", fairness: .weak) { s in
      s.token.position == 0 && !probeSucceeds(s)
    } then: { s in
      s.token = Token(position: s.token.position.previous)
      s.colour[0] = .white
    }
    Action("ForwardToken", for: Node.self, fairness: .weak) { s, i in
      i != 0 && s.token.position == i && !s.active.contains(i)
    } then: { s, i in
      s.token.position = i.previous
      s.token.count += s.counter[i]
      if s.colour[i] == .black { s.token.colour = .black }
      s.colour[i] = .white
    }

    // Node 0 announces termination, and the nodes stop.
    Action("Announce", for: Node.self, fairness: .weak) { s, j in
      isDetected(s) && !s.told.contains(j)
    } then: { s, j in
      s.told.insert(j)
    }
    Action("Stop", for: Node.self, fairness: .weak) { s, i in
      s.told.contains(i) && !s.stopped.contains(i)
    } then: { s, i in
      s.stopped.insert(i)
    }
  }

  var properties: Properties<State> {
    Always("what is detected has terminated") { s in !isDetected(s) || s.isTerminated }
    Always("the counters add up to the messages in transit") { s in s.counters { _ in true } == s.inTransit }
    Always("the token is right, or the probe will fail") { s in
      func isVisited(_ i: Node) -> Bool { i.index > s.token.position.index }
      let isRight = !s.active.contains(where: isVisited) && s.token.count == s.counters(where: isVisited)
      let sumIsPositive = s.token.count + s.counters { i in !isVisited(i) } > 0
      let blackIsAhead = Node.all.contains { i in !isVisited(i) && s.colour[i] == .black }
      return isRight || sumIsPositive || blackIsAhead || s.token.colour == .black
    }
    Sometimes("all are passive, but a message is on its way") { s in s.active.isEmpty && s.inTransit > 0 }
    LeadsTo("after termination all nodes stop") { s in
      s.isTerminated
    } then: { s in
      s.stopped == .all
    }
  }

  func constraint(_ s: State) -> Bool { s.inTransit <= limit && s.counter.allSatisfy { abs($0) <= limit } }

  func mayStop(_ s: State) -> Bool { s.stopped == .all }

  static var models: Models {
    Model("two nodes", SafraTermination<2>())
    Model("three nodes", SafraTermination<3>())
    // The size and the initial state of the published trace. A search would take millions of states.
    Scenario("five active nodes", SafraTermination<5>(allBeginActive: true)) {
      "BeginProbe"
      "Send(n4, n3)"
      "BecomePassive(n4)"
      "ForwardToken(n4)"
      Check("the token has counted the message") { s in s.token.count == 1 && s.token.colour == .white }
      "Receive(n3, n4)"
      "BecomePassive(n3)"
      "ForwardToken(n3)"
      Check("its receipt spoils the probe") { s in s.token.count == 0 && s.token.colour == .black }
    }
    // A node that the token has passed wakes up and sends a message. The token counts the receive but not the send.
    Model("never black", SafraTermination<3>(blackens: false)).refutes("what is detected has terminated")
    // The token overtakes a message.
    Model("colours alone", SafraTermination<2>(counts: false)).refutes("what is detected has terminated")
    Model("token that may stay", SafraTermination<2>()).fairness(.none).refutes("after termination all nodes stop")
  }
}
