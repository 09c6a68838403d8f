import DistCheckLogs
import DistCheckSystem

/// Parses the lines of a history. The first event, or the header of a table, decides the format.
struct HistoryReader {
  private enum Format { case unknown, events, jepsenLog, jepsenTable, sessions, plume, csv }

  var events: EventParser
  private var format = Format.unknown
  private var splitter: ItemSplitter
  private var sessions = SessionText()
  private var plume = PlumeText()
  private var table: CSVTable?
  private var cuts: PossibleCuts = PossibleCuts()
  /// For a user-defined data type, the function names seen so far in Jepsen's text output.
  private var customFunctions: Set<String> = []
  /// The last line, if it has no line ending and its format has no closing bracket to show that it is complete.
  private var unfinished: (bytes: [UInt8], number: Int)?
  private var unknownFormat: LogError?
  private var lastLine: Int = 0
  /// Whether the next line that is not empty begins another file of a table.
  private var isAtHeader: Bool = false

  /// If it is set, the lines are collected here as long as they may be a table, whose columns have unknown names.
  var tableLines: [[UInt8]]?
  private(set) var byteCount: Int = 0
  /// The first line before any event that may be a record in a log.
  private(set) var firstLogLine: Int?

  /// After this much text without an event, only the lines that plainly begin one are examined.
  private static let shortPreamble: Int = 1 << 17
  /// A file without any event in this many bytes is no history.
  static let maxPreamble: Int = 16 << 20

  init(file: String, options: ReadingOptions) {
    events = EventParser(builder: HistoryBuilder(file: file, options: options))
    splitter = ItemSplitter(file: file)
  }

  /// Whether a long line may be passed in pieces that each end with an event.
  var allowsPieces: Bool { format == .unknown || format == .events }
  /// Whether the file may be in a format that has named fields.
  var hasFields: Bool { allowsPieces || format == .csv }

  var isFormatUnknown: Bool { format == .unknown && !splitter.isInItem }

  /// Whether an operation has been read, or a sample has one whose function is known.
  var hasOperations: Bool { events.sample.map(\.hasKnownFunction) ?? !events.isFirst }

  /// Takes a record that was found in a log.
  mutating func take(record: EventText) throws(LogError) {
    format = .events
    lastLine = record.line
    byteCount += record.bytes.count
    try events.add(record)
  }

  /// Takes a record in JSON that the user's mapping has made.
  mutating func take(record json: [UInt8], _ number: Int) throws(LogError) {
    format = .events
    lastLine = number
    try events.take(json[...], number, isJSON: true)
  }

  /// Skips a line of a log that has no fields. If it does not match the pattern, it may still be an operation, such as
  /// one that has failed.
  mutating func skipLineOfLog(_ line: [UInt8], _ number: Int) {
    let options = events.builder.options
    var namesFunction: Bool {
      let words = line.withUnsafeBytes(decoded).split { !$0.isLetter && !$0.isNumber && $0 != "_" }
      return words.contains { options.layout.functionNames.contains(String($0)) }
    }
    if line.withUnsafeBytes(events.shape.resembles) {
      skipDamagedLine(number, Self.brokenOperation, remains: line)
    } else if options.pattern != nil, namesFunction {
      skipDamagedLine(number, "it names an operation, but does not match --pattern", remains: line)
    } else {
      events.skipForeignLine(number)
    }
  }

  /// Ends one of the files that together form the history.
  mutating func endFile() throws(LogError) {
    guard hasFields else {
      throw LogError(
        "only files in JSON, EDN or CSV can be joined, because the others have no times", file: events.builder.file)
    }
    if format == .csv {
      table?.abandonOpenRow()
      isAtHeader = true
    } else {
      try splitter.finish(&events)
      splitter = ItemSplitter(file: events.builder.file)
    }
    events.fileEnds.append(lastLine)
  }

