import DistCheck

/// Builds a spanning tree of a graph. Each node repeatedly lowers its distance to the root, by choosing a closer
/// neighbour as its parent.
///
/// This follows Lamport's modules `SpanTree` and `SpanTreeTest`, 2019, and uses the same names. They are an abstraction
/// of a distributed algorithm in which nodes send their distances to their neighbours. We check all graphs with the
/// given number of nodes.
///
/// Assumptions: a node reads its neighbours' distances atomically. No bounds are needed, because a finite number
/// represents infinity.
struct SpanningTree<let nodes: Int, let infinity: Int>: Specification {
  typealias Node = ID<Nodes, nodes>
  /// `infinity` (`MaxCardinality` in the module) means that no path to the root is known.
  typealias Distance = Bounded<0, infinity>

  /// Whether each step brings a node closer to the root.
  var comesCloser = true

  struct State: BitwiseCopyable {
    /// The graph: the neighbours of each node.
    var nbrs: Node.Map<Node.Set>
    /// The parent of each node; the node itself where there is none.
    var mom = Node.Map<Node> { n in n }
    var dist = Node.Map<Distance> { n in n == 0 ? 0 : .max }

    /// Whether `mom` is a spanning tree of the nodes that are connected to the root.
    var postCondition: Bool {
      Node.all.allSatisfy { n in
        if n == 0 { return dist[n] == 0 && mom[n] == n }
        if dist[n] == .max { return mom[n] == n && nbrs[n].allSatisfy { m in dist[m] == .max } }
        return nbrs[n].contains(mom[n]) && dist[n] == dist[mom[n]] + 1
      }
    }
  }

  var assumptions: Assumptions {
    Assume("no path is as long as infinity") { nodes <= infinity }
  }

  /// Generates every graph. Each bit of `graph` stands for one edge, in the order 0-1, 0-2, 1-2, 0-3 and so on.
  var initial: Initial<State> {
    for graph in 0..<(1 << (nodes * (nodes - 1) / 2)) {
      State(
        nbrs: Node.Map { n in
          Node.Set { m in
            let low = min(m.index, n.index)
            let high = max(m.index, n.index)
            return low < high && graph >> (high * (high - 1) / 2 + low) & 1 == 1
          }
        })
    }
  }

  var actions: Actions<State> {
    // Node n learns of a path of length d through m. It may not be the shortest, because m's distance can be stale.
    Action("Next", for: Node.self, Node.self, Distance.self, fairness: .weak) { s, n, m, d in
      s.nbrs[n].contains(m) && s.dist[m] < d && (d < s.dist[n] || d == s.dist[n] && !comesCloser)
    } then: { s, n, m, d in
      s.dist[n] = d
      s.mom[n] = m
    }
  }

  var properties: Properties<State> {
    // This ensures that the parents never form a cycle, even before the tree is complete.
    Always("a parent is a neighbour that is closer to the root") { s in
      Node.all.allSatisfy { n in
        n == 0 || s.dist[n] == .max || s.nbrs[n].contains(s.mom[n]) && s.dist[s.mom[n]] < s.dist[n]
      }
    }
    Eventually("spanning tree") { s in s.postCondition }
    EventuallyAlways("spanning tree for ever") { s in s.postCondition }
  }

  /// The algorithm may stop only when the tree is complete.
  func mayStop(_ s: State) -> Bool { s.postCondition }

  static var models: Models {
    Model("graphs of four nodes", SpanningTree<4, 5>())
      .expects(.holds, distinctStates: 3_984, generatedStates: 21_784, depth: 4)
    Model("nobody has to listen", SpanningTree<3, 3>()).fairness(.none).expects(.violates("spanning tree"))
    // A node can change parents forever without coming closer.
    Model("no closer", SpanningTree<4, 5>(comesCloser: false)).expects(.violates("spanning tree"))
  }
}
