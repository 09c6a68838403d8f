import DistCheckKernel

extension StateDiagram {
  /// The diagram in Graphviz's DOT language.
  ///
  /// - Parameter title: The caption below the diagram.
  package func dot(title: String) -> String {
    var lines = [
      "digraph states {", "  \(label([title])); labelloc=b; fontname=Helvetica;",
      "  node [shape=box, style=rounded, fontname=Helvetica, fontsize=11];",
      "  edge [fontname=Helvetica, fontsize=10];",
    ]

    for (number, node) in nodes.enumerated() {
      let parts = Report.Line.summary(of: node.parts.map { Report.Line(path: $0.path, text: $0.text) }, width: 30)
      let text = node.name.isEmpty ? parts.map { "\($0.path): \($0.text)" } : [node.name]
      let count = node.states == 1 && node.name.isEmpty ? [] : [counted(node.states, "state")]
      var attributes = [label(text + count + Self.notes(node.violated))]
      if node.isInitial { attributes.append("penwidth=2") }
      if node.isDeadlock || !node.violated.isEmpty { attributes.append("color=red") }
      if !node.violated.isEmpty { attributes.append("style=\"rounded,filled\", fillcolor=mistyrose") }
      lines.append("  s\(number) [\(attributes.joined(separator: ", "))];")
    }

    // Several actions between the same nodes share an arrow.
    for (ends, steps) in edges.filter({ $0.0.kind == .step }).groups(by: { [$0.0.from, $0.0.to] }) {
      let labels = steps.flatMap { edge, count -> [String] in
        [edge.text + (count > 1 ? " ×\(grouped(count))" : "")] + Self.notes(edge.violated)
      }
      let style = steps.contains { !$0.0.violated.isEmpty } ? ", color=red, fontcolor=red" : ""
      lines.append("  s\(ends[0]) -> s\(ends[1]) [\(label(labels))\(style)];")
    }

    for (edge, count) in edges where edge.kind != .step {
      let style = edge.kind == .enables ? "color=darkgreen" : "color=firebrick, style=dashed"
      lines.append("  s\(edge.from) -> s\(edge.to) [label=\"\(grouped(count))\", \(style)];")
    }

    return (lines + ["}", ""]).joined(separator: "\n")
  }

  private static func notes(_ violated: [String]) -> [String] { violated.map { "violates \"\($0)\"" } }

  private func label(_ lines: [String]) -> String {
    "label=\"\(lines.map { $0.visible() }.joined(separator: "\n").escapedForDOT)\""
  }
}

extension String {
  package var escapedForDOT: String {
    // Graphviz expands entities in labels, and rejects unbroken text of more than 16,384 bytes. A backslash continues a
    // line.
    let scalars = Array(unicodeScalars)
    return stride(from: 0, to: scalars.count, by: 2_000).map {
      String(String.UnicodeScalarView(scalars[$0...].prefix(2_000)))
        .replacingScalars(["\\": "\\\\", "\"": "\\\"", "\n": "\\n", "&": "&amp;"])
    }.joined(separator: "\\\n")
  }
}
