import DistCheckProbability
import Foundation
import TestSupport
import Testing

/// Tests numerically difficult models whose exact values are known analytically.
@Suite(.timed) struct KnownValueTests {
  private let half = Rational(1, 2)

  private static var intervalsOnly: Effort {
    var effort = Effort()
    effort.exactWork = 0
    return effort
  }

  private func expect(
    _ value: Rational, in plain: PlainModel, from start: Int = 0, _ solve: (Solver) throws -> Enclosure
  ) throws {
    #expect(try solve(Solver(plain.model, starts: [start])).exact == value)
    let found = try solve(Solver(plain.model, starts: [start], effort: Self.intervalsOnly))
    #expect(found.contains(value) && found.upper - found.lower <= 1e-6 * abs(found.lower), "\(found)")
  }

  /// Haddad and Monmege's Markov chain. Only one in 2ⁿ⁻¹ walks from the middle state reaches an end before returning.
  private func slowChain(_ n: Int) -> PlainModel {
    PlainModel(
      chain: (0...2 * n).map { state in
        if state % (2 * n) == 0 { return [(state, 1)] }
        return state == n
          ? [(n - 1, Rational(7, 10)), (n + 1, Rational(3, 10))] : [(state + (state < n ? -1 : 1), half), (n, half)]
      }, rewards: Array(repeating: 1, count: 2 * n + 1))
  }

  @Test func iterationThatSeemsToHaveSettled() throws {
    let plain = slowChain(100)
    try expect(Rational(7, 10), in: plain, from: 100) { $0.probability(of: plain.goal(0), .least).value }
    try expect(Rational("1901475900342344102245054808062")!, in: plain, from: 100) {
      try $0.expected(plain.rewards, until: plain.goal(0, 200), .least).value
    }
  }

  @Test func weightsBelowTheRangeOfDouble() {
    let plain = slowChain(1200)
    let found = Solver(plain.model, starts: [1200], effort: Self.intervalsOnly).probability(of: plain.goal(0), .least)
      .value
    #expect(found.contains(Rational(7, 10)) && found.upper - found.lower < 1e-6)
  }

  @Test func aStoppedSolverGivesTheIntervalSoFar() {
    var effort = Effort()
    effort.isStopped = { true }
    let plain = slowChain(100)
    let found = Solver(plain.model, starts: [100], effort: effort).probability(of: plain.goal(0), .least).value
    #expect(found == Enclosure(lower: 0, upper: 1))
  }

  @Test func anEndComponentWithAWayOut() throws {
    var plain = PlainModel(chain: [[(1, 1)], [(0, 1)], [(2, 1)], [(3, 1)]])
    plain.states[1].append(.init(branches: [(2, half), (3, half)]))
    try expect(half, in: plain) { $0.probability(of: plain.goal(2), .greatest).value }
    try expect(0, in: plain) { $0.probability(of: plain.goal(2), .least).value }
    #expect(Solver(plain.model, starts: [0]).probability(of: plain.goal(2), .greatest).scheduler[1] == 2)
  }

  @Test func choicesThatNeverArrive() throws {
    let waiting = PlainModel.Choice(branches: [(0, 1)])
    let risking = PlainModel.Choice(branches: [(1, half), (2, half)], reward: 1)
    for (other, cost) in [(waiting, 1 as Rational), (risking, 3)] {
      let plain = PlainModel([
        [other, .init(branches: [(1, 1)], reward: cost)], [.init(branches: [(1, 1)])], [.init(branches: [(2, 1)])],
      ])
      try expect(cost, in: plain) { try $0.expected(plain.rewards, until: plain.goal(1), .least).value }
      let greatest = try Solver(plain.model, starts: [0]).expected(plain.rewards, until: plain.goal(1), .greatest)
      #expect(greatest.value == .infinite && greatest.scheduler[0] == 0)
    }
  }

  @Test func aGoalBeforeItsCondition() throws {
    let plain = PlainModel(chain: [[(1, Rational(7, 10)), (2, Rational(3, 10))], [(1, 1)], [(1, 1)]])
    try expect(Rational(3, 10), in: plain) { try $0.probability(of: plain.goal(2), given: plain.goal(1), .least) }
  }

