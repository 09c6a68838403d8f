/// Breadth-first searches for shortest paths in one graph, which must have fewer than 2³¹ edges.
///
/// The searches share their memory, so each takes time only for the part of the graph that it visits.
@usableFromInline
package struct ShortestPathSearch<Graph: DirectedGraph> {
  @usableFromInline let graph: Graph
  /// True for the nodes in the queue, and for no others.
  @usableFromInline var isReached: [Bool]
  /// The reached nodes, each with its incoming edge and the queue index of its parent. Both are -1 for a start node.
  @usableFromInline var queue: [(node: Int32, edge: Int32, parent: Int32)] = []

  @inlinable
  package init(in graph: Graph) {
    self.graph = graph
    isReached = [Bool](repeating: false, count: graph.nodeCount)
  }

  /// How many nodes the last search reached before it found a goal or gave up, including its sources.
  @inlinable package var reachedCount: Int { queue.count }

  /// The indices of the edges of a shortest path from a source to a goal; nil if there is no such path.
  ///
  /// The path has at least one edge, so a path from a node to itself is a cycle. Among several shortest paths, the
  /// result has the earliest source, and then the lowest edge indices in lexicographic order.
  ///
  /// - Parameters:
  ///   - limit: Paths with this many edges or more are not considered.
  ///   - isAllowed: Whether the path may leave this node by this edge.
  @inlinable
  package mutating func path(
    from sources: [Int32], to isGoal: (_ node: Int) -> Bool, shorterThan limit: Int = .max,
    along isAllowed: (_ node: Int, _ edge: Int) -> Bool = { _, _ in true }
  ) -> [Int]? {
    for entry in queue { isReached[Int(entry.node)] = false }
    queue.removeAll(keepingCapacity: true)
    for source in sources where !isReached[Int(source)] {
      isReached[Int(source)] = true
      queue.append((source, -1, -1))
    }

    var head = 0
    var length = 1
    var levelEnd = queue.count
    while head < queue.count, length < limit {
      let node = Int(queue[head].node)
      for edge in graph.edgeIndices(from: node) where isAllowed(node, edge) {
        let target = graph.target(ofEdge: edge)
        if isGoal(target) { return edges(toEntry: head) + [edge] }
        if isReached[target] { continue }
        isReached[target] = true
        queue.append((Int32(target), Int32(edge), Int32(head)))
      }
      head += 1
      if head == levelEnd {
        length += 1
        levelEnd = queue.count
      }
    }
    return nil
  }

  @inlinable
  func edges(toEntry index: Int) -> [Int] {
    var edges: [Int] = []
    var entry = queue[index]
    while entry.parent >= 0 {
      edges.append(Int(entry.edge))
      entry = queue[Int(entry.parent)]
    }
    edges.reverse()
    return edges
  }
}
