import DistCheck

/// The Suzuki–Kasami algorithm: only the node that holds the token may enter the critical section.
///
/// This follows the description of the 1985 algorithm in Wikipedia's article "Suzuki–Kasami algorithm", and uses the
/// same variable and message names. Here, leaving the critical section is a single step, and a node numbers its request
/// even if it already holds the token.
///
/// A node that wants to enter but does not hold the token broadcasts a request for it. The token carries a queue of
/// waiting nodes, and the sequence number of each node's last granted request. These numbers let the holder distinguish
/// a new request from a delayed one that has already been granted.
///
/// Assumptions: messages may be reordered but are never lost, and nodes do not fail. Duplicate requests are harmless
/// because requests are numbered. The token must never be duplicated, because its recipient assumes that it is the only
/// holder. Only the number of requests is bounded. A node that is still waiting when they run out counts as a deadlock.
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
    /// The latest request that each node has seen from every node.
    var rn = Node.Map(Node.Map<Number>(0))
    var havePrivilege: Node.Set = [0]
    var network: Network<13, Packet<Node, Message>>

    // The contents of the token. There is only one token, so they are kept here instead of in the message.
    /// The nodes that are waiting for the token.
    var q = Queue<nodes, Node>()
    /// Each node's last granted request.
    var ln = Node.Map<Number>(0)

    mutating func sendPrivilege(from i: Node, to j: Node) {
      havePrivilege.remove(i)
      network.send(.privilege, from: i, to: j)
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Whether node i, the token holder, knows of an outstanding request from node j.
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
    // This prevents starvation, which cannot be checked directly with so few requests.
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
