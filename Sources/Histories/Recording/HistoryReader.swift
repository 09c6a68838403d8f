import DistCheckLogs

extension RecordedHistory {
  /// Reads a history from a file; what `gzip` has packed is unpacked on the way.
  ///
  /// The format is told by the content: JSON, one event a line or a list of events, as documented; EDN of Jepsen, Knossos, Elle
  /// and Porcupine; lines of `jepsen.log`; sessions of transactions as AWDIT and Plume have them. Time and memory are linear
  /// in the length of the file.
  ///
  /// - Parameters:
  ///   - path: The file.
  ///   - name: What errors call it.
  ///   - type: What was read and written, where the operations are not to say it.
  ///   - isStopped: Asked while there is nothing to read; what was read so far is then the history.
  /// - Throws: `LogError`, which names file and line, where it is no history.
  public init(
    reading path: String, name: String? = nil, type: ObjectType? = nil, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    let name = name ?? path
    let input = try LogInput(path: path, name: name, isStopped: isStopped)
    var reader = HistoryReader(file: name, type: type)
    while let line = try input.next() { try reader.take(line, input.line) }
    self = try reader.finish()
  }

  /// Reads a history from a text, as tests have it.
  public init(parsing text: String, type: ObjectType? = nil) throws(LogError) {
    var reader = HistoryReader(file: "text", type: type)
    for (number, line) in Array(text.utf8).split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      try reader.take(line, number + 1)
    }
    self = try reader.finish()
  }
}

/// Parses the lines of a history. The first line with content decides the format.
struct HistoryReader {
  private enum Format { case unknown, events, jepsenLog, sessions }

  private var events: EventParser
  private var format = Format.unknown
  private var splitter: ItemSplitter
  private var sessions = SessionText()

  init(file: String, type: RecordedHistory.ObjectType?) {
    events = EventParser(builder: HistoryBuilder(file: file, type: type))
    splitter = ItemSplitter(file: file)
  }

  mutating func take(_ line: ArraySlice<UInt8>, _ number: Int) throws(LogError) {
    let failure: LogError? = line.withUnsafeBytes { bytes in
      do throws(LogError) { try take(bytes, number) } catch { return error }
      return nil
    }
    if let failure { throw failure }
  }

  private mutating func take(_ line: UnsafeRawBufferPointer, _ number: Int) throws(LogError) {
    if format == .unknown {
      guard let found = try Self.format(of: line, events.builder.file, number) else { return }
      format = found
    }
    switch format {
    case .unknown: break
    case .events: try splitter.take(line, number, &events)
    case .jepsenLog:
      if let event = JepsenLog.event(line) { try events.take(event[...], number, isJSON: false) }
    case .sessions: try sessions.take(line, number, &events.builder)
    }
  }

  mutating func finish() throws(LogError) -> RecordedHistory {
    if format == .events { try splitter.finish() }
    if format == .sessions { try sessions.finish(&events.builder) }
    var history = try events.builder.finish()
    history.hasRealTime = format != .sessions
    return history
  }

  /// The format that a line implies; nil for a line without content.
  private static func format(
    of line: UnsafeRawBufferPointer, _ file: String, _ number: Int
  ) throws(LogError) -> Format? {
    guard let start = line.firstIndex(where: { $0 > 0x20 && $0 != UInt8(ascii: ",") }) else { return nil }
    let text = line[start...]
    switch text.first {
    case UInt8(ascii: ";"): return nil
    case UInt8(ascii: "#") where !text.contains(UInt8(ascii: "{")): return nil
    case UInt8(ascii: "{"), UInt8(ascii: "["), UInt8(ascii: "("), UInt8(ascii: "#"): return .events
    case UInt8(ascii: "-"), UInt8(ascii: "="): return .sessions
    case UInt8(ascii: "r") where isWord(text), UInt8(ascii: "w") where isWord(text): return .sessions
    default:
      if JepsenLog.isLine(line) { return .jepsenLog }
      throw LogError("this is no history in JSON, EDN, Jepsen's log or AWDIT's text", file: file, line: number)
    }
  }

  /// Whether the first letter stands alone.
  private static func isWord(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
    text.count > 1 && text[text.startIndex + 1] <= 0x20
  }
}
