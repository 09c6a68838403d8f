// Distinguishes truncated lines from unrelated text, and from events that the mapping cannot read.
extension LogReader {
  static let cutLine: String = "the line contains an incomplete event"
  static let joinedLines: String = "the line contains an incomplete event, followed by another event"

  func cutOff(_ reason: String, line: Int) -> LogError {
    var error = LogError("the last line is cut off: \(reason)", file: name, line: line).losing(events: 1)
    error.isCutOff = true
    return error
  }

  func damage(_ reason: String, in line: ProgramOutput.Line, events: Int = 1) -> LogError {
    let error = line.isUnfinished ? cutOff(reason, line: line.number) : LogError(reason, file: name, line: line.number)
    return error.losing(events: events)
  }

  /// Throws if the line that was read last is not text. Later in a file, such a line may have held any number of events.
  func requireText(_ line: UnsafeRawBufferPointer) throws(LogError) {
    guard BinaryData.occurs(in: line) else { return }
    guard lines.number > 3 || !forms.isEmpty else {
      throw LogError("the file is not text; unpack it first, or compress it with gzip, zstd, xz or bzip2", file: name)
    }
    throw LogError("the line contains bytes that are not text", file: name, line: lines.number).losing(events: .max)
  }

  package func noteComplete(_ record: LogRecord) {
    guard record.isText, record.doubt != .unfinished else { return }
    shapes.add(lastLine)
    prefixes.add(lastLine, length: lastForm == .pattern ? nil : record.extras?.prefix.count ?? 0)
    if lastForm == .logfmt { eventKeys = lastKeys }
    if lastForm == .csv, lastLine.contains(0x20), isProse(lastLine) { hasSpacedRows = true }
  }

  /// Whether a line is certainly a truncated event.
  package func isCutEvent(_ line: [UInt8]) -> Bool {
    !line.isBlank && (shapes.isBeginning(line) && !LinePrefix(line).isUsual || prefixes.isCutWithinWord(line))
  }

  /// Whether a line has a prefix but no message. It may be truncated, but Docker Compose and journald also print empty
  /// lines this way.
  func isBarePrefix(_ line: [UInt8]) -> Bool {
    (shapes.isBeginning(line) || prefixes.begin(with: line)) && LinePrefix(line).isUsual && !isCutEvent(line)
  }

  package var firstBarePrefix: Int? { earlyText.first { isBarePrefix($0.bytes) }?.line ?? barePrefixLine }

  /// Detects a truncated prefix with a new line appended to it. Queues the new line to be read next, and returns an
  /// error for the lost event.
  func separateCutPrefix(of line: ProgramOutput.Line, before following: [ProgramOutput.Line] = []) -> LogError? {
    guard let offset = prefixes.restart(in: line.bytes, key: eventKeys.first ?? "") else { return nil }
    var rest = line
    rest.bytes.removeFirst(offset)
    lines.putBack([rest] + following)
    return LogError(Self.joinedLines, file: name, line: line.number).losing(events: 1)
  }

  /// Whether the last line looks like a truncated event, given whether the mapping skipped it or failed to read it.
  package func looksCut(_ record: LogRecord, isUnreadable: Bool = false, isSkipped: Bool = false) -> Bool {
    guard record.isText else { return false }
    guard lastForm == .logfmt else { return isUnreadable && isCutEvent(lastLine) }

    let equals = UInt8(ascii: "=")
    let lacksValue =
      lastLine.last != UInt8(ascii: "\"") && !lastLine.reversed().prefix { !$0.isSpace }.dropFirst().contains(equals)
    // A logfmt line that is truncated after a key still parses, because a key without a value means `true`.
    guard isUnreadable else { return lacksValue && isCutEvent(isSkipped ? lastLine : lastLine + [equals]) }
    return isCutEvent(lastLine)
      || record.extras?.wasFound == true && Logfmt.keys(lastKeys, begin: eventKeys)
        && (lastKeys != eventKeys || lacksValue)
  }

  /// The damaged lines that `next(into:)` did not report: truncated telemetry batches, and lines that only later events
  /// revealed to be truncated.
  package var lateLosses: [LogError] {
    lostBatches
      + earlyText.filter { isCutEvent($0.bytes) || shapes.isJoined($0.bytes) }.map {
        LogError(Self.cutLine, file: name, line: $0.line)
      }
  }
}
