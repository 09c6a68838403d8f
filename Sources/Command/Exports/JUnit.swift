import DistCheckReporting

extension Run {
  /// The results as JUnit XML, in the dialect that Jenkins, GitLab and GitHub Actions read. Each file is a suite and
  /// each model a case. An inconclusive result is an error, so that nobody mistakes it for a pass. A model or a
  /// property that was skipped or never evaluated is a skipped case.
  package var junit: String {
    let modelsByFile = Dictionary(grouping: models, by: \.specification)
    let gapsByFile = Dictionary(grouping: gaps, by: \.file)
    let files = (models.map(\.specification) + gaps.map(\.file)).groups { $0 }.map(\.key)
    let suites = files.map { Self.suite($0, modelsByFile[$0] ?? [], gapsByFile[$0] ?? []) }

    return """
      <?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="distcheck" \(Self.counts(models, gaps))>
      \(suites.joined(separator: "\n"))
      </testsuites>

      """
  }

  private static func counts(_ models: [ModelRun], _ gaps: [Ledger.Gap]) -> String {
    let failures = models.count { $0.status == .failed }
    let errors = models.count { $0.status == .inconclusive || $0.status == .notChecked }
    let skipped = gaps.flatMap(caseNames).count
    let seconds = (models.reduce(0) { $0 + $1.seconds } * 1e6).rounded() / 1e6

    return "tests=\"\(models.count + skipped)\" failures=\"\(failures)\" errors=\"\(errors)\" "
      + (skipped > 0 ? "skipped=\"\(skipped)\" " : "") + "time=\"\(seconds)\""
  }

  private static func suite(_ name: String, _ models: [ModelRun], _ gaps: [Ledger.Gap]) -> String {
    """
    <testsuite name="\(name.escapedForMarkup)" \(counts(models, gaps))>
    \((models.map(testCase) + gaps.flatMap(skippedCases)).joined(separator: "\n"))
    </testsuite>
    """
  }

  private static func caseNames(_ gap: Ledger.Gap) -> [String] {
    switch gap.kind {
    case .file: ["the file"]
    case .specification: gap.names.map { "specification \($0)" }
    case .model: gap.names
    default: gap.names.map { "property \($0)" }
    }
  }

  private static func skippedCases(_ gap: Ledger.Gap) -> [String] {
    let message = "\(gap.isSkipped ? "skipped" : "never evaluated"): \(gap.reason.explanation)"
    return caseNames(gap).map { name in
      """
      <testcase name="\(name.escapedForMarkup)" classname="\(gap.file.escapedForMarkup)" time="0.0">
      <skipped message="\(message.escapedForMarkup)"/>
      </testcase>
      """
    }
  }

  private static func testCase(_ model: ModelRun) -> String {
    let output = ([model.verdict] + model.remarks + model.constantLines).map(\.escapedForMarkup).joined(separator: "\n")
    return """
      <testcase name="\((model.label ?? "the file").escapedForMarkup)" classname="\(model.specification.escapedForMarkup)" \
      time="\(model.seconds)">
      \(model.findings.map { Self.finding($0, model) }.joined(separator: "\n"))
      <system-out>\(output)</system-out>
      </testcase>
      """
  }

  private static func finding(_ finding: Finding, _ model: ModelRun) -> String {
    let element = model.status == .failed ? "failure" : "error"
    let location = finding.line.map { ["\(finding.source(in: model)):\($0)"] } ?? []
    let text = (location + (finding.trace?.text(.plain) ?? [finding.message]) + finding.details).map(\.escapedForMarkup)
    return "<\(element) type=\"\(finding.rule)\" message=\"\(finding.message.escapedForMarkup)\">"
      + text.joined(separator: "\n") + "</\(element)>"
  }
}
