import DistCheck

/// Switches flood packets and learn routes from them. The first packet from a source tells a switch which neighbour
/// leads back to that source. The routes to each node never form a cycle and never fork.
///
/// The benchmark `learning_switch` of mypyvy, as used by IC3PO (Goel and Sakallah 2021) and endive (Schultz, Dardik and
/// Tripakis 2022). Every node is a switch and is linked to all nodes. Even three nodes have too many states to search.
struct LearningSwitch<let nodes: Int>: Specification {
  enum Nodes {}
  typealias Node = ID<Nodes, nodes>
  /// For each node, the nodes to which it is related.
  typealias Relation = Node.Map<Node.Set>

  /// Whether a switch learns a route only if it has none and is not the source itself.
  var learnsOnce = true

  struct State: BitwiseCopyable {
    /// `route[target][n]` has the nodes on the route from n to the target, and n itself.
    var route = Node.Map(Relation { n in Node.Set(n) })
    /// `pending[source][destination][n]` has the nodes to which n has sent the packet with these addresses.
    var pending = Node.Map(Node.Map(Relation([])))
  }

  var initial: Initial<State> { State() }

  var actions: Actions<State> {
    Action("NewPacket", for: Node.self, Node.self) { _, _, _ in
      true
    } then: { s, source, destination in
      s.pending[source][destination][source].insert(source)
    }
    // As in the benchmark, this step also loses the pending packets of all sources but one.
    Action("Forward", for: Node.self, Node.self, Node.self, Node.self, Node.self) {
      s, source, destination, from, n, _ in
      s.pending[source][destination][from].contains(n)
    } then: { s, source, destination, from, n, spared in
      for other in Node.all where other != spared { s.pending[other] = Node.Map(Relation([])) }
      s.pending[source][destination][n] = .all
      if (n != source && s.route[source][n].isSubset(of: Node.Set(n))) || !learnsOnce {
        let rest = s.route[source][from]
        for m in Node.all where s.route[source][m].contains(n) { s.route[source][m].formUnion(rest) }
      }
    }
  }

  /// Whether a relation is a partial order in which the nodes above any node form a chain.
  func isForest(_ route: Relation) -> Bool {
    Node.all.allSatisfy { x in
      route[x].contains(x)
        && Node.all.allSatisfy { y in
          guard route[x].contains(y) else { return true }
          return route[y].isSubset(of: route[x]) && (x == y || !route[y].contains(x))
            && Node.all.allSatisfy { z in !route[x].contains(z) || route[y].contains(z) || route[z].contains(y) }
        }
    }
  }

  var properties: Properties<State> {
    Always("routes form trees") { s in Node.all.allSatisfy { target in isForest(s.route[target]) } }
  }

  func mayStop(_ s: State) -> Bool { true }

  var interchangeable: Interchangeable { Node.self }

  static var models: Models {
    Model("three", LearningSwitch<3>()).expects(.holds)
    Model("broken", LearningSwitch<3>(learnsOnce: false)).expects(.violates("routes form trees"))
  }
}
