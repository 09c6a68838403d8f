import DistCheckLogs

/// Turns the rows of a table into events, and tells damaged rows from unrelated text.
struct CSVEvents {
  private let table: CSVTable
  private var types: CSVTypes
  private let reading: ReadingOptions.Cells?
  private var names: [String] { table.header.names }
  private var event: EventBuffer = EventBuffer()

  /// The length of the longest final cell in the rows read so far. It helps to detect a truncated last row.
  private var longestEnding: Int = 0
  /// The function names from `--function` and from earlier events. A user-defined type can have any names.
  private var functionNames: Set<String>

  /// - Parameter reading: The reading for the ambiguous columns, or nil to use the inferred types.
  init(_ table: CSVTable, _ types: CSVTypes, _ reading: ReadingOptions.Cells?) {
    self.table = table
    self.types = types
    self.reading = reading
    functionNames = Set(table.options.functions.keys)
  }

  mutating func read(into events: inout EventParser, _ cuts: inout PossibleCuts) throws(LogError) {
    let table = table
    try table.forEachRow(in: events.builder.file, isStopped: events.isStopped) { row, text, cells throws(LogError) in
      switch row.state {
      case .damaged(let reason): events.skipDamagedLine(row.line, reason, remains: text)
      case .unclosed: skip(cells, row.line, "a quote that opens here is not closed", &events)
      case .whole: try take(cells, text, row.line, &events, &cuts)
      case .unfinished:
        guard try take(cells, text, row.line, &events, &cuts) else { return }
        noteEnding(of: cells, text, row.line, &cuts)
      }
    }
  }

  /// The number of cells, without empty ones beyond the last column.
  private func count(of row: CSVRow) -> Int {
    max(min(row.cells.count, names.count), (row.cells.lastIndex { !$0.trimmed.isEmpty } ?? 0) + 1)
  }

  /// - Returns: Whether the row is an event.
  @discardableResult
  private mutating func take(
    _ row: CSVRow, _ text: UnsafeRawBufferPointer, _ line: Int, _ events: inout EventParser, _ cuts: inout PossibleCuts
  ) throws(LogError) -> Bool {
    guard row.cells.contains(where: { !$0.trimmed.isEmpty }) else { return false }
    let count = count(of: row)

    // Pass on a complete row even if its event type is invalid, so that the parser can report the mistake.
    let function = row.word(table.columns[.f]) ?? ""
    guard table.isEvent(row) || count == names.count && isFunction(function) else {
      if events.shape.resembles(text) {
        events.skipDamagedLine(line, "the line looks like an event, but is not a CSV row")
      } else {
        skip(row, line, "the row is incomplete", &events)
      }
      return false
    }
    if let reason = damage(of: row) {
      events.skipDamagedLine(line, reason, remains: text)
      return false
    }

    event.removeAll()
    try types.append(row, line: line, reading, to: &event)
    do throws(LogError) {
      try event.withText(line: line) { event throws(LogError) in try events.add(event) }
    } catch {
      // If the row has too few cells, the error may come from a truncated timestamp, so treat the row as damaged.
      guard table.hasRecords, count < names.count else { throw error }
      events.skipDamagedLine(line, error.reason, remains: text)
      return false
    }

    if !function.isEmpty { functionNames.insert(function) }
    if count < names.count { cuts.addShortLine(line, operation: events.builder.latestOperationLine) }
    longestEnding = max(longestEnding, row.cells[count - 1].trimmed.count)
    return true
  }

  /// Records the last cell of a row that has no line ending, because the cell may be truncated.
  private func noteEnding(of row: CSVRow, _ text: UnsafeRawBufferPointer, _ line: Int, _ cuts: inout PossibleCuts) {
    let count = count(of: row)
    guard text.last != UInt8(ascii: "\""), count - 1 != table.columns[.time] else { return }
    let last = row.bytes[row.cells[count - 1].trimmed]
    let isShort = count < names.count && last.isEmpty || table.hasRecords && last.count < longestEnding
    cuts.ending = (String(decoding: last, as: UTF8.self), line, isShort)
  }

  private func isFunction(_ word: String) -> Bool { functionNames.contains(word) || Function(named: word) != nil }

  /// What is wrong with the number of cells in an event's row, or nil if nothing is.
  private func damage(of row: CSVRow) -> String? {
    let count = count(of: row)
    guard count > names.count else { return count < names.count && isCut(row) ? "the row is incomplete" : nil }

    let isSplit = row.cells.map { row.bytes[$0.trimmed] }.contains {
      $0.first == UInt8(ascii: "[") && $0.last != UInt8(ascii: "]")
    }
    return "the row has \(count) cells, but the header has \(names.count)"
      + (isSplit ? "; put quotes around a cell that contains a list" : "")
  }

  /// Whether a short row lacks a cell that its event needs. Some writers leave out the empty cells at the end of a row.
  private func isCut(_ row: CSVRow) -> Bool {
    func lacks(_ field: ReadingOptions.Field) -> Bool { table.columns[field].map { $0 >= row.cells.count } ?? false }

    let isInvocation = table.hasRecords || table.type(of: row) == "invoke"
    if lacks(.process) || lacks(.time) || isInvocation && (lacks(.f) || lacks(.key)) { return true }
    guard let function = row.word(table.columns[.f]), lacks(.value) || table.columns[.f] == row.cells.count - 1 else {
      return false
    }
    return PossibleCuts.isCut(after: function, lacksArgument: isInvocation && lacks(.value), table.options)
  }

  /// Skips a row that is not a complete event. The row counts as damaged if its number of cells, its keywords or its
  /// beginning resemble those of an event.
  private func skip(_ row: CSVRow, _ line: Int, _ reason: String, _ events: inout EventParser) {
    let words = (0..<count(of: row)).compactMap(row.word)
    if words == names || words.first?.hasPrefix("#") == true { return events.skipComment(line) }

    let hasNumber = words.contains { $0.first?.isNumber == true }
    let isFullRow =
      words.count >= names.count && hasNumber && !words[table.anchor].isEmpty && !words.contains { $0.contains(" ") }
    let hasKeyword = words.count > 1 && words.contains { CSVTable.types.contains($0) || isFunction($0) }
    guard isFullRow || hasKeyword || words.first.flatMap({ Double($0) }) != nil else {
      events.attributeSkippedLine(line, to: row.word(table.columns[.process]))
      return events.skipForeignLine(line)
    }
    events.skipDamagedLine(
      line, isFullRow ? "the column \(names[table.anchor]) has an invalid value" : reason,
      remains: Array(words.joined(separator: " ").utf8))
  }
}
