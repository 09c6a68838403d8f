import DistCheck

/// Total order broadcast: all processes deliver the same messages in the same order, so state machine replicas that
/// apply those messages stay consistent.
///
/// This is the single-leader approach from Kleppmann's lecture notes "Distributed Systems", section 4.2. In the notes,
/// messages are sent through the leader. Here, they are broadcast directly, and the leader announces only their order.
/// ``SkeenBroadcast`` works without a sequencer.
///
/// Causal order does not constrain concurrent messages, so different processes may deliver them in different orders. To
/// prevent this, one process acts as the sequencer. It delivers messages in causal order as they arrive, and announces
/// the resulting sequence to the others.
///
/// The drawback is that every other process must wait for the sequencer. If it crashes, they have to agree on a
/// replacement, which requires consensus. In fact, total order broadcast and consensus are equivalent problems (Chandra
/// and Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems", 1996).
///
/// Assumptions: messages may be delayed and reordered, but are never lost, even if the sender crashes. A message
/// remains in flight to every process that has not yet delivered it. ``CausalBroadcast`` shows how processes track
/// causal dependencies. Only the number of messages is bounded.
struct SequencerBroadcast<let processes: Int, let messages: Int>: Specification {
  /// Whether the others follow the sequencer, which is process 0. Otherwise the order is only causal.
  var followsSequencer = true

  enum Processes {}
  typealias Process = ID<Processes, processes>
  enum Messages {}
  /// Messages are numbered in the order in which they are sent.
  typealias Message = ID<Messages, messages>

  struct State: Variables {
    var sent = Process.Map<Message.Set>([])
    /// Each message's causal dependencies: the messages that its sender had already sent or delivered.
    var past = Message.Map<Message.Set>([])
    var delivered = Process.Map<Log<messages, Message>>(Log())
    var crashed = Process.Set()

    var allSent: Message.Set { Message.Set { m in sent.contains { $0.contains(m) } } }
    func hasDelivered(_ p: Process, _ m: Message) -> Bool { delivered[p].contains(m) }

    /// Whether m is the next message for p to deliver, according to the sequencer's order.
    func isNext(_ m: Message, for p: Process) -> Bool {
      let next = delivered[p].count + 1
      return delivered[0].contains(index: next) && delivered[0][next] == m
    }
  }

  var actions: Actions<State> {
    Action("Send", for: Process.self) { s, p in
      s.allSent != .all && !s.crashed.contains(p)
    } then: { s, p in
      let message = Message(s.allSent.count)
      s.past[message] = s.sent[p].union(Message.Set(s.delivered[p]))
      s.sent[p].insert(message)
    }
    Action("Deliver", for: Process.self, Message.self, fairness: .weak.each) { s, p, m in
      s.allSent.contains(m) && !s.hasDelivered(p, m) && !s.crashed.contains(p)
        && s.past[m].allSatisfy { before in s.hasDelivered(p, before) }
        && (!followsSequencer || p == 0 || s.isNext(m, for: p))
    } then: { s, p, m in
      s.delivered[p].append(m)
    }
    Action("Crash", fault: .crash) { s in
      s.crashed.isEmpty
    } then: { s in
      s.crashed.insert(0)
    }
  }

  var properties: Properties<State> {
    Always("all deliver in the same order") { s in
      s.delivered.allSatisfy { a in s.delivered.allSatisfy { b in a.isPrefix(of: b) || b.isPrefix(of: a) } }
    }
    Always("a message is delivered after what led to it") { s in
      s.delivered.allSatisfy { log in log.allSatisfy { m in s.past[m].isSubset(of: Message.Set(log)) } }
    }
    Always("only what was sent is delivered, and only once") { s in
      s.delivered.allSatisfy { log in Message.Set(log).intersection(s.allSent).count == log.count }
    }
    Step("a process that has crashed does nothing") { before, after in
      before.crashed.allSatisfy { p in before.sent[p] == after.sent[p] && before.delivered[p] == after.delivered[p] }
    }
    EventuallyAlways("everybody delivers everything") { s in
      Process.all.allSatisfy { p in s.crashed.contains(p) || s.delivered[p].count == s.allSent.count }
    }
    Sometimes("two messages are independent") { s in s.allSent.count > 1 && !s.past[1].contains(0) }
    Sometimes("a message answers another") { s in s.sent[1] == [1] && s.sent[2] == [0] && s.past[1] == [0] }
  }

  func mayStop(_ s: State) -> Bool { s.allSent == .all }

  static var models: Models {
    Model("a sequencer", SequencerBroadcast<3, 3>()).faults(.none).checking(
      "all deliver in the same order", "a message is delivered after what led to it", "everybody delivers everything",
      "only what was sent is delivered, and only once", "two messages are independent", "a message answers another"
    ).expects(.holds, distinctStates: 5_320, generatedStates: 10_305, depth: 13)
    Model("causal order alone", SequencerBroadcast<3, 3>(followsSequencer: false))
      .expects(.violates("all deliver in the same order"))
    Model("the sequencer crashes", SequencerBroadcast<3, 3>()).expects(.violates("everybody delivers everything"))
    // Here nobody waits for process 0.
    Model("causal order alone, with the same crash", SequencerBroadcast<3, 3>(followsSequencer: false))
      .checking("everybody delivers everything")
    Model("the order outlasts the crash", SequencerBroadcast<3, 3>())
      .checking("all deliver in the same order", "a process that has crashed does nothing")
  }
}
