import DistCheckCore
import DistCheckRuntime

extension Report.Trace {
  /// Numbered steps: the action with its arguments, and what changed.
  ///
  /// - Parameters:
  ///   - isFull: The whole state at each step instead of what changed.
  ///   - columns: What a line should have room in, where there is a choice.
  public func text(_ style: Style, isFull: Bool = false, columns: Int = 100) -> [String] {
    let width = "\(length)".count
    let left = Self.shownAtEachEnd..<max(Self.shownAtEachEnd, length - Self.shownAtEachEnd)
    var lines: [String] = []
    let runs = isFull || !left.isEmpty ? [:] : runsOfTicks
    let firsts = Dictionary(uniqueKeysWithValues: runs.map { ($1, $0) })
    let folded = Set(runs.flatMap { $0..<$1 })
    for index in 0..<length where !folded.contains(index) {
      if (!isFull || omittedSteps > 0) && left.contains(index) {
        if index == left.lowerBound { lines.append(style.dim("… \(grouped(left.count)) steps; shown by --full")) }
        if index == loop { lines.append(style.bold("from state \(index + 1) on, again and again:")) }
        continue
      }
      let step =
        firsts[index].map { folding($0...index) } ?? steps[index < left.lowerBound ? index : index - omittedSteps]
      let number = "\(index + 1)"
      let padding = String(repeating: " ", count: width - number.count)
      lines.append(
        "\(padding)\(style.dim(number + ".")) \(style.bold(step.title))"
          + (step.fault.map { style.dim(" (fault: \($0))") } ?? ""))
      let indent = String(repeating: " ", count: width + 4)
      if step.state.isNull {
        lines.append(indent + style.red("the specification fails here"))
      } else if isFull || index == 0 {
        lines += Report.Line.text(of: step.lines, width: columns - indent.count).map { indent + $0 }
      } else if step.changes.isEmpty {
        lines.append(indent + style.dim("nothing changes"))
      } else {
        for change in step.changes {
          lines += change.lines(style, width: columns - indent.count).map { indent + $0 }
        }
      }
      for fairness in step.fairness { lines.append(indent + style.green("✓ ") + style.dim(fairness)) }
      if index == loop {
        lines.append(style.bold(index == length - 1 ? "stops here for ever" : "then, again and again:"))
      }
    }
    if let loop, loop < length - 1 { lines.append(style.bold("back to state \(loop + 1)")) }
    return lines
  }
}

extension Simplicity {
  /// `simplest of this length: 2 processes, 3 switches, 9 changes`
  var text: String {
    let counts = [
      (processes, "process", "processes"), (switches, "switch", "switches"), (faults, "fault", "faults"),
      (changes, "change", "changes"),
    ]
    let texts = counts.filter { $0.0 > 0 }.map { "\(grouped($0)) \($0 == 1 ? $1 : $2)" }
    return "simplest of this length\(isExact ? "" : " that was found"): \(texts.joined(separator: ", "))"
  }
}

extension Report.Change {
  public func text(_ style: Style) -> String {
    if let before, let after { return "\(path): \(style.dim(before)) → \(style.cyan(after))" }
    return "\(path): \(parts(style).joined(separator: ", "))"
  }

  /// The change as text, with a line for each added or removed element if one line is too short.
  func lines(_ style: Style, width: Int) -> [String] {
    let parts = parts(style)
    return parts.count < 2 || text(.plain).count <= width ? [text(style)] : ["\(path):"] + parts.map { "  \($0)" }
  }

  private func parts(_ style: Style) -> [String] {
    removed.map { style.dim("− \($0)") } + added.map { style.cyan("+ \($0)") }
  }
}

extension Report.Trace {
  func replayLine(_ command: String) -> String {
    // The most bytes that Linux passes to a program in one argument.
    "replay: \(token.utf8.count <= 131_071 ? command : "the token is too long for a command line; --json has it")"
  }
}
