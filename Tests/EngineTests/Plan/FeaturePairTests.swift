import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckMarkov
@testable import DistCheckSearch

/// Compares every allowed pair of search features with the plain search.
///
/// A new feature needs code in `FeatureRun` that enables it, and a check in `wasActive`. Until then, this suite does
/// not compile or fails.
@Suite(.timed) struct FeaturePairTests {
  struct Pair: CustomTestStringConvertible {
    var first: SearchFeature
    var second: SearchFeature

    var features: Set<SearchFeature> { [first, second] }
    var testDescription: String { "\(first) and \(second)" }

    var isAllowed: Bool {
      var requestedFeatures = RequestedFeatures()
      requestedFeatures.prefer(first)
      requestedFeatures.prefer(second)
      return Set(SearchPlan(requestedFeatures).features) == features
    }

    /// Whether the plan keeps both features on, but says that the search may have to give a check up.
    var isLimited: Bool {
      SearchRule.all.contains { $0.effect == .limits && $0.causes.contains(first) && $0.features.contains(second) }
    }
  }

  static let pairs: [Pair] = SearchFeature.allCases.flatMap { first in
    SearchFeature.allCases.filter { $0.rawValue > first.rawValue }.map { Pair(first: first, second: $0) }
  }.filter(\.isAllowed)

  @Test(arguments: SearchFeature.allCases) func everyFeatureHasRows(feature: SearchFeature) {
    #expect(Self.pairs.count { $0.features.contains(feature) } >= 5)
  }

  /// CI runs all pairs. A plain `swift test` takes one pair in 21.
  private static let tested: [Pair] = Scale.every(small: 43, of: pairs)

  @Test(arguments: tested) func agreesWithThePlainSearch(pair: Pair) throws {
    let holding = try compare(FeatureRun(features: pair.features), pair, expecting: .holds)
    let failing = try compare(FeatureRun(features: pair.features, bug: .invariant), pair, expecting: .violated)
    if pair.features.contains(.temporalProperties) && !pair.isLimited {
      _ = try compare(FeatureRun(features: pair.features, bug: .lasso), pair, expecting: .violated)
    }

    for feature in pair.features {
      #expect(holding.facts.plan.contains(PlanEntry(feature, reason: nil)), "\(feature) is not on")
      #expect(try wasActive(feature, in: pair, holding, failing), "\(feature) had no effect")
    }
  }

  // MARK: Verdicts

  private func compare(_ run: FeatureRun, _ pair: Pair, expecting verdict: CheckResult.Verdict) throws -> CheckResult {
    let plain = try run.plain.result()
    let result = try run.result()
    try #require(plain.verdict == verdict, "the plain search: \(plain)")
    try #require(result.fault == nil, "\(result)")

    if verdict == .violated {
      try expectSameViolation(result, plain, of: try run.plain.system(), run)
    } else if run.uses(.lossyStorage) || pair.isLimited {
      // These searches can never prove that the properties hold, but they must not report a violation either.
      #expect(result.verdict == .inconclusive, "\(result)")
    } else if run.uses(.anyMessages) {
      #expect(result.verdict == .holds, "\(result)")
      #expect(result.properties.allSatisfy { $0.verdict == ($0.kind == .deadlock ? .leftOut : .holds) })
    } else {
      #expect(result.verdict == .holds, "\(result)")
      #expect(result.properties.allSatisfy { $0.verdict == .holds || $0.kind == .sometimes && run.uses(.fewestFaults) })
      #expect(result.remarks.map(\.text) == plain.remarks.map(\.text))
      #expect(!result.facts.mayStopEverywhere)
    }

    let changingCounts: Set<SearchFeature> = [
      .symmetry, .erasure, .fewestFaults, .partialOrder, .view, .deadFields, .lateRequests, .mergedCalls,
      .covering, .anyMessages,
    ]
    if verdict == .holds && changingCounts.isDisjoint(with: pair.features) {
      #expect(result.distinctStates == plain.distinctStates)
    }
    return result
  }

