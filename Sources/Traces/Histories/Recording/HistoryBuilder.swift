import DistCheckLogs

/// Builds a history from events of any format. It pairs invocations with completions, assigns ids to the values, and
/// infers the type of object. Time and memory are linear in the number of events.
struct HistoryBuilder {
  typealias ObjectType = RecordedHistory.ObjectType
  typealias Event = EventText
  typealias Value = EventText.Value

  let file: String
  let options: ReadingOptions
  var renamedFields: [(field: ReadingOptions.Field, name: String)]
  /// Whether the file is in distcheck's own format. Irregular events are errors in that format, but are tolerated in
  /// others.
  var isStrict = false
  var isTable: Bool = false

  var operations: [RecordedHistory.Operation] = []
  var transactions: [RecordedHistory.Transaction] = []
  var accesses: [RecordedHistory.Access] = []
  var lists: [[Int32]] = []
  var names = Names()
  var keys = Names()
  var mixedTypes: MixedTypes = MixedTypes()
  var remarks: [String] = []
  var hasRemarkedOnErrors: Bool = false
  var calls: [WrittenCall] = []
  var kafka: KafkaReader = KafkaReader()
  var answers: Answers = Answers()
  var conditions: Conditions = Conditions()
  var traits: OperationTraits
  var gaps: [HistoryGap] = []
  var errorMeanings: [String: ErrorMeaning?] = [:]
  /// The operations that failed with an unrecognised error, each with the result that the error might represent.
  var unknownErrors: [(text: String, answer: ErrorMeaning, function: Function, index: Int)] = []
  /// The unknown errors whose effect on the verdict cannot be tested, so that the user has to be asked.
  var untestedErrors: [String] = []
  private(set) var unusedResults: UnusedResults = UnusedResults()

  var skipped: SkippedLines = SkippedLines()
  /// For a file that is not a sequence of events, the number of records or accesses so far.
  var collectedCount: Int32?
  /// Whether events can have an arbitrary prefix. If so, a truncated line can be mistaken for part of the next event's
  /// prefix.
  var hasLinePrefixes: Bool = false
  /// The line number of the invocation that the most recent event belongs to.
  var latestOperationLine: Int = 0

  /// The data types that are still possible, given the user's options and the operations read so far.
  var types: Set<ObjectType>
  var workload: RecordedHistory.Workload?
  var service: RecordedHistory.Service?
  /// Whether the set holds the messages that a node has received, as in a broadcast workload.
  var isBroadcast = false
  var seen: Set<Function> = []
  /// The functions other than `txn` whose values are transactions.
  var transactionNames: [String] = []
  /// The key of each pending transaction that has one, by the transaction's index.
  var stores: [Int: String] = [:]
  /// Reads that returned a list or a map before the type was known, with the index of the operation.
  var earlyReads: [(index: Int, result: EventBuffer, line: Int)] = []
  /// The line of the first read that returned a simple value before the type was known.
  var earlySimpleRead: Int?
  /// The values that each drain returned, keyed by the index of its placeholder dequeue.
  var drains: [Int: [Int32]] = [:]
  var hasUnorderedDrains = false

  /// Whether values are `[key value]` pairs. Nil until the first value has been read.
  var arePairs: Bool?
  /// Whether the value of every invocation is a pair, as in all histories of `jepsen.independent`.
  var areAllPairs = true
  var hasKeyField = false
  var hasUnusedKey: Bool = false

  var processes = Names()
  /// The operations whose outcome is unknown, and whose process went on to issue further operations.
  private(set) var abandoned: [Int] = []
  private var running: [Running] = []
  /// The index of each process's latest event, or -1.
  private var latestEvents: [Int32] = []
  /// Whether events name their process, or nil before the first event.
  private(set) var namesProcesses: Bool?
  var unused = UnusedFields()
  /// Set if the file begins with a completion. This error is thrown if the file turns out to have invocations too.
  private(set) var firstCompletion: LogError?
  private(set) var ignoredCount = 0
  /// Whether the file has events, rather than only a list of transactions.
  private(set) var hasEvents = true
  private(set) var eventIndex: Int32 = 0
  var clock = EventClock()
  /// The timestamps from a field that is not named `time`.
  private(set) var otherClock: EventClock = EventClock()
  /// The numbers in the field `index`, which order the events as timestamps do.
  private(set) var indexClock: EventClock = EventClock()