  /// `isUnfinished` marks a last line without a line ending. `carriageReturns` counts the carriage returns after the
  /// line, which matter inside a quoted cell.
  mutating func take(
    _ line: UnsafeRawBufferPointer, _ number: Int, isUnfinished: Bool = false, carriageReturns: Int = 0
  )
    throws(LogError)
  {
    lastLine = number
    byteCount += line.count
    if tableLines != nil { collect(line) }
    if isAtHeader, !line.isEmpty {
      isAtHeader = false
      guard CSV(header: Array(line), allowsOneColumn: false)?.names != table?.header.names else { return }
      throw events.builder.error("the joined tables must all begin with the same header", number)
    }
    if isUnfinished, [.jepsenLog, .jepsenTable, .sessions, .csv].contains(format) {
      return unfinished = (Array(line), number)
    }
    switch format {
    case .unknown: try detectFormat(line, number)
    case .events: try splitter.take(line, number, &events)
    case .jepsenLog, .jepsenTable: try takeJepsenLine(line, number)
    case .sessions:
      try sessions.take(line, number, &events.builder)
      if cuts.isLineUnfinished, SessionText.beginsAccess(line) { noteEnding(of: line, number) }
    case .plume: try plume.take(line, number, &events.builder)
    case .csv: table?.take(line, number, carriageReturns: carriageReturns, isUnfinished: cuts.isLineUnfinished)
    }
  }

  private mutating func collect(_ line: UnsafeRawBufferPointer) {
    tableLines?.append(Array(line))
    guard let lines = tableLines, lines.count == FieldSample.linesWithHeader, FieldSample.header(in: lines) == nil
    else {
      return
    }
    tableLines = nil
  }

  mutating func skipDamagedLine(_ line: Int, _ reason: String, remains: [UInt8]) {
    guard format == .csv else { return events.skipDamagedLine(line, reason, remains: remains) }
    table?.skipDamagedLine(line, reason, remains: remains)
  }

  private mutating func takeJepsenLine(_ line: UnsafeRawBufferPointer, _ number: Int) throws(LogError) {
    switch JepsenLog.parse(line, isTable: format == .jepsenTable) {
    case .event(let event, let function): try takeJepsenEvent(event, function: function, number)
    case .short(let event, let isInvocation, let function)
    where !PossibleCuts.isCut(after: function, lacksArgument: isInvocation, events.builder.options):
      try takeJepsenEvent(event, function: function, number)
      cuts.addShortLine(number, operation: events.builder.latestOperationLine)
    case .short, .damaged: return events.skipDamagedLine(number, Self.brokenOperation, remains: line)
    case .foreign:
      guard line.contains(where: { $0 > 0x20 }) else { return }
      if format == .jepsenTable, case .event = JepsenLog.parse(line, isTable: false) {
        return events.skipDamagedLine(number, Self.brokenOperation)
      }

      let columns = JepsenLog.leadingColumns(of: line, isTable: format == .jepsenTable)
      if columns.contains(where: isFunctionKeyword) {
        return events.skipDamagedLine(number, Self.brokenOperation, remains: line)
      }
      events.attributeSkippedLine(number, to: columns.first.map { String($0.trimmingPrefix(":")) })
      // Other messages are normal in jepsen.log, so the report does not mention them.
      return format == .jepsenLog ? events.skipComment(number) : events.skipForeignLine(number)
    }
    if cuts.isLineUnfinished { noteEnding(of: line, number) }
  }

  private func isFunctionKeyword(_ word: String) -> Bool {
    guard word.hasPrefix(":") else { return false }
    let name = String(word.dropFirst())
    return customFunctions.contains(name) || events.builder.options.function(named: name) != nil
  }

  private mutating func takeJepsenEvent(_ event: [UInt8], function: String, _ number: Int) throws(LogError) {
    try events.take(event[...], number, isJSON: false)
    if events.builder.workload == .object { customFunctions.insert(function) }
  }

  private static let brokenOperation: String = "the line looks like an operation, but cannot be parsed"

  private mutating func noteEnding(of line: UnsafeRawBufferPointer, _ number: Int) {
    guard events.builder.skipped.lastDamage?.place.line != number else { return }
    let start = line.lastIndex { $0 <= 0x20 }.map { $0 + 1 } ?? 0
    cuts.ending = (String(decoding: line[start...], as: UTF8.self), number, false)
  }

  /// Notes the last line of a log, which has no line ending.
  mutating func noteEnding(of line: [UInt8], _ number: Int) {
    let start = line.lastIndex { $0 <= 0x20 || $0 == UInt8(ascii: "=") }.map { $0 + 1 } ?? 0
    cuts.ending = (String(decoding: line[start...], as: UTF8.self), number, false)
  }

