import DistCheckKernel
import DistCheckReporting

extension Report.Trace {
  /// A sequence diagram as text: a column for each process, with its steps and changes, and arrows for messages.
  ///
  /// - Parameter width: The width of the terminal in columns. No line is longer than this.
  package func lanes(width: Int) -> [String] { Lanes(self, width: width).lines }

  /// Shortens a title or message by removing uninformative fields. A message keeps at least one field.
  func brief(_ text: String) -> String {
    var literals = StringLiterals()
    var runs: [(text: String, isLiteral: Bool)] = []
    for character in text {
      let isLiteral = literals.includes(next: character)
      if runs.last?.isLiteral != isLiteral { runs.append(("", isLiteral)) }
      runs[runs.count - 1].text.append(character)
    }
    return runs.map { $0.isLiteral ? $0.text : withoutDefaults($0.text) }.joined().visible()
  }

  private func withoutDefaults(_ text: String) -> String {
    presentation.defaults.reduce(text) { text, field in
      text.replacing(", \(field),", with: ",").replacing(", \(field))", with: ")").replacing("(\(field), ", with: "(")
    }
  }
}

private struct Lanes {
  /// Text goes to the right of a process's line if at least this many columns are free there. On the left, it could
  /// appear to belong to another process.
  private static let leastRoom: Int = 28

  private let trace: Report.Trace
  private let width: Int
  private let diagram: SequenceDiagram
  private let margin: Int
  private let gap: Int
  /// The column of each process's vertical line. Empty if there are too many processes to draw arrows.
  private let columns: [Int]

  init(_ trace: Report.Trace, width: Int) {
    self.trace = trace
    self.width = max(width, 12)
    diagram = SequenceDiagram(trace)
    margin = "\(trace.steps.count)".count + 2
    gap = min(32, (width - margin) / max(1, diagram.processes.count))
    columns = gap < 6 ? [] : Array(stride(from: margin, to: margin + gap * diagram.processes.count, by: gap))
  }

  var lines: [String] {
    let arrows = columns.isEmpty ? [] : diagram.messages.filter { $0.sender != $0.receiver }
    let departures = Dictionary(grouping: arrows, by: \.sentAt)
    let arrivals = Dictionary(grouping: arrows, by: \.receivedAt)
    var lines = header.map(\.text)
    for (index, step, isRun) in trace.foldedSteps {
      let sent = departures[index] ?? []
      let notes =
        index == 0 ? constantParts : step.notes + changes(of: step, showsSent: sent.count < step.interaction.sent.count)
      var rows = (arrivals[index] ?? []).flatMap(draw)
      rows += draw(step, number: index + 1, owner: isRun ? nil : diagram.owners[index], notes: notes)
      lines += (rows + sent.filter { $0.receivedAt == nil }.flatMap(draw)).map(\.text)
      if index == trace.loop && index < trace.steps.count - 1 { lines.append("then, again and again:") }
    }
    let advice = trace.diagramAdvice.flatMap { [$0.visible()].flowed(to: width, separator: "") }
    return lines + TraceListing(trace: trace).endings + legend + advice
  }

  private var header: [TextRow] {
    let names = zip(columns, diagram.headings).map { _, heading in
      heading.visible().split(separator: " ").map(String.init).flowed(to: gap - 1, separator: "")
    }
    var rows = Array(repeating: TextRow(width: width), count: names.map(\.count).max() ?? 0)
    for (column, lines) in zip(columns, names) {
      for (row, line) in zip(rows.indices.suffix(lines.count), lines) { rows[row].put(line, at: column) }
    }
    return rows
  }

  private var legend: [String] {
    let texts = trace.steps.map(\.title) + diagram.messages.map(\.text)
    let omitted = trace.presentation.defaults.filter { field in
      texts.contains { $0.contains(field) && !trace.brief($0).contains(field) }
    }
    return omitted.isEmpty
      ? [] : ["messages leave out (\(omitted.joined(separator: ", ")))".visible()].flowed(to: width, separator: "")
  }

  /// The parts of the initial state that have to be printed, because no later step shows their old values. If all
  /// entries of a map are initially equal, a change to any one entry reveals the initial value of them all.
  private var constantParts: [String] {
    // A change to one element of an array or a dictionary does not reveal the others.
    let collections = trace.openingLines.filter { $0.text.hasPrefix("[") }.map { $0.path + "[" }
    let whole = trace.steps.lazy.flatMap(\.changes).filter { !collections.contains(where: $0.path.hasPrefix) }
    let changes = Dictionary(grouping: whole) { Value.field(of: $0.path) }
    let entries = Dictionary(grouping: trace.openingLines) { Value.field(of: $0.path) }
    let uniform = changes.filter { Set(entries[$0.key]?.map(\.text) ?? []).count <= 1 }
    let hidden = trace.presentation.bookkeeping + uniform.filter { $1.contains { $0.before != nil } }.keys
    // A change to a set or a network shows only what was added and removed.
    let hiddenIfEmpty = trace.presentation.networks + uniform.keys
    let lines = trace.openingLines.filter {
      !hidden.covers($0.path) && !(["{}", "[]", "[:]"].contains($0.text) && hiddenIfEmpty.covers($0.path))
    }
    return Report.Line.summary(of: lines).map { "\($0.path): \($0.text)" }
  }

