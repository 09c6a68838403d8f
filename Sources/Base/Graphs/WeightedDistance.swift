extension DirectedGraph {
  /// The least total weight of a path from a source to a goal; nil if there is no such path. The path may be empty.
  ///
  /// Dial's variant (1969) of Dijkstra's algorithm, with one bucket of nodes for each distance.
  ///
  /// - Parameter weights: A small, non-negative weight for each edge.
  /// - Complexity: O(nodes + edges + the greatest distance reached).
  @inlinable
  package func distance(from sources: [Int], to isGoal: (Int) -> Bool, weights: [Int]) -> Int? {
    var best = [Int](repeating: .max, count: nodeCount)
    for node in sources { best[node] = 0 }
    var buckets = [sources]
    var distance = 0
    while distance < buckets.count {
      while let node = buckets[distance].popLast() {
        guard best[node] == distance else { continue }
        if isGoal(node) { return distance }
        for edge in edgeIndices(from: node) {
          let target = target(ofEdge: edge)
          let next = distance + weights[edge]
          guard next < best[target] else { continue }
          best[target] = next
          while buckets.count <= next { buckets.append([]) }
          buckets[next].append(target)
        }
      }
      distance += 1
    }
    return nil
  }
}
