import DistCheckProbability
import Foundation
import TestSupport
import Testing

/// Tests long time horizons, values near 1, and expected values under a condition or under fairness.
@Suite(.timed) struct OperatorQuestionTests {
  private func isAbout(_ found: Enclosure, _ value: Double) -> Bool {
    found.lower <= value * (1 + 1e-12) && value * (1 - 1e-12) <= found.upper && found.isNarrow(2e-6)
  }

  @Test(arguments: Scale.first(20, of: 1...1000)) func squaringAgreesWithUniformisation(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    var plain = PlainModel(states: 4 + seed % 12, choices: 1, hasRates: true, using: &random)
    plain.states = plain.states.map {
      [.init(branches: $0[0].branches.map { ($0.target, min($0.weight, 5)) }, reward: $0[0].reward)]
    }
    let time = Rational([1, 10, 100, 1000][seed / 3 % 4], 3)
    let found = try [Double(1 + seed % 3), .infinity].map { threshold in
      var solver = Solver(plain.model, starts: [0, 1])
      solver.effort.fewestStiffSteps = threshold
      solver.effort.precision = 1e-8
      return try [
        solver.probability(of: plain.goal(3), within: time, .greatest),
        solver.expected(plain.rewards, at: time, .least),
        solver.expected(plain.rewards, until: time, .least),
      ]
    }
    for (one, other) in zip(found[0], found[1]) {
      #expect(
        one.lower <= other.upper && other.lower <= one.upper && (one.isNarrow(1e-7) || one.upper < 1e-100),
        "\(one), \(other)")
      #expect(
        one.complement.lower <= other.complement.upper && other.complement.lower <= one.complement.upper
          || !one.isNearOne)
    }
  }

  /// Eight independent parts, whose repairs take from a second to months, have a product-form solution.
  @Test func tenYearsOfIndependentParts() throws {
    let year = 31_536_000
    let repairs = [1, 10, 100, 1000, 10_000, 100_000, 1_000_000, 100_000_000]
    let plain = PlainModel(
      chain: (0..<256).map { state in
        (0..<8).map { (state ^ 1 << $0, Rational(1, state >> $0 & 1 == 0 ? 9 * year : repairs[$0])) }
      },
      rewards: (0..<256).map { $0 & 0b1000_0011 == 0b1000_0011 ? 0 : 1 })
    let down = [0, 1, 7].reduce(1.0) { product, part in
      let failure = 1 / Double(9 * year)
      let repair = 1 / Double(repairs[part])
      return product * failure / (failure + repair) * -expm1(-(failure + repair) * Double(10 * year))
    }
    let found = try Solver(plain.model, starts: [0]).expected(plain.rewards, at: Rational(10 * year), .least)
    #expect(isAbout(found.complement, down), "\(found) for \(down)")
  }

  /// The time until such a rare outage is almost exponentially distributed (Keilson 1966).
  @Test(arguments: [3, 5]) func theMedianTimeToAnOutage(down: Int) throws {
    let plain = PlainModel(
      chain: (0...5).map { [($0 + 1, Rational(5 - $0, 31_536_000)), ($0 - 1, Rational($0))].filter { $0.1 > 0 } },
      rewards: Array(repeating: 1, count: 6))
    let mean = try #require(plain.chains[0].expected(until: plain.goal(down))[0]).bounds.lower
    let median = try Solver(plain.model, starts: [0]).quantile(Rational(1, 2), ofTimeTo: plain.goal(down), .least)
    #expect(isAbout(median, mean * log(2)), "\(median)")
  }

  @Test func complementsHaveTheirOwnDigits() throws {
    let rare = Rational(1, 1_000_000_000_000)
    let plain = PlainModel(chain: [[(1, rare), (2, 1 - rare)], [(3, rare), (0, 1 - rare)], [(2, 1)], [(3, 1)]])
    var solver = Solver(plain.model, starts: [0])
    solver.effort.exactWork = 0
    let ever = solver.probability(of: plain.goal(2), .least).value
    #expect(isAbout(ever.complement, 1.000000000001e-24) && ever.isAtLeast(1 - 2 * rare * rare) && ever.isBelow(1))
    #expect(isAbout(solver.probability(of: plain.goal(2), withinSteps: 1, .least).complement, 1e-12))
  }

  /// Checks conditional expectations against Doob's transform, which restricts a Markov chain to the
  /// runs that reach the condition.
  @Test(arguments: Scale.first(40, of: 1...1000)) func meansUnderACondition(seed: Int) throws {
    var random = SplitMix64(seed: seed)
    var plain = PlainModel(states: 5, choices: 1 + seed % 2, hasRates: seed % 4 == 0, using: &random)
    for state: Int in [3, 4] { plain.states[state] = [.init(branches: [(target: state, weight: Rational(1))])] }
    let goal = seed % 3 == 0 ? plain.goal(2, 4) : plain.goal(4)
    let condition = plain.goal(4)
    let means: [Rational] = plain.chains.compactMap { chain in
      let chances = chain.probabilities(of: condition)
      let rows: [PlainModel.Choice] = zip(chain.rows, chances).map { row, own in
        own == 0
          ? row
          : .init(
            branches: row.branches.map { ($0.target, $0.weight * chances[$0.target] / own) }.filter { $0.1 > 0 },
            reward: row.reward)
      }
      return chances[0] == 0 ? nil : PlainChain(rows: rows).expected(until: goal)[0]
    }
    let mean = ConditionalMean(Solver(plain.model, starts: [0]), until: goal, given: condition, fairness: nil)
    guard let least = means.min(), let most = means.max() else {
      #expect(throws: Solver.Refusal.impossibleCondition) {
        try mean.value(of: .sum(plain.rewards, steps: nil), .least)
      }
      return
    }
    let found = try Optimum.allCases.map { try mean.value(of: .sum(plain.rewards, steps: nil), $0) }
    #expect(
      mean.dependsOnScheduler
        ? !found[0].isAbove(least) && !found[1].isBelow(most) : found.map(\.exact) == [least, most])
  }

  @Test func aFairSchedulerCannotWaitForever() throws {
    func greatest(waiting: Rational, isFair: Bool) throws -> Enclosure {
      let half = Rational(1, 2)
      let plain = PlainModel([
        [.init(branches: [(0, 1)], reward: waiting), .init(branches: [(0, half), (1, half)], reward: 3)],
        [.init(branches: [(1, 1)])],
      ])
      let fairness = FairChoices(conditions: [-1, isFair ? 0 : -1, -1], isStrong: [false])
      return try Solver(plain.model, starts: [0]).expected(
        plain.rewards, until: plain.goal(1), .greatest, fairness: fairness
      ).value
    }
    #expect(try greatest(waiting: 0, isFair: true).exact == 6)
    #expect(try greatest(waiting: 1, isFair: true) == .infinite && greatest(waiting: 0, isFair: false) == .infinite)
  }
}
