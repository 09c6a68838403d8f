import DistCheckReporting

// The results of checking what a real system has recorded: logs and histories.
extension ModelRun {
  /// The finding points to the line of the log that does not fit.
  init(_ report: VerificationReport, replayCommand: String?) {
    let status: Status =
      switch report.verdict {
      case .accepted: .passed
      case .rejected, .violated, .specificationError: .failed
      case .inconclusive: .inconclusive
      }
    let name = report.logs.joined(separator: ", ")
    self.init(
      specification: report.specification, model: name, status: status,
      verdict: report.outcome(.plain))
    constants = report.constants
    remarks = report.fileLines + report.remarks
    seconds = report.seconds
    guard status != .passed else { return }

    let place = report.rejection?.place ?? report.broken?.place ?? report.fault?.place
    let rule = status == .inconclusive ? "inconclusive" : report.fault == nil ? "log" : "fault"
    let details = report.text(.plain, isFull: false, replayCommand: replayCommand).dropFirst()
    findings = [Finding(rule: rule, message: verdict, line: place?.line, details: Array(details), file: place?.file)]
  }

  /// The result of checking a history, against one consistency model or against all of them.
  ///
  /// - Parameters:
  ///   - line: The line of the history at which a violation shows.
  ///   - details: The lines that explain a result that is not a pass.
  package init(
    history file: String, model: String, status: Status, verdict: String, line: Int? = nil, details: [String] = []
  ) {
    self.init(specification: file, model: model, status: status, verdict: verdict)
    guard status != .passed else { return }
    findings = [
      Finding(rule: status == .failed ? "history" : "inconclusive", message: verdict, line: line, details: details)
    ]
  }
}
