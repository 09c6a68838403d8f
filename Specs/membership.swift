import DistCheck

/// Virtual synchrony: processes that move together from one group view to the next have delivered the same set of
/// messages. As a result, they all observe a failure at the same logical point between two messages.
///
/// The model is due to Birman and Joseph (1987). The flush protocol follows the description of Horus's MBRSHIP
/// layer at http://www.cs.cornell.edu/Info/People/rvr/papers/arch/node7.html.
///
/// If a process fails while sending a message, only part of the group may receive it. The survivors therefore run a
/// flush protocol before they change views:
/// 1. The coordinator proposes a view that excludes the failed processes.
/// 2. The members of that view pause, and send the coordinator all the messages that they hold.
/// 3. Once every member has replied, the coordinator announces the new view, along with the union of those messages.
///
/// A failure during the flush triggers a new proposal, so a process may skip a view that others have installed.
///
/// Assumptions: every failure is eventually detected, and no live process is mistaken for a failed one. Failed
/// processes never recover. Each process sends at most one message, and only in the first view.
struct VirtualSynchrony<let processes: Int>: Specification {
  /// Whether the members flush. Otherwise they install the new view as soon as they learn of it.
  var flushes = true
  /// Whether members neither send nor deliver anything between the flush and the new view.
  var stops = true
  var senders = Subset<Process>.all
  /// Whether progress is checked. The model has to make the actions fair.
  var checksProgress = false

  enum Processes {}
  typealias Process = ID<Processes, processes>
  /// A message is identified by its sender.
  typealias Messages = Process.Set

  struct State: Variables {
    /// Each process's view of the group membership.
    var view = Process.Map<Process.Set>(.all)
    var sent = Messages()
    var delivered = Process.Map<Messages>([])
    /// The processes that are paused while they wait for the new view.
    var stopped = Process.Set()
    var failed = Process.Set()

    /// The latest view that was proposed.
    var proposal = Process.Set.all
    /// The processes that have answered the proposal.
    var flushed = Process.Set()
    /// The messages that the coordinator sends with the new view.
    var missing: Messages? = nil

    /// The process that proposed the view, which is its first member.
    var coordinator: Process { Process.all.first { p in proposal.contains(p) }! }

    /// Whether process p is still in the first view, and free to send and deliver messages.
    func isActive(_ p: Process) -> Bool { view[p] == .all && !stopped.contains(p) && !failed.contains(p) }
  }

  var actions: Actions<State> {
    Action("Multicast", for: Process.self) { s, p in
      senders.contains(p) && s.isActive(p) && !s.sent.contains(p)
    } then: { s, p in
      s.sent.insert(p)
      s.delivered[p].insert(p)
    }
    Action("Deliver", for: Process.self, each: { s, _ in s.sent }) { s, p, message in
      s.isActive(p) && !s.delivered[p].contains(message)
    } then: { s, p, message in
      s.delivered[p].insert(message)
    }
    Action("Crash", for: Process.self, fault: .crash) { s, p in
      !s.failed.contains(p)
    } then: { s, p in
      s.failed.insert(p)
    }

    // The coordinator excludes all failed processes. If the coordinator itself has failed, the next process takes over.
    Action("Propose", fairness: .weak) { s in
      !s.proposal.isDisjoint(with: s.failed) && s.failed != .all
    } then: { s in
      s.proposal = s.failed.complement
      s.flushed = []
      s.missing = nil
    }
    Action("Flush", for: Process.self, fairness: .weak) { s, p in
      flushes && s.proposal.contains(p) && s.proposal != s.view[p] && !s.flushed.contains(p) && !s.failed.contains(p)
    } then: { s, p in
      s.flushed.insert(p)
      if stops { s.stopped.insert(p) }
    }
    Action("SendView", fairness: .weak) { s in
      s.flushed == s.proposal && s.missing == nil && !s.failed.contains(s.coordinator)
    } then: { s in
      var all = Messages()
      for p in s.proposal { all.formUnion(s.delivered[p]) }
      s.missing = all
    }
    Action("ReceiveView", for: Process.self, fairness: .weak) { s, p in
      s.proposal.contains(p) && s.view[p] != s.proposal && !s.failed.contains(p) && (s.missing != nil || !flushes)
    } then: { s, p in
      s.view[p] = s.proposal
      s.stopped.remove(p)
      s.delivered[p].formUnion(s.missing ?? [])
    }
  }

