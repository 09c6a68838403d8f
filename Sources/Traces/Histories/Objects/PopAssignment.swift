/// Assigns the pops with an unknown outcome to the *orphans*, which are the values that no pop returned. The pops are
/// numbered in the order in which they begin.
///
/// Each value has a *limit* k, meaning that one of the first k pops must remove it. By Hall's theorem, every value can
/// be assigned a pop if, for each k, at most k values have a limit of k or less. If a constraint has several
/// alternatives, a search with conflict-directed backjumping picks one (Prosser 1993).
struct PopAssignment {
  /// A constraint with several alternatives. It is satisfied if, for at least one entry, the value `orphan` is removed
  /// by one of the first `limit` pops.
  typealias Demand = [(orphan: Int, limit: Int)]

  /// For each value, a limit k that requires one of the first k pops to remove it. The limit is `slack.count` if the
  /// value need not be popped.
  private var limits: [Int]
  /// For each k, how many of the first k pops are not yet reserved for a value.
  private var slack: [Int]
  private var demands: [Demand] = []
  /// The backtracking stack, with one entry per satisfied constraint: the number of alternatives tried, the change to
  /// undo, and the earlier choices that caused conflicts.
  private var choices: [(tried: Int, change: (orphan: Int, range: Range<Int>)?, culprits: Set<Int>)] = []
  private var workLeft = 2_000_000_000

  init(pops: Int, limits: [Int?]) {
    self.limits = limits.map { $0 ?? pops + 1 }
    slack = [0] + Array(repeating: 1, count: pops)
    for case let limit? in limits { slack[limit] -= 1 }
    for k in slack.indices.dropFirst() { slack[k] += slack[k - 1] }
  }

  /// The pop that is assigned to each value. Values that must be removed sooner get earlier pops.
  var pops: [Int?] {
    var pops = [Int?](repeating: nil, count: limits.count)
    for (pop, orphan) in limits.indices.sorted(by: { limits[$0] < limits[$1] }).prefix(slack.count - 1).enumerated() {
      pops[orphan] = pop
    }
    return pops
  }

  /// Adds constraints, and returns whether all constraints so far can be satisfied. Returns nil if the search takes too
  /// long.
  mutating func meet(_ more: [Demand]) -> Bool? {
    undo(from: 0)
    for demand in more {
      if demand.count == 1 { lower(demand[0].orphan, to: demand[0].limit) } else { demands.append(demand) }
    }
    guard slack.allSatisfy({ $0 >= 0 }) else { return false }
    demands = demands.map { $0.sorted { limits[$0.orphan] - $0.limit < limits[$1.orphan] - $1.limit } }
      .sorted { $0.map(\.limit).max() ?? 0 < $1.map(\.limit).max() ?? 0 }

    var tried = 0
    var culprits: Set<Int> = []
    while choices.count < demands.count {
      workLeft -= 100 + slack.count + choices.count
      guard workLeft > 0 else { return nil }
      let demand = demands[choices.count]
      if demand.contains(where: { limits[$0.orphan] <= $0.limit }) {
        choices.append((0, nil, []))
      } else if tried < demand.count {
        let (orphan, limit) = demand[tried]
        tried += 1
        if let full = slack[limit..<limits[orphan]].firstIndex(of: 0) {
          culprits.formUnion(choices.indices.filter { choices[$0].change?.range.contains(full) == true })
          continue
        }
        choices.append((tried, (orphan, limit..<limits[orphan]), culprits))
        lower(orphan, to: limit)
        tried = 0
        culprits = []
      } else {
        guard let last = culprits.max() else { return false }
        tried = choices[last].tried
        culprits = choices[last].culprits.union(culprits).subtracting([last])
        undo(from: last)
      }
    }
    return true
  }

  private mutating func lower(_ orphan: Int, to limit: Int) {
    guard limit < limits[orphan] else { return }
    for k in limit..<limits[orphan] { slack[k] -= 1 }
    limits[orphan] = limit
  }

  private mutating func undo(from first: Int) {
    while choices.count > first {
      guard let (orphan, range) = choices.removeLast().change else { continue }
      for k in range { slack[k] += 1 }
      limits[orphan] = range.upperBound
    }
  }
}
