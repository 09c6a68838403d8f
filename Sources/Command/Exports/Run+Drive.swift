import DistCheckMessages
import DistCheckReporting

extension Run {
  package init(_ report: DriveReport, replayCommand: String?) {
    let status: ModelRun.Status =
      switch report.verdict {
      case .agrees: .passed
      case .differs: .failed
      case .inconclusive: .inconclusive
      case .nothingCompared: .notChecked
      }

    var model = ModelRun(
      specification: report.specification, model: report.model, status: status, verdict: report.conclusion)
    model.remarks = report.remarks
    model.seconds = report.seconds
    if status != .passed {
      let rule = status == .failed ? "driver" : status == .inconclusive ? "inconclusive" : "not-checked"
      let details = report.finding.map { $0.comparison + $0.explanation } ?? []
      model.findings = [Finding(rule: rule, message: report.conclusion, trace: report.finding?.trace, details: details)]
    }

    if let finding = report.finding, let trace = finding.trace {
      model.exhibits = [
        Exhibit(
          title: finding.message, specification: report.specification, model: report.model, trace: trace,
          remarks: finding.explanation,
          replayCommand: replayCommand, comparison: finding.rows)
      ]
    } else {
      model.remarks += report.finding?.explanation ?? []
    }

    self.init()
    models = [model]
  }
}
