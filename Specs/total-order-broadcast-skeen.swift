import DistCheck

/// Total order broadcast without a sequencer: the processes jointly agree on each message's position in the order.
///
/// Skeen's algorithm, as specified in the TLA+ module `skeen` by Tran, Konnov and Widder, 2021. As in that module,
/// proposals are sent to all processes rather than just to the sender.
///
/// 1. A process broadcasts a message.
/// 2. Each recipient queues the message, and proposes a timestamp higher than any it has seen.
/// 3. The highest proposal becomes the final timestamp, so a message can only move towards the back of a queue.
/// 4. A process delivers the message at the head of its queue as soon as that message's timestamp is final.
///
/// No message can later be ordered ahead of a delivered one. Queued timestamps only increase, and future messages
/// get higher timestamps because the process advances its clock to every final timestamp.
///
/// Assumptions: messages may be delayed but are never lost, and processes do not fail. Each process sends at most one
/// message, so no other bounds are needed.
struct SkeenBroadcast<let processes: Int>: Specification {
  /// The number of processes that send a message. They are the lowest-numbered ones.
  var senders = 2
  /// Whether a message with a final timestamp waits for those before it in the queue.
  var waitsForFront = true
  var setsClock = true
  var transport = Transport.fifo

  enum Processes {}
  typealias Process = ID<Processes, processes>
  /// A message is identified by its sender.
  typealias Message = Process
  typealias Time = Bounded<0, 12>

  /// A timestamp. The process ID breaks ties between equal times.
  struct Timestamp: Comparable {
    var time: Time
    var process: Process

    static func < (a: Self, b: Self) -> Bool {
      a.time < b.time || a.time == b.time && a.process.index < b.process.index
    }
  }

  enum Body: Equatable {
    case multicast(Message)
    case propose(Message, Time)
  }

  struct State: BitwiseCopyable {
    var multicasted = Message.Set()
    var clock = Process.Map<Time>(0)
    /// The timestamp that each process has proposed for each message, or 0 if it has not proposed one yet.
    var localTime = Process.Map(Message.Map<Time>(0))
    /// The proposals that have reached each process, by message and then by proposer.
    var proposals = Process.Map(Message.Map(Process.Map<Time>(0)))
    var delivered = Process.Map(Log<processes, Message>())
    var network: Network<18, Packet<Process, Body>>

    func isFinal(_ p: Process, _ m: Message) -> Bool { !proposals[p][m].contains(0) }

    /// A message's final timestamp if it is known, and otherwise the process's own proposal.
    func timestamp(_ p: Process, _ m: Message) -> Timestamp {
      if !isFinal(p, m) { return Timestamp(time: localTime[p][m], process: p) }
      return Process.Map { q in Timestamp(time: proposals[p][m][q], process: q) }.max
    }

    /// The messages that a process has received but not yet delivered.
    func queue(_ p: Process) -> Message.Set {
      Message.Set { m in localTime[p][m] > 0 && !delivered[p].contains(m) }
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Delivers messages from the head of the queue until it reaches one whose timestamp is not final.
  func deliver(_ p: Process, _ s: inout State) {
    for _ in Message.all {
      let queue = Message.Set { m in s.queue(p).contains(m) && (waitsForFront || s.isFinal(p, m)) }
      guard let front = queue.min(by: { s.timestamp(p, $0) < s.timestamp(p, $1) }), s.isFinal(p, front) else { return }
      s.delivered[p].append(front)
    }
  }

  var actions: Actions<State> {
    Action("Multicast", for: Process.self) { s, p in
      p.index < senders && !s.multicasted.contains(p)
    } then: { s, p in
      s.multicasted.insert(p)
      s.clock[p] += 1
      for q in Process.all { s.network.send(.multicast(p), from: p, to: q) }
    }
    On("ReceiveMulticast", \.network, Body.multicast, fairness: .weak.each) { s, packet, m in
      let p = packet.to
      s.clock[p] += 1
      s.localTime[p][m] = s.clock[p]
      for q in Process.all { s.network.send(.propose(m, s.clock[p]), from: p, to: q) }
    }
    On("ReceivePropose", \.network, Body.propose, fairness: .weak.each) { s, packet, m, time in
      let p = packet.to
      s.proposals[p][m][packet.from] = time
      if !s.isFinal(p, m) { return }
      if setsClock { s.clock[p] = max(s.clock[p], s.timestamp(p, m).time) }
      deliver(p, &s)
    }
  }

  var properties: Properties<State> {
    Always("all deliver in the same order") { s in
      s.delivered.allSatisfy { a in s.delivered.allSatisfy { b in a.isPrefix(of: b) || b.isPrefix(of: a) } }
    }
    EventuallyAlways("everybody delivers everything") { s in
      s.delivered.allSatisfy { $0.count == s.multicasted.count }
    }
    Sometimes("a message with a final timestamp waits") { s in
      Process.all.contains { p in s.queue(p).contains { m in s.isFinal(p, m) } }
    }
  }

  func mayStop(_ s: State) -> Bool { s.network.isEmpty }

  static var models: Models {
    // TLC has found the same counts for the TLA+ module `skeen`.
    Model("two processes", SkeenBroadcast<2>())
      .expects(.holds, distinctStates: 954, generatedStates: 2_445, depth: 15)
    Model("messages overtake each other", SkeenBroadcast<2>(transport: .unordered))

    // A message whose timestamp is not final yet can end up ahead of the delivered one.
    Model("a final timestamp is enough to deliver", SkeenBroadcast<2>(waitsForFront: false))
      .expects(.violates("all deliver in the same order"))
    // A later message gets an earlier timestamp than one that was delivered.
    Model("clocks are not set forward", SkeenBroadcast<2>(setsClock: false))
      .expects(.violates("all deliver in the same order"))
  }
}
