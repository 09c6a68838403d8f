/// Reads a log line by line, and parses each line into fields.
///
/// The form of each line is detected separately. A line without fields, such as a stack trace, is *other text*. It is
/// counted, and some of it is kept for the report.
package final class LogReader {
  enum Form: Equatable {
    case json, jsonValue, splitJSON, logfmt, csv, pattern, itf, openTelemetry
    /// JSON after a prefix of the given number of words.
    case prefixedJSON(Int)
    /// Plain text wrapped by a container runtime or journald. Its only fields are those of the wrapper.
    case envelope

    var hasPrefix: Bool { if case .prefixedJSON = self { true } else { false } }
    var isJSON: Bool { hasPrefix || self == .json || self == .splitJSON }
    /// Whether a truncated line of this form can be mistaken for unrelated text.
    var isText: Bool { hasPrefix || self == .logfmt || self == .csv || self == .pattern || self == .jsonValue }
  }

  let lines: ProgramOutput
  private let format: LogFormat
  let pattern: LinePattern?
  private var states: ITFTrace?
  var splitter = JSONSplitter()
  var table: (csv: CSV, header: ProgramOutput.Line, firstRow: [ProgramOutput.Line])?
  /// The CSV header of the previous file in a series of rotated logs.
  var earlierTable: (csv: CSV, header: ProgramOutput.Line)?
  /// A line that may be the header of a table, although no row has followed it directly.
  var spareHeader: (csv: CSV, header: ProgramOutput.Line)?
  /// Whether any valid CSV row so far had a space after every comma.
  var hasSpacedRows: Bool = false
  package var context: LogFileContext

  var telemetry: OpenTelemetry?
  /// Whether each event of a tracing span is a record of its own.
  package var readsSpanEvents: Bool = false
  var isCollectingTelemetry: Bool = false
  /// The complete records of batches that were cut off.
  var cutBatches: [LogRecord] = []
  var lostBatches: [LogError] = []
  /// The first line of a JSON array that was never closed. Events may have been lost anywhere after that line.
  var unclosedArrayLine: Int?
  /// Whether the mapping has found an event in the file. If so, the file is no longer treated as a possible telemetry
  /// export.
  @exclusivity(unchecked) package var hasEvents: Bool = false

  var backlog: Backlog = Backlog()
  /// The number of the last line that was queued for rereading after an unclosed JSON object.
  var lastRepeatedLine: Int = 0
  /// The errors for damaged lines, which are thrown after the records before them have been read.
  @exclusivity(unchecked) var pendingLosses: ArraySlice<LogError> = []
  @exclusivity(unchecked) var stackTraces: StackTraces = StackTraces()
  @exclusivity(unchecked) var shapes: EventShapes = EventShapes()
  @exclusivity(unchecked) var prefixes: KnownPrefixes = KnownPrefixes()
  private(set) var barePrefixLine: Int?
  /// The text of the last line, unless it was plain JSON.
  @exclusivity(unchecked) var lastLine: [UInt8] = []
  /// The keys of the most recent logfmt line. `eventKeys` has those of the most recent logfmt line that was an event.
  var lastKeys: [String] = []
  var eventKeys: [String] = []
  /// The first few lines that were skipped as unrelated text. Later events may reveal that they were truncated events.
  private(set) var earlyText: [(line: Int, bytes: [UInt8])] = []
  @exclusivity(unchecked) var knownValues: KnownValues = KnownValues()

  @exclusivity(unchecked) var forms: [Form] = []
  /// The last record's format. It is added to `forms` only once the record is known to be an event (see `dismisses`).
  @exclusivity(unchecked) private(set) var lastForm: Form?
  /// Whether the file has had one JSON object per line so far, which enables a fast path.
  @exclusivity(unchecked) private var isPlainJSON = false
  private var emptyLines = 0
  /// The error for a truncated end of the file, which is thrown after the records before it have been read.
  var pendingCutOff: LogError?
  /// The error for an event that is nested too deeply. It takes the place of the damage that such an event seems to be.
  var excessiveNesting: LogError?

  /// The number of lines that were skipped as unrelated text.
  package private(set) var otherLines = 0
  package private(set) var otherText: [(line: Int, text: String)] = []

  package var suspects: SuspectText
  /// Polled while the reader goes through many lines without returning a record.
  package var isStopped: () -> Bool = { false }

  /// The number of lines that were skipped, because they were empty or unrelated text.
  package var passedOver: Int { emptyLines + otherLines }

  /// Whether the first record that was read consists of fields, instead of being text that happens to contain some.
  package var beginsWithFields: Bool {
    switch lastForm {
    case .json, .splitJSON, .itf, .openTelemetry, .csv: true
    case .prefixedJSON: otherLines == 0
    case .logfmt: Logfmt.start(in: lastLine) == 0
    case .jsonValue, .pattern, .envelope, nil: false
    }
  }

  /// Opens a log file.
  ///
  /// - Parameters:
  ///   - path: A file, or a named pipe.
  ///   - name: The file's name in error messages.
  ///   - format: How to parse the lines.
  ///   - isStopped: Polled while the reader waits for input.
  /// - Throws: `LogError` if the file cannot be read, or the pattern is invalid.
  package convenience init(
    path: String, name: String, format: LogFormat, isStopped: @escaping () -> Bool = { false }
  ) throws(LogError) {
    try self.init(path: path, name: name, format: format, spool: nil, isStopped: isStopped)
  }

  package init(
    path: String, name: String, format: LogFormat, spool: Spool?, isStopped: @escaping () -> Bool
  ) throws(LogError) {
    self.format = format
    self.name = name
    suspects = SuspectText(file: name)
    context = LogFileContext(name: name)
    if case .pattern(let text) = format { pattern = try LinePattern(text, needsNames: true) } else { pattern = nil }
    lines = ProgramOutput(try LogInput(path: path, name: name, spool: spool, isStopped: isStopped))
    // A shorter array is left whole, because in some logs each line is an array that stands for one event.
    if case .json = format { lines.input.pieceLength = LogInput.longestLine }
  }

  /// Reads a log that is already open.
  package init(_ input: LogInput, format: LogFormat) throws(LogError) {
    self.format = format
    name = input.name
    suspects = SuspectText(file: name)
    context = LogFileContext(name: name)
    if case .pattern(let text) = format { pattern = try LinePattern(text, needsNames: true) } else { pattern = nil }
    lines = ProgramOutput(input)
  }

  /// Makes this file the continuation of the previous rotated file, which may have ended in the middle of a line or a
  /// table.
  ///
  /// - Returns: Whether this file's first line completes the last line of the earlier file.
  package func resume(after earlier: LogReader) throws(LogError) -> Bool {
    earlierTable = earlier.table.map { ($0.csv, $0.header) } ?? earlier.earlierTable
    shapes = earlier.shapes
    prefixes = earlier.prefixes
    guard pattern == nil, let start = earlier.lines.unfinishedBytes,
      let offset = LinePrefix.objectStart(in: start[...]),
      parse(Array(start[offset...]), into: LogRecord(), line: 0) != nil, let bytes = try lines.next()
    else { return false }
    var first = lines.keep(bytes)
    let isWhole = parse(start[offset...] + first.bytes, into: LogRecord(), line: 0) == nil
    if isWhole { first.bytes = start + first.bytes }
    lines.putBack([first])
    return isWhole
  }

  /// The line counts and the list of damaged lines remain available.
  package func close() { lines.input.close() }

  /// The file's name, as the user gave it.
  package let name: String
  /// The number of the line that was read last, from 1.
  package var line: Int { lines.input.line }

  /// Reads the next line into the record.
  ///
  /// - Returns: False at the end of the log.
  /// - Throws: `LogError` for a line that cannot be parsed.
  package func next(into record: LogRecord) throws(LogError) -> Bool {
    if isPlainJSON {
      guard let bytes = try lines.next() else { return false }
      if bytes.first == UInt8(ascii: "{"), record.parse(bytes, file: name, line: lines.number) == nil { return true }
      lines.putBack([lines.keep(bytes)])
      isPlainJSON = false
    }

    if let form = lastForm.take(), !forms.contains(form) { forms.append(form) }
    let found: Form?
    do { found = try nextForm(into: record) } catch { throw excessiveNesting ?? error }
    if let excessiveNesting { throw excessiveNesting }
    guard let form = found else { return try end() }

    lastForm = form
    isPlainJSON = form == .json && lines.wrapping == .some(.none) && forms.contains(.json)
    if form.isText { record.madeExtras.isText = true }
    if let envelope = lines.envelope, form != .envelope { record.madeExtras.envelope = envelope }
    if form == .envelope || !forms.contains(form) && isDoubtful(form, record) {
      record.madeExtras.doubt = record.doubt ?? .foreign
    } else if form == .logfmt, record.doubt == nil {
      // A startup banner can contain `key=value` pairs too. Mark the line, so that it can be dismissed if it lacks the
      // mapping's fields.
      record.madeExtras.doubt = .foreign
      record.madeExtras.wasListed = true
    }
    return true
  }

  private func end() throws(LogError) -> Bool {
    if let error = pendingCutOff.take() { throw error }
    return false
  }

  private func nextForm(into record: LogRecord) throws(LogError) -> Form? {
    if telemetry != nil { return try telemetry!.next(into: record, file: name) ? .openTelemetry : nil }
    switch format {
    case .json:
      let form = try nextWithFields(into: record)
      let isDocument = form == .json || form == .splitJSON || form == .jsonValue
      guard !hasEvents, form == nil ? !cutBatches.isEmpty : isDocument && OpenTelemetry.isBatch(record.root) else {
        return form
      }
      try collectTelemetry(from: form == nil ? nil : record)
      return try nextForm(into: record)
    case .pattern: return try nextMatch(into: record) ? .pattern : nil
    case .itf:
      if states == nil {
        states = try ITFTrace(lines.input) { countOther($0, line: $1) }
        pendingCutOff = states?.cutOff
      }
      return try states!.next(into: record) ? .itf : nil
    }
  }

  // MARK: Other text

  /// Whether a line may be unrelated text that happens to parse. This applies to a line whose format no earlier event
  /// has used.
  private func isDoubtful(_ form: Form, _ record: LogRecord) -> Bool {
    switch form {
    case .json, .pattern, .itf, .openTelemetry: false
    case .splitJSON: !forms.isEmpty && record.text(limit: 3).hasPrefix("{ ")
    case .prefixedJSON: !forms.isEmpty || !LinePrefix(record.extras?.prefix ?? []).isUsual
    case .jsonValue, .logfmt, .csv, .envelope: true
    }
  }

  /// Discards a line that may be unrelated text, if the mapping found none of its fields there.
  ///
  /// - Parameter error: The error that the mapping threw, if any.
  /// - Returns: Whether the record was dismissed as not being an event.
  package func dismisses(_ record: LogRecord, after error: LogError?) -> Bool {
    if lastForm == .csv, error != nil, isProse(lastLine) {
      lastForm = nil
      noteOther(record)
      return true
    }

    guard let extras = record.extras, extras.doubt == .foreign else { return false }
    let isKnown = lastForm == .logfmt && forms.contains(.logfmt)
    let isEvent =
      error.map { extras.wasFound && (isKnown || !$0.isMissingField) }
      ?? (extras.wasFound || extras.wasListed)
    if isEvent { return false }
    if lastForm == .csv { spareHeader = nil }
    // The line taken for the CSV header may have been a title, so read the first row again in case it is the real
    // header.
    if lastForm.take() == .csv, let table = table.take() {
      noteOther(table.header.bytes, line: table.header.number)
      lines.putBack(table.firstRow)
    } else {
      noteOther(record)
    }
    return true
  }

  func noteOther(_ record: LogRecord) {
    // The text of a logfmt line already includes its prefix.
    let text = Array(record.text(limit: .max).utf8)
    let prefix = record.extras?.prefix ?? []
    noteOther(prefix.isEmpty || text.first != UInt8(ascii: "{") ? text : prefix + [0x20] + text, line: record.line)
  }

  func noteOther(_ bytes: [UInt8], line: Int) {
    let isUnfinished = lines.isUnfinished && line == lines.number
    let isBare = bytes.isBlank ? lines.wrapping == .cri && lines.envelope != nil : isBarePrefix(bytes)
    if isCutEvent(bytes) || isBare && isUnfinished || lines.isCutEnvelope(bytes) {
      return pendingLosses.append(damage(Self.cutLine, in: .init(bytes: [], number: line, isUnfinished: isUnfinished)))
    }

    if isBare { barePrefixLine = barePrefixLine ?? line }
    if bytes.isBlank { return emptyLines += 1 }
    if pattern == nil { suspects.add(bytes, line: line) }
    if earlyText.count < 1_000, bytes.count < 1_000 { earlyText.append((line, bytes)) }
    countOther(bytes, line: line)
  }

  /// Hands over the lines that were skipped as unrelated text since the last call, up to a thousand of them.
  package func takeSkippedLines() -> [(line: Int, bytes: [UInt8])] {
    defer { earlyText = [] }
    return earlyText
  }

  /// The text of the last line, unless it was plain JSON.
  package var lastText: [UInt8] { lastLine }
  /// Whether the last record's values are all text, because its form has no types.
  package var hasTextFields: Bool { lastForm == .logfmt || lastForm == .pattern || lastForm == .csv }
  package var isInTable: Bool { lastForm == .csv }

  /// Counts a line that is certainly not an event.
  func countOther(_ bytes: [UInt8], line: Int) {
    otherLines += 1
    if otherText.count < 3 { otherText.append((line, LinePrefix.withoutColours(bytes.prefix(400)).trimmed.text)) }
  }

  func pollStop() throws(LogError) {
    if line & 255 == 255, isStopped() { throw LogError("reading was stopped", file: name) }
  }

  /// The encodings and forms in which the file was read, such as `gzip, Docker's json-file, JSON`.
  package var description: String {
    var parts = lines.input.encodings + (lines.wrapping.map { $0 == .none ? [] : [$0.rawValue] } ?? [])
    for form in forms + (lastForm.map { [$0] } ?? []) {
      let name =
        switch form {
        case .json, .jsonValue, .splitJSON: "JSON"
        case .prefixedJSON: "JSON after a prefix"
        case .logfmt: "logfmt"
        case .csv: "CSV"
        case .pattern, .envelope: "text"
        case .itf: "ITF"
        case .openTelemetry: "OpenTelemetry \(telemetry?.hasSpans == true ? "spans" : "logs"), sorted by time"
        }
      if !parts.contains(name) { parts.append(name) }
    }
    return parts.joined(separator: ", ")
  }
}