  init(file: String, options: ReadingOptions) {
    self.file = file
    self.options = options
    workload = options.workload
    traits = OperationTraits(options)
    renamedFields = options.fields.map { ($0, $1 == ReadingOptions.absent ? "\0" : $1) }
    types = options.type.map { [$0] } ?? Set(ObjectType.allCases)
    arePairs = options.keys.map { $0 == .pairs } ?? (workload == nil ? nil : false)
  }

  func error(_ reason: String, _ line: Int) -> LogError { LogError(reason, file: file, line: line) }

  var noType: String { "the event has no type; \(options.advice(on: .type))" }

  /// The fields of an event, or nil if the event is ignored.
  func fields(_ event: Event) throws(LogError) -> EventFields? {
    guard event.kind(0) == .object else {
      throw error("expected an event, which is a map with :type and :f", event.line)
    }
    let fields = EventFields(event, renamed: renamedFields)
    // Jepsen records faults and diagnostics as events too, but they are not operations.
    if let process = fields.process, event.isText(process, "nemesis") { return nil }
    if let f = fields.f, event.isText(f, "debug-topic-partitions") { return nil }
    guard !options.ignored.isEmpty else { return fields }
    return [fields.f, fields.process].contains { $0.map { options.ignored.contains(event.shown($0)) } ?? false }
      ? nil : fields
  }

  mutating func add(_ event: Event, _ fields: EventFields?) throws(LogError) {
    guard let fields else { return ignoredCount += 1 }
    guard let type = fields.type, event.isText(type) else {
      throw error(noType, event.line)
    }
    guard eventIndex < Int32.max - 2 else {
      throw error("the history has more than two billion events", event.line)
    }

    if collectedCount == nil { unused.note(event, fields, options) }
    let kind = event.text(type)
    if isEqualIgnoringCase(kind, "invoke") {
      if let firstCompletion { throw firstCompletion }
      unusedResults.noteInvocation(event, fields)
      return try begin(event, fields)
    }

    guard var outcome = RecordedHistory.Outcome(eventType: kind) else {
      let word = event.string(type)
      throw error(
        "the type \"\(word)\" is not one of invoke, ok, fail and info; if it ends an operation, pass "
          + "\(HistoryGap.Option("--error", "\(word)=ok")), or fail or info instead of ok", event.line)
    }

    if outcome != .ok, !options.errors.isEmpty, !options.layout.hasRecords {
      outcome = options.outcome(declaredFor: event.string(type)) ?? outcome
    }
    if eventIndex == 0, skipped.firstDamage == nil {
      firstCompletion = notRunning(fields.process.map(event.shown) ?? "0", event.line)
    }
    if firstCompletion != nil { try begin(event, fields) }
    try end(event, fields, outcome)
  }

  /// Adds a transaction from a file format that has no timing information.
  mutating func add(
    transaction: [RecordedHistory.Access], process name: String, line: Int, outcome: RecordedHistory.Outcome = .ok
  ) throws(LogError) {
    if transactions.isEmpty { try narrow(to: [.rwRegister], "a transaction of reads and writes", line) }
    hasEvents = false
    latestOperationLine = line
    guard accesses.count + transaction.count < Int(Int32.max) else {
      throw error("there are too many reads and writes", line)
    }
    let first = Int32(accesses.count)
    accesses += transaction
    let span = RecordedHistory.Span(
      process: processes.number(of: name), begin: eventIndex, end: eventIndex + 1, outcome: outcome,
      line: Int32(truncatingIfNeeded: line))
    eventIndex += 2
    transactions.append(RecordedHistory.Transaction(span: span, accesses: first..<Int32(accesses.count)))
  }

  // MARK: Invocations and completions

