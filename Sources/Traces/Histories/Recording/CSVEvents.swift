import DistCheckJSON
import DistCheckLogs

/// Reads a history in CSV, with one event per row and the field names in the header.
///
/// Cells have no types. A cell that parses as a number, a Boolean, or a list or map in JSON or EDN is read as such. All
/// other cells are strings.
struct CSVEvents {
  private let table: CSV
  private var names: [String] { table.names }
  /// A row whose quotes are not closed yet, and its first line.
  private var open: (text: [UInt8], line: Int)?

  /// The index of the column that distinguishes events from unrelated text: the event type, or else the call time.
  private let anchor: Int
  private let hasRecords: Bool
  private let columns: [ReadingOptions.Field: Int]
  /// The length of the longest final cell in the rows read so far. It helps to detect a truncated last row.
  private var longestEnding: Int = 0
  /// The function names from `--function` and from earlier events. A user-defined type can have any names.
  private var functionNames: Set<String>

  /// Returns nil unless the line is the CSV header of a history, rather than a title or a comment.
  init?(header: UnsafeRawBufferPointer, _ options: ReadingOptions) {
    guard let table = CSV(header: Array(header), allowsOneColumn: false) else { return nil }
    let names = table.names.map(OperationRecords.Members.plain)
    var columns: [ReadingOptions.Field: Int] = [:]
    for field in ReadingOptions.Field.allCases {
      let name = options.fields[field] ?? field.rawValue
      columns[field] = table.names.firstIndex(of: name) ?? names.firstIndex(of: OperationRecords.Members.plain(name))
    }
    columns[.f] = columns[.f] ?? names.firstIndex(where: ["op", "operation", "method", "kind"].contains)

    let hasEnd = names.contains(where: (OperationRecords.returns + ["input"]).contains)
    let call = hasEnd ? names.firstIndex(where: OperationRecords.calls.contains) : nil
    guard let anchor = call ?? columns[.type], columns.count > 1 || names.count(where: { !$0.isEmpty }) > 2 else {
      return nil
    }
    self.table = table
    self.anchor = anchor
    self.columns = columns
    hasRecords = call != nil
    functionNames = Set(options.functions.keys)
  }

  mutating func take(
    _ line: UnsafeRawBufferPointer, _ number: Int, _ events: inout EventParser, _ cuts: inout PossibleCuts
  ) throws(LogError) {
    if let open,
      number - open.line > 1000 || cells(of: Array(line)).map({ $0.count == names.count && isEvent($0) }) == true
    {
      finish(&events)
    }
    let earlier = open.take()
    let row: [UInt8] = earlier.map { $0.text + [10] + line } ?? Array(line)
    let first = earlier?.line ?? number
    guard var cells = cells(of: row) else { return open = (row, first) }
    guard cells.contains(where: { !$0.isEmpty }) else { return }
    while cells.count > names.count, cells.last == [] { cells.removeLast() }

    // Pass on a complete row even if its event type is invalid, so that the parser can report the mistake.
    let function = text(columns[.f], cells) ?? ""
    guard isEvent(cells) || cells.count == names.count && isFunction(function) else {
      if events.shape.resembles(line) {
        return events.skipDamagedLine(first, "the line looks like an event, but is not a CSV row")
      }
      return skip(cells, first, "the row is incomplete", &events)
    }
    guard cells.count <= names.count else {
      let reason = "the row has \(cells.count) cells, but the header has \(names.count)"
      let isSplit = cells.contains { $0.first == UInt8(ascii: "[") && $0.last != UInt8(ascii: "]") }
      return events.skipDamagedLine(
        first, reason + (isSplit ? "; put quotes around a cell that contains a list" : ""), remains: row)
    }
    guard !isCut(cells, events.builder.options) else {
      return events.skipDamagedLine(first, "the row is incomplete", remains: row)
    }

    let members = zip(names, cells).filter { !$0.0.isEmpty }.map { "\(JSON.string($0)) \(Self.edn($1))" }
    do {
      try events.take(Array("{\(members.joined(separator: " "))}".utf8)[...], first, isJSON: false)
    } catch {
      // If the row has too few cells, the error may come from a truncated timestamp, so treat the row as damaged.
      guard hasRecords, cells.count < names.count else { throw error }
      return events.skipDamagedLine(first, error.reason, remains: row)
    }

    if !function.isEmpty { functionNames.insert(function) }

    let last = cells[cells.count - 1]
    if cells.count < names.count { cuts.addShortLine(first, operation: events.builder.latestOperationLine) }
    if cuts.isLineUnfinished, row.last != UInt8(ascii: "\""), cells.count - 1 != columns[.time] {
      let isShort = cells.count < names.count && last.isEmpty || hasRecords && last.count < longestEnding
      cuts.ending = (String(decoding: last, as: UTF8.self), first, isShort)
    }
    longestEnding = max(longestEnding, last.count)
  }

