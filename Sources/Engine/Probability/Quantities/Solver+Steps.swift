import DistCheckGraphs

// Step-bounded queries. The optimal scheduler can depend on the number of steps.
extension Solver {
  /// For each number of steps from 0 to `limit`, the probability of reaching the goal within that many steps.
  ///
  /// - Parameter isEnough: Whether the list can end at this probability. The list also ends if the solver is stopped.
  package func distribution(
    ofStepsTo goal: [Bool], upTo limit: Int, _ optimum: Optimum, isEnough: (Enclosure) -> Bool = { _ in false }
  ) -> [Enclosure] {
    var found: [Enclosure] = []
    iterate(Rewards(of: goal), nil, fixed: goal, optimum, ceiling: 1) { value in
      found.append(value)
      return found.count <= limit && !isEnough(value)
    }
    guard let last = found.last, last.exact == nil, last.isNearOne else { return found }
    forEachMiss(of: goal, upTo: found.count - 1, optimum) { steps, miss in found[steps] = found[steps].refined { miss }
    }
    return found
  }

  private func forEachMiss(of goal: [Bool], upTo limit: Int, _ optimum: Optimum, body: (Int, Enclosure) -> Void) {
    var solver = self
    var steps = 0
    solver.effort.exactWork = 0
    solver.iterate(Rewards(of: goal.map { !$0 }), nil, fixed: goal, optimum.opposite, ceiling: 1) { miss in
      body(steps, miss)
      steps += 1
      return steps <= limit
    }
  }

  package func probability(of goal: [Bool], withinSteps limit: Int, _ optimum: Optimum) -> Enclosure {
    // The probability grows with the number of steps, and never exceeds the probability of ever reaching the goal.
    let ever = limit > Self.manySteps ? probability(of: goal, optimum).value.upper : 1
    var found = Enclosure(lower: 0, upper: ever)
    var steps = 0
    iterate(Rewards(of: goal), nil, fixed: goal, optimum, ceiling: 1) { value in
      found = steps == limit ? value : Enclosure(lower: value.lower, upper: ever)
      steps += 1
      return steps <= limit && !(limit > Self.manySteps && value.exact == nil && found.isNarrow(effort.precision))
    }
    guard steps > limit, found.exact == nil, found.isNearOne else { return found }
    forEachMiss(of: goal, upTo: limit, optimum) { steps, miss in if steps == limit { found = found.refined { miss } } }
    return found
  }

  /// Whether some run reaches the goal within `limit` steps. The answer comes from the graph, so rounding cannot affect
  /// it.
  package func canReach(_ goal: [Bool], withinSteps limit: Int) -> Bool {
    if starts.contains(where: { goal[$0] }) { return limit >= 0 }
    var search = ShortestPathSearch(in: model)
    let tooLong = min(limit, model.stateCount) + 1
    return search.path(from: starts.map { Int32($0) }, to: { goal[$0] }, shorterThan: tooLong) != nil
  }

  /// Above this number of steps, it is worth checking whether a probability has come close to its limit.
  static let manySteps = 10_000

  package func expected(_ values: Rewards, afterSteps count: Int, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    try bySign(values, optimum) { values, optimum in after(count, values, nil, optimum) }.value
  }

  package func expected(_ rewards: Rewards, withinSteps count: Int, _ optimum: Optimum) throws(Refusal) -> Enclosure {
    let nothing = Rewards(of: Array(repeating: false, count: model.stateCount))
    return try bySign(rewards, optimum) { rewards, optimum in after(count, nothing, rewards, optimum) }.value
  }

  private func after(_ count: Int, _ values: Rewards, _ rewards: Rewards?, _ optimum: Optimum) -> Solution {
    var found = Enclosure(lower: 0, upper: .infinity)
    var steps = 0
    iterate(values, rewards, fixed: nil, optimum, ceiling: .infinity) { value in
      if steps == count { found = value }
      steps += 1
      return steps <= count
    }
    return Solution(value: found, start: starts[0], scheduler: [])
  }

  /// Calls the body with the best value of the start states after 0, 1, 2, … steps, until it returns false or the
  /// solver is stopped.
  private func iterate(
    _ first: Rewards, _ rewards: Rewards?, fixed: [Bool]?, _ optimum: Optimum, ceiling: Double,
    body: (Enclosure) -> Bool
  ) {
    var exact: [Rational]? = effort.exactWork > 0 ? first.indices.indices.map { first[$0] } : nil
    var values = first.indices.indices.map(first.approximate)
    var budget = Budget(effort.exactWork, effort)
    var unlimited = Budget(.max, effort)
    let roundings = model.widestChoice + NumberTable.roundings + 2

    for steps in 0... {
      let rounding = Rounding(count: (steps + 1) * roundings)
      let found = starts.map { start in
        exact.map { Enclosure($0[start]) }
          ?? Enclosure(lower: rounding.down(values[start]), upper: min(ceiling, rounding.up(values[start])))
      }
      guard body(optimum.best(of: found).value) else { return }

      if let known = exact {
        exact = try? step(known, model.numbers.exact, fixed, optimum, &budget) { rewards?[$0] ?? 0 }
      }
      let next = try? step(values, model.numbers.approximate, fixed, optimum, &unlimited) {
        rewards?.approximate($0) ?? 0
      }
      guard let next else { return }
      values = next
    }
  }

  private func step<Number: Weight & Comparable>(
    _ values: [Number], _ numbers: [Number], _ fixed: [Bool]?, _ optimum: Optimum, _ budget: inout Budget,
    reward: (Int) -> Number
  ) throws(Budget.Spent) -> [Number] {
    var next = values
    for state in values.indices where fixed?[state] != true {
      for choice in model.choices(of: state) {
        var sum = reward(choice)
        for index in model.branchIndices(of: choice) {
          sum = sum + numbers[Int(model.branches[index].weight)] * values[model.target(ofEdge: index)]
        }
        try budget.spend(2 * model.branchIndices(of: choice).count * sum.cost)
        if choice == model.choices(of: state).lowerBound || optimum.prefers(sum, to: next[state]) { next[state] = sum }
      }
    }
    return next
  }

  /// The distribution of the number of steps to the goal, if only some choices count as steps. The model is copied once
  /// for each number of remaining steps.
  ///
  /// - Returns: Nil if the copies would be too large.
  package func distribution(ofChoices counted: Rewards, to goal: [Bool], upTo limit: Int, _ optimum: Optimum)
    -> [Enclosure]?
  {
    guard limit < effort.maxBranches / model.branches.count else { return nil }

    let count = model.stateCount
    var copies = MarkovModel(numbers: model.numbers)
    for left in 0...limit {
      for state in 0..<count {
        for choice in model.choices(of: state) {
          let level = counted.isZero(choice) ? left : left - 1
          if level < 0 { copies.append(.init(to: (limit + 1) * count, weight: NumberTable.one)) }
          for index in model.branchIndices(of: choice) where level >= 0 {
            copies.append(.init(to: level * count + model.target(ofEdge: index), weight: model.branches[index].weight))
          }
          copies.endChoice()
        }
        copies.endState()
      }
    }
    copies.addSink()

    let solver = Solver(
      copies, starts: (0...limit).flatMap { left in starts.map { left * count + $0 } }, effort: effort)
    let values = solver.probability(of: repeatElement(goal, count: limit + 1).flatMap { $0 } + [false], optimum).values
    return (0...limit).map { optimum.best(of: Array(values[$0 * starts.count..<($0 + 1) * starts.count])).value }
  }
}