  @Test func negativeRewards() throws {
    let swap: [[(target: Int, weight: Rational)]] = [
      [(1, Rational(9, 10)), (2, Rational(1, 10))], [(0, Rational(9, 10)), (2, Rational(1, 10))], [(2, 1)],
    ]
    var plain = PlainModel(chain: swap, rewards: [-10, -10, 0])
    try expect(-100, in: plain) { try $0.expected(plain.rewards, until: plain.goal(2), .least).value }
    // The first state is visited 100/19 times, and the second 90/19 times.
    plain = PlainModel(chain: swap, rewards: [-10, 1, 0])
    try expect(Rational(-910, 19), in: plain) { try $0.expected(plain.rewards, until: plain.goal(2), .least).value }
    plain.states[0].append(.init(branches: [(2, 1)]))
    #expect(throws: Solver.Refusal.mixedSigns) {
      try Solver(plain.model, starts: [0]).expected(plain.rewards, until: plain.goal(2), .least)
    }
  }

  @Test func stiffRates() throws {
    let rare = Rational(1, 1_000_000_000)
    let plain = PlainModel(
      chain: [[(1, 1)], [(0, 1), (2, rare)], [(3, 1), (1, 2 * rare)], [(2, 1)]], rewards: [0, 0, 1, 1])
    try expect(Rational(1, 3), in: plain) { try $0.average(of: plain.rewards, .least) }
    try expect(2_000_000_001, in: plain) { try $0.expected(plain.times, until: plain.goal(2), .least).value }
  }

  @Test func aCycleBesideASink() throws {
    let plain = PlainModel(
      chain: [[(1, Rational(1, 4)), (3, Rational(3, 4))], [(2, 1)], [(1, 1)], [(3, 1)]], rewards: [0, 1, 0, 0])
    try expect(Rational(1, 8), in: plain) { try $0.average(of: plain.rewards, .least) }
  }

  @Test func aStepThatChangesNothing() throws {
    let plain = PlainModel(chain: [[(0, half), (1, half)], [(1, 1)]])
    try expect(2, in: plain) { try $0.expected(plain.times, until: plain.goal(1), .least).value }
  }

  @Test(arguments: [1, 10_000]) func exponentialWaiting(tenths: Int) throws {
    let plain = PlainModel(chain: [[(1, 6)], [(1, 1)]], rewards: [1, 0])
    let solver = Solver(plain.model, starts: [0])
    let chance = -expm1(-0.6 * Double(tenths))
    let waited = try solver.expected(plain.rewards, until: Rational(tenths, 10), .least)
    #expect(
      waited.lower <= chance / 6 && chance / 6 <= waited.upper && waited.upper - waited.lower < 1e-6 * waited.lower)
    let arrived = try solver.probability(of: plain.goal(1), within: Rational(tenths, 10), .least)
    #expect(arrived.lower <= chance && chance <= arrived.upper && arrived.upper - arrived.lower < 1e-6 * arrived.lower)
  }

  /// The expected values come from the Quantitative Verification Benchmark Set.
  @Test(arguments: Scale.first(1, of: [(7, "48/7"), (9, "12"), (11, "192/11")])) func hermansRing(
    size: Int, steps: String
  ) throws {
    let all = (1 << size) - 1
    func left(_ bits: Int) -> Int { (bits << 1 | bits >> (size - 1)) & all }
    func tokens(_ bits: Int) -> Int { ~(bits ^ left(bits)) & all }
    let plain = PlainModel(
      chain: (0...all).map { bits in
        let weight = Rational(1, 1 << tokens(bits).nonzeroBitCount)
        return (0...all).filter { $0 & ~tokens(bits) == left(bits) & ~tokens(bits) }.map { ($0, weight) }
      })
    let stable = (0...all).map { tokens($0).nonzeroBitCount == 1 }
    let found = try Solver(plain.model, starts: Array(0...all)).expected(plain.times, until: stable, .greatest)
    #expect(found.value.exact?.description == steps)
  }

  @Test func longFractionsAreInLowestTerms() {
    var random = SplitMix64(seed: 2)
    func long(_ words: Int) -> Rational {
      (0..<words).reduce(1) { n, _ in n * Rational(.random(in: 1 ... .max, using: &random)) + 1 }
    }
    for words in 1...12 {
      // Consecutive numbers have no common divisor.
      let number = long(words)
      let common = long(13 - words)
      #expect(((number * common) / ((number + 1) * common)).description == "\(number)/\(number + 1)")
      #expect(1 / common + number / common - (number + 1) / common == 0)
    }
  }

  @Test func fractions() {
    #expect(Rational("0.25") == Rational(1, 4) && Rational("-6/4")?.description == "-3/2" && Rational("7") == 7)
    #expect(["", "1/0", "1/", ".5", "1/2/3", "1e3", "+1", "1/-2", "1.5/2"].allSatisfy { Rational($0) == nil })
    var random = SplitMix64(seed: 1)
    for _ in 0..<200 {
      let a = Int.random(in: -1 << 50...1 << 50, using: &random)
      let b = Int.random(in: 1...1 << 20, using: &random)
      let bounds = Rational(a, b).bounds
      let nearest = Double(a) / Double(b)
      #expect([bounds.lower, bounds.upper].contains(nearest) && bounds.upper <= bounds.lower.nextUp)
      // A fused multiply-add rounds only once, so its result has the right sign.
      #expect(fma(bounds.lower, Double(b), -Double(a)) <= 0 && fma(bounds.upper, Double(b), -Double(a)) >= 0)
    }
  }
}
