import DistCheckDriver
import DistCheckExports
import DistCheckReporting

extension Ledger {
  func endOutput(_ recorders: [any Recorder]) {
    recorders.record(ending)

    // Text output names the work that was skipped. Other formats have no place for that on standard output.
    let printsText = recorders.contains { $0 is TextRecorder || $0 is SummaryRecorder }
    for gap in gaps {
      if !gap.reason.permitsSuccess {
        Terminal.complain(gap.message)
      } else if gap.reason.isSurprising && !printsText {
        Terminal.inform(gap.message)
      }
    }
  }

  /// The exports get their own ledger entry, because a file that cannot be written fails the run.
  func write(_ run: Run, to exports: ExportOptions) {
    let task = open(.task, "the exports")
    task.close(as: Outcome(Status.mostSerious(exports.write(run))))
  }

  func write(_ run: Run, to reports: ReportOptions) {
    let task = open(.task, "the exports")
    task.close(as: Outcome(Status.mostSerious(reports.write(run.withRelativePaths))))
  }
}

extension RunRecorder {
  convenience init(ledger: Ledger) {
    self.init()
    self.ledger = ledger
  }
}

extension Terminal {
  /// The recorders that write results on standard output.
  ///
  /// - Parameter paths: The files to summarise in text output, if whole files are searched.
  static func recorders(
    writesJSON: Bool, _ options: TextRecorder.Options = .init(), summarizing paths: [String]? = nil,
    ledger: Ledger = Ledger()
  ) -> [any Recorder] {
    if writesJSON { return [JSONRecorder { print($0) }] }
    if let paths {
      return [SummaryRecorder(paths: paths, style: outputStyle, options: options, ledger: ledger) { print($0) }]
    }

    let text = TextRecorder(style: outputStyle, options: options) { print($0) }
    text.ledger = ledger
    return [text]
  }
}
