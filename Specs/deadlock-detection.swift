import DistCheck

/// Deadlock detection by edge chasing: a blocked process sends a probe along the edges of the waits-for graph. If the
/// probe comes back, the process is deadlocked.
///
/// The algorithm of Chandy, Misra and Haas (1983), as described in Wikipedia's article "Chandy–Misra–Haas algorithm
/// resource model". In the resource model, a process that waits for several others needs a reply from all of them.
///
/// A process that receives a probe forwards it if it is itself blocked. However, the edge that the probe followed may
/// no longer exist, because the process has already sent a reply that is still in flight. In that case it discards the
/// probe, which could otherwise report a phantom deadlock.
///
/// Assumptions: channels are reliable and FIFO. A process starts detection as soon as it blocks, so its request doubles
/// as its first probe. Each process runs at a separate site. No bounds are needed.
struct ChandyMisraHaas<let processes: Int>: Specification {
  var transport = Transport.fifo
  /// Whether a process discards a probe that arrives along an edge that no longer exists.
  var checksEdges = true
  /// The maximum number of processes that one process can wait for at once.
  var maxRequests = processes - 1

  typealias Process = ID<Participants, processes>

  enum Message: Equatable {
    case request
    case reply
    /// The initiator waits for the process that sends this, directly or indirectly.
    case probe(initiator: Process)
  }

  struct State: BitwiseCopyable {
    /// The processes from which each process is awaiting a reply. A process is blocked until its set is empty.
    var waitsFor = Process.Map<Process.Set>([])
    /// The requests that a process has received, and not replied to.
    var pending = Process.Map<Process.Set>([])
    /// The initiators whose probes a process has passed on since it was blocked.
    var dependent = Process.Map<Process.Set>([])
    /// The processes that have detected that they are deadlocked.
    var declared = Process.Set()
    var network: Network<16, Packet<Process, Message>>

    func isBlocked(_ p: Process) -> Bool { !waitsFor[p].isEmpty }

    /// Whether process p indirectly waits for itself. Only the properties use this, because no process knows the whole
    /// graph.
    func isDeadlocked(_ p: Process) -> Bool {
      var awaited = Process.Set()
      for _ in Process.all {
        awaited = Process.Set { q in pending[q].contains { r in r == p || awaited.contains(r) } }
      }
      return awaited.contains(p)
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  /// Process p receives a probe.
  func chase(_ s: inout State, _ initiator: Process, from: Process, to p: Process) {
    if !s.isBlocked(p) || checksEdges && !s.pending[p].contains(from) { return }
    if p == initiator {
      s.declared.insert(p)
    } else if !s.dependent[p].contains(initiator) {
      s.dependent[p].insert(initiator)
      for q in s.waitsFor[p] { s.network.send(.probe(initiator: initiator), from: p, to: q) }
    }
  }

  var actions: Actions<State> {
    Action("Request", for: Process.self, Process.Set.self) { s, p, others in
      !s.isBlocked(p) && !others.isEmpty && !others.contains(p) && others.count <= maxRequests
    } then: { s, p, others in
      s.waitsFor[p] = others
      for q in others { s.network.send(.request, from: p, to: q) }
    }
    On("ReceiveRequest", \.network, .request, fairness: .weak.each) { s, m in
      s.pending[m.to].insert(m.from)
      chase(&s, m.from, from: m.from, to: m.to)
    }
    Action("Reply", for: Process.self, Process.self) { s, p, q in
      !s.isBlocked(p) && s.pending[p].contains(q)
    } then: { s, p, q in
      s.pending[p].remove(q)
      s.network.send(.reply, from: p, to: q)
    }
    On("ReceiveReply", \.network, .reply, fairness: .weak.each) { s, m in
      s.waitsFor[m.to].remove(m.from)
      if !s.isBlocked(m.to) { s.dependent[m.to] = [] }
    }
    On("ReceiveProbe", \.network, Message.probe, fairness: .weak.each) { s, m, initiator in
      chase(&s, initiator, from: m.from, to: m.to)
    }
  }

  func mayStop(_ s: State) -> Bool { !s.declared.isEmpty }

  var properties: Properties<State> {
    Always("no phantom deadlocks") { s in s.declared.allSatisfy { p in s.isDeadlocked(p) } }
    // `isDeadlocked` follows these edges, so each has to be a real wait.
    Always("whoever has a pending request waits for the reply") { s in
      Process.all.allSatisfy { q in s.pending[q].allSatisfy { p in s.waitsFor[p].contains(q) } }
    }
    LeadsTo("a deadlock is detected") { s in
      Process.all.contains { p in s.isDeadlocked(p) }
    } then: { s in
      !s.declared.isEmpty
    }
    // A probe that has entered a cycle without its initiator must not go round forever.
    LeadsTo("probes come to an end") { s in
      Process.all.allSatisfy { p in s.isBlocked(p) }
    } then: { s in
      s.network.isEmpty || Process.all.contains { p in !s.isBlocked(p) }
    }
    Sometimes("all are deadlocked") { s in
      Process.all.allSatisfy { p in s.isDeadlocked(p) && !s.waitsFor[p].contains(p) }
    }
  }

  static var models: Models {
    Model("edge chasing", ChandyMisraHaas<3>())
    Model("each waits for one other", ChandyMisraHaas<3>(maxRequests: 1))

    // Process 1 waits for 2, and 2 for 0. The edge from 0 to 1 would close a cycle, but process 1 has already replied.
    Model("probes along edges that are gone", ChandyMisraHaas<3>(checksEdges: false, maxRequests: 1))
      .expects(.violates("no phantom deadlocks"))
    // A probe outlives the wait that it came from.
    Model("probes that are overtaken", ChandyMisraHaas<3>(transport: .unordered, maxRequests: 1))
      .expects(.violates("no phantom deadlocks"))
  }
}

/// Naive deadlock detection: a coordinator asks each process which process it is waiting for, and looks for a cycle in
/// the answers.
///
/// The answers are collected at different times, so the reported edges may never have existed simultaneously. This is
/// harmless under two-phase locking, where a process never waits again after releasing a lock. Every edge of a cycle
/// therefore still exists when the last edge is reported.
///
/// This argument fails if transactions can abort. In the model, a process waits for only one other process at a time.
struct CentralDeadlockDetector<let processes: Int>: Specification {
  /// Whether all processes answer at the same moment.
  var collectsAtOnce = false
  /// Whether a process that has released another one never waits again.
  var locksInTwoPhases = false

