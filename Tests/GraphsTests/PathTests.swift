import DistCheckGraphs
import TestSupport
import Testing

/// Checks reachability, shortest paths and cycles against all-pairs distances and a list of all paths.
@Suite(.timed) struct PathTests {
  @Test func reachabilityAgreesWithTheTransitiveClosure() {
    for seed in RandomGraph.seeds {
      var graph = RandomGraph(seed: seed)
      let isSource = graph.flags(graph.count, chance: 0.3)
      let isAllowed = graph.flags(graph.edges.count, chance: 0.8)
      let distances = graph.distances { isAllowed[$0] ? 1 : nil }
      let sources = isSource.indices.filter { isSource[$0] }
      let expected = isSource.indices.map { node in sources.contains { $0 == node || distances[$0][node] != nil } }
      let found = graph.rows.reachable(from: isSource) { isAllowed[$0] }
      #expect(found == expected, "seed \(seed)")
    }
  }

  /// Reports show the path, so it matters which of several shortest ones is found.
  @Test func eachSearchFindsTheFirstOfTheShortestPaths() {
    for seed in RandomGraph.seeds {
      var graph = RandomGraph(seed: seed)
      var search = ShortestPathSearch(in: graph.rows)
      for round in 0..<4 {
        let sources = (0...round % 3).map { _ in Int.random(in: 0..<graph.count, using: &graph.random) }
        let isGoal = graph.flags(graph.count, chance: 0.25)
        let isAllowed = graph.flags(graph.edges.count, chance: 0.9)
        let limit = round == 1 ? seed % 5 : Int.max
        var expected = graph.firstPath(from: sources, to: { isGoal[$0] }, along: { isAllowed[$0] })
        if let length = expected?.count, length >= limit { expected = nil }
        let found = search.path(
          from: sources.map { Int32($0) }, to: { isGoal[$0] }, shorterThan: limit,
          along: { node, edge in isAllowed[edge] && graph.edges[edge].source == node })
        #expect(found == expected, "seed \(seed), round \(round)")
      }
    }
  }

  @Test func aSearchWithoutAGoalCountsAllReachableNodes() {
    for seed in RandomGraph.seeds {
      let graph = RandomGraph(seed: seed)
      let distances = graph.distances()[0]
      var search = ShortestPathSearch(in: graph.rows)
      let path = search.path(from: [0], to: { _ in false })
      let expected = distances.indices.count { $0 == 0 || distances[$0] != nil }
      #expect(path == nil, "seed \(seed)")
      #expect(search.reachedCount == expected, "seed \(seed)")
    }
  }

  @Test(arguments: [false, true])
  func theShortCycleIsTheFirstOfTheShortest(prunes: Bool) {
    for seed in RandomGraph.seeds {
      let graph = RandomGraph(seed: seed)
      let cycles = (0..<graph.count).compactMap { node in graph.firstPath(from: [node], to: { $0 == node }) }
      // The search stops at the first cycle with at most two edges.
      let least = max(2, cycles.map(\.count).min() ?? 0)
      let expected = cycles.first { $0.count <= least }
      let patient = graph.rows.shortCycle(prunes: prunes) { _, _ in false }
      let hasty = graph.rows.shortCycle(prunes: prunes) { _, _ in true }
      #expect(patient == expected, "seed \(seed)")
      #expect(hasty == cycles.first, "seed \(seed)")
    }
  }

  /// On a ring of five nodes, each search reaches all five.
  @Test func theBudgetSeesTheSearchesAndTheReachedNodes() {
    let ring = CompressedRows<Int32, Int32>([[1], [2], [3], [4], [0]]) { (node: Int32) in node }
    var seen: [[Int]] = []
    let cycle = ring.shortCycle(prunes: false) { searches, reached in
      seen.append([searches, reached])
      return searches == 3
    }
    #expect(cycle == [0, 1, 2, 3, 4])
    #expect(seen == [[1, 5], [2, 10], [3, 15]])
  }

  @Test func theWeightedDistanceAgreesWithAllPairsDistances() {
    for seed in RandomGraph.seeds {
      var graph = RandomGraph(seed: seed)
      let weights = (0..<graph.edges.count).map { _ in Int.random(in: 0...3, using: &graph.random) }
      let sources = (0...seed % 2).map { _ in Int.random(in: 0..<graph.count, using: &graph.random) }
      let isGoal = graph.flags(graph.count, chance: 0.25)
      let distances = graph.distances { weights[$0] }
      var candidates: [Int] = []
      for source in sources {
        for goal in 0..<graph.count where isGoal[goal] {
          if let distance = source == goal ? 0 : distances[source][goal] { candidates.append(distance) }
        }
      }
      let found = graph.rows.distance(from: sources, to: { isGoal[$0] }, weights: weights)
      #expect(found == candidates.min(), "seed \(seed)")
    }
  }
}
