import DistCheck

/// The algorithm of Ricart and Agrawala: mutual exclusion with two messages for each other node. ``LamportMutex`` needs
/// three.
///
/// The algorithm of 1981, as described in Spronck, "Verifying the Ricart-Agrawala Algorithm with mCRL2". Spronck shows
/// that the original's threads can deadlock. Here a node handles a request in a single step.
///
/// A node asks all others for permission, and enters the critical section when everybody has replied. A node that is in
/// the critical section, or has an earlier request, replies only after it leaves. So one message is both
/// acknowledgement and release. Sequence numbers say which request is earlier. Where they are equal, the node ID breaks
/// the tie.
///
/// Assumptions: messages arrive, in any order, and nodes do not fail. Only sequence numbers are bounded: a run ends
/// when they are used up. If somebody is still waiting then, that is a deadlock.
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

  /// Whether node i has asked, and its request comes before the one that node j has sent with this number.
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
  }
}
