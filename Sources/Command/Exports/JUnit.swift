import DistCheckReporting

extension Run {
  /// The results as JUnit XML, in the dialect that Jenkins, GitLab and GitHub Actions read. Each file is a suite and
  /// each model a case. An inconclusive result is an error, so that nobody mistakes it for a pass.
  public var junit: String {
    var suites: [(name: String, models: [ModelRun])] = []
    for model in models {
      if suites.last?.name == model.specification {
        suites[suites.count - 1].models.append(model)
      } else {
        suites.append((model.specification, [model]))
      }
    }
    return """
      <?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="distcheck" \(Self.counts(models))>
      \(suites.map { Self.suite($0.name, $0.models) }.joined(separator: "\n"))
      </testsuites>

      """
  }

  private static func counts(_ models: [ModelRun]) -> String {
    let failures = models.count { $0.status == .failed }
    let errors = models.count { $0.status == .inconclusive || $0.status == .notChecked }
    return "tests=\"\(models.count)\" failures=\"\(failures)\" errors=\"\(errors)\" "
      + "time=\"\((models.reduce(0) { $0 + $1.seconds } * 1e6).rounded() / 1e6)\""
  }

  private static func suite(_ name: String, _ models: [ModelRun]) -> String {
    """
    <testsuite name="\(name.escapedForMarkup)" \(counts(models))>
    \(models.map(testCase).joined(separator: "\n"))
    </testsuite>
    """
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
    let location = finding.line.map { ["\(model.specification):\($0)"] } ?? []
    let text = (location + (finding.trace?.text(.plain) ?? [finding.message]) + finding.details).map(\.escapedForMarkup)
    return "<\(element) type=\"\(finding.rule)\" message=\"\(finding.message.escapedForMarkup)\">"
      + text.joined(separator: "\n") + "</\(element)>"
  }
}