  /// - Parameter showsSent: Whether to list the sent messages, which is needed if one of them has no arrow.
  private func changes(of step: Report.Step, showsSent: Bool) -> [String] {
    if step.state.isNull { return ["the specification fails here"] }
    return step.changes.compactMap { change in
      guard (trace.presentation.bookkeeping + trace.presentation.networks).covers(change.path) else {
        return change.text(.plain)
      }
      var sent = change
      sent.removed = []
      return showsSent && !sent.added.isEmpty ? sent.text(.plain) : nil
    }
  }

  private func row(_ text: String = "", at start: Int = 0) -> TextRow {
    var row = TextRow(width: width)
    for column in columns { row.put("│", at: column) }
    if !text.isEmpty { row.put(" \(text) ", at: start - 1) }
    return row
  }

  private func draw(_ step: Report.Step, number: Int, owner: Int?, notes: [String]) -> [TextRow] {
    let name = columns.isEmpty ? owner.map { "\(diagram.processes[$0]): " } ?? "" : ""
    let remark =
      number == 1
      ? trace.omittedFieldCount.map { "\(counted($0, "field")) omitted" } : step.fault.map { "fault: \($0)" }
    let title = trace.brief(name + step.title + (remark.map { " (\($0))" } ?? ""))
    let notes = notes.map { $0.visible() }

    let column = columns.isEmpty ? margin - 2 : columns[owner ?? 0]
    let right = width - column - 2
    let left = column - margin - 3
    let isNarrow =
      right < Self.leastRoom
      || ([title] + notes).contains { $0.split(separator: " ").contains { $0.width + 5 > right } }
    let isLeft = left > right && isNarrow && (title.width > right || notes.contains { $0.width + 2 > right })
    let room = isLeft ? left : right

    let texts =
      [title].flowed(to: room, separator: "")
      + notes.flowed(to: room - 2, separator: ";").map { isLeft ? $0 : "  " + $0 }
    var rows = texts.map { row($0, at: isLeft ? column - 1 - $0.width : column + 2) }
    for index in rows.indices where isLeft { rows[index].put("┤", at: column) }
    rows[0].put("\(number).", at: margin - 2 - "\(number)".count)
    if owner != nil && !columns.isEmpty { rows[0].put("●", at: column) }
    return rows
  }

  /// Draws a message as an arrow, which is dashed if the message is still in flight at the end. A label that does not
  /// fit on the arrow goes beside or above it.
  private func draw(_ message: SequenceDiagram.Message) -> [TextRow] {
    let isRightward = message.sender < message.receiver
    let left = columns[min(message.sender, message.receiver)] + 1
    let right = columns[max(message.sender, message.receiver)] - 1
    let isOpen = message.receivedAt == nil

    var arrow = row()
    arrow.put(String(repeating: isOpen ? "┄" : "─", count: right - left + 1), at: left)
    let heads = isOpen ? ["▷", "◁"] : message.isLost ? ["✗", "✗"] : ["▶", "◀"]
    arrow.put(heads[isRightward ? 0 : 1], at: isRightward ? right : left)

    let label = trace.brief(message.text)
    let fits = label.width + 4 <= right - left
    if fits { arrow.put(" \(label) ", at: left + (right - left - label.width - 2) / 2 + (isRightward ? 0 : 1)) }
    let parts = [fits ? nil : label, message.departure].compactMap { $0 }
    let note = parts.joined(separator: ", ")

    if note.isEmpty { return [arrow] }
    if right + 3 + note.width <= width {
      arrow.put("\(note) ", at: right + 3)
    } else if left - 2 - note.width >= margin + 2 {
      arrow.put(" \(note) ", at: left - 3 - note.width)
    } else {
      let start = max(margin + 2, min(left + 1, width - min(note.width, Self.leastRoom)))
      return parts.flowed(to: width - start, separator: ",").map { row($0, at: start) } + [arrow]
    }
    return [arrow]
  }
}

/// One line of a terminal, into which text can be written at any column.
private struct TextRow {
  /// The content of each column. It is empty after a character that takes two columns.
  private var cells: [String]

  init(width: Int) { cells = Array(repeating: " ", count: width) }

  mutating func put(_ string: String, at column: Int) {
    var column = column
    for character in string {
      let width = character.width
      guard column >= 0, column + width <= cells.count else { return }
      cells[column] = String(character)
      if width == 2 { cells[column + 1] = "" }
      column += width
    }
  }

  var text: String {
    var text = cells.joined()
    while text.last == " " { text.removeLast() }
    return text
  }
}
