import DistCheckGraphs
import TestSupport
import Testing

@Suite(.timed) struct CompressedRowsTests {
  @Test func groupingKeepsTheOrderWithinEachRow() {
    for seed in 0..<100 {
      var random = SplitMix64(seed: seed)
      let rowCount = Int.random(in: 1...6, using: &random)
      let keys = (0..<seed % 20).map { _ in Int.random(in: 0..<rowCount, using: &random) }
      var asked: [Int] = []
      let rows = CompressedRows<Int32, String>(rowCount: rowCount, count: keys.count, row: { keys[$0] }) { index in
        asked.append(index)
        return "\(index)"
      }
      let expected: [[String]] = (0..<rowCount).map { row in keys.indices.filter { keys[$0] == row }.map { "\($0)" } }
      let found: [[String]] = (0..<rows.rowCount).map { Array(rows[$0]) }
      #expect(found == expected, "seed \(seed)")
      #expect(asked == Array(keys.indices), "seed \(seed)")
      let converted = CompressedRows<Int32, String>(expected) { $0 }
      #expect(converted.offsets == rows.offsets, "seed \(seed)")
      #expect(converted.elements == rows.elements, "seed \(seed)")
    }
  }

  @Test func aGraphMayHaveNoNodes() {
    let graph = CompressedRows<Int, Int32>(rowCount: 0, count: 0, row: { $0 }, element: { Int32($0) })
    let components = graph.stronglyConnectedComponents()
    let cycle = graph.shortCycle(prunes: true) { _, _ in false }
    #expect(graph.nodeCount == 0)
    #expect(components.count == 0)
    #expect(graph.topologicalOrder().isEmpty)
    #expect(cycle == nil)
  }
}
