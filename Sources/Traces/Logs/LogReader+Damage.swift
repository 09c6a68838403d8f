// Tells cut lines from other text, and from events that the mapping cannot read.
extension LogReader {
  static let cutLine: String = "the line is only the beginning of an event"
  static let joinedLines: String = "the line is the beginning of one event, followed by another"

  func cutOff(_ reason: String, line: Int) -> LogError {
    var error = LogError("the last line is cut off: \(reason)", file: name, line: line).losing(events: 1)
    error.isCutOff = true
    return error
  }

  func damage(_ reason: String, in line: ProgramOutput.Line, events: Int = 1) -> LogError {
    let error = line.isUnfinished ? cutOff(reason, line: line.number) : LogError(reason, file: name, line: line.number)
    return error.losing(events: events)
  }

  /// Records the last line as an example of a complete event.
  package func noteComplete(_ record: LogRecord) {
    guard record.isText, record.doubt != .unfinished else { return }
    shapes.add(lastLine)
    if lastForm == .logfmt { eventKeys = lastKeys }
    if lastForm == .csv, lastLine.contains(0x20), isProse(lastLine) { hasSpacedRows = true }
  }

  /// Whether the last line looks like the beginning of an event, given what the mapping has made of it.
  package func looksCut(_ record: LogRecord, isUnreadable: Bool = false, isSkipped: Bool = false) -> Bool {
    guard record.isText else { return false }
    guard lastForm == .logfmt else { return isUnreadable && shapes.isBeginning(lastLine) }

    let equals = UInt8(ascii: "=")
    let lacksValue =
      lastLine.last != UInt8(ascii: "\"") && !lastLine.reversed().prefix { !$0.isSpace }.dropFirst().contains(equals)
    // A key that was cut from its value reads as `true`.
    guard isUnreadable else { return lacksValue && shapes.isBeginning(isSkipped ? lastLine : lastLine + [equals]) }
    return shapes.isBeginning(lastLine)
      || record.extras?.wasFound == true && Logfmt.keys(lastKeys, begin: eventKeys)
        && (lastKeys != eventKeys || lacksValue)
  }

  /// The damaged lines for which `next(into:)` has thrown no error: cut batches, and cut lines that came before the
  /// first complete event of their kind.
  package var lateLosses: [LogError] {
    lostBatches
      + earlyText.filter { shapes.isBeginning($0.bytes) || shapes.isJoined($0.bytes) }.map {
        LogError(Self.cutLine, file: name, line: $0.line)
      }
  }
}
