import Foundation
import TestSupport
import Testing

@testable import DistCheckCommandLine

/// Runs the plan of an open sweep against models whose costs are given by a formula.
@Suite(.timed) struct SweepPlanTests {
  private struct Simulation {
    var plan: SweepPlan
    var finished: [[Int]] = []
    var seconds = 0.0

    /// - Parameter cost: The seconds of a combination, or nil if an assumption excludes it.
    init(faults: [Bool], limit: Double, cost: ([Int]) -> Double?) {
      plan = SweepPlan(variants: 1, axes: faults.map { (length: 10_000, isFault: $0) })
      while let turn = plan.next(timeLeft: limit - seconds, compilation: { _ in 0 }) {
        let needed = cost(turn.point.steps)
        seconds += min(needed ?? 0, turn.seconds) + 0.1
        guard let needed else {
          plan.record(.excluded, of: turn.point)
          continue
        }
        guard needed <= turn.seconds else {
          plan.record(.stopped(after: turn.seconds, secondsLeft: nil), of: turn.point)
          continue
        }
        plan.record(.finished(.init(states: Int(needed * 1e6), seconds: needed)), of: turn.point)
        finished.append(turn.point.steps)
      }
    }

    mutating func estimates(from steps: [Int]) -> [Double?] {
      plan.nextSteps(from: SweepPoint(variant: 0, steps: steps)).map(\.seconds)
    }
  }

  private static func geometric(_ factors: [Double]) -> ([Int]) -> Double {
    { steps in zip(factors, steps).reduce(0.001) { $0 * pow($1.0, Double($1.1)) } }
  }

  @Test(arguments: [[30, 8, 4], [100, 20, 10], [12, 12, 12]] as [[Double]])
  func reachesEverythingThatIsCheap(factors: [Double]) {
    let cost = Self.geometric(factors)
    let run = Simulation(faults: [false, false, true], limit: 120, cost: cost)
    let all = (0..<8).flatMap { a in (0..<8).flatMap { b in (0..<8).map { [a, b, $0] } } }
    #expect(all.filter { cost($0) < 10 }.allSatisfy { run.finished.contains($0) })
    #expect(run.seconds <= 120.2)
  }

  @Test func estimatesFollowTheGrowth() throws {
    let cost = Self.geometric([20, 5])
    var run = Simulation(faults: [false, false], limit: 120, cost: cost)
    let last = try #require(run.finished.last)
    let truth = [cost([last[0] + 1, last[1]]), cost([last[0], last[1] + 1])]
    let ratios = zip(run.estimates(from: last), truth).map { ($0 ?? 0) / $1 }
    #expect(ratios.count == 2 && ratios.allSatisfy { (0.5...2).contains($0) }, "\(ratios)")
  }

  @Test func aSlowDirectionDoesNotStarveTheOthers() {
    let run = Simulation(faults: [false, false], limit: 60) { 0.001 * Double($0[0] + 1) * pow(30, Double($0[1])) }
    #expect(run.finished.contains([0, 2]) && run.finished.contains([20, 0]))
  }

  @Test func aSuddenJumpDoesNotUseUpTheTime() {
    let run = Simulation(faults: [false, false], limit: 100) { $0[0] > 1 ? 1e6 : 0.01 * pow(4, Double($0[0] + $0[1])) }
    #expect(run.finished.contains([0, 5]) && run.finished.contains([1, 4]))
  }

  @Test func faultsThatCannotHappenEndTheirDirection() {
    var run = Simulation(faults: [true], limit: 100) { 0.01 * Double(min($0[0], 2) + 1) }
    #expect(run.finished == [[0], [1], [2], [3]] && !run.plan.hasCandidates)
    #expect(run.estimates(from: [3]) == [nil])
  }

  @Test func aConstantThatAddsNoStatesGetsTheTimeThatIsLeft() {
    let run = Simulation(faults: [false, false], limit: 30) { 0.001 * pow(40, Double($0[0])) }
    #expect(run.finished.prefix(12).contains([2, 3]))
    #expect(Simulation(faults: [false], limit: 3) { _ in 0.001 }.finished.contains([20]))
  }

  @Test func aVariantWhoseStartIsExcludedDoesNotWait() throws {
    var plan = SweepPlan(variants: 2, axes: [(length: 100, isFault: false)])
    plan.record(.finished(.init(states: 1, seconds: 0)), of: SweepPoint(variant: 0, steps: [0]))
    plan.record(.excluded, of: SweepPoint(variant: 1, steps: [0]))
    #expect(plan.next(timeLeft: 3) { _ in 0 }?.point == SweepPoint(variant: 1, steps: [1]))
  }

  @Test func anExcludedCombinationDoesNotHideTheNext() {
    let run = Simulation(faults: [false], limit: 100) { $0[0] % 2 == 1 ? nil : 0.01 * pow(5, Double($0[0])) }
    #expect(run.finished == [[0], [2], [4]])
    #expect(Simulation(faults: [false], limit: 100) { _ in nil }.seconds < 10)
  }
}
