import DistCheck

/// A lock without a server: the node that holds the lock sends it to any node.
///
/// The benchmark `simple-decentralized-lock` of IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and Tripakis
/// 2022). Any node can be the first holder. `distributed-lock.swift` adds epochs, and so tolerates duplicate messages.
struct DecentralizedLock<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>

  /// Whether a message is received at most once.
  var receivesOnce = true

  struct State: BitwiseCopyable {
    var holders: Node.Set
    /// For each sender, the nodes to which the lock is in flight.
    var messages = Node.Map<Node.Set>([])
  }

  var initial: Initial<State> {
    for first in Node.all { State(holders: Node.Set(first)) }
  }

  var actions: Actions<State> {
    Action("Send", for: Node.self, Node.self) { s, from, _ in
      s.holders.contains(from)
    } then: { s, from, to in
      s.holders.remove(from)
      s.messages[from].insert(to)
    }
    Action("Receive", for: Node.self, Node.self) { s, from, to in
      s.messages[from].contains(to)
    } then: { s, from, to in
      if receivesOnce { s.messages[from].remove(to) }
      s.holders.insert(to)
    }
  }

  var properties: Properties<State> {
    Always("mutual exclusion") { s in s.holders.count <= 1 }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", DecentralizedLock<3>()).expects(.holds)
    Model("broken", DecentralizedLock<3>(receivesOnce: false)).expects(.violates("mutual exclusion"))
  }
}
