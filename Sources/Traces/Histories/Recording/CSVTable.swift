import DistCheckLogs

/// Collects the rows of a history in CSV, whose header has the field names.
///
/// The rows become events only at the end of the file, because the type of a cell depends on all cells of its column.
struct CSVTable {
  struct Row {
    enum State {
      case whole
      /// The row ends the file, and has no line ending.
      case unfinished
      case unclosed
      case damaged(reason: String)
    }

    var range: Range<Int>
    var line: Int
    var state: State
  }

  let header: CSV
  /// The names of the columns as the reader knows them, in the form of `RecordLayout.plain(_:)`.
  let standardNames: [String]
  let options: ReadingOptions
  let columns: [ReadingOptions.Field: Int]
  /// The column that distinguishes events from unrelated text: the event type, or else the call time.
  let anchor: Int
  /// Whether each row is a whole operation, rather than an event.
  let hasRecords: Bool
  /// Whether the writer puts spaces around its cells. They are then not part of any value.
  private(set) var isPadded: Bool

  private var bytes: [UInt8] = []
  private var rows: [Row] = []
  /// The row whose quotes are not closed yet, and the carriage returns at the end of its last line.
  private var open: (row: Row, carriageReturns: Int)?
  private var cells: CSVRow

  /// Returns nil unless the line is the CSV header of a history, rather than a title or a comment.
  init?(header line: UnsafeRawBufferPointer, _ options: ReadingOptions) {
    guard let header = CSV(header: Array(line), allowsOneColumn: false) else { return nil }
    let names = header.names.map { RecordLayout.plain(options.layout.standardName(of: $0)) }
    var columns: [ReadingOptions.Field: Int] = [:]
    for field in ReadingOptions.Field.allCases {
      let name = options.fields[field] ?? field.rawValue
      columns[field] =
        header.names.firstIndex { $0 == name && options.layout.roles[$0] == nil }
        ?? names.firstIndex(of: RecordLayout.plain(name))
    }
    columns[.f] = columns[.f] ?? names.firstIndex(where: ["op", "operation", "method", "kind"].contains)

    let hasEnd = names.contains(where: (RecordLayout.returns + ["input"]).contains)
    let call = hasEnd ? names.firstIndex(where: RecordLayout.calls.contains) : nil
    guard let anchor = call ?? columns[.type], columns.count > 1 || names.count(where: { !$0.isEmpty }) > 2 else {
      return nil
    }

    self.header = header
    standardNames = names
    self.options = options
    self.anchor = anchor
    self.columns = columns
    hasRecords = call != nil
    cells = header.emptyRow
    isPadded = cells.split(line) && cells.cells.contains { $0.range != $0.trimmed }
  }

  mutating func take(_ line: UnsafeRawBufferPointer, _ number: Int, carriageReturns: Int, isUnfinished: Bool) {
    var isClosed = cells.split(line)
    // A crash can cut a row inside its quotes. The next event then shows that the cell does not continue.
    if open != nil, isClosed, cells.cells.count == header.names.count, isEvent(cells) { abandonOpenRow() }

    var row = Row(range: bytes.count..<bytes.count, line: number, state: .whole)
    if let (earlier, returns) = open.take() {
      row = earlier
      bytes += repeatElement(13, count: returns) + [10]
      isClosed = header.quotes(in: [UInt8(ascii: "\"")] + line).areClosed
    } else if anchor < cells.cells.count, cells.cells[anchor].range != cells.cells[anchor].trimmed, isEvent(cells) {
      isPadded = true
    }

    bytes += line
    row.range = row.range.lowerBound..<bytes.count
    if isUnfinished { row.state = .unfinished }
    if isClosed { rows.append(row) } else { open = (row, carriageReturns) }
  }

  mutating func skipDamagedLine(_ line: Int, _ reason: String, remains: [UInt8]) {
    abandonOpenRow()
    rows.append(Row(range: bytes.count..<bytes.count + remains.count, line: line, state: .damaged(reason: reason)))
    bytes += remains
  }

  mutating func abandonOpenRow() {
    guard var row = open.take()?.row else { return }
    row.state = .unclosed
    rows.append(row)
  }

  func forEachRow(
    in file: String, isStopped: () -> Bool, _ body: (Row, UnsafeRawBufferPointer, CSVRow) throws(LogError) -> Void
  ) throws(LogError) {
    var cells = header.emptyRow
    try bytes.withUnsafeBufferPointer { bytes throws(LogError) in
      for (index, row) in rows.enumerated() {
        if index & 1023 == 1023 || row.range.count > 1 << 16, isStopped() {
          throw LogError("reading was stopped", file: file, line: row.line)
        }
        let text = UnsafeRawBufferPointer(UnsafeBufferPointer(rebasing: bytes[row.range]))
        _ = cells.split(text)
        try body(row, text, cells)
      }
    }
  }

  static let types: Set<String> = ["invoke", "ok", "fail", "info"]

  /// The type of an event in lower case, and in the standard words if the layout has others.
  func type(of row: CSVRow) -> String? {
    guard let word = row.word(columns[.type]) else { return nil }
    guard options.layout.translatesWords else { return Self.types.contains(word) ? word : word.lowercased() }
    return switch OutcomeWords.eventType(word, options) {
    case .invoke: "invoke"
    case .outcome(.ok), .unstated: "ok"
    case .outcome(.failed): "fail"
    case .outcome(.unknown): "info"
    case nil: word
    }
  }

  func isEvent(_ row: CSVRow) -> Bool {
    if let type = type(of: row), Self.types.contains(type) { return true }
    guard hasRecords, row.cells.count > 2, let time = row.word(anchor) else { return false }
    return time.first?.isNumber == true && row.cells.count >= header.names.count - 2 || Double(time) != nil
  }
}

extension CSVRow {
  /// The text of a cell without the colon of a keyword, or nil if the row has no such cell.
  func word(_ column: Int?) -> String? {
    guard let column, column < cells.count else { return nil }
    return String(decoding: bytes[cells[column].trimmed].drop { $0 == UInt8(ascii: ":") }, as: UTF8.self)
  }
}