  mutating func finish() throws(LogError) -> RecordedHistory {
    if let (bytes, number) = unfinished.take() {
      // Parse the line with a copy of the reader, because an error can leave the reader in an inconsistent state.
      var trial = self
      trial.cuts.isLineUnfinished = true
      do throws(LogError) {
        try bytes.withUnsafeBufferPointer { line throws(LogError) in
          try trial.take(UnsafeRawBufferPointer(line), number)
        }
        return try trial.finish()
      } catch {
        skipDamagedLine(number, error.reason, remains: bytes)
      }
    }

    switch format {
    case .events, .unknown: try splitter.finish(&events)
    case .sessions: try sessions.endTransaction(&events.builder)
    case .plume: try plume.finish(&events.builder)
    case .csv: return try readTable()
    case .jepsenLog, .jepsenTable: break
    }
    return try history()
  }

  /// Builds the history of a table. If the types of its cells are ambiguous, each other reading becomes a rival.
  private mutating func readTable() throws(LogError) -> RecordedHistory {
    table?.abandonOpenRow()
    let table = table!
    events.builder.isTable = true
    let types = try CSVTypes(table, file: events.builder.file, isStopped: events.isStopped)
    func read(_ reading: ReadingOptions.Cells?) throws(LogError) -> RecordedHistory {
      var reader = self
      var rows = CSVEvents(table, types, reading)
      try rows.read(into: &reader.events, &reader.cuts)
      return try reader.history()
    }

    guard let (ambiguity, readings) = types.ambiguity else { return try read(nil) }
    var history: RecordedHistory
    do { history = try read(nil) } catch {
      // For example, two processes called 1.1 and 1.10 can overlap only if their names are text.
      guard readings.contains(.text), var verbatim = try? read(.text) else { throw error }
      verbatim.remarks.append("The cells are compared as text, because the file is not a valid history otherwise.")
      return verbatim
    }

    let advice = "pass --cells text to compare the cells as they are written, or --cells typed to compare their values"
    for reading in readings {
      // A reading under which the file is not a history of this type is not what its writer meant.
      guard let other = try? read(reading), other.typeName == history.typeName else { continue }
      let question = "the verdict depends on whether \(ambiguity); \(advice)"
      history.rivals.append(.init(history: other, question: question, isEssential: false, role: .otherReading))
    }
    return history
  }

  private mutating func history() throws(LogError) -> RecordedHistory {
    if events.isFirst, events.builder.position == 0 {
      if let refusal = events.builder.skipped.refusal { throw refusal }
      if format == .unknown, !splitter.hasList, let unknownFormat { throw unknownFormat }
      if format == .unknown, events.builder.options.pattern != nil, events.builder.skipped.remark != nil {
        throw LogError("--pattern: no line with an operation matches", file: events.builder.file)
      }
    }

    let isInTimeOrder = events.builder.collectedCount == nil && events.builder.firstCompletion == nil
    var history = try events.finish()
    if format == .plume, events.builder.options.initial == nil {
      history.begin(with: PlumeText.initial)
      history.reading.initial = PlumeText.initial
    }
    cuts.report(in: &history, lastOperation: events.builder.latestOperationLine, isInTimeOrder: isInTimeOrder)
    return history
  }

