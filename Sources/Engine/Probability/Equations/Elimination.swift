/// Solves the equations of a Markov chain by removing one state after another, and joining its predecessors to its
/// successors.
///
/// The equation of a state is `x = (constant + Σ weight · x[target]) / (exit + Σ weight)`. Nothing is subtracted, so
/// the result is accurate however stiff the chain is (Grassmann, Taksar, Heyman 1985).
///
/// By the matrix-tree theorem, each `x` is a quotient of two sums of products, with one factor from each equation. So
/// if every number in one equation has an error of k roundings, every `x` has an error of at most 2k roundings
/// (O'Cinneide 1993). `roundings` accumulates these error bounds.
struct Elimination<Number: Weight> {
  struct Equation {
    /// The equation's terms, sorted by target. Each target occurs once, and the state itself does not occur.
    var entries: [(target: Int32, weight: Number)] = []
    /// The weight of leaving the chain.
    var exit = Number.zero
    /// Two systems that differ only in their constants are solved at once.
    var constants = (Number.zero, Number.zero)
  }

  private var equations: [Equation]
  /// The predecessors of each state, which may include states that have been eliminated.
  private var predecessors: [[Int32]]
  private var predecessorCounts: [Int]
  private var isEliminated: [Bool]
  private var order: [Int32] = []
  private(set) var roundings = 0

  /// Eliminates all states but one. States with few neighbours are eliminated first, since that creates few new entries
  /// (Markowitz 1957).
  ///
  /// - Parameter last: The state to keep, or nil for any state.
  /// - Precondition: Every state leads to the last, or to an exit.
  init(_ equations: [Equation], last: Int? = nil, _ budget: inout Budget) throws(Budget.Spent) {
    self.equations = equations
    predecessors = Array(repeating: [], count: equations.count)
    for (state, equation) in equations.enumerated() {
      for entry in equation.entries { predecessors[Int(entry.target)].append(Int32(state)) }
    }
    predecessorCounts = predecessors.map(\.count)
    isEliminated = Array(repeating: false, count: equations.count)

    var queue = Heap<Int>()
    for state in equations.indices { queue.push(state, key: fill(of: state)) }
    while order.count < equations.count - 1, let (queuedFill, state) = queue.pop() {
      guard !isEliminated[state], state != last, queuedFill == fill(of: state) else { continue }
      let neighbours = predecessors[state] + self.equations[state].entries.map(\.target)
      try remove(state, &budget)
      for neighbour in neighbours where !isEliminated[Int(neighbour)] {
        queue.push(Int(neighbour), key: fill(of: Int(neighbour)))
      }
    }
    order.append(Int32(isEliminated.firstIndex(of: false)!))
  }

  /// The equation that remains. In a chain without exits, its constants are proportional to the long-run averages.
  var last: Equation { equations[Int(order.last!)] }

  /// The solutions of both systems. If there is no exit, the last state serves as the exit and has the value 0.
  mutating func solutions(_ budget: inout Budget) throws(Budget.Spent) -> [(Number, Number)] {
    var values = Array(repeating: (Number.zero, Number.zero), count: equations.count)
    if !last.exit.isZero { values[Int(order.last!)] = (last.constants.0 / last.exit, last.constants.1 / last.exit) }
    for state in order.dropLast().reversed() {
      var sums = equations[Int(state)].constants
      for (target, weight) in equations[Int(state)].entries {
        let value = values[Int(target)]
        sums = (sums.0 + weight * value.0, sums.1 + weight * value.1)
        try budget.spend(2 * sums.0.cost)
      }
      values[Int(state)] = sums
      roundings += equations[Int(state)].entries.count + 2
    }
    return values
  }

  private func fill(of state: Int) -> Int { predecessorCounts[state] * equations[state].entries.count }

  private mutating func remove(_ state: Int, _ budget: inout Budget) throws(Budget.Spent) {
    var pivot = equations[state]
    let total = pivot.exit + Self.sum(pivot.entries[...])
    try budget.spend(
      200 + 100 * (pivot.entries.count + predecessors[state].count) + 2 * pivot.entries.count * total.cost)

    for index in pivot.entries.indices {
      pivot.entries[index].weight = pivot.entries[index].weight / total
      predecessorCounts[Int(pivot.entries[index].target)] -= 1
    }
    pivot.exit = pivot.exit / total
    pivot.constants = (pivot.constants.0 / total, pivot.constants.1 / total)

    equations[state] = pivot
    isEliminated[state] = true
    order.append(Int32(state))

    // Count the rounding errors per entry: one for each level of the pairwise sum, and one each for the exit weight,
    // the division, the multiplication and the addition.
    let roundingsPerEntry = Int.bitWidth - pivot.entries.count.leadingZeroBitCount + 4
    roundings += roundingsPerEntry
    for predecessor in predecessors[state] where !isEliminated[Int(predecessor)] {
      try substitute(pivot, for: Int32(state), in: Int(predecessor), &budget)
      roundings += 2 * roundingsPerEntry
    }
    predecessors[state] = []
  }

  private mutating func substitute(_ pivot: Equation, for eliminated: Int32, in state: Int, _ budget: inout Budget)
    throws(Budget.Spent)
  {
    let old = equations[state].entries
    let factor = old.first { $0.target == eliminated }!.weight
    var merged: [(target: Int32, weight: Number)] = []
    merged.reserveCapacity(old.count + pivot.entries.count)
    var next = 0
    var work = 150 + 3 * old.count + 3 * factor.cost

    for (target, weight) in pivot.entries where target != state {
      while next < old.count && old[next].target < target {
        if old[next].target != eliminated { merged.append(old[next]) }
        next += 1
      }
      var sum = factor * weight
      if next < old.count && old[next].target == target {
        sum = sum + old[next].weight
        next += 1
      } else {
        predecessors[Int(target)].append(Int32(state))
        predecessorCounts[Int(target)] += 1
      }
      merged.append((target, sum))
      work += sum.cost
    }
    for entry in old[next...] where entry.target != eliminated { merged.append(entry) }

    let exit = equations[state].exit
    let constants = equations[state].constants
    equations[state] = Equation(
      entries: merged, exit: exit + factor * pivot.exit,
      constants: (constants.0 + factor * pivot.constants.0, constants.1 + factor * pivot.constants.1))
    try budget.spend(work)
  }

  /// Sums the weights pairwise, so that the roundings grow only with the logarithm of the number of entries.
  private static func sum(_ entries: ArraySlice<(target: Int32, weight: Number)>) -> Number {
    guard entries.count > 1 else { return entries.first?.weight ?? .zero }
    let middle = entries.startIndex + entries.count / 2
    return sum(entries[..<middle]) + sum(entries[middle...])
  }
}
