import DistCheck

/// One server lends a lock to nodes. Requests, grants and returns of the lock are messages.
///
/// The benchmark `lockserv` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and
/// Tripakis 2022). A message is received at most once.
struct LockService<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>

  /// Whether a node stops using the lock before it sends the lock back.
  var releasesBeforeUnlocking = true

  struct State: BitwiseCopyable {
    /// The nodes whose request is in flight to the server.
    var requests = Node.Set()
    /// The nodes to which a grant is in flight.
    var grants = Node.Set()
    /// The nodes that have sent the lock back, until the server receives it.
    var unlocks = Node.Set()
    var holders = Node.Set()
    var serverHasLock = true
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Request", for: Node.self) { _, _ in
      true
    } then: { s, n in
      s.requests.insert(n)
    }
    Action("ReceiveRequest", for: Node.self) { s, n in
      s.serverHasLock && s.requests.contains(n)
    } then: { s, n in
      s.requests.remove(n)
      s.serverHasLock = false
      s.grants.insert(n)
    }
    Action("ReceiveGrant", for: Node.self) { s, n in
      s.grants.contains(n)
    } then: { s, n in
      s.grants.remove(n)
      s.holders.insert(n)
    }
    Action("Unlock", for: Node.self) { s, n in
      s.holders.contains(n)
    } then: { s, n in
      if releasesBeforeUnlocking { s.holders.remove(n) }
      s.unlocks.insert(n)
    }
    Action("ReceiveUnlock", for: Node.self) { s, n in
      s.unlocks.contains(n)
    } then: { s, n in
      s.unlocks.remove(n)
      s.serverHasLock = true
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.holders.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", LockService<3>()).expects(.holds)
    Model("broken", LockService<3>(releasesBeforeUnlocking: false)).expects(.violates("mutual exclusion"))
  }
}