  /// Tries to detect the file format from a line before the first event. A line that matches no line-based format goes
  /// to the JSON and EDN splitter.
  private mutating func detectFormat(_ line: UnsafeRawBufferPointer, _ number: Int) throws(LogError) {
    if firstLogLine == nil, line.has("{") || line.has("="), Self.mayBeLogRecord(line) { firstLogLine = number }
    if byteCount > Self.shortPreamble, !splitter.isInItem, !plainlyBeginsEvent(line) {
      if byteCount > Self.maxPreamble, events.sample == nil,
        let refusal = events.builder.skipped.refusal ?? unknownFormat
      {
        throw refusal
      }
      return events.skipForeignLine(number)
    }

    let text = line.drop { $0 <= 0x20 || $0 == UInt8(ascii: ",") }
    // A leading semicolon starts either an EDN comment, or a semicolon-separated header whose first column has no name.
    let isComment = text.first == UInt8(ascii: ";") && text.first { $0 != UInt8(ascii: ";") } ?? 0 <= 0x20
    let isBracketed = text.prefix(2).contains(where: "{#".utf8.contains)
    let continuesItem = splitter.isInItem && (text.startIndex > 0 || text.first.map("\":[]}".utf8.contains) == true)

    if !text.isEmpty, !isComment, !isBracketed, !continuesItem {
      if SessionText.isSeparator(line) { return try sessions.take(line, number, &events.builder) }
      if let found = lineFormat(of: line) {
        format = found
        events.builder.isStrict = false
        events.builder.hasLinePrefixes = found == .jepsenLog
        if found != .csv { try take(line, number) }
        return
      }
      if !splitter.isInItem, case .damaged = JepsenLog.parse(line, isTable: true) {
        return events.skipDamagedLine(number, Self.brokenOperation)
      }
    }

    if unknownFormat == nil, let first = text.first, !";#".utf8.contains(first) {
      let reason =
        CSV(header: Array(line.prefix(4096)), allowsOneColumn: false) != nil && !isBracketed
        ? "the table has no column called type; \(events.builder.options.advice(on: .type))"
        : "unknown history format; expected JSON, EDN, CSV, logfmt, or the text format of Jepsen, Plume or AWDIT; "
          + "for other text, name the fields with --pattern REGEX"
      unknownFormat = events.builder.error(reason, number)
    }
    try splitter.take(line, number, &events)
    if !events.isFirst { format = .events }
  }

  private static func mayBeLogRecord(_ line: UnsafeRawBufferPointer) -> Bool {
    var signs = 0
    for index in line.indices.dropLast().prefix(4096) {
      if line[index] == UInt8(ascii: "{"),
        line[index + 1] == UInt8(ascii: "\"") || line[index + 1] == UInt8(ascii: "\\")
      {
        return true
      }
      if line[index] == UInt8(ascii: "=") { signs += 1 }
    }
    return signs > 2
  }

  /// A cheap test, so that a large file in an unknown format is refused quickly.
  private func plainlyBeginsEvent(_ text: UnsafeRawBufferPointer) -> Bool {
    // Every event has a brace, or the word `:invoke`. A short line may open a list.
    guard text.count < 8 || text.has("{") || text.has(":") && text.has("k") else { return false }
    let first = text.first { $0 > 0x20 && !"[(,".utf8.contains($0) }
    guard let first, first != UInt8(ascii: "{"), first != UInt8(ascii: "#") else { return true }
    // A damaged event is noted, unless there has been one already.
    let looksForDamage = events.builder.skipped.firstDamage == nil
    return text.indices.dropLast().contains { index in
      text[index] == UInt8(ascii: ":") && text[index...].starts(with: ":invoke".utf8)
        || looksForDamage && text[index] == UInt8(ascii: "{") && "\":".utf8.contains(text[index + 1])
    }
  }

  /// Returns nil unless the line is in a line-based format, such as Jepsen's text log.
  private mutating func lineFormat(of line: UnsafeRawBufferPointer) -> Format? {
    // Look only at the start of the line, which may be a whole document.
    let line = UnsafeRawBufferPointer(rebasing: line.prefix(1 << 16))
    if line.first(where: { $0 > 0x20 && !"[(".utf8.contains($0) }).map("{#".utf8.contains) ?? true { return nil }
    if SessionText.beginsAccess(line) { return .sessions }
    if ["r(", "w("].contains(where: { line.drop { $0 <= 0x20 }.starts(with: $0.utf8) }) { return .plume }

    for isTable in [true, false] where !events.shape.resembles(line) || line.contains(9) {
      switch JepsenLog.parse(line, isTable: isTable) {
      case .event, .short: return isTable ? .jepsenTable : .jepsenLog
      case .damaged where isTable: return nil
      case .damaged, .foreign: continue
      }
    }
    table = CSVTable(header: line, events.builder.options)
    if table != nil { return .csv }
    return JepsenLog.isLine(line) ? .jepsenLog : nil
  }
}

extension UnsafeRawBufferPointer {
  /// Whether the bytes contain an ASCII character. This is fast even without the optimiser.
  fileprivate func has(_ character: Unicode.Scalar) -> Bool {
    count > 0 && memchr(baseAddress!, Int32(character.value), count) != nil
  }
}
