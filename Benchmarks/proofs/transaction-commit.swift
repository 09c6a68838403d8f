import DistCheck

/// What a commit protocol has to achieve, without messages: each node sees the phases of all others.
///
/// Lamport's `TCommit`, a benchmark of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and Tripakis 2022).
/// The nodes are the resource managers.
struct TransactionCommit<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  enum Phase: Enumeration { case working, prepared, committed, aborted }

  /// Whether a node can no longer abort once another node has committed.
  var respectsCommits = true

  struct State: BitwiseCopyable {
    var phase = Node.Map<Phase>(.working)
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Prepare", for: Node.self) { s, n in
      s.phase[n] == .working
    } then: { s, n in
      s.phase[n] = .prepared
    }
    Action("Commit", for: Node.self) { s, n in
      s.phase[n] == .prepared && s.phase.allSatisfy { $0 == .prepared || $0 == .committed }
    } then: { s, n in
      s.phase[n] = .committed
    }
    Action("Abort", for: Node.self) { s, n in
      (s.phase[n] == .working || s.phase[n] == .prepared) && (!s.phase.contains(.committed) || !respectsCommits)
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
    Model("three", TransactionCommit<3>()).expects(.holds)
    Model("broken", TransactionCommit<3>(respectsCommits: false)).expects(.violates("consistent"))
  }
}