  private mutating func begin(_ event: Event, _ fields: EventFields) throws(LogError) {
    let process = try process(event, fields, begins: true)
    switch running[Int(process)] {
    case .idle: break
    case .gone(let index): abandoned.append(index)
    case .busy(let index, _) where blameSkippedLine(forEventOf: process, event.line): abandoned.append(index)
    case .busy(let index, _):
      throw error(
        "process \(processes[process]) invokes an operation while its operation "
          + "from line \(line(of: index)) is still pending",
        event.line)
    }

    var span = RecordedHistory.Span(
      process: process, begin: try tick(event, fields), end: .max, outcome: .unknown,
      line: Int32(truncatingIfNeeded: event.line))
    latestEvents[Int(process)] = span.begin
    latestOperationLine = event.line
    let function = try function(event, fields)
    span.isFinal = fields.isFinal || function == .finalRead
    running[Int(process)] = .busy(index: operations.count + transactions.count, function)
    traits.begin(function, name: workload == .object ? fields.f.map(event.shown) : nil, item: event.item)

    if workload != nil {
      try beginCall(function, span, event, fields)
    } else if function == .txn {
      try beginTransaction(span, event, fields)
    } else {
      try beginOperation(function, span, event, fields)
    }
  }

  private mutating func end(_ event: Event, _ fields: EventFields, _ outcome: RecordedHistory.Outcome) throws(LogError)
  {
    let process = try process(event, fields, begins: false)
    guard case .busy(let index, let function) = running[Int(process)] else {
      if blameSkippedLine(forEventOf: process, event.line) { return dropCompletion(event, fields, outcome) }
      throw notRunning(processes[process], event.line)
    }

    let spansDamage = collectedCount == nil && latestEvents[Int(process)] < skipped.lastDamage?.place.event ?? 0
    latestEvents[Int(process)] = eventIndex
    latestOperationLine = line(of: index)
    do {
      try complete(index, function, of: process, event, fields, outcome)
    } catch {
      // The completion may belong to a later operation of this process, whose invocation was lost.
      guard spansDamage else { throw error }
      dropCompletion(event, fields, outcome)
      if transactions.isEmpty {
        operations[index].span.forgetOutcome()
      } else {
        transactions[index].span.forgetOutcome()
      }
      running[Int(process)] = .gone(index: index)
    }
  }

  /// Discards a completion whose invocation is missing, and records whether its operation may have changed the store.
  private mutating func dropCompletion(_ event: Event, _ fields: EventFields, _ outcome: RecordedHistory.Outcome) {
    let named: Function? = fields.f.flatMap { renamed($0, event) ?? Function(event.text($0)) }
    if outcome != .failed, named?.returnsValue != true { skipped.hasDroppedUpdate = true }
  }

  /// Attributes a missing event to a line that was skipped since the process's previous event.
  ///
  /// - Returns: False if no line was skipped, which means that the history is malformed.
  private mutating func blameSkippedLine(forEventOf process: Int32, _ line: Int) -> Bool {
    let previous = latestEvents[Int(process)]
    if previous < skipped.lastDamage?.place.event ?? -1 { return true }
    guard let place = skipped.first(after: previous) ?? (hasLinePrefixes ? (line, previous + 1) : nil) else {
      return false
    }
    skipped.addDamage(at: place, "an event of process \(processes[process]) is missing before line \(line)")
    return true
  }

  /// Marks a skipped line as damaged if it names a process whose operation never completes. Otherwise, the result in
  /// a garbled completion would go unchecked.
  mutating func blameSkippedLinesForMissingCompletions() {
    guard collectedCount == nil, !skipped.linesByProcess.isEmpty else { return }

    for case (let process, .busy) in running.enumerated() {
      let name = processes[Int32(process)]
      guard let place = skipped.linesByProcess[name], place.event > latestEvents[process] else { continue }
      skipped.addDamage(at: place, "the line may complete the operation of process \(name), but cannot be parsed")
    }
  }

