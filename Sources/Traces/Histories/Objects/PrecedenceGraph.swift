import DistCheckGraphs

/// A graph of which operations must come before which. A cycle shows that the operations have no order.
struct PrecedenceGraph {
  struct Edge: GraphEdge, Equatable {
    var from: Int32
    var to: Int32
    /// Why the edge is there, in an encoding that the owner of the graph chooses.
    var reason: Int32

    var targetNode: Int { Int(to) }
  }

  /// The search for a short cycle starts from at most this many nodes, unless it has found no cycle yet.
  private static let mostSearches = 200

  private let rows: CompressedRows<Int32, Edge>

  /// O(nodes + edges).
  init(count: Int, edges: [Edge]) {
    rows = CompressedRows(rowCount: count, count: edges.count, row: { Int(edges[$0].from) }, element: { edges[$0] })
  }

  func edges(from node: Int) -> ArraySlice<Edge> { rows[node] }

  /// A topological order, without the nodes that are on cycles or reachable from them.
  func topologicalOrder() -> [Int32] { rows.topologicalOrder() }

  /// A cycle, if there is one. It is a shortest one if few nodes are on cycles.
  func shortCycle() -> [Edge]? {
    rows.shortCycle(prunes: true) { searches, _ in searches >= Self.mostSearches }?.map { rows.elements[$0] }
  }

  /// A shortest path of at least one edge.
  func path(from start: Int32, to goal: Int32) -> [Edge]? {
    var search = ShortestPathSearch(in: rows)
    return search.path(from: [start], to: { $0 == Int(goal) })?.map { rows.elements[$0] }
  }
}
