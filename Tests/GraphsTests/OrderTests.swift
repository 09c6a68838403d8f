import DistCheckGraphs
import TestSupport
import Testing

/// Checks strongly connected components and topological orders against the transitive closure.
@Suite(.timed) struct OrderTests {
  @Test func nodesShareAComponentIfEachReachesTheOther() {
    for seed in RandomGraph.seeds {
      var graph = RandomGraph(seed: seed)
      let isIncluded = graph.flags(graph.count, chance: seed % 2 == 0 ? 1 : 0.8)
      let isKept = graph.edges.map { isIncluded[$0.source] && isIncluded[$0.target] }
      let distances = graph.distances { isKept[$0] ? 1 : nil }
      let (component, count) = graph.rows.stronglyConnectedComponents { isIncluded[$0] }
      let nodes = (0..<graph.count).filter { isIncluded[$0] }
      let hasComponent = component.map { $0 != -1 }
      let numbers = Set(nodes.map { component[$0] })
      #expect(hasComponent == isIncluded, "seed \(seed)")
      #expect(numbers == Set(0..<count), "seed \(seed)")
      for node in nodes {
        let mutual = nodes.filter { $0 == node || distances[node][$0] != nil && distances[$0][node] != nil }
        let members = nodes.filter { component[$0] == component[node] }
        let higher = nodes.filter { distances[node][$0] != nil && component[$0] > component[node] }
        #expect(members == mutual, "seed \(seed)")
        #expect(higher.isEmpty, "seed \(seed)")
      }
    }
  }

  @Test func theTopologicalOrderHasAllNodesThatNoCycleLeadsTo() {
    for seed in RandomGraph.seeds {
      let graph = RandomGraph(seed: seed)
      let distances = graph.distances()
      let cyclic = (0..<graph.count).filter { distances[$0][$0] != nil }
      let expected = (0..<graph.count).filter { node in cyclic.allSatisfy { distances[$0][node] == nil } }
      let order = graph.rows.topologicalOrder().map { Int($0) }
      let leadForward = graph.edges.allSatisfy { edge in
        guard let end = order.firstIndex(of: edge.target) else { return true }
        return order[..<end].contains(edge.source)
      }
      #expect(order.sorted() == expected, "seed \(seed)")
      #expect(leadForward, "seed \(seed)")
    }
  }

  @Test func thePostorderIsThatOfARecursiveSearch() {
    for seed in RandomGraph.seeds {
      var graph = RandomGraph(seed: seed)
      let roots = Array((0..<graph.count).shuffled(using: &graph.random).dropFirst(seed % 4))
      let edges = graph.edges
      let distances = graph.distances()
      let meetsCycle = (0..<graph.count).contains { node in
        distances[node][node] != nil && roots.contains { distances[$0][node] != nil }
      }
      var finished: [Int32] = []
      func visit(_ node: Int) {
        if finished.contains(Int32(node)) { return }
        for edge in edges where edge.source == node { visit(edge.target) }
        finished.append(Int32(node))
      }
      if !meetsCycle { for root in roots { visit(root) } }
      let expected: [Int32]? = meetsCycle ? nil : finished
      let found = graph.rows.postorder(from: roots.map { Int32($0) })
      #expect(found == expected, "seed \(seed)")
    }
  }

  /// A recursive search would overflow the stack of a test's thread.
  @Test func aDeepGraphNeedsNoDeepStack() {
    let count = 100_000
    let ring = Ring(nodeCount: count)
    let components = ring.stronglyConnectedComponents()
    let order = ring.postorder(from: [0])
    #expect(components.count == 1)
    #expect(order == nil)
  }

  private struct Ring: DirectedGraph {
    let nodeCount: Int
    func edgeIndices(from node: Int) -> Range<Int> { node..<node + 1 }
    func target(ofEdge index: Int) -> Int { (index + 1) % nodeCount }
  }
}
