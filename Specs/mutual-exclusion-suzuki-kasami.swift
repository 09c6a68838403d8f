import DistCheck

/// The algorithm of Suzuki and Kasami: whoever has the token may enter the critical section.
///
/// The algorithm of 1985, as described in Wikipedia's article "Suzuki–Kasami algorithm"; variables and messages are
/// named as there. Here leaving is a single step, and a node numbers its request even if it has the token.
///
/// A node that wants to enter asks all others for the token, unless it has it. The token carries a queue of waiting
/// nodes, and for each node the number of its last request that was granted. With these numbers, a node tells a new
/// request from one that arrives after it was granted.
///
/// Assumptions: messages arrive, in any order, and nodes do not fail. A request may arrive twice, since it has a
/// number. The token must not: whoever receives it believes that nobody else has it. Only the number of requests is
/// bounded. If somebody is still waiting when all requests are used up, that is a deadlock.
struct SuzukiKasami<let nodes: Int>: Specification {
  var transport = Transport.unordered
  /// Whether a node distinguishes a new request from one that was granted before.
  var heedsNumbers = true
  var maxRequests = 2

  typealias Node = ID<Nodes, nodes>
  typealias Number = Bounded<0, 3>

  enum Message: Equatable {
    case request(Number)
    case privilege
  }

  struct State: BitwiseCopyable {
    var requesting = Node.Set()
    /// The last request of each node that a node knows of.
    var rn = Node.Map(Node.Map<Number>(0))
    var havePrivilege: Node.Set = [0]
    var network: Network<13, Packet<Node, Message>>

    // The contents of the token. There is only one token, so they are kept here instead of in the message.
    /// The nodes that wait for the token.
    var q = Queue<nodes, Node>()
    /// The last request of each node that was granted.
    var ln = Node.Map<Number>(0)

    mutating func sendPrivilege(from i: Node, to j: Node) {
      havePrivilege.remove(i)
      network.send(.privilege, from: i, to: j)
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Whether node i, which has the token, knows of a request of node j that was not granted yet.
  func isWaiting(_ s: State, _ j: Node, knownTo i: Node) -> Bool {
    heedsNumbers ? s.rn[i][j] == s.ln[j] + 1 : s.rn[i][j] > 0
  }

  var actions: Actions<State> {
    Action("Request", for: Node.self) { s, i in
      !s.requesting.contains(i) && s.rn[i][i] < maxRequests
    } then: { s, i in
      s.requesting.insert(i)
      s.rn[i][i] += 1
      if !s.havePrivilege.contains(i) { s.network.broadcast(.request(s.rn[i][i]), from: i) }
    }
    // A node that has the token, and does not need it, hands it over at once.
    On("ReceiveRequest", \.network, Message.request, fairness: .weak.each) { s, m, number in
      let i = m.to
      let j = m.from
      s.rn[i][j] = max(s.rn[i][j], number)
      if s.havePrivilege.contains(i) && !s.requesting.contains(i) && isWaiting(s, j, knownTo: i) {
        s.sendPrivilege(from: i, to: j)
      }
    }
    On("ReceivePrivilege", \.network, .privilege, fairness: .weak.each) { s, m in
      s.havePrivilege.insert(m.to)
    }
    Action("Leave", for: Node.self, fairness: .weak.each) { s, i in
      s.requesting.contains(i) && s.havePrivilege.contains(i)
    } then: { s, i in
      s.requesting.remove(i)
      s.ln[i] = s.rn[i][i]
      for j in Node.all where j != i && !s.q.contains(j) && isWaiting(s, j, knownTo: i) { s.q.enqueue(j) }
      if !s.q.isEmpty { s.sendPrivilege(from: i, to: s.q.dequeue()) }
    }
    Action("Lose", losing: \.network)
  }

  func mayStop(_ s: State) -> Bool { s.requesting.isEmpty }

  var properties: Properties<State> {
    // A node is in the critical section if it is requesting and has the token.
    Always("mutual exclusion") { s in s.requesting.intersection(s.havePrivilege).count <= 1 }
    // Requests are optional, so a node must make progress even if no other node asks to enter.
    LeadsTo("every request is granted", for: Node.self) { s, i in
      s.requesting.contains(i)
    } then: { s, i in
      s.havePrivilege.contains(i)
    }
    Sometimes("one is inside while all others wait") { s in s.requesting == .all && !s.havePrivilege.isEmpty }
    // This keeps a node from starving, which a search with few requests cannot show directly.
    Step("the token goes to the front of its queue") { before, after in
      guard let front = before.q.front, !before.requesting.isSubset(of: after.requesting) else { return true }
      return after.network.contains { m in m.body == .privilege && m.to == front }
    }
    EventuallyAlways("messages come to an end") { s in s.network.isEmpty }
  }

  static var models: Models {
    Model("three nodes", SuzukiKasami<3>())
    Model("two nodes", SuzukiKasami<2>(maxRequests: 3))
    Model("three nodes that ask once", SuzukiKasami<3>(maxRequests: 1))
    // Node 1 uses the token, hands it on, and then receives it once more.
    Model("the token arrives twice", SuzukiKasami<2>(transport: .unordered.duplicating))
      .expects(.violates("mutual exclusion"))
    Model("a message is lost", SuzukiKasami<2>(transport: .unordered.losing)).faults([.loss: 1]).expects(.deadlocks)
    // The token goes to a node that does not need it, and stays there.
    Model("old requests are granted again", SuzukiKasami<2>(heedsNumbers: false)).expects(.deadlocks)
  }
}
