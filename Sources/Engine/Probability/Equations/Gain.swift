/// The long-run ratio of two rewards within one end component.
struct Gain {
  let members: ArraySlice<Int32>
  /// For each state, its index among the members of its component.
  let places: [Int32]
  /// The model, restricted to the choices that stay in end components.
  let model: MarkovModel
  /// For each choice, the original choice by which the rewards are indexed.
  let origins: [Int]
  let earned: Rewards
  let per: Rewards

  /// - Parameter budget: The budget for exact arithmetic, shared by all components.
  func solve(_ optimum: Optimum, _ effort: Effort, exact budget: inout Budget) -> Enclosure {
    let block = Block(members, of: model, place: { places[$0] }, numbers: model.numbers.approximate)
    let choices = block.origins.map { origins[Int($0)] }
    if choices.allSatisfy(earned.isZero) { return Enclosure(0) }

    func exact(_ budget: inout Budget) throws(Budget.Spent) -> Enclosure {
      try budget.spend((block.isChain ? 500 : 4000) * block.targets.count)
      let block = Block(members, of: model, place: { places[$0] }, numbers: model.numbers.exact)
      return Enclosure(try block.gain(optimum, of: choices.map { earned[$0] }, per: choices.map { per[$0] }, &budget))
    }
    if let found = try? exact(&budget) { return found }

    let widest = block.origins.map { model.branchIndices(of: Int($0)).count }.max()!
    var iteration = RelativeValueIteration(
      block: block, earned: choices.map(earned.approximate), per: choices.map(per.approximate), optimum: optimum,
      roundings: widest + NumberTable.roundings, bias: [Double](repeating: 0, count: block.stateCount))
    // Make one sweep first, so that there are bounds even if the solver is stopped.
    var once = Budget(2 * (block.targets.count + block.exits.count), Effort())
    try? iteration.narrow(to: 0, &once)

    var found: Enclosure?
    var cycles: Regeneration?
    func regeneration() -> Regeneration {
      Regeneration(
        block,
        cut: { state in
          Block(
            members, of: model, place: { places[$0] == state ? nil : places[$0] }, numbers: model.numbers.approximate)
        }, earned: iteration.earned, per: iteration.per, roundings: iteration.roundings + 2,
        precision: effort.precision / 4)
    }

    effort.takeTurns(branches: block.targets.count) { budget throws(Budget.Spent) in
      found = block.isChain ? try iteration.eliminate(&budget) : try exact(&budget)
    } iterating: { budget throws(Budget.Spent) in
      guard block.isChain && block.stateCount > 1 else {
        return try iteration.narrow(to: effort.precision / 4, &budget)
      }
      cycles = cycles ?? regeneration()
      found = try cycles?.ratio(&budget).intersection(iteration.bounds)
    }
    return found ?? iteration.bounds
  }
}

/// Relative value iteration. For any bias values h, the gain lies between the minimum and the maximum of the states'
/// reward rates, adjusted by the expected change in h (Odoni 1969). Iteration makes these rates converge. Its steps are
/// damped, so that it does not oscillate on periodic chains (Schweitzer 1971).
private struct RelativeValueIteration {
  let block: Block<Double>
  let earned: [Double]
  let per: [Double]
  let optimum: Optimum
  /// A bound on the error in a choice's coefficients, as a number of floating-point rounding steps.
  let roundings: Int
  var bias: [Double]
  var bounds: Enclosure = Enclosure(lower: 0, upper: .infinity)

  mutating func narrow(to precision: Double, _ budget: inout Budget) throws(Budget.Spent) {
    // Give up if a choice takes no time, because its reward rate is undefined.
    if per.contains(0) { throw Budget.Spent() }
    let step = min(0x1p100, 0.9 * per.indices.map { per[$0] / block.total(of: $0) }.min()!)
    var bias = self.bias
    var rates = bias
    defer { self.bias = bias }

    while !bounds.isNarrow(precision) {
      try budget.spend(2 * (block.targets.count + block.exits.count))
      var lowest = Double.infinity
      var highest = -Double.infinity
      for state in bias.indices {
        let (rate, error) = bestRate(of: state, bias)
        rates[state] = rate
        lowest = min(lowest, rate - error)
        highest = max(highest, rate + error)
      }
      bounds = bounds.intersection(Enclosure(lower: lowest.nextDown, upper: highest.nextUp))
      for state in bias.indices { bias[state] += step * (rates[state] - rates[0]) }
    }
  }

  private func bestRate(of state: Int, _ bias: [Double]) -> (rate: Double, error: Double) {
    var best = optimum == .least ? Double.infinity : -.infinity
    var largest = 0.0
    for choice in block.choices(of: state) {
      var sum = earned[choice]
      var magnitude = earned[choice]
      for index in block.entries(of: choice) {
        let term = block.weights[index] * (bias[Int(block.targets[index])] - bias[state])
        sum += term
        magnitude += abs(term)
      }
      if optimum.prefers(sum / per[choice], to: best) { best = sum / per[choice] }
      largest = max(largest, magnitude / per[choice])
    }
    return (best, largest * Double(roundings + 8) * 0x1p-52 + Rounding.tiny)
  }

  /// - Precondition: Each state of the block has exactly one choice.
  func eliminate(_ budget: inout Budget) throws(Budget.Spent) -> Enclosure {
    try budget.spend(30 * block.targets.count)
    let wide = block.map(WideDouble.init)
    let equations = per.indices.map { wide.equation(of: $0, constants: (WideDouble(earned[$0]), WideDouble(per[$0]))) }
    let elimination = try Elimination(equations, &budget)
    let (sum, time) = elimination.last.constants
    return (sum / time).enclosure(roundings: 2 * block.stateCount * roundings + elimination.roundings + 1)
  }
}