  private func expectSameViolation(
    _ result: CheckResult, _ plain: CheckResult, of system: TransitionSystem, _ run: FeatureRun
  ) throws {
    #expect(result.verdict == .violated, "\(result)")
    #expect(result.violated.map(\.name) == plain.violated.map(\.name))
    let trace = try #require(result.counterexample)
    // A ghost field may change along a loop, so such a lasso closes only in a system that erases the field.
    let replayed = try trace.loop != nil && run.uses(.erasure) ? run.system() : system
    let replay = try Checker(replayed).replay(trace.token.forSystem(replayed))
    #expect(replay.violated == plain.violated.map(\.name))
    guard trace.loop == nil else { return }

    let mayBeLonger: Set<SearchFeature> = [.depthFirst, .lossyStorage, .partialOrder, .mergedCalls]
    if mayBeLonger.isDisjoint(with: run.features) { #expect(trace.steps.count == plain.counterexample?.steps.count) }
  }

  // MARK: Evidence

  /// Whether the results show that the search really used the feature.
  private func wasActive(_ feature: SearchFeature, in pair: Pair, _ holding: CheckResult, _ failing: CheckResult) throws
    -> Bool
  {
    func without(adding other: SearchFeature? = nil, bug: ClimbersBug = .none) throws -> CheckResult {
      let features = pair.features.subtracting([feature]).union([other].compactMap { $0 })
      return try FeatureRun(features: features, bug: bug).result()
    }

    switch feature {
    case .symmetry, .partialOrder, .view, .deadFields:
      return try holding.distinctStates < without().distinctStates
    case .fullStorage:
      return try holding.searchMemory != without(adding: .compactStorage).searchMemory
    case .compactStorage:
      // A feature that rules out uncompressed states can only be active in the compact store.
      let other = pair.first == feature ? pair.second : pair.first
      guard Pair(first: other, second: .fullStorage).isAllowed else { return true }
      return try holding.searchMemory != without(adding: .fullStorage).searchMemory
    case .quantities:
      let system = try FeatureRun(features: pair.features).system()
      let markov = MarkovSearch(system, bounds: Bounds(), threads: 1)
      return !holding.questions.isEmpty && markov.fault == nil && markov.stateCount > 50
    case .temporalProperties:
      let temporal = holding.properties.compactMap(\.temporal).first
      return pair.isLimited ? temporal?.obstacle != nil : temporal?.productStates ?? 0 > 0
    case .faultBudget: return holding.faults?.isLimited == true && holding.faults?.budget.limit(of: .crash) == 1
    case .chance:
      return holding.facts.hasChance && holding.actions.contains { $0.name == "Toss" && $0.coverage.taken > 1 }
    case .laterStart: return try failing.depth < without(bug: .invariant).depth
    case .erasure: return holding.facts.ghosts.map(\.isStored) == [false]
    case .pooledValues: return failing.counterexample?.steps.last?.state?.description.contains("climbed") == true
    case .fewestFaults: return failing.faults?.fewest?.count == 1
    case .distribution: return holding.ranks.count == 2 && holding.ranks.allSatisfy { $0.states > 0 }
    case .depthFirst: return try failing.distinctStates < without(bug: .invariant).distinctStates
    case .threads: return pair.first == .anyMessages ? holding.threads == 2 : holding.contention?.meetings ?? 0 > 0
    case .lossyStorage: return holding.loss != nil
    // The sets finish the search before it has to spill.
    case .spilling where pair.second == .networkSets: return holding.spilledBytes == 0
    case .spilling: return holding.spilledBytes > 0 && failing.spilledBytes > 0
    // `FeatureRun` has stopped the search and resumed it.
    case .checkpoints: return holding.checkpoint != nil && holding.depth > 4
    case .selfCheck: return !holding.sums.isEmpty
    case .witnesses: return holding.properties.contains { $0.kind == .sometimes && $0.trace != nil }
    case .minimization: return failing.counterexample?.simplicity != nil
    case .lateRequests: return !holding.facts.droppedRequests.isEmpty
    case .mergedCalls, .covering:
      let names = feature == .covering ? holding.facts.coveredFields : holding.facts.mergedSteps
      return !names.isEmpty
    case .anyMessages: return try holding.facts.coreCount ?? .max < without().distinctStates
    case .stepCache where pair.first == .tables: return holding.facts.stepCache == nil
    case .stepCache: return holding.facts.stepCache.map { $0.states > 0 && $0.rows > 0 } ?? false
    case .networkSets: return holding.facts.networkSets?.isUsed == true
    case .tables: return holding.facts.tables.map { $0.states > 0 && $0.rows > 0 } ?? false
    }
  }
}
