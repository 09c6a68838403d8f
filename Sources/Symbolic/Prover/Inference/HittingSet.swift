/// A set of distinct bit rows, stored contiguously.
struct Rows {
  let width: Int
  private(set) var words: [UInt64] = []
  private var known: Set<[UInt64]> = []

  init(width: Int) { self.width = width }

  func contains(_ row: [UInt64]) -> Bool { known.contains(row) }

  mutating func insert(_ row: [UInt64]) {
    if known.insert(row).inserted { words += row }
  }
}

/// Finds a small set of bit positions such that every row differs from a target row in at least one of them.
///
/// The algorithm first solves the problem for a few rows. Among the rows that this solution does not distinguish from
/// the target, it then adds the one most similar to the target, and solves the problem again. (An implicit hitting set:
/// Moreno-Centeno and Karp, 2013.)
final class HittingSet {
  let target: [UInt64]
  private let rows: Rows
  private let costs: [Int]
  /// A mask of the bit positions that cost 1 to choose. All other positions cost 2.
  private let cheap: [UInt64]
  /// The positions that may be chosen.
  private let all: [UInt64]
  /// For each row that has been added, the bits in which it differs from the target.
  private var differences: [UInt64] = []
  private var steps = 0

  init(target: [UInt64], rows: Rows, costs: [Int], excluded: [Int] = []) {
    self.target = target
    self.rows = rows
    self.costs = costs
    var cheap = [UInt64](repeating: 0, count: rows.width)
    for (position, cost) in costs.enumerated() where cost == 1 { cheap[position >> 6] |= 1 << UInt64(position & 63) }
    self.cheap = cheap
    var all = [UInt64](repeating: .max, count: rows.width)
    for position in excluded { all[position >> 6] ^= 1 << UInt64(position & 63) }
    self.all = all
  }

  /// Finds positions whose total cost is at most `cost`. Returns nil if there are none, or if the search is stopped.
  func solve(cost: Int, without excluded: [Int] = [], isStopped: () -> Bool) -> [Int]? {
    let all = excluded.reduce(into: all) { $0[$1 >> 6] &= ~(1 << UInt64($1 & 63)) }
    while let chosen = search(Array(stride(from: 0, to: differences.count, by: rows.width)), all, cost, isStopped) {
      guard let start = nearestRow(missedBy: chosen) else { return chosen }
      differences += (0..<rows.width).map { rows.words[start + $0] ^ target[$0] }
    }
    return nil
  }

  private func nearestRow(missedBy positions: [Int]) -> Int? {
    var best: (start: Int, distance: Int)?
    let words = rows.words
    let target = target
    let width = rows.width
    for start in stride(from: 0, to: words.count, by: width) {
      if positions.contains(where: { (words[start + $0 >> 6] ^ target[$0 >> 6]) &>> UInt64($0) & 1 == 1 }) { continue }
      var distance = 0
      for word in 0..<width { distance += ((words[start + word] ^ target[word]) & all[word]).nonzeroBitCount }
      if distance < best?.distance ?? .max { best = (start, distance) }
    }
    return best?.start
  }

  /// Branches on the row with the fewest positions left.
  ///
  /// - Parameter open: The start offsets in `differences` of the rows that no position has hit yet.
  private func search(_ open: [Int], _ allowed: [UInt64], _ budget: Int, _ isStopped: () -> Bool) -> [Int]? {
    if open.isEmpty { return [] }
    steps += 1
    if budget == 0 || steps.isMultiple(of: 1024) && isStopped() {
      // Undo the increment, so that the other branches also check whether to stop.
      if budget > 0 { steps -= 1 }
      return nil
    }

    let differences = differences
    let width = rows.width
    // First try to hit all the remaining rows with a single position.
    for word in 0..<width {
      var common = allowed[word] & (budget == 1 ? cheap[word] : .max)
      for start in open where common != 0 { common &= differences[start + word] }
      if common != 0 { return [word << 6 + common.trailingZeroBitCount] }
    }
    if budget == 1 { return nil }

    var allowed = budget == 2 ? zip(allowed, cheap).map { $0 & $1 } : allowed
    var best = (start: 0, count: Int.max)
    for start in open {
      var count = 0
      for word in 0..<width { count += (differences[start + word] & allowed[word]).nonzeroBitCount }
      if count < best.count { best = (start, count) }
    }

    for word in 0..<width {
      var candidates = differences[best.start + word] & allowed[word]
      while candidates != 0 {
        let bit = candidates & (0 &- candidates)
        let position = word << 6 + bit.trailingZeroBitCount
        candidates ^= bit
        // Later branches do not use this position, since this branch covers those solutions.
        allowed[word] ^= bit
        let rest = open.filter { differences[$0 + word] & bit == 0 }
        if let found = search(rest, allowed, budget - costs[position], isStopped) { return found + [position] }
      }
    }
    return nil
  }
}
