import DistCheckKernel

private struct TraceFormatter {
  let trace: Report.Trace
  let style: Style
  let isFull: Bool
  let columns: Int

  var text: [String] {
    let shown = Report.Trace.shownAtEachEnd
    let middle = shown..<max(shown, trace.length - shown)
    var lines: [String] = []
    if !isFull && middle.isEmpty {
      lines = trace.foldedSteps.flatMap { describe($0.step, at: $0.index) }
    } else {
      for index in 0..<trace.length {
        if (!isFull || trace.omittedSteps > 0) && middle.contains(index) {
          if index == shown { lines.append(style.dim("… \(counted(middle.count, "step")); shown by --full")) }
          if index == trace.loop { lines.append(style.bold("from state \(index + 1) on, again and again:")) }
        } else {
          lines += describe(trace.steps[index < shown ? index : index - trace.omittedSteps], at: index)
        }
      }
    }
    if let loop = trace.loop, loop < trace.length - 1 { lines.append(style.bold("back to state \(loop + 1)")) }
    return lines
  }

  private func describe(_ step: Report.Step, at index: Int) -> [String] {
    let digits = "\(trace.length)".count
    let padding = String(repeating: " ", count: digits - "\(index + 1)".count)
    let indent = String(repeating: " ", count: digits + 4)
    let note =
      index == 0 && !isFull
      ? trace.omittedFieldCount.map { "--full shows \(counted($0, "more field"))" } : step.fault.map { "fault: \($0)" }
    var lines = [
      "\(padding)\(style.dim("\(index + 1).")) \(style.bold(step.title))\(note.map { style.dim(" (\($0))") } ?? "")"
    ]
    lines += step.notes.map { indent + style.dim($0) }
    let shown = trace.presentation.namingAssertions(in: step)
    lines += effects(of: shown, isWhole: isFull || index == 0, width: columns - indent.count).map { indent + $0 }
    for fairness in step.fairness { lines.append(indent + style.green("✓ ") + style.dim(fairness)) }
    guard index == trace.loop else { return lines }
    return lines + [style.bold(index == trace.length - 1 ? "stops here forever" : "then, again and again:")]
  }

  private func effects(of step: Report.Step, isWhole: Bool, width: Int) -> [String] {
    if step.state.isNull { return [style.red("the specification fails here")] }
    if isWhole { return Report.Line.text(of: isFull ? step.lines : trace.openingLines, width: width) }
    if step.changes.isEmpty && step.notes.isEmpty { return [style.dim("nothing changes")] }
    return step.changes.flatMap { change -> [String] in
      // If the change does not fit on one line, each added or removed element gets its own line.
      let parts = change.parts(style)
      if parts.count < 2 || change.text(.plain).count <= width { return [change.text(style)] }
      return ["\(change.path):"] + parts.map { "  \($0)" }
    }
  }
}

private struct TickFolder {
  let trace: Report.Trace

  var steps: [(index: Int, step: Report.Step, isRun: Bool)] {
    var result: [(index: Int, step: Report.Step, isRun: Bool)] = []
    var first = 0
    for last in trace.steps.indices where !(canFold(last) && canFold(last + 1)) {
      result.append((last, last == first ? trace.steps[last] : folding(first...last), last > first))
      first = last + 1
    }
    return result
  }

  /// Faults, and ticks that are needed to show a liveness loop, stay separate.
  private func canFold(_ index: Int) -> Bool {
    guard trace.omittedSteps == 0, index < trace.steps.count, index != trace.loop else { return false }
    let step = trace.steps[index]
    let isQuiet = step.interaction.sent.isEmpty && step.interaction.received.isEmpty && step.notes.isEmpty
    return step.isTick && isQuiet && step.fault == nil && step.fairness.isEmpty && !step.state.isNull
  }

