import DistCheckKernel
import DistCheckReporting

extension Report {
  /// Migrates a report from a shard of release 0.4.3 or earlier. Those releases stored some facts only as sentences, whose
  /// wording can no longer change.
  package var migrated: Report {
    var report = self
    if specificationRemarks.contains(where: { $0.text.hasPrefix("the search has stopped early") }) {
      report.facts.isStoppedForGrowth = true
    }
    if let scenario, scenario.trace == nil, scenario.disabledStep == nil,
      let claim = violatedProperty?.name.wholeMatch(of: /step \d+, (.*), is enabled/)
    {
      report.scenario?.disabledStep = String(claim.1)
    }
    return report
  }
}
