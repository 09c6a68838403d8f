import DistCheck

/// Two-phase commit: a transaction manager commits only when every node has said that it is prepared.
///
/// Lamport's `TwoPhase`, a benchmark of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and Tripakis 2022).
/// The nodes are the resource managers. A message that was sent can be received any number of times.
struct TwoPhaseCommit<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  enum Phase: Enumeration { case working, prepared, committed, aborted }
  enum Manager: Enumeration { case undecided, committed, aborted }

  /// Whether the transaction manager waits for all nodes before it commits.
  var waitsForAll = true

  struct State: BitwiseCopyable {
    var phase = Node.Map<Phase>(.working)
    var manager = Manager.undecided
    /// The nodes from which the manager has heard that they are prepared.
    var heardPrepared = Node.Set()
    var sentPrepared = Node.Set()
    var sentCommit = false
    var sentAbort = false
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Prepare", for: Node.self) { s, n in
      s.phase[n] == .working
    } then: { s, n in
      s.phase[n] = .prepared
      s.sentPrepared.insert(n)
    }
    Action("Refuse", for: Node.self) { s, n in
      s.phase[n] == .working
    } then: { s, n in
      s.phase[n] = .aborted
    }
    Action("ReceivePrepared", for: Node.self) { s, n in
      s.manager == .undecided && s.sentPrepared.contains(n)
    } then: { s, n in
      s.heardPrepared.insert(n)
    }
    Action("Commit") { s in
      s.manager == .undecided && (s.heardPrepared == .all || !waitsForAll)
    } then: { s in
      s.manager = .committed
      s.sentCommit = true
    }
    Action("Abort") { s in
      s.manager == .undecided
    } then: { s in
      s.manager = .aborted
      s.sentAbort = true
    }
    Action("ReceiveCommit", for: Node.self) { s, _ in
      s.sentCommit
    } then: { s, n in
      s.phase[n] = .committed
    }
    Action("ReceiveAbort", for: Node.self) { s, _ in
      s.sentAbort
    } then: { s, n in
      s.phase[n] = .aborted
    }
  }

  var properties: Properties<State> {
    Always("consistent") { s in !(s.phase.contains(.committed) && s.phase.contains(.aborted)) }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", TwoPhaseCommit<3>()).expects(.holds)
    Model("broken", TwoPhaseCommit<3>(waitsForAll: false)).expects(.violates("consistent"))
  }
}
