import DistCheck

/// Lamport's distributed mutual exclusion algorithm: processes enter the critical section one at a time, in the order
/// in which they requested it.
///
/// Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978. The actions and variables follow
/// Merz's TLA+ module `LamportMutex`.
///
/// Requests are totally ordered by logical timestamp, with ties broken by process ID. A process broadcasts its request,
/// and each recipient acknowledges it. The process enters the critical section once it has received every
/// acknowledgement and knows of no earlier request.
///
/// An acknowledgement implies that all of its sender's earlier requests have already arrived. This holds only if
/// messages between each pair of processes are delivered in order.
///
/// Assumptions: channels are FIFO and lossless, and no process fails. Every process must acknowledge each request, so a
/// single failure would block the whole system. Only the clocks are bounded.
struct LamportMutex<let processes: Int>: Specification {
  var transport = Transport.fifo
  /// Whether a process waits until all others have acknowledged its request.
  var waitsForAll = true
  /// The search does not explore states in which a clock exceeds this value.
  var maxClock = 6

  enum Participant {}
  typealias Process = ID<Participant, processes>
  /// A logical clock value. In `req`, 0 means that there is no request.
  typealias Clock = Bounded<0, 8>

  enum Message: Equatable {
    case req(Clock)
    case ack
    case rel
  }

  struct State: BitwiseCopyable {
    var clock = Process.Map<Clock>(1)
    /// The requests that each process knows of, its own included, with their timestamps.
    var req = Process.Map(Process.Map<Clock>(0))
    /// The processes that have acknowledged each process's request.
    var ack = Process.Map<Process.Set>([])
    var network: Network<18, Packet<Process, Message>>
    /// The processes that are in the critical section.
    var crit = Process.Set()
    /// The processes that have not crashed.
    var up = Process.Set.all

    /// Whether p's request is earlier than all others that it knows of.
    func isFirst(_ p: Process) -> Bool {
      Process.all.allSatisfy { q in q == p || req[p][q] == 0 || (req[p][p], p.index) < (req[p][q], q.index) }
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  var actions: Actions<State> {
    Action("Request", for: Process.self) { s, p in
      s.req[p][p] == 0 && s.up.contains(p)
    } then: { s, p in
      s.req[p][p] = s.clock[p]
      s.ack[p] = [p]
      s.network.broadcast(.req(s.clock[p]), from: p)
    }
    On("ReceiveRequest", \.network, Message.req, fairness: .weak.each) { s, m, _ in
      s.up.contains(m.to)
    } then: { s, m, clock in
      s.req[m.to][m.from] = clock
      s.clock[m.to] = max(s.clock[m.to], clock) + 1
      s.network.send(.ack, from: m.to, to: m.from)
    }
    On("ReceiveAck", \.network, .ack, fairness: .weak.each) { s, m in
      s.up.contains(m.to)
    } then: { s, m in
      s.ack[m.to].insert(m.from)
    }
    // As in the TLA+ module, this action stays enabled while the process is inside, and then changes nothing.
    Action("Enter", for: Process.self, fairness: .weak.each) { s, p in
      s.req[p][p] > 0 && (s.ack[p] == .all || !waitsForAll) && s.isFirst(p) && s.up.contains(p)
    } then: { s, p in
      s.crit.insert(p)
    }
    Action("Exit", for: Process.self, fairness: .weak.each) { s, p in
      s.crit.contains(p) && s.up.contains(p)
    } then: { s, p in
      s.crit.remove(p)
      s.req[p][p] = 0
      s.ack[p] = []
      s.network.broadcast(.rel, from: p)
    }
    On("ReceiveRelease", \.network, .rel, fairness: .weak.each) { s, m in
      s.up.contains(m.to)
    } then: { s, m in
      s.req[m.to][m.from] = 0
    }
    Action("Crash", for: Process.self, fault: .crash) { s, p in
      s.up.contains(p)
    } then: { s, p in
      s.up.remove(p)
    }
  }

  func constraint(_ s: State) -> Bool { s.clock.max <= maxClock }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.crit.count <= 1 }
    // A process in the critical section has the earliest request.
    Always("first come, first served") { s in
      s.crit.allSatisfy { p in
        Process.all.allSatisfy { q in s.req[q][q] == 0 || (s.req[p][p], p.index) <= (s.req[q][q], q.index) }
      }
    }
    Sometimes("one is inside while all others wait") { s in
      !s.crit.isEmpty && Process.all.allSatisfy { p in s.req[p][p] > 0 }
    }
    // Requests are optional, so a process must make progress even if no other process asks to enter.
    LeadsTo("every request is granted", for: Process.self) { s, p in
      s.req[p][p] > 0
    } then: { s, p in
      s.crit.contains(p)
    }
  }

  static var models: Models {
    // The counts are those that TLC finds with the published configuration of the TLA+ module.
    Model("three processes", LamportMutex<3>()).faults(.none)
      .checking("mutual exclusion", "first come, first served", "one is inside while all others wait")
      .expects(.holds, distinctStates: 724_274, generatedStates: 2_729_079, depth: 61)

    // An acknowledgement overtakes an earlier request.
    Model("messages overtake each other", LamportMutex<2>(transport: .unordered)).faults(.none)
      .refutes("mutual exclusion")
    Model("nobody waits for acknowledgements", LamportMutex<2>(waitsForAll: false)).faults(.none)
      .refutes("mutual exclusion")
    Model("a process crashes", LamportMutex<2>()).faults([.crash: 1]).expects(.deadlocks)

    Model("two processes", LamportMutex<2>()).faults(.none).livenessWithinConstraint()
    Model("three processes, low clocks", LamportMutex<3>(maxClock: 3)).faults(.none).livenessWithinConstraint()
  }
}
