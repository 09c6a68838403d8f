import DistCheckExports
import DistCheckJSON
import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckReporting

/// Shards of releases up to 0.4.3 lack the keys `stoppedForGrowth` and `disabledStep`.
@Suite(.timed) struct ReleasedShardTests {
  @Test func aSearchThatStoppedForGrowthSaysSo() {
    var report = Report()
    report.stopReason = .maxDepth
    #expect(report.migrated.reasonForNoVerdict == "stopped by --max-depth")

    report.specificationRemarks = [
      Report.Remark(text: "the search has stopped early (set --max-states to go further), because log seems to grow")
    ]
    #expect(report.migrated.reasonForNoVerdict == "stopped because a collection keeps growing")
  }

  @Test func aPlanKeepsTheFeaturesThatNoLongerExist() throws {
    let stored = JSON.array(
      [["feature": "guard filter", "reason": "it is off"], ["feature": "network sets"]].map(object))
    let plan = try #require([PlanEntry](json: stored))
    #expect(plan.map(\.subject) == [.retired(title: "guard filter"), .feature(.networkSets)])
    #expect(plan.lines == ["plan: network sets", "  no guard filter, because it is off"])
  }

  private func object(_ members: [String: String]) -> JSON {
    .object(members.map { JSON.Member(key: $0, value: .string($1)) })
  }

  @Test func aScenarioNamesItsDisabledStep() {
    var report = Report()
    report.verdict = .violated
    report.scenario = Report.Scenario(steps: 1)
    report.properties = [Report.Property(name: "step 2, Send(n1), is enabled", verdict: .violated)]
    #expect(report.migrated.finding == "does not happen as written: step 2, Send(n1), is not enabled")
  }
}