  /// Whether all members of a new view have delivered the same subset of these messages.
  func agree(_ s: State, on messages: Messages) -> Bool {
    Process.all.allSatisfy { p in
      Process.all.allSatisfy { q in
        s.view[p] != s.view[q] || s.view[p] == .all
          || s.delivered[p].intersection(messages) == s.delivered[q].intersection(messages)
      }
    }
  }

  var properties: Properties<State> {
    Always("the members of a new view have delivered the same messages") { s in agree(s, on: .all) }
    Always("a process that fails has reached all of them or nobody") { s in agree(s, on: s.failed) }
    Step("messages are delivered in the view in which they were sent") { before, after in
      Process.all.allSatisfy { p in before.view[p] == .all || before.delivered[p] == after.delivered[p] }
    }
    Always("only what was sent is delivered, and first to its sender") { s in
      Process.all.allSatisfy { p in
        s.delivered[p].isSubset(of: s.sent) && s.delivered[p].contains(p) == s.sent.contains(p)
      }
    }
    Always("a member stops only until it has the new view") { s in
      s.stopped.allSatisfy { p in s.view[p] != s.proposal }
    }
    Step("a process that has failed does nothing") { before, after in
      before.failed.allSatisfy { p in
        before.delivered[p] == after.delivered[p] && before.view[p] == after.view[p]
          && (before.flushed.contains(p) || !after.flushed.contains(p))
          && (p != before.coordinator || before.missing != nil || after.missing == nil)
      }
    }
    Step("views only shrink, and what is delivered stays delivered") { before, after in
      Process.all.allSatisfy { p in
        after.view[p].isSubset(of: before.view[p]) && before.delivered[p].isSubset(of: after.delivered[p])
      }
    }
    if checksProgress {
      EventuallyAlways("the survivors go on, and have each other's messages") { s in
        let survivors = s.failed.complement
        return !survivors.isEmpty && survivors.isDisjoint(with: s.stopped)
          && survivors.allSatisfy { p in s.sent.intersection(survivors).isSubset(of: s.delivered[p]) }
      }
    }
    Sometimes("all is delivered in the first view") { s in
      s.failed.isEmpty && s.delivered.allSatisfy { $0 == senders }
    }
    // `AlwaysPossible` would be too weak here, since it is always possible that all processes fail.
    EventuallyAlways("all that have not failed share a view") { s in
      s.failed.complement.allSatisfy { p in s.view[p] == s.failed.complement }
    }
    Sometimes("a message of a failed process survives") { s in
      s.failed.complement.contains { p in s.view[p] != .all && !s.delivered[p].isDisjoint(with: s.failed) }
    }
    Always("each new view has its own flush") { s in s.missing == nil || s.proposal.isSubset(of: s.flushed) }
  }

  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("three processes", VirtualSynchrony<3>())
      .expects(.holds, distinctStates: 27_526, generatedStates: 43_519, depth: 20)
    Model("four processes", VirtualSynchrony<4>(senders: [0, 3])).faults([.crash: 2])
      .expects(.holds, distinctStates: 44_171, generatedStates: 98_879, depth: 20)

    // The message of a sender that fails reaches only one of the survivors.
    Model("no flush", VirtualSynchrony<3>(flushes: false))
      .refutes("a process that fails has reached all of them or nobody")
    // A message that is sent after the flush reaches only its sender.
    Model("members that do not stop", VirtualSynchrony<3>(stops: false))
      .expects(.violates("the members of a new view have delivered the same messages"))

    let progress = VirtualSynchrony<3>(senders: [0, 2], checksProgress: true)
    Model("all but one fail", progress).faults([.crash: 2]).fairness(.weak, of: "Deliver")
    Model("all fail", progress).faults([.crash: 3]).fairness(.weak, of: "Deliver")
      .expects(.violates("the survivors go on, and have each other's messages"))
  }
}
