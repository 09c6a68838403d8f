import DistCheckGraphs
import TestSupport

/// A small random graph with parallel edges and self-loops. Its naive algorithms share no code with the
/// module under test.
struct RandomGraph {
  static let seeds = 0..<300

  let count: Int
  /// The edges, sorted by source so that their indices match those in ``rows``.
  let edges: [(source: Int, target: Int)]
  let rows: CompressedRows<Int32, Int32>
  var random: SplitMix64

  /// A third of the graphs are acyclic, and only a third may have self-loops.
  init(seed: Int) {
    var random = SplitMix64(seed: seed)
    let count = Int.random(in: 1...8, using: &random)
    let rank = (0..<count).shuffled(using: &random)
    var successors = [[Int]](repeating: [], count: count)
    for _ in 0..<Int.random(in: 0...(2 * count + 2), using: &random) {
      let source = Int.random(in: 0..<count, using: &random)
      let target = Int.random(in: 0..<count, using: &random)
      if seed % 3 == 0 && rank[source] >= rank[target] || seed % 3 == 1 && source == target { continue }
      successors[source].append(target)
    }
    self.count = count
    self.random = random
    edges = successors.indices.flatMap { source in successors[source].map { (source: source, target: $0) } }
    rows = CompressedRows(successors) { Int32($0) }
  }

  mutating func flags(_ count: Int, chance: Double) -> [Bool] { (0..<count).map { _ in random.chance(chance) } }

  /// For each pair of nodes, the least weight of a path of at least one edge (Floyd and Warshall).
  ///
  /// - Parameter weight: The weight of the edge with this index; nil leaves the edge out.
  func distances(weight: (Int) -> Int? = { _ in 1 }) -> [[Int?]] {
    var result = [[Int?]](repeating: [Int?](repeating: nil, count: count), count: count)
    func relax(_ source: Int, _ target: Int, _ distance: Int) {
      result[source][target] = min(result[source][target] ?? .max, distance)
    }
    for (index, edge) in edges.enumerated() {
      if let weight = weight(index) { relax(edge.source, edge.target, weight) }
    }
    for middle in 0..<count {
      for source in 0..<count {
        guard let first = result[source][middle] else { continue }
        for target in 0..<count {
          if let second = result[middle][target] { relax(source, target, first + second) }
        }
      }
    }
    return result
  }

  /// The first path to a goal when all paths are listed by length, then by source, then by edge indices.
  func firstPath(from sources: [Int], to isGoal: (Int) -> Bool, along isAllowed: (Int) -> Bool = { _ in true })
    -> [Int]?
  {
    var paths: [(end: Int, edges: [Int])] = sources.map { ($0, []) }
    while !paths.isEmpty {
      var longer: [(end: Int, edges: [Int])] = []
      for path in paths {
        for (index, edge) in edges.enumerated() where edge.source == path.end && isAllowed(index) {
          if isGoal(edge.target) { return path.edges + [index] }
          // A shortest path enters no node twice.
          if path.edges.contains(where: { edges[$0].target == edge.target }) { continue }
          longer.append((edge.target, path.edges + [index]))
        }
      }
      paths = longer
    }
    return nil
  }
}
