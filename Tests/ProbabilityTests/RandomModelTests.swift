import DistCheckProbability
import TestSupport
import Testing

/// Compares the solver with a brute-force search over all schedulers.
@Suite(.timed) struct RandomModelTests {
  enum Method: CaseIterable {
    case fractions, elimination, iteration, turns

    var effort: Effort {
      var effort = Effort()
      if self != .fractions { effort.exactWork = 0 }
      if self == .elimination {
        effort.eliminationWork = 1 << 40
        effort.iterationWork = 1
      }
      // Elimination remains as a last resort, because iteration cannot solve a stiff component.
      if self == .iteration {
        effort.eliminationWork = 1
        effort.iterationWork = 8
      }
      if self == .turns {
        effort.eliminationWork = 3
        effort.iterationWork = 2
      }
      return effort
    }
  }

  private static let seeds = Scale.first(25, of: 1...500)

  /// Expects every solver method to agree with `expected`, where nil means infinity.
  private func compare(_ expected: Rational?, _ comment: Comment, _ solve: (Effort) throws -> Enclosure) throws {
    for method in Method.allCases {
      let found = try solve(method.effort)
      guard let expected else {
        #expect(found == .infinite, "\(comment), \(method)")
        continue
      }
      #expect(found.contains(expected), "\(comment), \(method): \(found) for \(expected)")
      #expect(found.upper - found.lower <= 1e-6 * found.lower + 1e-200, "\(comment), \(method): \(found)")
      if method == .fractions { #expect(found.exact == expected, comment) }
    }
  }

  private func best(_ values: [Rational?], _ optimum: Optimum) -> Rational? {
    let finite = values.compactMap { $0 }
    return optimum == .least ? finite.min() : finite.count < values.count ? nil : finite.max()
  }

  @Test(arguments: seeds) func reachingAGoal(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let plain = PlainModel(states: 6, choices: seed % 3 == 0 ? 1 : 2, hasRates: seed % 5 == 0, using: &random)
    let goal = plain.goal(4)
    let chains = plain.chains
    let chances = chains.map { $0.probabilities(of: goal) }
    let sums = chains.map { $0.expected(until: goal) }
    let surely = plain.goal(4, 5)
    let sureSums = chains.map { $0.expected(until: surely) }
    for (optimum, starts) in [(Optimum.least, [0]), (.greatest, [0]), (.least, [1, 3]), (.greatest, [2, 3])] {
      let chance = best(chances.flatMap { values in starts.map { values[$0] } }, optimum)
      try compare(chance, "probability") {
        Solver(plain.model, starts: starts, effort: $0).probability(of: goal, optimum).value
      }
      let solver = Solver(plain.model, starts: starts)
      let solution = solver.probability(of: goal, optimum)
      #expect(plain.chain(of: solution.scheduler).probabilities(of: goal)[solution.start] == chance)
      for (goal, sums) in [(goal, sums), (surely, sureSums)] {
        let sum = best(sums.flatMap { values in starts.map { values[$0] } }, optimum)
        try compare(sum, "reward") {
          try Solver(plain.model, starts: starts, effort: $0).expected(plain.rewards, until: goal, optimum).value
        }
        let solution = try solver.expected(plain.rewards, until: goal, optimum)
        #expect(plain.chain(of: solution.scheduler).expected(until: goal)[solution.start] == sum)
      }
    }
  }

  @Test(arguments: seeds) func inTheLongRun(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let plain = PlainModel(states: 5, choices: seed % 3 == 0 ? 1 : 2, hasRates: seed % 2 == 0, using: &random)
    for usesTimes in [false, true] {
      let averages = plain.chains.map { $0.average(from: 0, usesTimes: usesTimes) }
      for optimum in Optimum.allCases {
        func solve(_ effort: Effort) throws -> Enclosure {
          try Solver(plain.model, starts: [0], effort: effort).average(
            of: plain.rewards, per: usesTimes ? plain.times : nil, optimum)
        }
        if averages.contains(nil) {
          #expect(throws: Solver.Refusal.undefinedRatio) { try solve(Effort()) }
        } else {
          try compare(best(averages, optimum), "\(optimum)", solve)
        }
      }
    }
  }

  /// The best scheduler has to remember whether it has reached the goal, and whether it has reached the condition.
  @Test(arguments: seeds) func givenACondition(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    var plain = PlainModel(states: 5, choices: 2, using: &random)
    for state in 2..<5 { plain.states[state] = [plain.states[state][0]] }
    let goal = plain.goal(2)
    let condition = plain.goal(3)
    // In state 15, both the goal and the condition have been reached.
    let product = PlainModel(
      (0..<15).map { index in
        plain.states[index % 5].map { choice in
          PlainModel.Choice(
            branches: choice.branches.map { target, weight in
              (min(15, (index / 5 | (goal[target] ? 1 : 0) | (condition[target] ? 2 : 0)) * 5 + target), weight)
            })
        }
      } + [[PlainModel.Choice(branches: [(15, 1)])]])
    let ratios = product.chains.compactMap { chain in
      let chance = chain.probabilities(of: (0...15).map { $0 >= 10 })[0]
      return chance == 0 ? nil : chain.probabilities(of: product.goal(15))[0] / chance
    }
    for optimum in Optimum.allCases {
      func solve(_ effort: Effort) throws -> Enclosure {
        try Solver(plain.model, starts: [0], effort: effort).probability(of: goal, given: condition, optimum)
      }
      if ratios.isEmpty {
        #expect(throws: Solver.Refusal.impossibleCondition) { try solve(Effort()) }
      } else {
        try compare(best(ratios, optimum), "\(optimum)", solve)
      }
    }
  }

  @Test(arguments: seeds) func withinSomeSteps(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let plain = PlainModel(states: 5, choices: 2, using: &random)
    func chance(from state: Int, steps: Int, _ optimum: Optimum) -> Rational {
      if state == 3 || steps == 0 { return state == 3 ? 1 : 0 }
      let chances = plain.states[state].map { choice -> Rational in
        choice.branches.reduce(0) { $0 + $1.weight * chance(from: $1.target, steps: steps - 1, optimum) }
      }
      return best(chances, optimum)!
    }
    for optimum in Optimum.allCases {
      try compare(chance(from: 0, steps: 4, optimum), "\(optimum)") {
        Solver(plain.model, starts: [0], effort: $0).distribution(ofStepsTo: plain.goal(3), upTo: 4, optimum)[4]
      }
    }
  }

  /// The reference is the Taylor series of the matrix exponential. With rates up to 9/2, the remainder after 50 terms
  /// is below 10⁻²⁰.
  @Test(arguments: Scale.first(5, of: 1...100)) func atATime(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    var plain = PlainModel(states: 4, choices: 1, hasRates: true, using: &random)
    plain.states = plain.states.map {
      [.init(branches: $0[0].branches.map { ($0.target, min($0.weight, Rational(3, 2))) }, reward: $0[0].reward)]
    }
    let time = Rational(2, 3)
    var term: [Rational] = plain.states.map { $0[0].reward }
    var value: Rational = 0
    var integral: Rational = 0
    for k in 1...50 {
      value = value + term[0]
      integral = integral + term[0] * time / Rational(k)
      term = term.indices.map { state in
        plain.states[state][0].branches.reduce(0) { $0 + $1.weight * (term[$1.target] - term[state]) } * time
          / Rational(k)
      }
    }
    let solver = Solver(plain.model, starts: [0])
    let found = [
      try solver.expected(plain.rewards, at: time, .least), try solver.expected(plain.rewards, until: time, .least),
    ]
    for (found, expected) in zip(found, [value, integral]) {
      #expect(found.contains(expected) && found.upper - found.lower <= 1e-6 * found.lower + 1e-200, "\(found)")
    }
  }
}

extension RandomModelTests {
  /// A fair run eventually repeats a fixed set of choices forever. The reference tries every set, to find where a fair
  /// run can avoid the goal.
  @Test(arguments: seeds) func underFairness(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let plain = PlainModel(states: 4, choices: 2, using: &random)
    let all = plain.states.enumerated().flatMap { state, choices in choices.map { (state: state, choice: $0) } }
    let fairness = FairChoices(
      conditions: all.map { _ in Int32.random(in: -1...1, using: &random) }, isStrong: [false, seed % 2 == 0])
    var isTrap = plain.goal()
    for mask in 1..<1 << all.count {
      let taken = all.indices.filter { mask >> $0 & 1 == 1 }
      let states = Set(taken.map { all[$0].state })
      let chain = PlainChain(
        rows: (0..<4).map { state in
          .init(branches: taken.filter { all[$0].state == state }.flatMap { all[$0].choice.branches })
        })
      let isFair = (0..<2).allSatisfy { (condition: Int32) in
        let enabling = Set(all.indices.filter { fairness.conditions[$0] == condition }.map { all[$0].state })
        return taken.contains { fairness.conditions[$0] == condition }
          || (fairness.isStrong[Int(condition)] ? enabling.isDisjoint(with: states) : !states.isSubset(of: enabling))
      }
      guard isFair, !states.contains(3), states.allSatisfy({ chain.successors(of: $0) == states }) else { continue }
      for state in states { isTrap[state] = true }
    }
    var absorbing = plain
    absorbing.states[3] = [.init(branches: [(3, 1)])]
    let escape = try #require(absorbing.chains.map { $0.probabilities(of: isTrap)[0] }.max())
    try compare(1 - escape, "fair") {
      Solver(plain.model, starts: [0], effort: $0).leastProbability(of: plain.goal(3), fairness: fairness).solution
        .value
    }
  }

  /// Counting every choice must agree with counting steps, although the solver uses a different method.
  @Test(arguments: seeds) func quantilesAndCountedSteps(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    let plain = PlainModel(states: 5, choices: 2, using: &random)
    let solver = Solver(plain.model, starts: [0])
    let goal = plain.goal(3)
    let all = Rewards(NumberTable.one, in: plain.model)
    for optimum in Optimum.allCases {
      let chances = solver.distribution(ofStepsTo: goal, upTo: 5, optimum)
      #expect(solver.distribution(ofChoices: all, to: goal, upTo: 5, optimum) == chances)
      guard let level = chances[5].exact, level > 0 else { continue }
      let first = try #require(chances.firstIndex { $0.exact == level })
      for counted in [nil, all] {
        #expect(solver.quantile(level, ofChoices: counted, to: goal, optimum.opposite).exact == Rational(first))
      }
    }
  }
}
