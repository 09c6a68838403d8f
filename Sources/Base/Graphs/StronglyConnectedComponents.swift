extension DirectedGraph {
  /// The strongly connected components, numbered in reverse topological order: no edge leads to a higher number.
  ///
  /// Tarjan, "Depth-first search and linear graph algorithms", 1972.
  ///
  /// - Parameter isIncluded: Restricts the graph to some of its nodes.
  /// - Returns: The component of each node, or -1 if the node is not included; and the number of components.
  /// - Complexity: O(nodes + edges).
  @inlinable
  package func stronglyConnectedComponents(
    where isIncluded: (Int) -> Bool = { _ in true }
  ) -> (ofNode: [Int], count: Int) {
    var component = [Int](repeating: -1, count: nodeCount)
    var preorder = [Int32](repeating: -1, count: nodeCount)
    var lowLink = preorder
    var visited = Int32(0)
    var count = 0
    // The visited nodes that have no component yet.
    var stack: [Int32] = []
    var path: [(node: Int, nextEdge: Int)] = []

    for root in 0..<nodeCount where preorder[root] < 0 && isIncluded(root) {
      path.append((root, edgeIndices(from: root).lowerBound))
      while let (node, edge) = path.last {
        if preorder[node] < 0 {
          preorder[node] = visited
          lowLink[node] = visited
          visited += 1
          stack.append(Int32(node))
        }

        if edge < edgeIndices(from: node).upperBound {
          path[path.count - 1].nextEdge += 1
          let target = target(ofEdge: edge)
          guard isIncluded(target) else { continue }
          if preorder[target] < 0 {
            path.append((target, edgeIndices(from: target).lowerBound))
          } else if component[target] < 0 {
            lowLink[node] = min(lowLink[node], preorder[target])
          }
          continue
        }

        path.removeLast()
        if let parent = path.last?.node { lowLink[parent] = min(lowLink[parent], lowLink[node]) }
        guard lowLink[node] == preorder[node] else { continue }
        while component[node] < 0 { component[Int(stack.removeLast())] = count }
        count += 1
      }
    }
    return (component, count)
  }
}
