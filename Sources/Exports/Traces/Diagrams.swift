import DistCheckReporting

// Sequence diagrams for drawing programs. A message is drawn at the step that receives it, or else at the step that
// sends it.
extension Report.Trace {
  /// For Mermaid, which GitHub and GitLab draw in Markdown.
  var mermaid: [String] {
    func escaped(_ text: String) -> String { Self.encoded(text, allowing: " ,.:()=+-_→") { "#\($0);" } }
    return draw(
      head: ["sequenceDiagram"],
      participant: { "  participant p\($0) as \(escaped($1))" },
      note: { "  Note over \($0.map { "p\($0)" }.joined(separator: ",")): \(escaped($1))" },
      message: { "  p\($0)\($2 == .received ? "->>" : $2 == .lost ? "-x" : "--)")p\($1): \(escaped($3))" },
      loop: "  loop again and again", end: "  end")
  }

  var plantUML: [String] {
    // PlantUML also has `&#36;`, but some versions then take a dollar or a backslash for a part of a pattern.
    func escaped(_ text: String) -> String {
      Self.encoded(text, allowing: " ,.:()=") { code in
        let digits = String(code, radix: 16, uppercase: true)
        return "<U+\(String(repeating: "0", count: max(0, 4 - digits.count)))\(digits)>"
      }
    }
    return draw(
      head: ["@startuml"], participant: { "participant \"\(escaped($1))\" as p\($0)" },
      note: { "note over \($0.map { "p\($0)" }.joined(separator: ", ")) : \(escaped($1))" },
      message: { "p\($0) \($2 == .received ? "->" : $2 == .lost ? "->x" : "-->>") p\($1) : \(escaped($3))" },
      loop: "loop again and again", end: "end") + ["@enduml"]
  }

  private enum Fate { case received, lost, open }

  private func draw(
    head: [String], participant: (Int, String) -> String, note: ([Int], String) -> String,
    message: (Int, Int, Fate, String) -> String, loop beginning: String, end: String
  ) -> [String] {
    let diagram = SequenceDiagram(self)
    let names = diagram.processes.isEmpty ? ["system"] : diagram.processes
    var lines = head + names.enumerated().map { participant($0, $1) }
    let everybody = names.count == 1 ? [0] : [0, names.count - 1]
    let isLoop = loop.map { $0 < steps.count - 1 } ?? false
    for (index, step, isRun) in foldedSteps {
      for part in diagram.messages where part.receivedAt == index {
        let text = [part.text, part.departure].compactMap { $0 }.joined(separator: ", ")
        lines.append(message(part.sender, part.receiver, part.isLost ? .lost : .received, text))
      }
      if index > 0 {
        lines.append(
          note((isRun ? nil : diagram.owners[index]).map { [$0] } ?? everybody, "\(index + 1). \(step.title)"))
      }
      for part in diagram.messages where part.sentAt == index && part.receivedAt == nil {
        lines.append(message(part.sender, part.receiver, .open, part.text))
      }
      if isLoop && index == loop { lines.append(beginning) }
    }
    if isLoop { return lines + [end] }
    return lines + endings.map { note(everybody, $0) }
  }

  /// Keeps letters, digits and the allowed characters, and encodes every other character by its code point. At the
  /// beginning of a text, the allowed characters can be markup too.
  private static func encoded(_ text: String, allowing allowed: String, _ code: (UInt32) -> String) -> String {
    text.visible().unicodeScalars.enumerated().map { index, scalar in
      scalar.properties.isAlphabetic || scalar.properties.numericType != nil
        || index > 0 && allowed.unicodeScalars.contains(scalar) ? String(scalar) : code(scalar.value)
    }.joined()
  }

  /// States as a graph for Graphviz: a path, and back again where it is a lasso.
  var dot: [String] {
    func quoted(_ lines: [String]) -> String {
      let text = lines.map { $0.visible().escapedForDOT }
      return "\"\(text.joined(separator: "\\l"))\\l\""
    }
    var lines = ["digraph {", "  node [shape=box, fontname=monospace]", "  edge [fontname=monospace]"]
    for (index, step) in steps.enumerated() {
      lines.append("  s\(index + 1) [label=\(quoted(["\(index + 1)"] + changeLines(at: index)))]")
      if index > 0 { lines.append("  s\(index) -> s\(index + 1) [label=\(quoted([step.title]))]") }
    }
    if let loop { lines.append("  s\(steps.count) -> s\(loop + 1) [style=dashed, label=\(quoted(endings))]") }
    return lines + ["}"]
  }
}
