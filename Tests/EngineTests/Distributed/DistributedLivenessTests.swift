import DistCheck
import DistCheckTemporal
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Checks random temporal properties under random fairness on 1 to 5 ranks, and compares the results with the naive
/// check and with a single machine.
@Suite(.timed) struct DistributedLivenessTests {
  /// - Returns: For each temporal property, whether its counterexample loops or stops. Nil means that it has none.
  private func compare(_ label: String, _ ranks: Ranks, _ system: () throws -> TransitionSystem) throws -> [Bool?] {
    let result = try ranks.check(system)
    let lowered = try system()
    let alone = Checker(lowered, bounds: ranks.bounds, options: SearchOptions(threads: 1)).check()
    let label: Comment = "\(label), \(ranks.label)"
    #expect(result.verdict == alone.verdict && result.distinctStates == alone.distinctStates, label)
    #expect(result.properties.map(\.verdict) == alone.properties.map(\.verdict), label)
    return try zip(result.properties, alone.properties).filter { $0.0.kind == .temporal }.map { property, other in
      #expect(property.temporal?.isVacuous == other.temporal?.isVacuous, label)
      guard property.verdict == .violated else {
        #expect(property.temporal?.obstacle == other.temporal?.obstacle, label)
        #expect(property.temporal?.needs == other.temporal?.needs, label)
        if !lowered.isSymmetric && alone.isComplete {
          #expect(property.temporal?.isCut == other.temporal?.isCut, label)
        }
        return nil
      }
      let token = try #require(property.trace?.token, label)
      let lasso = Lasso(path: token.path, loop: try #require(token.loop, label))
      #expect(try Checker(lowered).replay(token).violated.contains(property.name), label)
      #expect(try LassoCheck(lasso, of: lowered, FairnessConditions(lowered)).isFair, label)
      return !lasso.stops
    }
  }

  @Test func tables() throws {
    var outcomes: [Bool?] = []
    for seed in Scale.first(small: 4, ci: 30, of: 0..<2000) {
      var generator = SplitMix64(seed: seed)
      let table = LivenessDifferentialTests().table(
        Narrow.self, states: Int.random(in: 1...9, using: &generator), using: &generator)
      if table.initial.allSatisfy({ table.isOutside[$0] }) { continue }
      let found = try compare(
        "seed \(seed)", .random(using: &generator), TableSpecification<Narrow>(table: table).system)
      for (property, outcome) in zip(table.temporal, found) {
        let graph = LivenessGraph(table, property, radices: TableSpecification<Narrow>.radices)
        #expect((LivenessReference(graph, property.formula).shortest() == nil) == (outcome == nil), "seed \(seed)")
      }
      outcomes += found
    }
    if !Scale.isSmall { #expect(Set(outcomes).count == 3) }
  }

  @Test func lassosWithinABound() throws {
    var outcomes: [Bool?] = []
    for seed in Scale.first(small: 8, ci: 30, of: 0..<2000) {
      var generator = SplitMix64(seed: seed)
      let table = LivenessDifferentialTests().table(Narrow.self, states: 9, using: &generator)
      var ranks = Ranks.random(using: &generator)
      ranks.bounds.maxDepth = 1 + seed % 3
      outcomes += try compare("seed \(seed)", ranks, TableSpecification<Narrow>(table: table).system)
    }
    if !Scale.isSmall { #expect(Set(outcomes).count == 3) }
  }

  /// Combines symmetry with a fairness condition for each of many messages.
  @Test(arguments: Scale.first(small: 1, ci: 3, of: 0..<200)) func nodesWithMessages(seed: Int) throws {
    var generator = SplitMix64(seed: seed)
    var specification = RuledNodes(rules: .random(using: &generator))
    specification.fairness = (0..<6).map { _ in
      let fairness: Fairness = [.none, .weak, .weak, .strong].randomElement(using: &generator)!
      return seed % 2 == 0 && generator.chance(0.7) ? fairness.each : fairness
    }
    specification.temporal = LTL.plain(nodes: Int.random(in: 2...6, using: &generator), atoms: 7, using: &generator)
    var ranks = Ranks.random(using: &generator)
    ranks.options.searchThresholds.roundWords = 3000
    _ = try compare("seed \(seed)", ranks) {
      var system = try specification.lowered()
      system.isSymmetric = seed % 3 != 0
      return system
    }
  }

  /// Each pass handles 64 fairness conditions. The decisive condition is in the second pass.
  @Test(arguments: [false, true]) func moreConditionsThanOnePassHas(isStrong: Bool) throws {
    struct Ring: Specification {
      var isStrong = false
      var fairness: Fairness { isStrong ? .strong : .weak }
      struct State: Variables { var position: Bounded<0, 70> = 0 }
      var actions: Actions<State> {
        Action("Go", for: Bounded<0, 69>.self, fairness: fairness.each) { s, from in
          s.position.value == from.value
        } then: { s, from in
          s.position = Bounded((from.value + 1) % 70)
        }
        Action("Leave", fairness: fairness) { s in
          s.position == 69
        } then: { s in
          s.position = 70
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Eventually("left") { s in s.position == 70 } }
    }
    let outcomes = try compare("ring", Ranks(2, batch: 100, credits: 2), Ring(isStrong: isStrong).lowered)
    #expect(outcomes == [isStrong ? nil : true])
  }
}
