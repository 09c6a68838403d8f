extension Solver {
  /// The probability of ever reaching the goal. Probabilities 0 and 1 are always exact.
  package func probability(of goal: [Bool], _ optimum: Optimum) -> Solution {
    let attractors = attractors
    // For each state: whether the probability is 0, whether it is 1, and the choice that achieves this value.
    let isZero: [Bool]
    let isOne: [Bool]
    let choices: [Int32]
    if optimum == .least || model.isChain {
      let avoiding = attractors.canAlwaysAvoid(goal)
      let missing = attractors.canMiss(goal, avoiding: avoiding)
      isZero = avoiding.contains
      isOne = missing.contains.map { !$0 }
      choices = avoiding.choices
    } else {
      let sure = attractors.canAlmostSurelyReach(goal)
      isZero = attractors.canReach(goal).contains.map { !$0 }
      isOne = sure.contains
      choices = sure.choices
    }

    // The minimum needs no end components. A scheduler can avoid the goal by staying in one, so the states of such a
    // component are already known to have probability 0.
    let components =
      optimum == .least || model.isChain
      ? EndComponents(noneOf: model)
      : EndComponents(attractors) { !isZero[Int(attractors.owners[$0])] && !isOne[Int(attractors.owners[$0])] }
    func known(_ state: Int) -> Int32? {
      if isZero[state] { return PathProblem.zero }
      return isOne[state] ? PathProblem.one : nil
    }
    let problem = PathProblem(model, nil, known: known, collapsing: components)
    return solution(of: problem, optimum, ceiling: 1, attractors, components, elsewhere: choices)
  }

  /// The least probability of ever reaching the goal under a fair scheduler. Fairness does not change the greatest
  /// probability, since every finite run can be continued fairly.
  ///
  /// - Returns: The solution, and the states in which a fair run can stay without reaching the goal. The solution's
  ///   scheduler leads to those states.
  package func leastProbability(of goal: [Bool], fairness: FairChoices) -> (solution: Solution, traps: [Bool]) {
    let attractors = attractors
    let traps = fairness.canStay(attractors, avoiding: goal)
    let sure = attractors.canAlmostSurelyReach(traps, avoiding: goal)
    let isOpen = attractors.canReach(traps) { !goal[Int(attractors.owners[$0])] }.contains
    let components = EndComponents(attractors) {
      isOpen[Int(attractors.owners[$0])] && !sure.contains[Int(attractors.owners[$0])]
    }

    func known(_ state: Int) -> Int32? {
      if sure.contains[state] { return PathProblem.zero }
      return isOpen[state] ? nil : PathProblem.one
    }
    let problem = PathProblem(model, nil, known: known, collapsing: components)
    return (solution(of: problem, .least, ceiling: 1, attractors, components, elsewhere: sure.choices), traps)
  }

  /// For each state, whether the goal is unreachable under the scheduler. An empty `scheduler` allows every choice.
  package func isLost(_ goal: [Bool], under scheduler: [Int32]) -> [Bool] {
    let attractors = attractors
    return attractors.canReach(goal) { scheduler.isEmpty || scheduler[Int(attractors.owners[$0])] == $0 }.contains.map {
      !$0
    }
  }

  /// The expected value of the first goal state that a run reaches.
  ///
  /// - Parameter values: The value of each state.
  package func expected(_ values: Rewards, in goal: [Bool], _ optimum: Optimum, fairness: FairChoices? = nil)
    throws(Refusal) -> Solution
  {
    let canMiss = canMiss(goal, fairness).contains
    if starts.contains(where: { canMiss[$0] }) { throw .uncertainGoal }

    // Each goal state earns its value with one extra step, into a sink.
    var longer = MarkovModel(numbers: model.numbers)
    var rewards = Rewards([], among: values.numbers)
    for state in goal.indices {
      for choice in model.choices(of: state) {
        if goal[state] { longer.append(.init(to: goal.count, weight: NumberTable.one)) }
        for index in model.branchIndices(of: choice) where !goal[state] { longer.append(model.branches[index]) }
        longer.endChoice()
        rewards.indices.append(goal[state] ? values.indices[state] : NumberTable.zero)
      }
      longer.endState()
    }
    longer.addSink()
    rewards.indices.append(NumberTable.zero)

    return try Solver(longer, starts: starts, effort: effort).expected(
      rewards, until: goal.map { _ in false } + [true], optimum,
      fairness: fairness.map { FairChoices(conditions: $0.conditions + [-1], isStrong: $0.isStrong) })
  }

  /// The states from which some fair scheduler misses the goal with positive probability.
  ///
  /// - Parameter delays: Additional states in which the goal counts as missed.
  private func canMiss(_ goal: [Bool], _ fairness: FairChoices?, or delays: [Bool]? = nil) -> Attractors.Region {
    let attractors = attractors
    guard let traps = fairness?.canStay(attractors, avoiding: goal) else { return attractors.canMiss(goal) }
    let ends = zip(traps, delays ?? traps).map { $0 || $1 }
    let staying = attractors.canAvoid(goal).choices
    return attractors.canMiss(goal, avoiding: Attractors.Region(contains: ends, choices: staying))
  }

  package func isSure(_ goal: [Bool], fairness: FairChoices) -> Bool {
    let canMiss = canMiss(goal, fairness).contains
    return !starts.contains { canMiss[$0] }
  }

  /// The expected sum of rewards until the goal. It is infinite under a scheduler that misses the goal with positive
  /// probability.
  ///
  /// A fair scheduler has to leave an unfair end component, but may stay in it for any finite time. So the greatest sum
  /// is unbounded if such a component earns a reward. Fairness never changes the least sum.
  package func expected(_ rewards: Rewards, until goal: [Bool], _ optimum: Optimum, fairness: FairChoices? = nil)
    throws(Refusal) -> Solution
  {
    let attractors = attractors
    // Negative rewards are negated before solving, so an infinite result would get the wrong sign.
    if rewards.hasLosses, case let canMiss = canMiss(goal, fairness).contains,
      starts.contains(where: { canMiss[$0] })
    {
      let unpaid = try expected(rewards.map { _ in 0 }, until: goal, optimum, fairness: fairness)
      guard unpaid.value.isInfinite else { throw .lossesBesideMisses }
      return unpaid
    }

    return try bySign(rewards, optimum) { rewards, optimum in
      let isChoosing = optimum == .least && !model.isChain
      var delays: [Bool]?
      if fairness != nil, !isChoosing {
        let isInside = EndComponents(attractors) { !goal[Int(attractors.owners[$0])] }.isInside
        delays = goal.indices.map { model.choices(of: $0).contains { isInside[$0] && !rewards.isZero($0) } }
      }
      let region = isChoosing ? attractors.canAlmostSurelyReach(goal) : canMiss(goal, fairness, or: delays)
      let isInfinite = isChoosing ? region.contains.map { !$0 } : region.contains

      // Staying in an end component without rewards would look cheapest, but never reaches the goal.
      let components =
        isChoosing || fairness != nil
        ? EndComponents(attractors) {
          rewards.isZero($0) && !goal[Int(attractors.owners[$0])] && !isInfinite[Int(attractors.owners[$0])]
        } : EndComponents(noneOf: model)

      func known(_ state: Int) -> Int32? {
        if goal[state] { return PathProblem.zero }
        return isInfinite[state] ? PathProblem.infinite : nil
      }
      let problem = PathProblem(model, rewards, known: known, collapsing: components)
      return solution(of: problem, optimum, ceiling: .infinity, attractors, components, elsewhere: region.choices)
    }
  }

  /// - Parameter elsewhere: The choices for the states whose values follow from the graph alone.
  private func solution(
    of problem: PathProblem, _ optimum: Optimum, ceiling: Double, _ attractors: Attractors, _ components: EndComponents,
    elsewhere: [Int32]
  ) -> Solution {
    var solution = solve(problem, optimum, ceiling: ceiling)
    var scheduler = elsewhere.indices.map {
      elsewhere[$0] < 0 ? Int32(model.choices(of: $0).lowerBound) : elsewhere[$0]
    }

    var isChosen = [Bool](repeating: false, count: model.stateCount)
    for choice in solution.scheduler where choice >= 0 {
      let state = Int(attractors.owners[Int(problem.origins[Int(choice)])])
      scheduler[state] = problem.origins[Int(choice)]
      isChosen[state] = true
    }

    // Only one state of an end component takes the exit, so the other states have to lead to that state.
    if components.count > 0 {
      let ways = attractors.canReach(isChosen) { components.isInside[$0] }.choices
      for state in ways.indices where ways[state] >= 0 { scheduler[state] = ways[state] }
    }
    solution.scheduler = scheduler
    return solution
  }
}
