extension DirectedGraph {
  /// The indices of the edges of a short cycle; nil if the graph is acyclic.
  ///
  /// This runs a breadth-first search from each node that may be on a cycle, in ascending order, and returns the first
  /// of the shortest cycles found. Running all the searches takes quadratic time, so it stops early when it finds a
  /// cycle of one or two edges, or when `isEnough` returns true.
  ///
  /// - Parameters:
  ///   - prunes: Whether a search ends at the length of the best cycle so far. This changes the result only through the
  ///     number of reached nodes that `isEnough` sees.
  ///   - isEnough: Called after each search once a cycle is known, with the number of searches so far and the total
  ///     number of nodes that they reached.
  @inlinable
  package func shortCycle(prunes: Bool, isEnough: (_ searches: Int, _ reached: Int) -> Bool) -> [Int]? {
    let acyclic = topologicalOrder()
    if acyclic.count == nodeCount { return nil }
    var isCandidate = [Bool](repeating: true, count: nodeCount)
    for node in acyclic { isCandidate[Int(node)] = false }

    var search = ShortestPathSearch(in: self)
    var best: [Int]?
    var searches = 0
    var reached = 0
    for node in 0..<nodeCount where isCandidate[node] {
      let limit = best?.count ?? .max
      let cycle = search.path(from: [Int32(node)], to: { $0 == node }, shorterThan: prunes ? limit : .max)
      if let cycle, cycle.count < limit { best = cycle }
      searches += 1
      reached += search.reachedCount
      if let best, best.count <= 2 || isEnough(searches, reached) { break }
    }
    return best
  }
}
