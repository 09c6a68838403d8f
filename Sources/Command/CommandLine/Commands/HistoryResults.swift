import DistCheckDriver
import DistCheckExports
import DistCheckHistories
import DistCheckReporting

/// Records the results of `distcheck history` in the ledger, and collects them for the report files.
///
/// Each model that the user named is a test case. Otherwise a file is a single case, which fails only if it violates
/// every model.
struct HistoryResults {
  private let wantsPage: Bool
  private var models: [ModelRun] = []
  /// The page's markup for each history. It is made at once, because the histories themselves are too large to keep.
  private var sections: [String] = []

  init(wantsPage: Bool) { self.wantsPage = wantsPage }

  var run: Run {
    var run = Run()
    run.models = models
    run.makePage = { [run, sections] in TimelinePage.text(of: run, sections: sections) }
    return run
  }

  mutating func add(_ error: CommandError, of file: Ledger.Entry) {
    file.close(as: Ledger.Outcome(error.status))
    models.append(ModelRun(error.notChecked(file.name)))
  }

  mutating func add(_ report: HistoryReport, of file: Ledger.Entry) {
    if wantsPage { sections.append(report.html(id: "h\(sections.count + 1)")) }

    var cases = report.isSelective && report.summary != .empty ? report.findings.map { result(of: $0, in: report) } : []
    let status = HistoryCommand.status(of: report)
    if cases.isEmpty, status == .safety {
      let lines = report.findings.weakestViolated(in: report.lattice).compactMap { finding in
        if case .violated(let violation) = finding.verdict { report.explanation(of: violation).line } else { nil }
      }
      cases.append(
        ModelRun(
          history: report.file, model: "all models", status: .failed, verdict: report.conclusion, line: lines.first,
          details: Array(report.text().dropFirst())))
    } else if cases.isEmpty || status != .success && cases.allSatisfy({ $0.status == .passed }) {
      let text = Array(report.text().dropFirst())
      var whole = ModelRun(
        history: report.file, model: "all models", status: status == .success ? .passed : .inconclusive,
        verdict: status == .success ? report.conclusion : report.obstacle, details: text)
      if status == .success { whole.remarks = text }
      cases.append(whole)
    }

    for var model in cases {
      let own: Status =
        if model.status == .passed { .success } else if model.status == .failed { .safety } else { .inconclusive }
      file.open(.model, model.model!).close(as: Ledger.Outcome(own))
      model.seconds = report.seconds / Double(cases.count)
      models.append(model)
    }
    file.close(as: Ledger.Outcome(status))
  }

  private func result(of finding: HistoryCheck.Finding, in report: HistoryReport) -> ModelRun {
    let name = finding.model.name
    let title = report.title(finding.model)
    var model: ModelRun
    switch finding.verdict {
    case .holds: model = ModelRun(history: report.file, model: name, status: .passed, verdict: "satisfies \(title)")
    case .unknown(let reason):
      model = ModelRun(history: report.file, model: name, status: .inconclusive, verdict: "no answer: \(reason)")
    case .violated(let violation):
      let (summary, details, line) = report.explanation(of: violation)
      model = ModelRun(
        history: report.file, model: name, status: .failed, verdict: "violates \(title): \(summary)", line: line,
        details: details + report.notes)
    }
    model.remarks = report.history.remarks
    return model
  }
}
