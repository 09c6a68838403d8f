extension DirectedGraph {
  /// For each node, whether it is reachable from a source. Sources count as reachable.
  ///
  /// - Parameters:
  ///   - sources: For each node, whether it is a source.
  ///   - isAllowed: Whether paths may use the edge with this index.
  /// - Complexity: O(nodes + edges).
  @inlinable
  package func reachable(from sources: [Bool], along isAllowed: (Int) -> Bool = { _ in true }) -> [Bool] {
    var isReached = sources
    var stack: [Int32] = []
    for node in 0..<nodeCount where sources[node] { stack.append(Int32(node)) }
    while let node = stack.popLast() {
      for edge in edgeIndices(from: Int(node)) where isAllowed(edge) {
        let target = target(ofEdge: edge)
        if isReached[target] { continue }
        isReached[target] = true
        stack.append(Int32(target))
      }
    }
    return isReached
  }
}