  private mutating func complete(
    _ index: Int, _ function: Function, of process: Int32, _ event: Event, _ fields: EventFields,
    _ outcome: RecordedHistory.Outcome
  ) throws(LogError) {
    try takeCondition(function, index, event, fields)
    let role = role(of: index, function)
    let declared = try declaredMeaning(of: index, function, event, fields)
    if outcome == .ok, declared == nil, workload == nil {
      unusedResults.noteCompletion(event, fields, of: role, line: line(of: index))
    }
    let (outcome, answer) = settle(outcome, declared, in: event, fields, to: role, index)
    running[Int(process)] = outcome == .unknown ? .gone(index: index) : .idle

    let end = try tick(event, fields)
    func close(_ span: inout RecordedHistory.Span) {
      span.end = outcome == .unknown ? .max : end
      span.outcome = outcome
      span.isFinal = span.isFinal || fields.isFinal
    }
    if transactions.isEmpty { close(&operations[index].span) } else { close(&transactions[index].span) }
    if outcome == .ok { try requireSame(function, index, event, fields) }

    if let answer {
      takeError(fields.error.map(event.json) ?? "\"\(answer.rawValue)\"", answer, role, index)
    } else if workload != nil {
      try endCall(function, index, event, fields)
    } else if function == .txn {
      try endTransaction(index, event, fields)
    } else if outcome != .ok, function == .drain, let value = try? keyAndValue(event, fields).value,
      event.next(value) > value + 1
    {
      gaps.note(
        "the drain that ends in line \(event.line) returned elements, but its type is not ok; record them as dequeues")
    } else if outcome != .failed {
      try endOperation(function, index, event, fields)
    }
  }

  /// Records the time of an event, and returns its index in the order of events.
  private mutating func tick(_ event: Event, _ fields: EventFields) throws(LogError) -> Int32 {
    if let complaint = clock.take(fields.time, event, index: Int(eventIndex), isStrict: isStrict) {
      throw error(complaint, event.line)
    }
    if fields.time == nil, fields.otherTime != nil, options.fields[.time] == nil, collectedCount == nil {
      _ = otherClock.take(fields.otherTime, event, index: Int(eventIndex), isStrict: false)
    }
    if fields.index != nil { _ = indexClock.take(fields.index, event, index: Int(eventIndex), isStrict: false) }
    eventIndex += 1
    return eventIndex - 1
  }

  func line(of index: Int) -> Int {
    Int(transactions.isEmpty ? operations[index].span.line : transactions[index].span.line)
  }

  // MARK: Processes

  private func notRunning(_ process: String, _ line: Int) -> LogError {
    error(
      "process \(process) has no pending operation to complete: it was never invoked, or has already completed", line)
  }

  private mutating func process(_ event: Event, _ fields: EventFields, begins: Bool) throws(LogError) -> Int32 {
    if namesProcesses == nil {
      if fields.process == nil, let name = options.fields[.process], name != ReadingOptions.absent {
        throw error("the event has no field \(name), which was given with --field", event.line)
      }
      namesProcesses = fields.process != nil
    }
    guard namesProcesses == (fields.process != nil) else {
      throw error("some events have a process field, and others do not", event.line)
    }

    let process: Int32
    if let value = fields.process {
      guard event.isText(value) || event.kind(value) == .integer || event.kind(value) == .number else {
        throw error("the process \(event.shown(value)) is neither a number nor a name", event.line)
      }
      process = processes.number(of: value, in: event)
    } else {
      // Without process ids, each operation is its own process. Completions can then be matched to invocations only if
      // operations do not overlap.
      if begins, case .busy? = running.last, skipped.lastDamage?.place.event != eventIndex {
        throw error("operations overlap, and the events have no process field; \(processAdvice)", event.line)
      }
      process = processes.number(of: String(begins ? running.count : max(0, running.count - 1)))
    }
    if process == running.count {
      running.append(.idle)
      latestEvents.append(-1)
    }
    return process
  }

  var processAdvice: String {
    let names = unused.names
    return "specify the process field with --field process=\(names.count == 1 ? names[0] : "NAME")"
      + (names.count > 1 ? " (candidates: \(names.joined(separator: ", ")))" : "")
  }
}

/// Whether a process has a pending operation.
private enum Running {
  case idle
  /// The process's last operation has an unknown outcome.
  case gone(index: Int)
  case busy(index: Int, Function)
}

extension RecordedHistory.Outcome {
  /// Returns nil unless the completion's `type` field is a known outcome.
  init?(eventType type: UnsafeRawBufferPointer) {
    if isEqualIgnoringCase(type, "ok") {
      self = .ok
    } else if isEqualIgnoringCase(type, "fail") {
      self = .failed
    } else if isEqualIgnoringCase(type, "info") {
      self = .unknown
    } else {
      return nil
    }
  }
}
