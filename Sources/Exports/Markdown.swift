import DistCheckReporting

extension Run {
  /// A table of all models, followed by each problem with its trace: for a comment, a wiki, or the summary of a job.
  ///
  /// - Parameter limit: The greatest size in bytes. Traces that do not fit are left out.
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
    let location = finding.line.map { "\(model.specification):\($0)" } ?? model.specification
    let subject = (model.label ?? model.specification).markdown
    let heading = "\n### \(subject): \(finding.message.markdown)\n\n\(location.markdown)\n"
    guard let trace = finding.trace else { return heading }
    return heading + "\n" + trace.text(.plain).map { $0.visible() }.joined(separator: "\n").fenced
  }
}
