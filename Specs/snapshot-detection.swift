import DistCheck

/// Detecting termination and deadlock. An observer that polls the processes one at a time may report a deadlock that
/// never existed. A consistent snapshot prevents this.
///
/// Chandy and Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems", 1985. Termination and
/// deadlock are stable properties: once true, they remain true. The recorded state lies between the states at the start
/// and the end of the snapshot. Any stable property that holds at the start is therefore detected, and any that is
/// detected holds at the end.
///
/// The observed processes send each other questions, and a process cannot answer while it is waiting for an answer
/// itself. A deadlock is a cycle of processes, each waiting for the next. The system has terminated when all processes
/// are idle. No messages can be in flight at that point, because the sender of a question always waits for the answer,
/// so the observer does not need the channel states.
///
/// The snapshot uses the ``LaiYang`` algorithm. A message is red if its sender had already recorded its state, and a
/// process must record its own state before receiving a red message. Without this rule, the snapshot would be no better
/// than polling.
///
/// Assumptions: messages are not lost, but can overtake each other. The state space is finite without any extra bounds.
struct SnapshotDetection<let processes: Int>: Specification {
  /// Whether a process records its state before it receives a red message. Otherwise it waits for the observer.
  var recordsBeforeRed = true
  var transport = Transport.unordered

  enum Processes {}
  typealias Process = ID<Processes, processes>
  enum Activity: Enumeration { case running, waiting, idle }
  enum Kind: Enumeration { case question, answer }

  struct Message {
    var kind: Kind
    var isRed: Bool
  }

  struct ProcessState {
    var activity = Activity.running
    /// The processes whose questions this process has not answered yet.
    var owes = Process.Set()
  }

  struct State: BitwiseCopyable {
    var now = Process.Map(ProcessState())
    var network: Network<processes, Packet<Process, Message>>
    /// The processes that have recorded their states.
    var red = Process.Set()
    var recorded = Process.Map(ProcessState())

    mutating func send(_ kind: Kind, from p: Process, to q: Process) {
      network.send(Message(kind: kind, isRed: red.contains(p)), from: p, to: q)
    }

    mutating func record(_ p: Process) {
      red.insert(p)
      recorded[p] = now[p]
    }
  }

  var initial: Initial<State> { State(network: Network(transport)) }

  var actions: Actions<State> {
    Action("Ask", for: Process.self, Process.self) { s, p, q in
      p != q && s.now[p].activity == .running
    } then: { s, p, q in
      s.now[p].activity = .waiting
      s.send(.question, from: p, to: q)
    }
    Action("Answer", for: Process.self, Process.self) { s, p, q in
      s.now[p].activity == .running && s.now[p].owes.contains(q)
    } then: { s, p, q in
      s.now[p].owes.remove(q)
      s.send(.answer, from: p, to: q)
    }
    Action("Finish", for: Process.self) { s, p in
      s.now[p].activity == .running && s.now[p].owes.isEmpty
    } then: { s, p in
      s.now[p].activity = .idle
    }
    // A question wakes an idle process. An answer wakes the one that waits for it.
    Action("Receive", receiving: \.network) { s, m in
      let p = m.to
      if m.body.isRed && !s.red.contains(p) && recordsBeforeRed { s.record(p) }
      if m.body.kind == .question { s.now[p].owes.insert(m.from) }
      if m.body.kind == .answer || s.now[p].activity == .idle { s.now[p].activity = .running }
    }
    Action("Snapshot", for: Process.self, fairness: .weak.each) { s, p in
      !s.red.contains(p)
    } then: { s, p in
      s.record(p)
    }
  }

  func hasTerminated(_ states: Process.Map<ProcessState>) -> Bool { states.allSatisfy { $0.activity == .idle } }

  /// The processes that are blocked forever, because they are part of a wait-for cycle or are waiting on one.
  func deadlocked(_ states: Process.Map<ProcessState>) -> Process.Set {
    var set = Process.Set.all
    for _ in Process.all {
      let previous = set
      set = Process.Set { p in previous.contains { q in states[q].owes.contains(p) } }
    }
    return set
  }

  var properties: Properties<State> {
    Step("termination and deadlock are stable") { before, after in
      (!hasTerminated(before.now) || hasTerminated(after.now))
        && deadlocked(before.now).isSubset(of: deadlocked(after.now))
    }
    // Soundness: whatever the snapshot detects is true, and stays true.
    Always("a termination that is found is real") { s in
      s.red != .all || !hasTerminated(s.recorded) || hasTerminated(s.now)
    }
    Always("a deadlock that is found is real") { s in
      s.red != .all || deadlocked(s.recorded).isSubset(of: deadlocked(s.now))
    }
    // Completeness: whatever is true before the snapshot begins is detected.
    LeadsTo("termination is found") { s in
      s.red.isEmpty && hasTerminated(s.now)
    } then: { s in
      s.red == .all && hasTerminated(s.recorded)
    }
    LeadsTo("a deadlock is found") { s in
      s.red.isEmpty && !deadlocked(s.now).isEmpty
    } then: { s in
      s.red == .all && !deadlocked(s.recorded).isEmpty
    }
    // The observed system has no other way to get stuck.
    AlwaysPossible("the processes terminate or deadlock") { s in hasTerminated(s.now) || !deadlocked(s.now).isEmpty }
    Sometimes("the observer finds termination") { s in s.red == .all && hasTerminated(s.recorded) }
    Sometimes("the observer finds two that wait for each other") { s in
      s.red == .all && s.recorded[0].owes.contains(1) && s.recorded[1].owes.contains(0)
    }
  }

  /// The observed system may terminate or deadlock, but it must not stop before the snapshot is complete.
  func mayStop(_ s: State) -> Bool { s.red == .all }

  static var models: Models {
    Model("two processes", SnapshotDetection<2>()).expects(.holds, distinctStates: 457, generatedStates: 955, depth: 15)
    Model("three processes", SnapshotDetection<3>())
      .expects(.holds, distinctStates: 68_102, generatedStates: 221_293, depth: 22)
    // FIFO delivery does not help: a process can be idle when it is polled, and be woken afterwards.
    Model("false termination in a poll", SnapshotDetection<2>(recordsBeforeRed: false, transport: .fifo))
      .expects(.violates("a termination that is found is real"))
    // Two waits at different times look like a cycle.
    Model("false deadlock in a poll", SnapshotDetection<2>(recordsBeforeRed: false, transport: .fifo))
      .expects(.violates("a deadlock that is found is real"))
  }
}
