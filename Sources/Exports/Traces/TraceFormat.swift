import DistCheckReporting

/// A form in which one execution can be written.
public enum TraceFormat: String, CaseIterable, Sendable {
  case text, json, itf, mermaid, plantuml, shiviz, dot, markdown, scenario
  case itfForPython = "itf-py"

  package var isJSON: Bool { [.json, .itf, .itfForPython].contains(self) }

  /// The execution as text that ends with a line feed.
  public func text(_ exhibit: Exhibit) -> String {
    let lines: [String] =
      switch self {
      case .text: exhibit.trace.text(.plain).map { $0.visible() }
      case .json: [exhibit.trace.published.json.description]
      case .itf, .itfForPython: [InformalTrace(usesPythonNames: self == .itfForPython).json(of: exhibit).description]
      case .mermaid: exhibit.trace.mermaid
      case .plantuml: exhibit.trace.plantUML
      case .shiviz: exhibit.trace.shiViz
      case .dot: exhibit.trace.dot
      case .markdown: exhibit.trace.markdown
      case .scenario: exhibit.scenario
      }
    return lines.joined(separator: "\n") + "\n"
  }
}

extension Report.Trace {
  /// A table of steps and what they change.
  var markdown: [String] {
    var rows = ["| | step | changes |", "|--:|---|---|"]
    for (index, step) in steps.enumerated() {
      let changes = changeLines(at: index).map(\.markdown).joined(separator: "<br>")
      rows.append("| \(index + 1) | \(step.title.markdown) | \(changes) |")
    }
    if let ending = endings.first { rows += ["", ending] }
    return rows
  }

  /// How a lasso continues; empty for a finite execution.
  var endings: [String] {
    guard let loop else { return [] }
    return [loop == steps.count - 1 ? "stops here for ever" : "back to state \(loop + 1), again and again"]
  }
}
