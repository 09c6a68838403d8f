import DistCheck

/// Maekawa's algorithm: to enter the critical section, a node needs permission only from its quorum, not from
/// all nodes.
///
/// This follows Wikipedia's description of the 1985 algorithm, where `locked` is called "grant" and `relinquish` is
/// called "yield".
///
/// Each quorum member is locked for at most one request at a time. Because any two quorums intersect, only one node
/// at a time can lock its entire quorum. Quorums of about √N nodes are sufficient. However, three nodes can
/// deadlock if each locks members that the others need. So when a locked member receives an earlier request, it
/// sends an inquiry to the node that holds its lock. If that node knows that it has failed to lock another member,
/// it relinquishes the lock.
///
/// These rules alone do not prevent deadlock. If a waiting request is overtaken by an even earlier one, the requester
/// is never told that it has failed, so it holds on to its locks. This specification adds one rule to Wikipedia's
/// version: when a request is overtaken, the member tells the requester that it has failed.
///
/// Assumptions: channels are FIFO, and nodes do not fail. Only sequence numbers are bounded, and a run ends when they
/// are exhausted.
struct Maekawa<let nodes: Int>: Specification {
  /// The quorum of each node. A node is a member of its own quorum, and sends messages to itself.
  var quorum = Node.Map<Node.Set> { i in [i, i.next] }
  /// Whether a member inquires when an earlier request arrives.
  var inquires = true
  /// Whether a node is notified when its waiting request is overtaken.
  var reportsOvertaking = true
  var lastNumber = 2

  typealias Node = ID<Nodes, nodes>
  /// A request's sequence number, or 0 for no request.
  typealias Number = Bounded<0, 4>

  enum Message: Equatable {
    case request(Number)
    case locked, failed, inquire, relinquish, release
  }

  struct State: Variables {
    var requesting = Node.Set()
    /// The members that are locked for a node.
    var locked = Node.Map<Node.Set>([])
    /// The members that prefer an earlier request.
    var failed = Node.Map<Node.Set>([])
    /// The members whose inquiries have not been answered yet.
    var inquiring = Node.Map<Node.Set>([])
    var inside = Node.Set()

    /// The highest sequence number that a node has sent or received.
    var highest = Node.Map<Number>(0)
    /// The requests that each member has received, with their sequence numbers.
    var requests = Node.Map(Node.Map<Number>(0))
    var lockedFor = Node.Map<Node?>(nil)

    var network = Network<16, Packet<Node, Message>>(.fifo)

    /// The node whose request is the earliest that member m has received. Ties go to the lower-numbered node.
    func first(_ m: Node) -> Node? {
      var first: Node?
      for i in Node.all where requests[m][i] > 0 {
        if let j = first, requests[m][j] <= requests[m][i] { continue }
        first = i
      }
      return first
    }

    mutating func lock(_ m: Node) {
      lockedFor[m] = first(m)
      if let i = lockedFor[m] { network.send(.locked, from: m, to: i) }
    }

    /// If node i knows that it cannot enter yet, it relinquishes every member that has sent an inquiry.
    mutating func relinquish(_ i: Node) {
      if failed[i].isEmpty { return }
      for m in inquiring[i] { network.send(.relinquish, from: i, to: m) }
      locked[i].subtract(inquiring[i])
      failed[i].formUnion(inquiring[i])
      inquiring[i] = []
    }
  }

