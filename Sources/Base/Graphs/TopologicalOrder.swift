extension DirectedGraph {
  /// The nodes in an order in which every edge leads forward. Nodes on a cycle, and nodes that a cycle leads to, are
  /// left out.
  ///
  /// Kahn, "Topological sorting of large networks", 1962.
  ///
  /// - Complexity: O(nodes + edges).
  @inlinable
  package func topologicalOrder() -> [Int32] {
    var inDegrees = [Int32](repeating: 0, count: nodeCount)
    for node in 0..<nodeCount {
      for edge in edgeIndices(from: node) { inDegrees[target(ofEdge: edge)] += 1 }
    }

    var order: [Int32] = []
    order.reserveCapacity(nodeCount)
    for node in 0..<nodeCount where inDegrees[node] == 0 { order.append(Int32(node)) }

    var head = 0
    while head < order.count {
      for edge in edgeIndices(from: Int(order[head])) {
        let target = target(ofEdge: edge)
        inDegrees[target] -= 1
        if inDegrees[target] == 0 { order.append(Int32(target)) }
      }
      head += 1
    }
    return order
  }

  /// The nodes that the roots lead to, in the order in which a depth-first search finishes them; nil if it meets a
  /// cycle.
  ///
  /// Every edge leads backward in this order. So on the transpose of a graph, the result is a topological order of the
  /// graph that follows the order of the roots where it can.
  ///
  /// - Complexity: O(nodes + edges).
  @inlinable
  package func postorder(from roots: [Int32]) -> [Int32]? {
    let unvisited: UInt8 = 0
    let onPath: UInt8 = 1
    let finished: UInt8 = 2
    var status = [UInt8](repeating: unvisited, count: nodeCount)
    var path: [(node: Int32, edgesDone: Int32)] = []
    var order: [Int32] = []
    order.reserveCapacity(nodeCount)

    for root in roots where status[Int(root)] == unvisited {
      status[Int(root)] = onPath
      path.append((root, 0))
      while let (node, edgesDone) = path.last {
        let edges = edgeIndices(from: Int(node))
        var edge = edges.lowerBound + Int(edgesDone)
        while edge < edges.upperBound, status[target(ofEdge: edge)] == finished { edge += 1 }
        if edge == edges.upperBound {
          status[Int(node)] = finished
          order.append(node)
          path.removeLast()
          continue
        }
        let target = target(ofEdge: edge)
        if status[target] == onPath { return nil }
        path[path.count - 1].edgesDone = Int32(edge + 1 - edges.lowerBound)
        status[target] = onPath
        path.append((Int32(target), 0))
      }
    }
    return order
  }
}
