import DistCheckLogs

extension RecordedHistory {
  /// Reads a history from a file, which may be compressed.
  ///
  /// The format is detected from the content; `Documentation/Histories.md` lists the formats. Time and memory are
  /// linear in the length of the file.
  ///
  /// - Parameters:
  ///   - path: The file.
  ///   - name: The file's name in error messages.
  ///   - isStopped: Polled periodically. If it returns true, the history has only the part read so far, and its
  ///     ``reading`` says so.
  /// - Throws: `LogError`, with the file and line, if the file is not a history.
  public init(
    reading path: String, name: String? = nil, options: ReadingOptions, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    let name = name ?? path
    var wasStopped = false
    func stops() -> Bool {
      wasStopped = wasStopped || isStopped()
      return wasStopped
    }
    let input = try LogInput(path: path, name: name, isStopped: stops)

    do {
      if let history = try DbcopFile(input)?.history(options: options, isStopped: stops) {
        self = history
        return
      }
    } catch { if !wasStopped { throw error } }

    var reader = HistoryReader(file: name, options: options)
    reader.events.isStopped = stops
    var unpolledBytes = 0
    while !wasStopped, let line = try input.nextBytes() {
      try reader.take(line, input.line)
      unpolledBytes += line.count + 1
      guard unpolledBytes >= 1 << 16 else { continue }
      unpolledBytes = 0
      if stops() { break }
    }

    var history = RecordedHistory(options.type ?? .register, .operations([]))
    do { history = try reader.finish() } catch { if !wasStopped { throw error } }
    if wasStopped { history.reading.stoppedAtLine = input.line }
    self = history
  }

  /// - Parameter type: The type of object, if it should not be inferred from the operations.
  public init(
    reading path: String, name: String? = nil, type: ObjectType? = nil, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    try self.init(reading: path, name: name, options: ReadingOptions(type: type), isStopped: isStopped)
  }

  /// Reads a history from a string, which is convenient for tests.
  public init(parsing text: String, options: ReadingOptions) throws(LogError) {
    var reader = HistoryReader(file: "text", options: options)
    for (number, line) in Array(text.utf8).split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      try line.withUnsafeBufferPointer { line throws(LogError) in
        try reader.take(UnsafeRawBufferPointer(line), number + 1)
      }
    }
    self = try reader.finish()
  }

  public init(parsing text: String, type: ObjectType? = nil) throws(LogError) {
    try self.init(parsing: text, options: ReadingOptions(type: type))
  }
}

/// Parses the lines of a history. The first line with content decides the format.
struct HistoryReader {
  private enum Format { case unknown, events, jepsenLog, jepsenTable, sessions, plume, csv }

  var events: EventParser
  private var format = Format.unknown
  private var splitter: ItemSplitter
  private var sessions = SessionText()
  private var plume = PlumeText()
  private var table: CSVEvents?
  /// The lines of `history.txt` that have no operation, such as the rest of a multi-line error.
  private var otherLines: (first: Int, count: Int)?

  init(file: String, options: ReadingOptions) {
    events = EventParser(builder: HistoryBuilder(file: file, options: options))
    splitter = ItemSplitter(file: file)
  }

  mutating func take(_ line: UnsafeRawBufferPointer, _ number: Int) throws(LogError) {
    if format == .unknown {
      guard let found = try format(of: line, number) else { return }
      format = found
      if format == .csv { return }
    }
    switch format {
    case .unknown: break
    case .events: try splitter.take(line, number, &events)
    case .jepsenLog, .jepsenTable:
      if let event = JepsenLog.event(line, isTable: format == .jepsenTable) {
        try events.take(event[...], number, isJSON: false)
      } else if format == .jepsenTable, line.contains(where: { $0 > 0x20 }) {
        if String(decoding: line.prefix(30), as: UTF8.self).contains(/^\d+(\t| +:)/) {
          events.builder.unchecked = "line \(number) looks like an operation, but cannot be parsed; fix or remove it"
        }
        otherLines = (otherLines?.first ?? number, (otherLines?.count ?? 0) + 1)
      }
    case .sessions: try sessions.take(line, number, &events.builder)
    case .plume: try plume.take(line, number, &events.builder)
    case .csv: try table?.take(line, number, &events)
    }
  }

  mutating func finish() throws(LogError) -> RecordedHistory {
    switch format {
    case .events: try splitter.finish()
    case .sessions: try sessions.endTransaction(&events.builder)
    case .plume: try plume.finish(&events.builder)
    case .csv: try table?.finish(events.builder)
    default: break
    }

    var history = try events.finish()
    if format == .plume, events.builder.options.initial == nil {
      history.begin(with: PlumeText.initial)
      history.reading.initial = PlumeText.initial
    }
    if let (first, count) = otherLines {
      history.remarks.append("Ignored \(counted(count, "line")) without an operation, starting with line \(first).")
    }
    return history
  }

  /// The format that a line implies, or nil for a line without content.
  private mutating func format(of line: UnsafeRawBufferPointer, _ number: Int) throws(LogError) -> Format? {
    guard let start = line.firstIndex(where: { $0 > 0x20 && $0 != UInt8(ascii: ",") }) else { return nil }
    let text = UnsafeRawBufferPointer(rebasing: line[start...])
    let second = text.count > 1 ? text[1] : 0xff
    switch text.first {
    case UInt8(ascii: ";"): return nil
    case UInt8(ascii: "#"): return ItemSplitter.isComment(text) ? nil : .events
    case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "("): return .events
    case UInt8(ascii: "-"), UInt8(ascii: "="): return .sessions
    case UInt8(ascii: "r") where second <= 0x20, UInt8(ascii: "w") where second <= 0x20: return .sessions
    case UInt8(ascii: "r") where second == UInt8(ascii: "("), UInt8(ascii: "w") where second == UInt8(ascii: "("):
      return .plume
    default: break
    }

    if JepsenLog.event(line, isTable: true) != nil { return .jepsenTable }
    table = CSVEvents(header: line)
    if table?.hasTypeColumn != true, JepsenLog.isLine(line) { return .jepsenLog }
    guard table != nil else {
      throw events.builder.error(
        "unknown history format; expected JSON, EDN, CSV, or the text format of Jepsen, Plume or AWDIT", number)
    }
    return .csv
  }
}