  /// The merged step has the combined changes, and a title such as `Tick(n0) × 3, Tick(n1) × 2`.
  private func folding(_ run: ClosedRange<Int>) -> Report.Step {
    var changes: [Report.Change] = []
    for change in trace.steps[run].flatMap(\.changes) {
      if change.after != nil, let index = changes.firstIndex(where: { $0.path == change.path && $0.after != nil }) {
        changes[index].after = change.after
      } else {
        changes.append(change)
      }
    }
    let titles: [String] = trace.steps[run].groups(by: \.title).map { $1.count == 1 ? $0 : "\($0) × \($1.count)" }
    var folded = trace.steps[run.upperBound]
    folded.changes = changes.filter { $0.before == nil || $0.before != $0.after }
    folded.title = titles.joined(separator: ", ")
    return folded
  }
}

extension Report.Trace {
  /// The trace as numbered steps, each with its action, arguments and changes.
  ///
  /// - Parameters:
  ///   - isFull: Whether to show the whole state at each step, instead of only the changes.
  ///   - columns: The width that lines should fit, where there is a choice.
  package func text(_ style: Style, isFull: Bool = false, columns: Int = 100) -> [String] {
    TraceFormatter(trace: self, style: style, isFull: isFull, columns: columns).text
  }

  /// The lines of the initial state, without the fields that are irrelevant to the counterexample.
  package var openingLines: [Report.Line] {
    steps.first?.lines.filter { !presentation.irrelevant.covers($0.path) } ?? []
  }

  /// Nil if `openingLines` leaves out none of the user's fields.
  package var omittedFieldCount: Int? {
    let count = presentation.irrelevant.count { !presentation.bookkeeping.contains($0) }
    return count == 0 ? nil : count
  }

  /// The steps with their indices. A run of ticks is merged into one step, which has the index of the last tick.
  package var foldedSteps: [(index: Int, step: Report.Step, isRun: Bool)] { TickFolder(trace: self).steps }

  func replayLine(_ command: String) -> String {
    // Linux limits a single command-line argument to this number of bytes.
    if token.utf8.count <= 131_071 { return "replay: \(command)" }
    return "replay: the token is too long for a command line; use --json to get it"
  }
}

extension TracePresentation {
  /// Returns the step with program counters at assertions labelled as such: `assertion "is locked"`. Without the label,
  /// a reader could take "is locked" for a true statement about the state.
  package func namingAssertions(in step: Report.Step) -> Report.Step {
    if assertions.isEmpty { return step }

    var shown = step
    shown.changes = namingAssertions(in: step.changes)
    for (index, line) in step.lines.enumerated() { shown.lines[index].text = labelled(line.text, at: line.path) }
    return shown
  }

  /// Labels the assertions in a list of changes, which need not belong to a step of the trace.
  package func namingAssertions(in changes: [Report.Change]) -> [Report.Change] {
    changes.map { change in
      var shown = change
      shown.before = change.before.map { labelled($0, at: change.path) }
      shown.after = change.after.map { labelled($0, at: change.path) }
      return shown
    }
  }

  private func labelled(_ text: String, at path: String) -> String {
    assertions.contains([Value.field(of: path), text]) ? "assertion \"\(text)\"" : text
  }
}

extension Simplicity {
  /// A description such as `simplest trace of this length: 2 processes, 3 switches, 9 changes`.
  var text: String {
    let counts = [
      (processes, "process", "processes"), (switches, "switch", "switches"), (faults, "fault", "faults"),
      (changes, "change", "changes"),
    ]
    let texts = counts.filter { $0.0 > 0 }.map { counted($0, $1, $2) }
    return "simplest trace of this length\(isExact ? "" : " that was found"): \(texts.joined(separator: ", "))"
  }
}

extension Report.Change {
  package func text(_ style: Style) -> String {
    if let before, let after { return "\(path): \(style.dim(before)) → \(style.cyan(after))" }
    return "\(path): \(parts(style).joined(separator: ", "))"
  }

  fileprivate func parts(_ style: Style) -> [String] {
    removed.map { style.dim("− \($0)") } + added.map { style.cyan("+ \($0)") }
  }
}
