import DistCheck

/// The termination detection problem, independent of any algorithm. Active nodes send each other messages, and
/// receiving a message activates a node. Once all activity has ceased, termination must eventually be detected.
///
/// This follows the module `AsyncTerminationDetection` by Kuppe and Merz, 2021, which accompanies their specification
/// of Safra's algorithm (EWD 998). We use the same actions and names. ``RingTermination`` solves the problem for the
/// case of instantaneous message delivery.
///
/// Assumptions: messages are not lost. A state constraint bounds the number of messages in flight to each node.
///
/// - `limit`: the number of messages in flight to one node at which the constraint cuts off the search.
struct TerminationDetection<let nodes: Int, let limit: Int>: Specification {
  typealias Node = ID<Nodes, nodes>

  var countsMessages = true

  struct State: BitwiseCopyable {
    var active: Node.Set
    /// How many messages are in flight to each node.
    var pending = Node.Map<Bounded<0, limit>>(0)
    var terminationDetected = false

    var isTerminated: Bool { active.isEmpty && pending.allSatisfy { $0 == 0 } }
  }

  /// Nothing is pending at first, and termination may be detected at once.
  var initial: Initial<State> {
    for active in Node.Set.allValues { State(active: active) }
    State(active: [], terminationDetected: true)
  }

  func seemsTerminated(_ s: State) -> Bool { countsMessages ? s.isTerminated : s.active.isEmpty }

  /// Whether the system would seem to have terminated if node i became passive.
  func seemsTerminated(_ s: State, without i: Node) -> Bool {
    var s = s
    s.active.remove(i)
    return seemsTerminated(s)
  }

  var actions: Actions<State> {
    Action("RcvMsg", for: Node.self) { s, i in
      s.pending[i] > 0
    } then: { s, i in
      s.active.insert(i)
      s.pending[i] -= 1
    }
    // Termination may be noticed in the same step.
    Action("Terminate", for: Node.self, Bool.self) { s, i, detects in
      s.active.contains(i) && (!detects || seemsTerminated(s, without: i))
    } then: { s, i, detects in
      s.active.remove(i)
      if detects { s.terminationDetected = true }
    }
    Action("SendMsg", for: Node.self, Node.self) { s, i, _ in
      s.active.contains(i)
    } then: { s, _, j in
      s.pending[j] += 1
    }
    Action("DetectTermination", fairness: .weak) { s in
      seemsTerminated(s)
    } then: { s in
      s.terminationDetected = true
    }
  }

  var properties: Properties<State> {
    Always("what is detected has terminated") { s in !s.terminationDetected || s.isTerminated }
    Step("terminated for ever") { before, after in !before.isTerminated || after.isTerminated }
    Step("a node wakes only by a message, and each message wakes") { before, after in
      Node.all.allSatisfy { i in
        after.pending[i] < before.pending[i]
          ? after.active.contains(i) : before.active.contains(i) || !after.active.contains(i)
      }
    }
    AlwaysPossible("the nodes can terminate") { s in s.isTerminated }
    Sometimes("all are passive, but a message is on its way") { s in s.active.isEmpty && !s.isTerminated }
    LeadsTo("termination is detected") { s in
      s.isTerminated
    } then: { s in
      s.terminationDetected
    }
  }

  func constraint(_ s: State) -> Bool { s.pending.allSatisfy { $0 < .max } }
  func mayStop(_ s: State) -> Bool { s.terminationDetected }

  static var models: Models {
    Model("four nodes", TerminationDetection<4, 4>())
      .expects(.holds, distinctStates: 4_097, generatedStates: 53_271, depth: 14)
    Model("nobody looks", TerminationDetection<4, 4>()).fairness(.none).expects(.violates("termination is detected"))
    Model("messages forgotten", TerminationDetection<3, 2>(countsMessages: false))
      .expects(.violates("what is detected has terminated"))
  }
}