  var actions: Actions<State> {
    Action("Request", for: Node.self) { s, i in
      !s.requesting.contains(i) && s.highest[i] < lastNumber
    } then: { s, i in
      s.requesting.insert(i)
      s.highest[i] += 1
      for m in quorum[i] { s.network.send(.request(s.highest[i]), from: i, to: m) }
    }
    On("ReceiveRequest", \.network, Message.request, fairness: .weak.each) { s, p, number in
      let i = p.from
      let m = p.to
      let before = s.first(m)
      s.highest[m] = max(s.highest[m], number)
      s.requests[m][i] = number
      guard let before else {
        s.lock(m)
        return
      }
      // Compare the new request with the previous earliest one. The later of the two has to wait.
      let later = s.first(m) == i ? before : i
      if later == s.lockedFor[m] {
        if inquires { s.network.send(.inquire, from: m, to: later) }
      } else if later == i || reportsOvertaking {
        s.network.send(.failed, from: m, to: later)
      }
    }
    On("ReceiveLocked", \.network, .locked, fairness: .weak.each) { s, p in
      s.locked[p.to].insert(p.from)
      s.failed[p.to].remove(p.from)
    }
    On("ReceiveFailed", \.network, .failed, fairness: .weak.each) { s, p in
      s.failed[p.to].insert(p.from)
      s.relinquish(p.to)
    }
    On("ReceiveInquire", \.network, .inquire, fairness: .weak.each) { s, p in
      // If the node is in the critical section, or has left it, its release message serves as the answer.
      if s.inside.contains(p.to) || !s.locked[p.to].contains(p.from) { return }
      s.inquiring[p.to].insert(p.from)
      s.relinquish(p.to)
    }
    On("ReceiveRelinquish", \.network, .relinquish, fairness: .weak.each) { s, p in
      s.lock(p.to)
    }
    Action("Enter", for: Node.self, fairness: .weak.each) { s, i in
      s.requesting.contains(i) && s.locked[i] == quorum[i] && !s.inside.contains(i)
    } then: { s, i in
      s.inside.insert(i)
      s.inquiring[i] = []
    }
    Action("Leave", for: Node.self, fairness: .weak.each) { s, i in
      s.inside.contains(i)
    } then: { s, i in
      s.inside.remove(i)
      s.requesting.remove(i)
      s.locked[i] = []
      for m in quorum[i] { s.network.send(.release, from: i, to: m) }
    }
    On("ReceiveRelease", \.network, .release, fairness: .weak.each) { s, p in
      s.requests[p.to][p.from] = 0
      s.lock(p.to)
    }
  }

  func mayStop(_ s: State) -> Bool { s.requesting.isEmpty }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.inside.count <= 1 }
    // Where quorums share several members, mutual exclusion alone would miss a member that is locked for two nodes.
    Always("a member counts for one node") { s in
      Node.all.allSatisfy { i in s.locked[i].allSatisfy { m in s.lockedFor[m] == i } }
    }
    Step("a request keeps its number") { before, after in
      Node.all.allSatisfy { m in
        Node.all.allSatisfy { i in
          before.requests[m][i] == 0 || after.requests[m][i] == 0 || after.requests[m][i] == before.requests[m][i]
        }
      }
    }
    // This prevents starvation, which cannot be checked directly with so few sequence numbers.
    Step("a new request comes after those that its node has received") { before, after in
      after.requesting.subtracting(before.requesting).allSatisfy { i in after.highest[i] > before.requests[i].max }
    }
    // Requests are optional, so a node must make progress even if no other node asks to enter.
    LeadsTo("every request is granted", for: Node.self) { s, i in
      s.requesting.contains(i)
    } then: { s, i in
      s.inside.contains(i)
    }
    Sometimes("one is inside while all others wait") { s in !s.inside.isEmpty && s.requesting == .all }
    if inquires {
      Step("a node relinquishes a member only if it has failed at another") { s, t in
        t.requesting.allSatisfy { i in s.locked[i].isSubset(of: t.locked[i]) || !t.failed[i].isSubset(of: s.locked[i]) }
      }
    }
  }

  static var models: Models {
    Model("quorums of two nodes", Maekawa<3>())
      .checking("mutual exclusion", "a member counts for one node", "one is inside while all others wait")
      .expects(.holds, distinctStates: 244_435, generatedStates: 1_060_991, depth: 50)
    Model("quorums of three nodes", Maekawa<3>(quorum: ID.Map(.all), lastNumber: 1))
      .checking("mutual exclusion", "a member counts for one node", "one is inside while all others wait")
      .expects(.holds, distinctStates: 83_058, generatedStates: 387_445, depth: 39)

    Model("nobody inquires", Maekawa<3>(inquires: false)).expects(.deadlocks)
    // Without the rule that this file adds, the algorithm deadlocks.
    Model("nobody hears of being overtaken", Maekawa<3>(quorum: ID.Map(.all), reportsOvertaking: false, lastNumber: 1))
      .expects(.deadlocks)
    Model("disjoint quorums", Maekawa<3>(quorum: ID.Map { i in [i] })).expects(.violates("mutual exclusion"))

    Model("one number", Maekawa<3>(lastNumber: 1))
    Model("two nodes", Maekawa<2>(lastNumber: 3))
  }
}
