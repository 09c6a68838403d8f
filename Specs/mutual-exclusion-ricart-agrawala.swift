import DistCheck

/// The Ricart–Agrawala algorithm: mutual exclusion with two messages per peer, where ``LamportMutex`` needs three.
///
/// This follows the description of the 1981 algorithm in Spronck, "Verifying the Ricart-Agrawala Algorithm with mCRL2".
/// Spronck shows that the threads in the original version can deadlock. Here, a node handles each request atomically.
///
/// A node asks every other node for permission, and enters the critical section once they have all replied. A node
/// that is in the critical section, or has an earlier request of its own, defers its reply until it leaves. A
/// single message thus serves as both acknowledgement and release. Requests are ordered by sequence number, with
/// ties broken by node ID.
///
/// Assumptions: messages may be reordered but are never lost, and nodes do not fail. Only sequence numbers are bounded.
/// A run ends when they are exhausted, and counts as a deadlock if a node is still waiting.
struct RicartAgrawala<let nodes: Int>: Specification {
  var transport = Transport.unordered
  /// Whether a request gets a higher number than all requests that the node has received.
  var learnsNumbers = true
  /// Whether the node ID breaks the tie between requests with the same sequence number.
  var breaksTies = true
  var lastNumber = 3

  typealias Node = ID<Nodes, nodes>
  typealias Number = Bounded<0, 4>

  enum Message: Equatable {
    case request(Number)
    case reply
  }

  struct State: BitwiseCopyable {
    var requesting = Node.Set()
    var ourSequenceNumber = Node.Map<Number>(0)
    /// The highest number in any request that the node has received.
    var highestSequenceNumber = Node.Map<Number>(0)
    var outstandingReplies = Node.Map<Bounded<0, nodes>>(0)
    /// For each node, the nodes whose replies it defers until it leaves the critical section.
    var deferred = Node.Map<Node.Set>([])
    var inside = Node.Set()
    var network: Network<12, Packet<Node, Message>>
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Whether node i has a request that takes priority over node j's request with this sequence number.
  func goesFirst(_ s: State, _ i: Node, before j: Node, _ number: Number) -> Bool {
    s.requesting.contains(i)
      && (s.ourSequenceNumber[i] < number || s.ourSequenceNumber[i] == number && i.index < j.index && breaksTies)
  }

  var actions: Actions<State> {
    Action("Request", for: Node.self) { s, i in
      !s.requesting.contains(i) && s.highestSequenceNumber[i] < lastNumber
    } then: { s, i in
      s.requesting.insert(i)
      s.ourSequenceNumber[i] = s.highestSequenceNumber[i] + 1
      s.outstandingReplies[i] = Bounded(nodes - 1)
      s.network.broadcast(.request(s.ourSequenceNumber[i]), from: i)
    }
    On("ReceiveRequest", \.network, Message.request, fairness: .weak.each) { s, m, number in
      if learnsNumbers { s.highestSequenceNumber[m.to] = max(s.highestSequenceNumber[m.to], number) }
      if goesFirst(s, m.to, before: m.from, number) {
        s.deferred[m.to].insert(m.from)
      } else {
        s.network.send(.reply, from: m.to, to: m.from)
      }
    }
    On("ReceiveReply", \.network, .reply, fairness: .weak.each) { s, m in
      s.outstandingReplies[m.to] -= 1
    }
    Action("Enter", for: Node.self, fairness: .weak.each) { s, i in
      s.requesting.contains(i) && s.outstandingReplies[i] == 0 && !s.inside.contains(i)
    } then: { s, i in
      s.inside.insert(i)
    }
    Action("Leave", for: Node.self, fairness: .weak.each) { s, i in
      s.inside.contains(i)
    } then: { s, i in
      s.inside.remove(i)
      s.requesting.remove(i)
      for j in s.deferred[i] { s.network.send(.reply, from: i, to: j) }
      s.deferred[i] = []
    }
    Action("Lose", losing: \.network)
  }

  func mayStop(_ s: State) -> Bool { s.requesting.isEmpty }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.inside.count <= 1 }
    // Requests are optional, so a node must make progress even if no other node asks to enter.
    LeadsTo("every request is granted", for: Node.self) { s, i in
      s.requesting.contains(i)
    } then: { s, i in
      s.inside.contains(i)
    }
    Sometimes("one is inside while all others wait") { s in !s.inside.isEmpty && s.requesting == .all }
    Temporal("nobody polls", eventually(always(!taken("Request"))) ==> eventually(always(!taken("ReceiveRequest"))))
  }

  static var models: Models {
    Model("three nodes", RicartAgrawala<3>())
      .expects(.holds, distinctStates: 9_539, generatedStates: 32_650, depth: 43)

    // Node 0 asks later, but with the same number. So node 1 mistakes node 0's request for the earlier one.
    Model("numbers that do not follow the others", RicartAgrawala<2>(learnsNumbers: false))
      .expects(.violates("mutual exclusion"))
    // Both nodes have the same number and give each other permission, so both enter.
    Model("nothing decides between equal numbers", RicartAgrawala<2>(breaksTies: false))
      .expects(.violates("mutual exclusion"))
    Model("a message is lost", RicartAgrawala<2>(transport: .unordered.losing)).faults([.loss: 1]).expects(.deadlocks)
    Model("nodes take their time", RicartAgrawala<2>()).fairness(.none).checking("nobody polls")

    Model("four nodes", RicartAgrawala<4>()).nightly()
    // A lost message can block a node forever, but never lets two nodes in.
    Model("four nodes, any losses", RicartAgrawala<4>(transport: .unordered.losing))
      .checking("mutual exclusion").mayStopAnywhere().nightly()
  }
}
