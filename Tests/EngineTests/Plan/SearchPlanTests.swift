import Foundation
import TestSupport
import Testing

@testable import DistCheckKernel

@Suite(.timed) struct SearchPlanTests {
  private func plan(preferring preferred: [SearchFeature] = [], demanding demanded: [SearchFeature]) -> SearchPlan {
    var requestedFeatures = RequestedFeatures(demanding: demanded)
    for feature in preferred { requestedFeatures.prefer(feature) }
    return SearchPlan(requestedFeatures)
  }

  /// A plan decides on the features in order, so a rule that depended on a later feature would be ignored.
  @Test func rulesDependOnlyOnEarlierFeatures() {
    for rule in SearchRule.all {
      let inputs = rule.causes + [rule.condition].compactMap { $0 }
      let first = rule.features.map(\.rawValue).min() ?? -1
      #expect(inputs.allSatisfy { $0.rawValue < first }, "\(rule.reason)")
      #expect(!inputs.isEmpty || rule.circumstance != nil, "\(rule.reason)")
    }
  }

  @Test func anOptimizationSupportsOnlyEarlierFeatures() {
    for optimization in AutomaticOptimization.all {
      #expect(optimization.supported.allSatisfy { $0.rawValue < optimization.feature.rawValue })
    }
  }

  @Test func aDefaultGivesWayWithAReason() {
    let plan = plan(preferring: [.tables, .threads], demanding: [.spilling])
    #expect(plan.features == [.threads, .spilling])
    #expect(plan.refusal == nil)
    #expect(plan.note(on: .tables)?.hasPrefix("no transition cache, because ") == true)
    #expect(plan.reason(against: .stepCache) == nil)
  }

  @Test func twoExplicitRequestsAreRefused() {
    let message = plan(demanding: [.checkpoints, .lossyStorage]).refusal?.message()
    #expect(message == "--lossy and --checkpoint cannot be used together: a lossy search keeps only hashes of states")
  }

  @Test func aFeatureThatIsOffRulesNothingOut() {
    let plan = plan(preferring: [.tables], demanding: [.symmetry, .deadFields])
    #expect(plan.features == [.symmetry, .tables])
    #expect(plan.refusal == nil)
  }

  @Test func rulesAboutThreeFeatures() {
    #expect(plan(demanding: [.symmetry, .partialOrder]).isOn(.partialOrder))
    #expect(!plan(demanding: [.symmetry, .laterStart, .partialOrder]).isOn(.partialOrder))
    #expect(!plan(demanding: [.symmetry, .temporalProperties, .tables]).isOn(.tables))
    #expect(!plan(demanding: [.checkpoints, .fullStorage]).isOn(.fullStorage))
    #expect(!plan(demanding: [.distribution, .checkpoints, .fullStorage]).isOn(.fullStorage))
  }

  @Test func onlyExplicitTablesRuleOutNetworkSets() {
    #expect(plan(preferring: [.tables, .networkSets], demanding: []).features == [.tables, .networkSets])
    #expect(plan(preferring: [.networkSets], demanding: [.tables]).features == [.tables])
    #expect(plan(demanding: [.tables, .networkSets]).refusal?.feature == .networkSets)
  }

  /// The engine plans a second time after applying a plan to the system. Both plans must select the same features.
  @Test func randomRequestsGiveStablePlansWithoutConflicts() {
    var generator = SplitMix64(seed: 1)
    for _ in 0..<500 {
      let wanted = SearchFeature.allCases.filter { _ in Int.random(in: 0..<4, using: &generator) == 0 }
      let first = plan(demanding: wanted)
      let second = plan(demanding: first.features)
      #expect(second.features == first.features, "\(wanted)")
      #expect(second.refusal == nil, "\(wanted)")
      #expect(wanted.allSatisfy { first.isOn($0) == (first.reason(against: $0) == nil) }, "\(wanted)")
    }
  }

  // MARK: The manual

  /// Checks the manual's table of feature combinations. With `DISTCHECK_WRITE_REFERENCE=1`, rewrites the table instead.
  @Test func theManualHasTheRules() throws {
    let page = Checkout.root.appending(path: "Documentation/Combinations.md")
    let text = try String(contentsOf: page, encoding: .utf8)
    let header = "| feature | is off with | because | if you ask for both |\n|---|---|---|---|\n"
    let start = try #require(text.range(of: header)).upperBound
    let end = text.range(of: "\n\n", range: text.index(before: start)..<text.endIndex)?.lowerBound ?? text.endIndex
    let table = SearchRule.forUsers.map(row).joined(separator: "\n")

    if Switches.writesReferences {
      try text.replacingCharacters(in: start..<end, with: table).write(to: page, atomically: true, encoding: .utf8)
    } else {
      #expect(text[start..<end] == table, "run this test with DISTCHECK_WRITE_REFERENCE=1")
    }

    let automatic = AutomaticOptimization.all.map(\.feature)
    for feature in SearchFeature.allCases {
      #expect(text.contains("\n| \(feature.title) | ") != automatic.contains(feature), "\(feature)")
    }
    #expect(SearchFeature.allCases.count - automatic.count <= 24 && SearchRule.forUsers.count <= 35)
  }

  private func row(_ rule: SearchRule) -> String {
    let circumstance =
      switch rule.circumstance {
      case .expectedError: "`.expects(.fails)`"
      case .possibility: "an `AlwaysPossible` property"
      default: ""
      }
    let causes =
      rule.causes.map(\.title).joined(separator: ", ") + circumstance
      + (rule.condition.map { " together with \($0.title)" } ?? "")
    let effect =
      switch rule.effect {
      case .turnsOff: "turned off"
      case .refuses, .refusesExplicitRequests: "refused"
      case .limits: "tried"
      }
    let reason = rule.reason.replacing(/--[a-z-]+/) { "`\($0.output)`" }
    return "| \(rule.features.map(\.title).joined(separator: ", ")) | \(causes) | \(reason) | \(effect) |"
  }
}
