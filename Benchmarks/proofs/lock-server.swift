import DistCheck

/// Clients connect to servers. Each server has a semaphore, so that it serves one client at a time.
///
/// The benchmark `lock_server` of I4 and IC3PO (Goel and Sakallah 2021), which is `lockserver` in endive (Schultz,
/// Dardik and Tripakis 2022). The nodes are the clients.
struct LockServer<let nodes: Int, let servers: Int>: Specification {
  enum Nodes {}
  enum Servers {}
  typealias Node = ID<Nodes, nodes>
  typealias Server = ID<Servers, servers>

  /// Whether a client takes the semaphore when it connects.
  var takesSemaphore = true

  struct State: BitwiseCopyable {
    /// The servers whose semaphore nobody has taken.
    var free = Server.Set.all
    /// The servers to which each client is connected.
    var links = Node.Map<Server.Set>([])
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("Connect", for: Node.self, Server.self) { s, _, server in
      s.free.contains(server)
    } then: { s, n, server in
      s.links[n].insert(server)
      if takesSemaphore { s.free.remove(server) }
    }
    Action("Disconnect", for: Node.self, Server.self) { s, n, server in
      s.links[n].contains(server)
    } then: { s, n, server in
      s.links[n].remove(server)
      s.free.insert(server)
    }
  }

  var properties: Properties<State> {
    Always("one client a server") { s in
      Node.all.allSatisfy { n in Node.all.allSatisfy { m in n == m || s.links[n].isDisjoint(with: s.links[m]) } }
    }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable {
    Node.self
    Server.self
  }

  static var models: Models {
    Model("three", LockServer<3, 2>()).expects(.holds)
    Model("broken", LockServer<3, 2>(takesSemaphore: false)).expects(.violates("one client a server"))
  }
}
