import DistCheckReporting

extension Run {
  /// A table of all models, and under it what is wrong with its execution: for a comment, a wiki, or the summary of a job.
  ///
  /// - Parameter limit: Bytes that the reader takes; executions that go beyond are left out.
  public func markdown(limit: Int = .max) -> String {
    var text = "| model | result | states | time |\n|---|---|--:|--:|\n"
    for model in models {
      let sign =
        switch model.status {
        case .passed: "✅"
        case .failed, .notChecked: "❌"
        case .inconclusive: "⚠️"
        }
      let time = model.status == .notChecked ? "" : formatted(seconds: model.seconds)
      text +=
        "| \(model.title.markdown) | \(sign) \(model.verdict.markdown) | "
        + "\(model.states.map { grouped($0) } ?? "") | \(time) |\n"
    }
    var leftOut = 0
    for model in failures {
      for finding in model.findings {
        let part = Self.details(finding, model)
        guard text.utf8.count + part.utf8.count < limit - 200 else {
          leftOut += 1
          continue
        }
        text += part
      }
    }
    if leftOut > 0 { text += "\n\(leftOut) more left out, for want of room.\n" }
    return text
  }

  private static func details(_ finding: Finding, _ model: ModelRun) -> String {
    let place = finding.line.map { "\(model.specification):\($0)" } ?? model.specification
    let subject = (model.label ?? model.specification).markdown
    let heading = "\n### \(subject): \(finding.message.markdown)\n\n\(place.markdown)\n"
    guard let trace = finding.trace else { return heading }
    return heading + "\n" + trace.text(.plain).map { $0.visible() }.joined(separator: "\n").fenced
  }
}
