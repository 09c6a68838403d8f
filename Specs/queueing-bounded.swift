import DistCheck

/// A server with a queue that holds two requests. There are three ways to handle a request when the queue is full:
///
/// - Drop: the request is lost, and its client waits forever.
/// - Retry: the client tries again, but other clients may beat it to the free slot every time.
/// - Block: the client waits in line for a free slot, so every request is eventually served.
///
/// Blocking carries a risk of its own, familiar from thread pools and actor systems. Suppose that the server adds a
/// follow-up request to its own queue while handling a request. If the queue is full, the server blocks waiting for
/// space that only it can free. A larger queue would prevent this deadlock.
///
/// Assumptions: neither the server nor the clients fail. Each client waits for a reply before sending its next request.
/// The state space is finite without any extra bounds.
struct BoundedQueue<let clients: Int>: Specification {
  enum Overflow: Enumeration { case drop, retry, block }

  var overflow = Overflow.block
  /// Whether each request leads to a second one, which the server puts into the queue.
  var hasFollowUps = false

  typealias Client = ID<Clients, clients>

  struct State: Variables {
    var queue = Queue<2, Client>()
    var waiting = Client.Set()
    var blocked = Queue<clients, Client>()
    /// The request that the server wants to put into the queue again.
    var followUp: Client?
    /// The clients whose follow-up request is in the queue.
    var isSecond = Client.Set()
  }

  var actions: Actions<State> {
    Action("Send", for: Client.self, fairness: .weak.each) { s, c in
      !s.waiting.contains(c)
    } then: { s, c in
      s.waiting.insert(c)
      if !s.queue.isFull {
        s.queue.enqueue(c)
      } else if overflow == .block {
        s.blocked.enqueue(c)
      }
    }
    if overflow == .retry {
      Action("Retry", for: Client.self, fairness: .weak.each) { s, c in
        s.waiting.contains(c) && !s.queue.contains(c) && !s.queue.isFull
      } then: { s, c in
        s.queue.enqueue(c)
      }
    }
    Action("Serve", fairness: .weak) { s in
      !s.queue.isEmpty && s.followUp == nil
    } then: { s in
      let c = s.queue.dequeue()
      if !s.blocked.isEmpty { s.queue.enqueue(s.blocked.dequeue()) }
      if hasFollowUps && !s.isSecond.contains(c) {
        s.followUp = c
      } else {
        s.isSecond.remove(c)
        s.waiting.remove(c)
      }
    }
    if hasFollowUps {
      Action("FollowUp", fairness: .weak) { s in
        s.followUp != nil && !s.queue.isFull
      } then: { s in
        s.queue.enqueue(s.followUp!)
        s.isSecond.insert(s.followUp!)
        s.followUp = nil
      }
    }
  }

  var properties: Properties<State> {
    LeadsTo("every request is served", for: Client.self) { s, c in
      s.waiting.contains(c)
    } then: { s, c in
      !s.waiting.contains(c)
    }
    Always("a client has one request at most, and waits for it") { s in
      Client.all.allSatisfy { c in
        let requests = s.queue.count { $0 == c } + s.blocked.count { $0 == c } + (s.followUp == c ? 1 : 0)
        return requests <= (s.waiting.contains(c) ? 1 : 0)
      }
    }
    if hasFollowUps {
      Step("the answer comes when the follow-up is served") { before, after in
        before.waiting.subtracting(after.waiting) == before.isSecond.subtracting(after.isSecond)
      }
    }
    Sometimes("the queue is full") { s in s.queue.isFull }
  }

  static var models: Models {
    Model("block", BoundedQueue<3>()).expects(.holds, distinctStates: 16, generatedStates: 31, depth: 4)
    Model("drop", BoundedQueue<3>(overflow: .drop)).expects(.violates("every request is served"))
    Model("retry, others are always faster", BoundedQueue<3>(overflow: .retry))
      .expects(.violates("every request is served"))
    Model("retry, everybody is lucky at some time", BoundedQueue<3>(overflow: .retry))
      .fairness(.strong.each, of: "Retry")
    Model("block, the server waits for itself", BoundedQueue<3>(hasFollowUps: true)).expects(.deadlocks)
    // The queue has one slot per client, so there is always room for a follow-up request.
    Model("block, room for all", BoundedQueue<2>(hasFollowUps: true))
    // The order of the line matters only if two clients can be blocked.
    Model("block, two clients in line", BoundedQueue<4>())
  }
}
