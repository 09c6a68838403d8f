import DistCheckLogs

/// Adds events to a history one at a time. It parses those in JSON or EDN.
///
/// A pair such as `[1 5]` may be either `[key value]` or a single value. At the first pair, the parser therefore
/// creates a second history builder, so that there is one for each interpretation. A builder is dropped when an event
/// contradicts its interpretation. If both remain at the end of the file, the file is ambiguous.
struct EventParser {
  var builder: HistoryBuilder
  /// A second builder that reads each pair as `[key value]`, whereas `builder` reads a pair as a single value.
  private var keyed: HistoryBuilder?
  /// The collected records, if the file has one record for each operation.
  private var records: OperationRecords?
  private(set) var isFirst: Bool = true
  private(set) var shape: EventShape
  /// Whether the first item is a dbcop document that is not valid JSON. The rest of the file then belongs to it too.
  private(set) var hasBrokenDocument: Bool = false
  /// Whether the next item is a document that was rebuilt from the intact parts of a damaged one.
  var isRepaired: Bool = false
  private var json = JSONText()
  private var edn = EDNText()

  var isStopped: () -> Bool = { false }
  /// If it is set, the items are only added to it.
  var sample: FieldSample?
  private var translator: ItemTranslator
  /// The collected events, if several files form the history.
  private var joined: JoinedEvents?
  /// The last line of each of the files that have ended.
  var fileEnds: [Int] = []

  init(builder: HistoryBuilder) {
    self.builder = builder
    let options = builder.options
    shape = EventShape(fields: Array(options.fields.values) + options.layout.roles.keys)
    translator = ItemTranslator(file: builder.file, options)
    joined = options.isJoined ? JoinedEvents() : nil
  }

  mutating func take(_ event: ArraySlice<UInt8>, _ line: Int, isJSON: Bool) throws(LogError) {
    try event.withUnsafeBufferPointer { event throws(LogError) in
      try take(UnsafeRawBufferPointer(event), line, isJSON: isJSON)
    }
  }

  /// `line` is the line in which the event begins.
  mutating func take(_ event: UnsafeRawBufferPointer, _ line: Int, isJSON: Bool) throws(LogError) {
    do throws(JSONText.Failure) {
      if isJSON { try parseJSON(event) } else { try edn.parse(event) }
    } catch {
      if error.isTooDeep { throw builder.error(error.reason, line) }
      if isFirst, isJSON, !isRepaired, DbcopDocument.begins(event) { return hasBrokenDocument = true }
      let before = event[..<min(error.place, event.count)]
      let column = before.count - (before.lastIndex(of: 10).map { $0 + 1 } ?? 0) + 1
      guard shape.resembles(event) || before.contains(10) else { return skipForeignLine(line) }
      return skipDamagedLine(line + before.count { $0 == 10 }, "\(error.reason) (column \(column))", remains: event)
    }
    // There are no tokens if the whole value was commented out with EDN's `#_`.
    if !isJSON && edn.tokens.isEmpty { return }
    try (isJSON ? json.tokens : edn.tokens).withUnsafeBufferPointer { tokens throws(LogError) in
      try add(EventText(bytes: event, tokens: tokens, line: line))
    }
  }

  /// Also accepts the `NaN` and `Infinity` that Python writes.
  private mutating func parseJSON(_ event: UnsafeRawBufferPointer) throws(JSONText.Failure) {
    do { try json.parse(event) } catch {
      let text = String(decoding: event, as: UTF8.self)
      guard text.contains("NaN") || text.contains("Infinity") else { throw error }
      try json.parseTolerantly(event)
    }
  }

  mutating func skipComment(_ line: Int) {
    let place = (line, builder.position)
    builder.skipped.addComment(at: place)
    keyed?.skipped.addComment(at: place)
  }

  /// Remembers which process a skipped line would belong to, in case it turns out to be a garbled completion.
  mutating func attributeSkippedLine(_ line: Int, to process: String?) {
    guard let process else { return }
    let place = (line, builder.position)
    builder.skipped.linesByProcess[process] = place
    keyed?.skipped.linesByProcess[process] = place
  }

  mutating func skipForeignLine(_ line: Int) {
    builder.skipForeignLine(line)
    keyed?.skipForeignLine(line)
  }

  /// `remains` is the text that is left of the event.
  mutating func skipDamagedLine(_ line: Int, _ reason: String, remains: some Collection<UInt8>) {
    let options = builder.options
    builder.skipped.lostUpdates.add(remains, options)
    keyed?.skipped.lostUpdates.add(remains, options)
    skipDamagedLine(line, reason)
  }

  mutating func skipDamagedLine(_ line: Int, _ reason: String) {
    builder.skipDamagedLine(line, reason)
    keyed?.skipDamagedLine(line, reason)
  }

  /// Whether an object is unrelated output, such as a structured log message, rather than an event.
  private func isForeign(_ event: EventText, _ fields: EventFields) -> Bool {
    guard fields.f == nil, fields.type != nil || !RecordLayout.hasTimes(event) else { return false }
    if fields.process != nil { return fields.type == nil && fields.value == nil }
    guard let type = fields.type.map(event.text) else { return true }
    // The type "info" is ambiguous: it is both a Jepsen outcome and a log level, so other fields have to decide.
    if isEqualIgnoringCase(type, "info") { return builder.namesProcesses != false && fields.value == nil }
    return !isEqualIgnoringCase(type, "invoke") && RecordedHistory.Outcome(eventType: type) == nil
  }

