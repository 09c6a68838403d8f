import DistCheckKernel

private struct StateFormatter {
  let width: Int

  /// The summary of a whole state, for a terminal. A map of maps that does not fit in a line becomes a table. A
  /// collection that does not fit gets a line for each element.
  func text(of lines: [Report.Line]) -> [String] {
    let ragged = raggedNames(lines)
    return lines.groups(by: \.name).flatMap { name, lines in
      if ragged.contains(name) { return lines.flatMap(wrapped) }
      return matrix(lines) ?? summary(of: lines).flatMap(wrapped)
    }
  }

  private func wrapped(_ line: Report.Line) -> [String] {
    let text = "\(line.path): \(line.text)"
    return line.elements.count < 2 || text.count <= width ? [text] : ["\(line.path):"] + line.elements.map { "  \($0)" }
  }

  /// A map of maps as one line or as a table; nil for other values, and if the table is too wide.
  private func matrix(_ lines: [Report.Line]) -> [String]? {
    let rows = lines.groups(by: \.row).map(\.members)
    guard rows.count > 1, rows[0].count > 1, common(lines) == nil else { return nil }
    let names = rows.map { $0[0].indices.dropLast().joined(separator: ", ") }
    let line = "\(lines[0].name): [\(zip(names, rows).map { "\($0): [\(entries($1))]" }.joined(separator: ", "))]"
    if line.count <= width { return [line] }
    let table = table(
      [["\(lines[0].name):"] + rows[0].map(\.index)] + zip(names, rows).map { ["  \($0)"] + $1.map(\.text) })
    return table[0].count <= width ? table : nil
  }

  /// Summarises a whole state in a few lines. A value that all keys share is shown once, and different values are shown
  /// side by side.
  ///
  /// `phase[rm0]: working` and `phase[rm1]: working` become `phase: working for all`; where they differ,
  /// `phase: [rm0: working, rm1: aborted]`, unless that is longer than `width`.
  func summary(of lines: [Report.Line]) -> [Report.Line] {
    let ragged = raggedNames(lines)
    return lines.groups(by: \.name).flatMap { name, lines -> [Report.Line] in
      if lines.count == 1 || ragged.contains(name) { return lines }
      if let text = common(lines) { return [Report.Line(path: name, text: text)] }
      return lines.groups(by: \.row).flatMap { row, lines -> [Report.Line] in
        if lines.count == 1 { return lines }
        if let text = common(lines) { return [Report.Line(path: row, text: text)] }
        let text = "[\(entries(lines))]"
        return row.count + 2 + text.count > width ? lines : [Report.Line(path: row, text: text)]
      }
    }
  }

  /// The names that only some entries of a map have, because the other entries are nil. Summarising them with "for all"
  /// would be wrong.
  private func raggedNames(_ lines: [Report.Line]) -> Set<String> {
    let absent = lines.filter { $0.text == "nil" }
    return Set(
      absent.groups(by: \.name).flatMap { name, absent -> [String] in
        let depth = absent.map(\.indexRanges.count).min() ?? 0
        let inner = lines.filter {
          $0.path.hasPrefix(name.prefix { $0 != "." })
            && ($0.name.hasPrefix("\(name).") || $0.name == name && $0.indexRanges.count > depth)
        }
        return inner.isEmpty ? [] : [name] + inner.map(\.name)
      })
  }

  private func entries(_ lines: [Report.Line]) -> String {
    lines.map { "\($0.index): \($0.text)" }.joined(separator: ", ")
  }

  /// The text `… for all` if all the lines have the same value, and nil otherwise.
  private func common(_ lines: [Report.Line]) -> String? {
    lines.allSatisfy { $0.text == lines[0].text } ? "\(lines[0].text) for all" : nil
  }
}

extension Report.Line {
  static func all(of state: Value) -> [Report.Line] {
    state.parts().map { path, value in
      let text = value.description
      return Report.Line(path: path, text: text, elements: text.count > alwaysFits ? value.elementTexts : [])
    }
  }

  /// Text of up to this many characters fits on a line in every view, so it is never split into elements.
  private static let alwaysFits = 20

  package static func text(of lines: [Report.Line], width: Int) -> [String] {
    StateFormatter(width: width).text(of: lines)
  }

  package static func summary(of lines: [Report.Line], width: Int = 100) -> [Report.Line] {
    StateFormatter(width: width).summary(of: lines)
  }

  fileprivate var name: String { Value.field(of: path) }

  /// The ranges do not include the brackets.
  fileprivate var indexRanges: [Range<String.Index>] {
    var depth = 0
    var start = path.startIndex
    var ranges: [Range<String.Index>] = []
    for index in path.indices {
      if path[index] == "]" {
        depth -= 1
        if depth == 0 { ranges.append(start..<index) }
      } else if path[index] == "[" {
        if depth == 0 { start = path.index(after: index) }
        depth += 1
      }
    }
    return ranges
  }

  fileprivate var indices: [String] { indexRanges.map { String(path[$0]) } }

  /// The path without its last index.
  fileprivate var row: String {
    guard let range = indexRanges.last else { return path }
    return String(path[..<path.index(before: range.lowerBound)] + path[path.index(after: range.upperBound)...])
  }

  fileprivate var index: String { indices.last ?? "" }
}
