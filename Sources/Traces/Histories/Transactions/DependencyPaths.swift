import DistCheckGraphs

/// Finds out which transactions depend on which, assuming that versions follow a given commit order.
///
/// Queries are answered 64 at a time, by one pass over the relevant part of the order.
struct DependencyPaths: DirectedGraph {
  /// A dependency. If it relies on the order of two versions, it names their writers, and exists only if `earlier`
  /// wrote before `later`.
  struct Edge {
    var source: Int32
    var target: Int32
    var earlier: Int32 = -1
    var later: Int32 = -1
  }

  struct Query {
    var starts: [Int32]
    var goals: [Int32]
  }

  let order: [Int32]
  let positions: [Int32]
  private let edges: [Edge]
  private let outgoing: CompressedRows<Int32, Int32>

  init(order: [Int32], positions: [Int32], edges: [Edge]) {
    self.order = order
    self.positions = positions
    self.edges = edges
    outgoing = CompressedRows(
      rowCount: order.count, count: edges.count, row: { Int(edges[$0].source) }, element: { Int32($0) })
  }

  var nodeCount: Int { order.count }
  func edgeIndices(from node: Int) -> Range<Int> { outgoing.indices(ofRow: node) }
  func target(ofEdge index: Int) -> Int { Int(edge(at: index).target) }
  private func edge(at index: Int) -> Edge { edges[Int(outgoing.elements[index])] }

  /// Answers reachability queries. Returns the index and a shortest path for each successful query, and stops after
  /// about `maxAnswers` results.
  func answers(_ queries: [Query], maxAnswers: Int, isStopped: () -> Bool) -> [(query: Int, path: [Edge])] {
    let first = queries.map { $0.starts.map { positions[Int($0)] }.min() ?? 0 }
    let numbers = queries.indices.sorted { first[$0] < first[$1] }
    var bits = [UInt64](repeating: 0, count: order.count)
    var search = ShortestPathSearch(in: self)
    var result: [(query: Int, path: [Edge])] = []

    for begin in stride(from: 0, to: numbers.count, by: 64) {
      if result.count >= maxAnswers || isStopped() { break }
      let some = numbers[begin..<min(begin + 64, numbers.count)]
      var low = Int32.max
      var high = Int32(-1)
      for (bit, number) in some.enumerated() {
        for start in queries[number].starts {
          bits[Int(start)] |= 1 << UInt64(bit)
          low = min(low, positions[Int(start)])
        }
        for goal in queries[number].goals { high = max(high, positions[Int(goal)]) }
      }

      for position in low...max(low, high) {
        let node = Int(order[Int(position)])
        if bits[node] == 0 { continue }
        for edge in edgeIndices(from: node) {
          let target = target(ofEdge: edge)
          if positions[target] <= high { bits[target] |= bits[node] }
        }
      }

      for (bit, number) in some.enumerated() {
        if let goal = queries[number].goals.first(where: { bits[Int($0)] >> UInt64(bit) & 1 == 1 }) {
          result.append((number, path(from: queries[number].starts, to: goal, &search)))
        }
      }

      for position in low...max(low, high) { bits[Int(order[Int(position)])] = 0 }
      for number in some { for start in queries[number].starts { bits[Int(start)] = 0 } }
    }
    return result
  }

  private func path(from sources: [Int32], to goal: Int32, _ search: inout ShortestPathSearch<Self>) -> [Edge] {
    if sources.contains(goal) { return [] }
    // All edges point forward in commit order, so transactions after the goal can be skipped.
    let last = positions[Int(goal)]
    let path = search.path(
      from: sources, to: { $0 == Int(goal) }, along: { _, edge in positions[target(ofEdge: edge)] <= last })
    return (path ?? []).map { edge(at: $0) }
  }
}