  private mutating func noteFirst(_ event: EventText) {
    guard isFirst else { return }
    isFirst = false
    shape = EventShape(event)
  }

  mutating func add(_ event: EventText) throws(LogError) {
    if builder.hasEvents == false {
      guard DbcopDocument(event) != nil || shape.resembles(event.bytes) else { return skipForeignLine(event.line) }
      throw builder.error("unexpected text after the dbcop history", event.line)
    }
    if isFirst, try DbcopDocument(event)?.read(into: &builder, isCutOff: isRepaired) != nil { return isFirst = false }
    if isRepaired { return }
    if isFirst, let list = event.wrappedItems(shape, builder.options) { return try add(elementsOf: list, in: event) }

    if sample != nil {
      sample?.add(event)
      return noteFirst(event)
    }
    var event = event
    if builder.service != .etcd { event.item = builder.traits.values.add(event) }
    guard try translator.translate(event, builder.traits) else { return try add(event, original: event) }
    let translation = translator.buffer
    try translation.withText(line: event.line, item: event.item) { translated throws(LogError) in
      try add(translated, original: event)
    }
  }

  private mutating func add(elementsOf list: EventText.Value, in document: EventText) throws(LogError) {
    var item = EventBuffer()
    var position = (offset: 0, line: document.line)
    builder.isStrict = false
    for element in document.elements(list) {
      let start = Int(document.tokens[element].start)
      position = (start, position.line + document.bytes[position.offset..<start].count { $0 == 10 })
      item.removeAll()
      item.append(element, of: document)
      try item.withText(line: position.line) { item throws(LogError) in try add(item) }
    }
  }

  /// - Parameter original: The item as the file has it.
  private mutating func add(_ event: EventText, original: EventText) throws(LogError) {
    if isFirst { records = OperationRecords(first: event, &builder) }
    let file = joined == nil ? nil : fileEnds.count { $0 < event.line }
    if let isRecord = try records?.take(event, file: file, builder) {
      guard isRecord else { return skip(original) }
      noteFirst(original)
      builder.latestOperationLine = event.line
      return builder.countCollectedItem()
    }

    let fields = try builder.fields(event)
    if let fields, isForeign(event, fields) {
      if !isFirst, shape.hasSameFields(as: original) { throw builder.error(builder.noType, event.line) }
      builder.skipped.refusal = builder.skipped.refusal ?? builder.error(builder.noType, event.line)
      return skip(original)
    }
    noteFirst(original)

    guard let file, let fields else { return try add(event, fields) }
    try joined?.add(event, fields, ofFile: file, builder)
    builder.countCollectedItem()
  }

  /// Skips an object that is no operation. If it has most of an operation's fields, something has gone missing.
  private mutating func skip(_ item: EventText) {
    let essential = builder.options.layout.essentialFields
    let present = item.members(0).count { item.kind($1) != .null && essential.contains(item.shown($0)) }
    guard present > 2, 2 * present > essential.count else { return skipForeignLine(item.line) }
    skipDamagedLine(item.line, "it has the fields of an operation, but does not say which operation")
  }

  /// Adds an event that the reader has made itself.
  mutating func addEvent(_ event: EventText) throws(LogError) { try add(event, builder.fields(event)) }

  private mutating func add(_ event: EventText, _ fields: EventFields?) throws(LogError) {
    if let fields, builder.workload == nil, let nested = event.nestingCompareAndSet(fields, builder.options) {
      if fields.key == nil {
        builder = keyed.take() ?? builder
        builder.arePairs = builder.options.keys != ReadingOptions.Keys.none && (builder.arePairs ?? true)
      }
      return try nested.withText(line: event.line, item: event.item) { event throws(LogError) in try addEvent(event) }
    }

    if builder.arePairs == nil, let fields, fields.key == nil, event.isKeyedTransaction(fields.value) {
      builder.arePairs = true
    }
    if builder.arePairs == nil, let fields, let value = fields.value, event.kind(value) != .null {
      let isList = event.isTransaction(value) || event.isKafkaTransaction(value)
      let isAssignment = fields.f.map { event.isText($0, "assign") || event.isText($0, "subscribe") } ?? false
      if fields.key == nil, event.pair(value) != nil, !isList, !isAssignment, builder.workload == nil {
        keyed = builder
        keyed?.arePairs = true
      }
      builder.arePairs = false
    }

    guard keyed != nil else { return try builder.add(event, fields) }
    do { try keyed?.add(event, fields) } catch { keyed = nil }
    do { try builder.add(event, fields) } catch {
      guard let other = keyed.take() else { throw error }
      builder = other
    }
  }

  mutating func finish() throws(LogError) -> RecordedHistory {
    if let records = records.take() { return try records.history(self) }
    if let joined = joined.take(), !joined.isEmpty { return try joined.history(self) }

    guard var other = keyed.take(), let withKeys = try? other.finish() else { return try builder.finish() }
    guard let plain = try? builder.finish() else { return withKeys }
    let prefersKeys = other.areAllPairs && !other.isStrict
    var history = prefersKeys ? withKeys : plain
    var rival = prefersKeys ? plain : withKeys
    rival.rivals.removeAll { $0.role == .alternative }
    let question = "each value is a pair, whose first element may or may not be a key; pass --keys pairs or --keys none"
    history.rivals.append(RecordedHistory.Rival(history: rival, question: question, isEssential: true))
    return history
  }
}
