import DistCheck

/// Total order broadcast without a sequencer: all processes negotiate a place for each message.
///
/// Skeen's algorithm, as specified in the TLA+ module `skeen` of Tran, Konnov and Widder, 2021. As there, proposals go
/// to all processes, not only to the sender.
///
/// 1. A process sends a message to everybody.
/// 2. Whoever receives it puts it into a queue, and proposes a timestamp later than all that it knows.
/// 3. The latest proposal is the final timestamp. So a message can only move back in a queue.
/// 4. A process delivers the front of its queue as soon as the timestamp there is final.
///
/// No other message can overtake the delivered one. Those in the queue only move back. Those that are still to come get
/// a later timestamp, because the process sets its clock forward to every final one.
///
/// Assumptions: messages are slow, but not lost, and processes do not fail. Each process sends at most one message. So
/// nothing has to be bounded.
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
    /// What each process has proposed for each message; 0 before that.
    var localTime = Process.Map(Message.Map<Time>(0))
    /// The proposals that have reached each process, by message and then by proposer.
    var proposals = Process.Map(Message.Map(Process.Map<Time>(0)))
    var delivered = Process.Map(Log<processes, Message>())
    var network: Network<18, Packet<Process, Body>>

    func isFinal(_ p: Process, _ m: Message) -> Bool { !proposals[p][m].contains(0) }

    /// The final timestamp of a message, or else what the process has proposed.
    func timestamp(_ p: Process, _ m: Message) -> Timestamp {
      if !isFinal(p, m) { return Timestamp(time: localTime[p][m], process: p) }
      return Process.Map { q in Timestamp(time: proposals[p][m][q], process: q) }.max
    }

    /// What a process has received and not delivered.
    func queue(_ p: Process) -> Message.Set {
      Message.Set { m in localTime[p][m] > 0 && !delivered[p].contains(m) }
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Delivers from the front of the queue, as long as the timestamp there is final.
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
