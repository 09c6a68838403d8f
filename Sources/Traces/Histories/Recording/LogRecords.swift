import DistCheckLogs

/// Takes the records of a history from a log, with the reader that `distcheck verify` uses: logfmt, JSON after a prefix,
/// the output of a container, or text that matches `--pattern`.
final class LogRecords {
  private let log: LogReader
  private let offset: Int
  private let options: ReadingOptions
  private let isStopped: () -> Bool
  private let record: LogRecord = LogRecord()
  private var buffer: EventBuffer = EventBuffer()
  private var literal: CellLiteral = CellLiteral()
  /// The lines that `log` has skipped since the last record.
  private var skipped: [(line: Int, bytes: [UInt8])] = []
  /// The last line to look at, if no operation has been found until then.
  private var lastHopefulLine: Int

  /// - Parameter offset: The number of lines in earlier files.
  init(_ input: LogInput, after offset: Int, _ options: ReadingOptions, isStopped: @escaping () -> Bool)
    throws(LogError)
  {
    log = try LogReader(input, format: options.pattern.map(LogFormat.pattern) ?? .json)
    self.offset = offset
    self.options = options
    self.isStopped = isStopped
    lastHopefulLine = offset > 0 ? .max : options.lastHopefulLine
  }

  /// Returns false if the reading has ended early.
  func read(into reader: inout HistoryReader, hasEnough: (borrowing HistoryReader) -> Bool) throws(LogError) -> Bool {
    var hasGivenUp = false
    log.isStopped = { [unowned self] in
      skipped += log.takeSkippedLines()
      hasGivenUp = isStopped() || log.line > lastHopefulLine
      return hasGivenUp
    }

    while true {
      var loss: LogError?
      do { guard try log.next(into: record) else { break } } catch {
        if hasGivenUp { return false }
        guard error.lostEvents > 0 || error.isCutOff else { throw error }
        loss = error
      }
      passSkippedLines(to: &reader)
      if let loss {
        reader.skipDamagedLine(offset + (loss.line ?? log.line), loss.reason, remains: log.lastText)
        if loss.isCutOff { break }
        continue
      }

      try take(&reader)
      if reader.hasOperations { lastHopefulLine = .max }
      if hasEnough(reader) || log.line & 255 == 255 && log.isStopped() { return false }
    }

    passSkippedLines(to: &reader)
    for loss in log.lateLosses { reader.skipDamagedLine(offset + (loss.line ?? 0), loss.reason, remains: []) }
    if reader.events.builder.remarks.isEmpty {
      reader.events.builder.remarks.append("The log is read as \(log.description).")
    }
    return true
  }

  private func take(_ reader: inout HistoryReader) throws(LogError) {
    let line = offset + record.line
    guard fill() else {
      if !log.dismisses(record, after: Self.noOperation) { reader.events.skipForeignLine(line) }
      return
    }
    // A logfmt line that is cut off after a key still parses.
    if log.looksCut(record) { return reader.skipDamagedLine(line, Self.cutLine, remains: log.lastText) }

    let before = reader.events.builder.position
    do throws(LogError) {
      try buffer.withText(line: line) { item throws(LogError) in try reader.take(record: item) }
    } catch {
      guard record.doubt == .unfinished || log.looksCut(record, isUnreadable: true) else { throw error }
      return reader.skipDamagedLine(line, error.reason, remains: log.lastText)
    }
    guard reader.events.builder.position > before else { return }
    log.noteComplete(record)
    if record.doubt == .unfinished { reader.noteEnding(of: log.lastText, line) }
  }

  private static let cutLine: String = "the line looks like a truncated copy of an earlier one"
  private static let noOperation: LogError = LogError("the line has no operation")

  private func passSkippedLines(to reader: inout HistoryReader) {
    defer { skipped = [] }
    for (line, bytes) in skipped + log.takeSkippedLines() {
      if log.isCutEvent(bytes) {
        reader.skipDamagedLine(offset + line, Self.cutLine, remains: bytes)
      } else {
        reader.skipLineOfLog(bytes, offset + line)
      }
    }
  }

  // MARK: Values

  /// Copies the record to the buffer. Returns false if it is only text that happens to parse.
  private func fill() -> Bool {
    buffer.removeAll()
    guard !log.isInTable else { return false }
    return record.withContents { bytes, tokens in
      let item = EventText(bytes: bytes, tokens: tokens, line: 0)
      guard item.kind(0) == .object else { return false }

      let map = buffer.open(.object)
      var pairs = 0
      for (name, value) in item.members(0) {
        buffer.append(name, of: item)
        if log.hasTextFields, item.isText(value) {
          append(text: item.text(value))
        } else {
          buffer.append(value, of: item)
        }
        // In logfmt, every word without a value is a field that is true.
        if !item.isText(value, "true") { pairs += 1 }
      }
      appendPrefix(unless: item.member("prefix", of: 0) != nil)
      buffer.close(map)
      return pairs > 2 || options.pattern != nil
    }
  }

  /// The words before the fields may hold a time, a client or a log level. They become `prefix.1`, `prefix.2` and so on.
  private func appendPrefix(unless isTaken: Bool) {
    guard !isTaken, !record.prefix.isEmpty else { return }
    buffer.append(.string, word: "prefix")
    let map = buffer.open(.object)
    for (index, word) in record.prefix.split(whereSeparator: { $0 <= 0x20 }).prefix(16).enumerated() {
      buffer.append(string: String(index + 1))
      word.withUnsafeBytes { _ = buffer.append(.string, $0) }
    }
    buffer.close(map)
  }

  /// Text has no types. A number such as `1.10` stays text, because it would otherwise equal `1.1`.
  private func append(text: UnsafeRawBufferPointer) {
    let form = CellLiteral.form(of: text)
    let isText = form == .number && options.cells != .typed && Numeral(text)?.description != decoded(text)
    if isText || form == .keyword || (try? literal.append(text, form, to: &buffer)) != true {
      buffer.append(.string, text)
    }
  }
}
