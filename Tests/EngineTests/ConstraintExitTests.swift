import DistCheck
import DistCheckTemporal
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A temporal property has no verdict if a behaviour leaves the state constraint before it has satisfied the property.
@Suite(.timed) struct ConstraintExitTests {
  /// Counts to 3, and may then stay there, or leave the constraint with a step to 4.
  private func counter(@PropertiesBuilder<Int> _ properties: () -> Properties<Int>) -> Sketch<Int> {
    Sketch(
      0, constraint: { $0 < 4 },
      actions: {
        Action("Next", fairness: .weak) { s in
          s >= 0 && s < 4
        } then: { s in
          s += 1
        }
        Action("Stop", fairness: .weak) { s in
          s == 3
        } then: { s in
          s = -1
        }
      }, properties: properties)
  }

  private var mixed: Sketch<Int> {
    counter {
      Eventually("stops") { (s: Int) in s < 0 }
      Eventually("earlier") { (s: Int) in s == 2 }
      Eventually("with the last step") { (s: Int) in s < 0 || s == 4 }
      LeadsTo("answered") { (s: Int) in
        s == 1
      } then: { (s: Int) in
        s == 2
      }
      LeadsTo("unanswered") { (s: Int) in
        s == 1
      } then: { (s: Int) in
        s < 0
      }
      LeadsTo("asked outside") { (s: Int) in
        s == 4
      } then: { (s: Int) in
        s < 0
      }
      AlwaysPossible("can stop") { (s: Int) in s < 0 }
    }
  }

  @Test func onlyPropertiesThatAreOwedSomethingAreInconclusive() throws {
    let alone = try check(mixed)
    let distributed = try Ranks(3, batch: 1, credits: 1).check { try mixed.lowered() }
    for result in [alone, distributed] {
      #expect(result.verdict == .inconclusive && result.isComplete && result.stopReason == nil)
      #expect(result.facts.beyondConstraint == ["stops", "unanswered", "asked outside"])
      #expect(result.properties.count { $0.verdict == .holds } == 5)
      #expect(result.properties[0].trace?.steps.dropFirst().map(\.title) == ["Next", "Next", "Next", "Next"])
    }
    #expect(
      alone.description.contains("a fair behaviour leaves the state constraint before it has satisfied \"stops\""))
    #expect(alone.description.contains("add .livenessWithinConstraint() to the model"))
  }

  @Test func aModelCanAcceptThat() throws {
    let result = try check(Model("", mixed).livenessWithinConstraint())
    #expect(result.holds && result.description.contains("holds, for behaviours that stay within the state constraint"))
  }

  @Test func aGoalThatOnlyUnexploredStatesMayReachIsInconclusive() throws {
    let specification = Sketch(0, constraint: { $0 < 3 }) {
      Action("Next") { s in s += 1 }
    } properties: {
      AlwaysPossible("home") { (s: Int) in s == 0 }
    }
    let result = try check(specification)
    #expect(result.verdict == .inconclusive && result.properties[0].trace?.steps.count == 4)
    #expect(result.description.contains("\"home\" can only be reached outside the state constraint, if at all"))
    #expect(try check(Model("", specification).livenessWithinConstraint()).holds)
  }

  @Test func theFewestFaultsAreStillFound() throws {
    let specification = Sketch(0, constraint: { $0 < 2 }) {
      Action("Next", for: 1..<3, fairness: .weak) { s, _ in
        s == 0
      } then: { s, next in
        s = next
      }
      Action("Crash", fault: .crash) { s in s = -1 }
    } properties: {
      Eventually("one") { (s: Int) in s == 1 }
    }
    #expect(Checker(try specification.lowered()).checkWithFewestFaults(limit: 0).verdict == .inconclusive)
    #expect(Checker(try specification.lowered()).checkWithFewestFaults(limit: 1).verdict == .violated)
  }

  struct Duel: Specification {
    typealias Proposer = ID<Nodes, 3>
    struct State: Variables {
      var ballot: Bounded<0, 5> = 0
      var leader: Proposer?
      var isChosen: Bool = false
    }

    var interchangeable: Interchangeable { Proposer.self }
    var actions: Actions<State> {
      Action("Prepare", for: Proposer.self, fairness: .weak.each) { s, p in
        !s.isChosen && s.leader != p
      } then: { s, p in
        s.ballot += 1
        s.leader = p
      }
      Action("Accept", for: Proposer.self, fairness: .weak.each) { s, p in
        !s.isChosen && s.leader == p
      } then: { s, _ in
        s.isChosen = true
      }
    }
    func constraint(_ s: State) -> Bool { s.ballot <= 4 }
    func mayStop(_ s: State) -> Bool { s.isChosen }
    var properties: Properties<State> { Eventually("chosen") { s in s.isChosen } }
  }

  @Test func thePathIsAnExecutionUnderSymmetry() throws {
    let model = Model("", Duel()).symmetric()
    for result in [try check(model), try Ranks(2, batch: 1, credits: 1).check({ try model.lowered() })] {
      let trace = try #require(result.properties[0].trace)
      #expect(result.verdict == .inconclusive && trace.steps.count == 6)
      #expect(try !model.lowered().isWithinConstraint(trace.lastState))
    }
  }

  /// A property that holds is true of every short path out of the constraint, if the behaviour then stays outside.
  @Test func randomSystems() throws {
    var exits = 0
    for seed in Scale.first(small: 20, ci: 100, of: 0..<2000) {
      var generator = SplitMix64(seed: seed)
      let table = LivenessDifferentialTests().table(Narrow.self, states: 7, using: &generator)
      let specification = TableSpecification<Narrow>(table: table)
      let system = try specification.strictSystem()
      let result = Checker(system).check()
      let distributed = try Ranks.random(using: &generator).check(specification.strictSystem)
      #expect(distributed.properties.map(\.verdict) == result.properties.map(\.verdict), "seed \(seed)")

      for (declared, property) in zip(system.properties, result.properties) {
        guard case .temporal(let temporal) = declared.predicate else { continue }
        if result.facts.beyondConstraint.contains(property.name) {
          exits += 1
          #expect(property.trace.map { system.isWithinConstraint($0.lastState) } == false, "seed \(seed)")
        }
        guard property.verdict == .holds else { continue }
        for path in pathsOutOfConstraint(of: system, steps: 2) {
          let letters = zip(path, path.dropFirst() + [path.last!]).map { temporal.letter($0, $1) }
          #expect(temporal.formula.holds(stem: Array(letters.dropLast()), loop: [letters.last!]), "seed \(seed)")
        }
      }
    }
    if !Scale.isSmall { #expect(exits > 0) }
  }

  private func pathsOutOfConstraint(of system: TransitionSystem, steps: Int) -> [[[UInt64]]] {
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var found: [[[UInt64]]] = []
    var paths = system.initialStates.map { [$0] }
    for _ in 0...steps {
      found += paths.filter { !system.isWithinConstraint($0.last!) }
      paths = paths.filter { system.isWithinConstraint($0.last!) }.flatMap { path in
        Set(scan.steps(from: path.last!).map(\.target)).subtracting([path.last!]).map { path + [$0] }
      }
    }
    return found
  }
}
