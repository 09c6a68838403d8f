import DistCheck

/// Message-efficient leader election on a unidirectional ring. At least half of the remaining nodes drop out in
/// each phase.
///
/// The algorithm is due to Dolev, Klawe and Rodeh (1982). This file follows `leader_trace.pml` from the Spin model
/// checker, and uses the same message and variable names.
///
/// Each active node holds a number, initially its own. In each phase, it sends this number in a `one` message, and
/// forwards the number that it receives in a `two` message. It thus learns the numbers of its two nearest active
/// predecessors. If the nearer predecessor's number is the largest of the three, the node adopts that number and stays
/// active. Otherwise it drops out, and from then on only relays messages.
///
/// Two adjacent active nodes cannot both survive a phase. After at most log n phases, only one node remains, and it
/// receives its own number. Each node sends two messages per phase.
///
/// Assumptions: numbers are unique, messages are neither lost nor reordered, and nodes do not fail. The state space is
/// finite without any extra bounds.
struct DolevKlaweRodeh<let nodes: Int>: Specification {
  var transport = Transport.fifo
  var numbersAreUnique = true

  typealias Node = ID<Nodes, nodes>
  typealias Number = Bounded<1, nodes>
  enum Message { case one(Number), two(Number), winner(Number) }

  struct State: BitwiseCopyable {
    var mynumber: Node.Map<Number>
    var active = Node.Set.all
    /// The number that each active node currently holds.
    var maximum: Node.Map<Number>
    /// The number of the active node that precedes each node on the ring.
    var neighbourR = Node.Map<Number?>(nil)
    var leaders = Node.Set()
    var knowWinner = Node.Set()
    var network: Network<10, Packet<Node, Message>>
    @Ghost var sent: Bounded<0, 99> = 0

    mutating func send(_ message: Message, from n: Node) {
      network.send(message, from: n, to: n.next)
      sent += 1
    }
  }

  /// The numbers can be in any order. A ring has no beginning, so we can assume that node 0 has the largest.
  var initial: Initial<State> {
    for numbers in Node.Map<Number>.allValues
    where numbers[0] == .max && (!numbersAreUnique || Number.all.allSatisfy { numbers.contains($0) }) {
      var s = State(mynumber: numbers, maximum: numbers, network: Network(transport))
      for n in Node.all { s.send(.one(numbers[n]), from: n) }
      s
    }
  }

  var actions: Actions<State> {
    On("ReceiveOne", \.network, Message.one, fairness: .weak) { s, packet, nr in
      let n = packet.to
      if !s.active.contains(n) {
        s.send(.one(nr), from: n)
      } else if nr != s.maximum[n] {
        s.neighbourR[n] = nr
        s.send(.two(nr), from: n)
      } else {
        // The node's number has come all the way round, so no other node is active.
        s.knowWinner.insert(n)
        s.send(.winner(nr), from: n)
      }
    }
    On("ReceiveTwo", \.network, Message.two, fairness: .weak) { s, packet, nr in
      let n = packet.to
      if !s.active.contains(n) {
        s.send(.two(nr), from: n)
      } else if let neighbour = s.neighbourR[n], neighbour > nr, neighbour > s.maximum[n] {
        s.maximum[n] = neighbour
        s.send(.one(neighbour), from: n)
      } else {
        s.active.remove(n)
      }
    }
    On("ReceiveWinner", \.network, Message.winner, fairness: .weak) { s, packet, nr in
      let n = packet.to
      if nr == s.mynumber[n] { s.leaders.insert(n) }
      if !s.knowWinner.contains(n) {
        s.knowWinner.insert(n)
        s.send(.winner(nr), from: n)
      }
    }
    Action("Lose", losing: \.network)
  }

  var properties: Properties<State> {
    Always("one leader") { s in s.leaders.count <= 1 }
    Always("the largest leads") { s in s.leaders.allSatisfy { n in s.mynumber[n] == .max } }
    Eventually("a leader is elected, and all know") { s in !s.leaders.isEmpty && s.knowWinner == .all }
    Always("at most 2n log n + 2n messages") { s in s.sent <= mostMessages }
    Sometimes("that many") { s in s.sent == mostMessages }
  }

  var mostMessages: Int {
    let log = (0..<nodes).last { k in 1 << k <= nodes }!
    return 2 * nodes * log + 2 * nodes
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("four nodes", DolevKlaweRodeh<4>()).expects(.holds, distinctStates: 408, generatedStates: 826, depth: 25)
    Model("five nodes", DolevKlaweRodeh<5>()).expects(.holds, distinctStates: 4_352, generatedStates: 10_976, depth: 31)
    Model("nodes have the same number", DolevKlaweRodeh<4>(numbersAreUnique: false)).refutes("one leader")
    // A node compares numbers from different phases.
    Model("messages overtake each other", DolevKlaweRodeh<4>(transport: .unordered))
      .expects(.violates("the largest leads"))
    Model("a message is lost", DolevKlaweRodeh<4>(transport: .fifo.losing)).faults([.loss: 1])
      .refutes("a leader is elected, and all know")
  }
}
