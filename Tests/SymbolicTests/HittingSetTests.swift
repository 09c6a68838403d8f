import TestSupport
import Testing

@testable import DistCheckProver

@Suite(.timed) struct HittingSetTests {
  /// Compares the result with all subsets of ten bit positions, which span two words.
  @Test func findsOneWheneverThereIsOne() {
    let positions = [0, 1, 2, 30, 62, 63, 64, 65, 66, 100]
    var counts = (solved: 0, unsolved: 0)
    for seed in Scale.first(40, of: 0..<800) {
      var random = SplitMix64(seed: seed)
      let costs = (0...100).map { _ in random.chance(0.3) ? 2 : 1 }

      func words(_ bits: [Bool]) -> [UInt64] {
        var words: [UInt64] = [0, 0]
        for (position, bit) in zip(positions, bits) where bit { words[position / 64] |= 1 << UInt64(position % 64) }
        return words
      }

      let target = positions.map { _ in random.chance(0.5) }
      let others = (0..<1 + seed % 9).map { _ in target.map { $0 != random.chance(0.3) } }
      var rows = Rows(width: 2)
      for other in others { rows.insert(words(other)) }

      func hitsAll(_ indices: [Int]) -> Bool { others.allSatisfy { row in indices.contains { row[$0] != target[$0] } } }
      let cheapest = (0..<1024).map { subset in positions.indices.filter { subset >> $0 & 1 == 1 } }.filter(hitsAll)
        .map { $0.reduce(0) { $0 + costs[positions[$1]] } }.min()

      let problem = HittingSet(target: words(target), rows: rows, costs: costs)
      for budget in 1...4 {
        guard let found = problem.solve(cost: budget, isStopped: { false }) else {
          counts.unsolved += 1
          #expect(cheapest ?? .max > budget, "seed \(seed)")
          continue
        }
        counts.solved += 1
        #expect(hitsAll(found.compactMap(positions.firstIndex)), "seed \(seed)")
        #expect(found.reduce(0) { $0 + costs[$1] } <= budget, "seed \(seed)")
      }
    }

    #expect(counts.solved > 20 && counts.unsolved > 20)
  }
}