  typealias Process = ID<Participants, processes>
  typealias Graph = Process.Map<Process?>

  struct State: Variables {
    var waitsFor = Graph(nil)
    var hasReleased = Process.Set()
    /// The waits-for graph that the coordinator has assembled from the answers.
    var collected = Graph(nil)
  }

  func isOnCycle(_ p: Process, _ graph: Graph) -> Bool {
    var next = graph[p]
    for _ in Process.all where next != p { next = next.flatMap { q in graph[q] } }
    return next == p
  }

  var actions: Actions<State> {
    Action("Wait", for: Process.self, Process.self) { s, p, q in
      p != q && s.waitsFor[p] == nil && !(locksInTwoPhases && s.hasReleased.contains(p))
    } then: { s, p, q in
      s.waitsFor[p] = q
    }
    Action("Release", for: Process.self, Process.self) { s, p, q in
      s.waitsFor[p] == nil && s.waitsFor[q] == p
    } then: { s, p, q in
      s.hasReleased.insert(p)
      s.waitsFor[q] = nil
    }
    // A waiting process gives up, releases all others, and begins again.
    Action("Abort", for: Process.self, fault: FaultKind("abort")) { s, p in
      s.waitsFor[p] != nil
    } then: { s, p in
      s.waitsFor[p] = nil
      for q in Process.all where s.waitsFor[q] == p { s.waitsFor[q] = nil }
      s.hasReleased.remove(p)
    }
    Action("Collect", for: Process.self) { s, p in
      if collectsAtOnce { s.collected = s.waitsFor } else { s.collected[p] = s.waitsFor[p] }
    }
  }

  var properties: Properties<State> {
    Always("no phantom deadlocks") { s in
      Process.all.allSatisfy { p in !isOnCycle(p, s.collected) || isOnCycle(p, s.waitsFor) }
    }
    Sometimes("a deadlock is detected") { s in
      Process.all.contains { p in isOnCycle(p, s.collected) && s.collected[p] != p }
    }
    Sometimes("the coordinator knows of a wait that is over") { s in
      Process.all.contains { p in s.collected[p] != nil && s.waitsFor[p] == nil }
    }
  }

  /// The processes can block each other, and the detector then keeps collecting the same edges.
  func mayStop(_ s: State) -> Bool { true }

  static var models: Models {
    Model("graphs from different times", CentralDeadlockDetector<3>()).faults(.none)
      .expects(.violates("no phantom deadlocks"))
    Model("two-phase locking", CentralDeadlockDetector<3>(locksInTwoPhases: true)).faults(.none)
    Model("two-phase locking, with an abort", CentralDeadlockDetector<3>(locksInTwoPhases: true)).faults(.atMost(1))
      .expects(.violates("no phantom deadlocks"))
    Model("all answer at once", CentralDeadlockDetector<3>(collectsAtOnce: true)).faults(.none)
  }
}