  /// Skips the pending row, if there is one, because its closing quote never came.
  mutating func finish(_ events: inout EventParser) {
    guard let (text, line) = open.take() else { return }
    let cells = cells(of: text + [UInt8(ascii: "\"")]) ?? []
    skip(cells, line, "a quote that opens here is not closed", &events)
  }

  private func cells(of row: [UInt8]) -> [[UInt8]]? { table.cells(of: row)?.map(\.bytes) }

  private func text(_ column: Int?, _ cells: [[UInt8]]) -> String? {
    guard let column, column < cells.count else { return nil }
    return String(decoding: cells[column].drop { $0 == UInt8(ascii: ":") }, as: UTF8.self)
  }

  private func isEvent(_ cells: [[UInt8]]) -> Bool {
    if let type = text(columns[.type], cells), Self.types.contains(type.lowercased()) { return true }
    guard hasRecords, cells.count > 2, let time = text(anchor, cells) else { return false }
    return Double(time) != nil || time.first?.isNumber == true && cells.count >= names.count - 2
  }

  private static let types: Set<String> = ["invoke", "ok", "fail", "info"]

  private func isFunction(_ word: String) -> Bool { functionNames.contains(word) || Function(named: word) != nil }

  /// Whether a row lacks a cell that its event needs. Some writers leave out the empty cells at the end of a row.
  private func isCut(_ cells: [[UInt8]], _ options: ReadingOptions) -> Bool {
    guard cells.count < names.count else { return false }
    func lacks(_ field: ReadingOptions.Field) -> Bool { columns[field].map { $0 >= cells.count } ?? false }

    let isInvocation = hasRecords || text(anchor, cells)?.lowercased() == "invoke"
    if lacks(.process) || lacks(.time) || isInvocation && (lacks(.f) || lacks(.key)) { return true }
    guard let function = text(columns[.f], cells), lacks(.value) || columns[.f] == cells.count - 1 else { return false }
    return PossibleCuts.isCut(after: function, lacksArgument: isInvocation && lacks(.value), options)
  }

  /// Skips a row that is not a complete event. The row counts as damaged if its number of cells, its keywords or its
  /// beginning resemble those of an event.
  private func skip(_ cells: [[UInt8]], _ line: Int, _ reason: String, _ events: inout EventParser) {
    let words = cells.indices.compactMap { text($0, cells) }
    if words == names || words.first?.hasPrefix("#") == true { return events.skipComment(line) }

    let hasNumber = words.contains { $0.first?.isNumber == true }
    let isFullRow =
      cells.count >= names.count && hasNumber && !words[anchor].isEmpty && !words.contains { $0.contains(" ") }
    let hasKeyword = words.count > 1 && words.contains { Self.types.contains($0) || isFunction($0) }
    guard isFullRow || hasKeyword || words.first.flatMap({ Double($0) }) != nil else {
      events.attributeSkippedLine(line, to: text(columns[.process], cells))
      return events.skipForeignLine(line)
    }
    events.skipDamagedLine(
      line, isFullRow ? "the column \(names[anchor]) has an invalid value" : reason,
      remains: Array(cells.joined(separator: [0x20])))
  }

  private static func edn(_ cell: [UInt8]) -> String {
    let text = String(decoding: cell, as: UTF8.self)
    switch text {
    case "", "nil", "null", "None": return "nil"
    case "true", "True", "TRUE", "false", "False", "FALSE": return text.lowercased()
    default: break
    }
    let isValue = "[{#:".utf8.contains(cell[0]) || Double(text)?.isFinite == true && !text.contains("x")
    let parsed = isValue ? SavedEvent(parsing: cell) : nil
    return (try? parsed?.withText { edn($0, 0) }) ?? JSON.string(text).description
  }

  private static func edn(_ event: EventText, _ value: EventText.Value) -> String {
    switch event.kind(value) {
    case .array:
      let elements = event.elements(value).map { edn(event, $0) }.joined(separator: " ")
      return event.isSet(value) ? "#{\(elements)}" : "[\(elements)]"
    case .object:
      return "{" + event.members(value).map { "\(edn(event, $0)) \(edn(event, $1))" }.joined(separator: " ") + "}"
    case .string, .escapedString: return event.json(value)
    default: return event.shown(value)
    }
  }
}
