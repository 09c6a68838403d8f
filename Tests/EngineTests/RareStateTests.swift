import DistCheck
import DistCheckKernel
import DistCheckSearch
import DistCheckSimulation
import TestSupport
import Testing

/// Tests random walks that restart from states with rare values.
@Suite(.timed) struct RareStateTests {
  private struct Safe: BitwiseCopyable {
    var isJammed: Bool = false
    var digits: Int = 0
    var variant: UInt8 = 0
  }

  /// A safe with a code of ten digits. A wrong digit jams it, and the walk then uses up its steps.
  private func safe(@PropertiesBuilder<Safe> properties: () -> Properties<Safe>) -> Sketch<Safe> {
    Sketch(
      Safe(variant: 0), Safe(variant: 1),
      actions: {
        Action("Dial", for: Bounded<0, 3>.self, fairness: .weak) { s, _ in
          !s.isJammed && s.digits < 10
        } then: { s, digit in
          if digit.value == (s.digits + Int(s.variant)) % 4 { s.digits += 1 } else { s = Safe(isJammed: true) }
        }
        Action("Rattle") { s in
          s.isJammed
        } then: { s in
          s.variant += 1
        }
      }, properties: properties)
  }

  private var closedSafe: Sketch<Safe> { safe { Always("closed") { s in s.digits < 10 } } }
  private let options: SimulationOptions = SimulationOptions(seed: 2, depth: 12, walks: 2_000, shortens: false)

  @Test func restartsFindWhatIndependentWalksMiss() throws {
    let result = try simulate(closedSafe, options)
    let trace = try #require(result.counterexample)
    #expect(result.restarts > result.walks / 2)
    #expect(trace.steps.count == 11)
    #expect(try Checker(closedSafe.lowered()).replay(trace.token).violated == ["closed"])

    var independent = options
    independent.restarts = false
    let missed = try simulate(closedSafe, independent)
    #expect(missed.verdict == .inconclusive && missed.restarts == 0)
  }

  @Test(arguments: 1...3) func restartsDoNotDependOnThreads(seed: Int) throws {
    var options = options
    options.seed = seed
    let alone = try simulate(closedSafe, options)
    #expect(alone.restarts > 200)

    for threads in [2, 11] {
      options.threads = threads
      let other = try simulate(closedSafe, options)
      #expect(other.origin == alone.origin && other.restarts == alone.restarts)
      #expect(other.steps == alone.steps && other.checkedStates == alone.checkedStates)
      #expect(other.counterexample?.token == alone.counterexample?.token)
    }
  }

  @Test func depthIncludesTheStepsBeforeARestart() throws {
    var options = options
    options.depth = 10
    let result = try simulate(closedSafe, options)
    #expect(result.verdict == .inconclusive && result.lengths.longest == 10)
  }

  @Test(arguments: [(128, 0), (129, 0), (130, 1), (256, 112), (300, 150)])
  func roundsMakeEveryWalkOnce(walks: Int, restarts: Int) throws {
    let system = chain(to: 5) { Sometimes("on the way") { s in s == 1 } }
    let result = try simulate(system, SimulationOptions(walks: walks, threads: 3))
    #expect(result.walks == walks && result.restarts == restarts)
    #expect(result.properties[0].walks == walks)
  }

  @Test func lassosAreFoundAfterARestart() throws {
    let result = try simulate(safe { EventuallyAlways("jammed") { s in s.isJammed } }, options)
    #expect(result.verdict == .violated && result.restarts > 0)
  }

  @Test func otherStrategiesNeverRestart() throws {
    for strategy: SimulationStrategy in [.uniform, .priorities(changePoints: 1)] {
      #expect(try simulate(chain(to: 3), SimulationOptions(strategy: strategy, walks: 300)).restarts == 0)
    }
  }

  @Test func aFullTableStartsAgain() throws {
    let system = try closedSafe.lowered()
    var simulation = Simulation(system, options)
    let usual = simulation.run()

    simulation.rareStateCapacity = 1
    let alone = simulation.run()
    simulation.options.threads = 3
    #expect(alone.restarts > 0 && alone.steps != usual.steps)
    #expect(simulation.run().steps == alone.steps)
  }
}
