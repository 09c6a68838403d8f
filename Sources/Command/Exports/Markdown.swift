import DistCheckReporting

extension Run {
  /// The results as Markdown, for a comment, a wiki or a CI job summary. It has a table of properties by model for each
  /// file, a table of all models, and each problem with its trace.
  ///
  /// - Parameter limit: The maximum size in bytes. Parts that do not fit are left out, starting with the property
  ///   tables.
  package func markdown(limit: Int = .max) -> String {
    let head = "| model | result | states | time |\n|---|---|--:|--:|\n"
    // Reserve 60 bytes for the last line, which says how much was left out.
    var room = limit - head.utf8.count - 60
    var leftOut = 0
    if room < 0 { return "" }
    func fitting(_ part: String) -> String {
      let fits = part.utf8.count <= room
      if fits { room -= part.utf8.count } else { leftOut += 1 }
      return fits ? part : ""
    }
    var rows = models.map { $0.status == .passed ? "" : fitting(Self.row($0)) }
    for index in models.indices where models[index].status == .passed { rows[index] = fitting(Self.row(models[index])) }
    let details = failures.flatMap { model in model.findings.map { fitting(Self.details($0, model)) } }
    let skipped = gaps.map { fitting("\n\("\($0.file): \($0.sentence)".markdown)\n") }
    let properties = PropertyMatrix.all(of: self).map { fitting($0.markdown) }
    return properties.joined() + head + (rows + skipped + details).joined()
      + (leftOut > 0 ? "\n\(leftOut) more \(leftOut == 1 ? "item" : "items") left out, to fit the size limit.\n" : "")
  }

  private static func row(_ model: ModelRun) -> String {
    let sign =
      switch model.isOpen ? .inconclusive : model.status {
      case .passed: model.failsAsExpected ? "🔹" : "✅"
      case .failed, .notChecked: "❌"
      case .inconclusive: "⚠️"
      }
    let time = model.status == .notChecked ? "" : formatted(seconds: model.seconds)
    return "| \(model.title.markdown) | \(sign) \(model.verdict.markdown) | "
      + "\(model.states.map { grouped($0) } ?? "") | \(time) |\n"
  }

  private static func details(_ finding: Finding, _ model: ModelRun) -> String {
    let location = finding.line.map { "\(finding.source(in: model)):\($0)" } ?? model.specification
    let subject = (model.label ?? model.specification).markdown
    let heading = "\n### \(subject): \(finding.message.markdown)\n\n\(location.markdown)\n"
    let lines = finding.trace?.text(.plain) ?? finding.details
    return lines.isEmpty ? heading : heading + "\n" + lines.map { $0.visible() }.joined(separator: "\n").fenced
  }
}
