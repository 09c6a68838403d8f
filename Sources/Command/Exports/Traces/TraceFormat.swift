import DistCheckReporting

/// A format in which one execution can be exported.
package enum TraceFormat: String, CaseIterable, Sendable {
  case text, json, itf, mermaid, plantuml, shiviz, dot, markdown, scenario
  case itfForPython = "itf-py"

  package var isJSON: Bool { [.json, .itf, .itfForPython].contains(self) }

  /// The execution as text that ends with a line feed.
  package func text(_ exhibit: Exhibit) -> String {
    let lines: [String] =
      switch self {
      case .text: exhibit.trace.text(.plain).map { $0.visible() }
      case .json: [exhibit.trace.published.json.description]
      case .itf, .itfForPython: [InformalTrace(usesPythonNames: self == .itfForPython).json(of: exhibit).description]
      case .mermaid: TraceDiagram(exhibit.trace).mermaid
      case .plantuml: TraceDiagram(exhibit.trace).plantUML
      case .shiviz: TraceDiagram(exhibit.trace).shiViz
      case .dot: TraceListing(trace: exhibit.trace).dot
      case .markdown: TraceListing(trace: exhibit.trace).markdown
      case .scenario: exhibit.scenario
      }
    return lines.joined(separator: "\n") + "\n"
  }
}

/// Writes a trace as its steps and their changes, without regard to processes.
struct TraceListing {
  let trace: Report.Trace

  /// One line for each change of a step. For the first step, the initial state.
  func changeLines(at index: Int) -> [String] {
    if index == 0 { return Report.Line.summary(of: trace.openingLines).map { "\($0.path): \($0.text)" } }
    let step = trace.presentation.namingAssertions(in: trace.steps[index])
    return step.notes + step.changes.map { $0.text(.plain) }
  }

  var dot: [String] {
    func quoted(_ lines: [String]) -> String {
      let text = lines.map { $0.visible().escapedForDOT }
      return "\"\(text.joined(separator: "\\l"))\\l\""
    }
    var lines = ["digraph {", "  node [shape=box, fontname=monospace]", "  edge [fontname=monospace]"]
    for (index, step) in trace.steps.enumerated() {
      lines.append("  s\(index + 1) [label=\(quoted(["\(index + 1)"] + changeLines(at: index)))]")
      if index > 0 { lines.append("  s\(index) -> s\(index + 1) [label=\(quoted([step.title]))]") }
    }
    if let loop = trace.loop {
      lines.append("  s\(trace.steps.count) -> s\(loop + 1) [style=dashed, label=\(quoted(endings))]")
    }
    return lines + ["}"]
  }

  var markdown: [String] {
    var rows = ["| | step | changes |", "|--:|---|---|"]
    for (index, step) in trace.steps.enumerated() {
      let changes = changeLines(at: index).map(\.markdown).joined(separator: "<br>")
      rows.append("| \(index + 1) | \(step.title.markdown) | \(changes) |")
    }
    if let ending = endings.first { rows += ["", ending] }
    return rows
  }

  /// How a lasso continues; empty for a finite execution.
  var endings: [String] {
    guard let loop = trace.loop else { return [] }
    return [loop == trace.steps.count - 1 ? "stops here forever" : "back to state \(loop + 1), again and again"]
  }
}
