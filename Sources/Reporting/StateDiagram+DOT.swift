import DistCheckCore

extension StateDiagram {
  /// The diagram in the language of Graphviz.
  ///
  /// - Parameter title: The caption below the diagram.
  public func dot(title: String) -> String {
    var lines = [
      "digraph states {", "  label=\(quoted(title)); labelloc=b; fontname=Helvetica;",
      "  node [shape=box, style=rounded, fontname=Helvetica, fontsize=11];",
      "  edge [fontname=Helvetica, fontsize=10];",
    ]
    for (number, node) in nodes.enumerated() {
      let parts = Report.Line.summary(of: node.parts.map { Report.Line(path: $0.path, text: $0.text) }, width: 30)
      let text = node.name.isEmpty ? parts.map { "\($0.path): \($0.text)" } : [node.name]
      let count =
        node.states == 1 && node.name.isEmpty
        ? [] : ["\(grouped(node.states)) \(node.states == 1 ? "state" : "states")"]
      var attributes = ["label=\(quoted((text + count).map { $0.visible() }.joined(separator: "\n")))"]
      if node.isInitial { attributes.append("penwidth=2") }
      if node.isDeadlock { attributes.append("color=red") }
      lines.append("  s\(number) [\(attributes.joined(separator: ", "))];")
    }
    // Several actions between the same nodes share an arrow.
    var labels: [[Int]: [String]] = [:]
    var order: [[Int]] = []
    for (edge, count) in edges where edge.kind == .step {
      let ends = [edge.from, edge.to]
      if labels[ends] == nil { order.append(ends) }
      labels[ends, default: []].append(edge.text.visible() + (count > 1 ? " ×\(grouped(count))" : ""))
    }
    for ends in order {
      lines.append("  s\(ends[0]) -> s\(ends[1]) [label=\(quoted(labels[ends]!.joined(separator: "\n")))];")
    }
    for (edge, count) in edges where edge.kind != .step {
      let style = edge.kind == .enables ? "color=darkgreen" : "color=firebrick, style=dashed"
      lines.append("  s\(edge.from) -> s\(edge.to) [label=\"\(grouped(count))\", \(style)];")
    }
    return (lines + ["}", ""]).joined(separator: "\n")
  }

  private func quoted(_ text: String) -> String { "\"\(text.escapedForDOT)\"" }
}

extension String {
  /// The string as the content of a quoted string of Graphviz's DOT language.
  package var escapedForDOT: String {
    replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
  }
}
