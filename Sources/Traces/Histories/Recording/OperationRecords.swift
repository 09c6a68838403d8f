import DistCheckLogs

/// Reads files in which each operation is a single record with a call time and a return time. Porcupine and etcd write
/// such files.
///
/// The records may be in any order. They are sorted by time, and then passed on as events. As in Porcupine, two
/// operations count as overlapping if one is called at the exact time that the other returns. Operations of the same
/// client keep their order, however.
struct OperationRecords {
  typealias Outcome = RecordedHistory.Outcome
  /// A value in `values`.
  typealias Stored = Int32

  struct Record {
    var call: Int128
    /// The time of the return, or `Int128.max` if there is none.
    var end: Int128
    var line: Int
    var item: UnexplainedValues.Item
    var client: Int32?
    /// The id of the operation's name in `functionNames`.
    var name: Int32
    var outcome: Outcome
    /// Whether `ok: false` is the only sign of failure. The operation may still have succeeded, because some functions
    /// never set `ok`.
    var isUnconfirmed: Bool
    /// Set if `ok` may be the operation's result rather than its status. It holds the value of `ok`.
    var doubtfulFlag: Bool?
    /// An unrecognised error, which could be a real result such as "key not found".
    var unknownError: Stored?

    var key: Stored?
    var final: Stored?
    var argument: Stored?
    var result: Stored?
    var error: Stored?
    /// A map with the record's condition and version, under the names that events have for them.
    var conditions: Stored?
    /// Whether the record is an update with a condition, whatever its function is called.
    var isConditional: Bool = false
    /// A map with the record's unused fields. Completions include them, in case they hold results.
    var others: Stored?
  }

  /// How an operation ended. The properties that also appear in `Record` are documented there.
  private struct Status {
    var outcome: Outcome
    /// The error message, if it is the operation's reply.
    var answer: String?
    var unknownError: String?
    var isUnconfirmed: Bool = false
    /// Whether the operation is a conditional update with `ok: false`.
    var isRefused: Bool = false
    var doubtfulFlag: Bool?
  }

  private static let outcomes: [String: Outcome] = [
    "ok": .ok, "success": .ok, "fail": .failed, "info": .unknown, "unknown": .unknown, "timeout": .unknown,
    "error": .unknown,
  ]
  private static let recordMarkers: UInt32 = RecordLayout.mask(.call, .end, .input, .marker)

  private var layout: RecordLayout
  var records: [Record] = []
  var values: EventBuffer = EventBuffer()
  private(set) var clients: Names = Names()
  private(set) var functionNames: Names = Names()
  /// The built-in function for each of the `functionNames`.
  private(set) var functions: [Function?] = []
  /// For each of the `functionNames`, whether any of its records has `ok: true`. Conditional updates do not count.
  private(set) var isConfirmed: [Bool] = []

  private(set) var unused: Set<String> = []
  /// The unused fields outside the request and the reply.
  private var otherFields: Set<String> = []
  /// The first line whose only indication of its outcome is `ok: false`.
  private(set) var bareRefusal: Int?
  private(set) var gaps: [HistoryGap] = []
  private(set) var untestedErrors: [String] = []
  private(set) var hasZeroValues: Bool = false
  private(set) var firstAnswer: String?
  let clientField: String?

  /// Returns nil unless the file's first event is a record of a whole operation.
  init?(first event: EventText, _ builder: inout HistoryBuilder) {
    let type = EventFields(event, renamed: builder.renamedFields).type.map { event.string($0).lowercased() }
    // The first record may lack a time. It is then refused like any later one.
    let namesFunction = event.members(0).contains { event.shown($0.name) == builder.options.layout.functionField }
    guard RecordLayout.hasTimes(event) || builder.options.layout.hasRecords && namesFunction, type != "invoke" else {
      return nil
    }
    layout = RecordLayout(builder.options, statusIsType: type.flatMap { Self.outcomes[$0] } != nil)
    clientField = layout.name(of: .process, in: event)

    let request = layout.members(of: 0, in: event)[.input].map { Array(event.members($0)) } ?? []
    let names = request.filter { event.kind($0.value) != .null }.map { RecordLayout.plain(event.string($0.name)) }
    if builder.workload == nil, names.contains("type"),
      names.contains(where: ["txn", "range", "leasegrant", "leaserevoke", "compact", "defragment"].contains)
    {
      builder.workload = .object
      builder.service = .etcd
      builder.arePairs = false
    }
  }

  /// Returns false if the object is not a record, but some other output such as a log message.
  ///
  /// - Parameter file: If several files are joined, the position of this one. It stands for a record's missing client.
  mutating func take(_ event: EventText, file: Int?, _ builder: borrowing HistoryBuilder) throws(LogError) -> Bool {
    var fields = RecordFields(event, &layout, isWhole: builder.workload == .object)
    guard fields.record.has(Self.recordMarkers) else { return false }

    guard let call = try time(fields.record[.call], event, builder) else {
      throw builder.error("the record has no call time", event.line)
    }
    let end = try time(fields.record[.end], event, builder).flatMap { $0 <= 0 && call > 0 ? nil : $0 } ?? .max
    guard call <= end else { throw builder.error("the operation returns before it is called", event.line) }
    guard !values.isFull else { throw builder.error("the values of the records take more than 1.8 GB", event.line) }
    try readName(&fields, builder)

    let status = try readStatus(fields, hasReturned: end != .max, builder)
    let result = try readResult(fields, status, hasReturned: end != .max, builder)
    if records.count < 100 { noteUnusedFields(fields) }
    if fields.reply.map(event.kind) == .object { hasZeroValues = true }

    var record = Record(
      call: call, end: end, line: event.line, item: event.item,
      client: fields.record[.process].map { clients.number(of: $0, in: event) },
      name: fields.name, outcome: status.outcome, isUnconfirmed: status.isUnconfirmed, doubtfulFlag: status.doubtfulFlag
    )
    if record.client == nil, let file, builder.options.fields[.process] == nil {
      record.client = clients.number(of: "\(file)")
    }
    storeValues(of: fields, status, result: result, in: &record)
    if !fields.isWhole { storeConditions(of: fields, in: &record) }
    records.append(record)
    return true
  }

  private mutating func readName(_ fields: inout RecordFields, _ builder: borrowing HistoryBuilder) throws(LogError) {
    if let name = fields.field(.f) {
      guard fields.isWhole || fields.event.kind(name) != .object else {
        throw builder.error("the function \(fields.event.shown(name).prefix(60)) is not a name", fields.event.line)
      }
      fields.name = functionNames.number(of: name, in: fields.event)
    } else if fields.isWhole {
      fields.name = functionNames.number(of: "call")
    } else {
      throw builder.error(
        "the record has no field for the operation name; pass --field f=\(builder.options.layout.candidates[.f] ?? "NAME")",
        fields.event.line)
    }

    if fields.name == functions.count {
      functions.append(fields.isWhole ? nil : builder.options.function(named: functionNames[fields.name]))
      isConfirmed.append(false)
    }
    fields.function = functions[Int(fields.name)]
    let hasCondition =
      fields.field(.ifVersion) != nil || fields.field(.ifValue) != nil
      || fields.field(.ifAbsent).map(fields.isFalse) == false
      || builder.options.isCreation(functionNames[fields.name])
    if hasCondition, fields.function?.mayHaveCondition == true { fields.function = .cas }
  }

  /// Writers mark a missing return with -1, `Int64.max` or infinity, for which this returns nil.
  private func time(_ value: EventText.Value?, _ event: EventText, _ builder: borrowing HistoryBuilder) throws(LogError)
    -> Int128?
  {
    guard let value, !isEqual(event.text(value), "Infinity"), !isEqual(event.text(value), "inf") else { return nil }
    guard let ticks = EventTime(value, event)?.ticks else {
      throw builder.error("the time \(event.shown(value).prefix(40)) is neither a number nor a date", event.line)
    }
    return ticks == -EventTime.unit || ticks == Int128(Int64.max) &* EventTime.unit ? nil : ticks
  }

  // MARK: Outcomes

  static func isStatus(_ word: String) -> Bool { outcomes[word.lowercased()] != nil }

  static func refusal(ofStatus word: String) -> String {
    let word = String(word.prefix(40))
    return
      "the status \"\(word)\" is not one of \(outcomes.keys.sorted().joined(separator: ", ")); say what it means with "
      + ["ok", "info", "fail"].map { HistoryGap.Option("--error", "\(word)=\($0)").description }.joined(
        separator: ", or ")
  }

  private mutating func readStatus(_ fields: RecordFields, hasReturned: Bool, _ builder: borrowing HistoryBuilder)
    throws(LogError) -> Status
  {
    let recorded = (fields.output[.status] ?? fields.record[.status]).map { fields.event.shown($0).lowercased() }
    var status = Status(outcome: recorded.flatMap { Self.outcomes[$0] } ?? .ok)
    if let recorded, Self.outcomes[recorded] == nil, !fields.isWhole {
      let word = (fields.output[.status] ?? fields.record[.status]).map(fields.event.shown) ?? recorded
      throw builder.error(Self.refusal(ofStatus: word), fields.event.line)
    }

    let isEtcd = builder.service == .etcd
    let error = fields.text(.error) ?? fields.text(.err) ?? (isEtcd ? fields.text(.clientError) : nil)
    if let error, hasReturned { apply(error: error, to: &status, recorded: recorded, fields, builder) }

    // If the operation returns a value, a numeric timeout other than 1 is a configured duration, not a sign of failure.
    let returnsValue = fields.function?.returnsValue == true
    func isSet(_ flag: RecordLayout.Role) -> Bool {
      fields.text(flag).map { $0 != "f" && ($0 == "1" || $0.first?.isNumber != true || !returnsValue) } == true
    }
    let isFlagged = isSet(.unknown) || isSet(.timeout) || isSet(.timedOut) || isSet(.persisted)
    let lacksReply = isEtcd && fields.reply == nil && status.answer == nil
    if status.outcome == .ok || status.answer != nil, !hasReturned || isFlagged || lacksReply {
      status.outcome = .unknown
      status.answer = nil
    }
    if isFlagged { status.unknownError = nil }

    if !fields.isWhole, status.outcome == .ok, let flag = fields.output[.ok] ?? fields.record[.ok] {
      apply(success: !fields.isFalse(flag), to: &status, fields, builder)
    }
    return status
  }

  /// Decides whether an error is the operation's reply or a sign that the call failed.
  ///
  /// - Parameter recorded: The record's status field in lower case, if there is one.
  private mutating func apply(
    error: String, to status: inout Status, recorded: String?, _ fields: RecordFields, _ builder: HistoryBuilder
  ) {
    // The status "error" does not determine the outcome, which depends on what the error is.
    let stated = recorded == "error" ? nil : recorded.flatMap { Self.outcomes[$0] }
    switch role(of: error, fields.function, statedOutcome: stated, builder) {
    // A user-defined type normally receives errors as replies. With the status "error", an unrecognised error may
    // instead mean that the call itself failed, so ask the user.
    case .answer
    where fields.isWhole && builder.service == nil && recorded == "error"
      && ErrorMeaning(of: error, builder.options) == nil:
      if !builder.options.allowedGaps.contains(.unknownErrors) { untestedErrors.append(error) }
    // Ignore the error if the record has the status "ok" and a value.
    case .answer where stated == .ok && !fields.isWhole && fields.text(.value) != nil: break
    case .answer:
      status.answer = error
      status.outcome = fields.isWhole ? .ok : .failed
      if fields.isWhole, builder.service == nil { firstAnswer = firstAnswer ?? error }
    case .outcome(let implied): status.outcome = stated ?? implied
    case .unknown:
      status.outcome = stated ?? .unknown
      if fields.isWhole { untestedErrors.append(error) } else { status.unknownError = error }
    }
  }

  /// Interprets the field `ok` or `success`, which can be either the operation's status or its result.
  private mutating func apply(
    success: Bool, to status: inout Status, _ fields: RecordFields, _ builder: borrowing HistoryBuilder
  ) {
    let isConditional = fields.function?.isConditional == true
    status.isRefused = isConditional && !success
    if success {
      if !isConditional { isConfirmed[Int(fields.name)] = true }
    } else if !fields.output.has(RecordLayout.doubts), !fields.record.has(RecordLayout.doubts) {
      // `ok: false` alone does not rule out that the operation took effect, so its outcome is unknown.
      status.outcome = .unknown
      bareRefusal = bareRefusal ?? fields.event.line
    } else if !isConditional {
      status.outcome = .failed
      status.isUnconfirmed = true
    }

    if let function = fields.function, !isConditional || status.outcome == .unknown,
      function.returnsValue || Answers.functions.contains(function),
      !builder.options.acknowledged.contains("\(function.name)")
    {
      status.doubtfulFlag = success
    }
  }

  // MARK: Values

  private mutating func readResult(
    _ fields: RecordFields, _ status: Status, hasReturned: Bool, _ builder: borrowing HistoryBuilder
  ) throws(LogError) -> EventText.Value? {
    let event = fields.event
    let returnsValue = fields.function?.returnsValue == true
    var result = fields.reply
    if let reply = fields.reply {
      if !fields.isWhole, event.kind(reply) == .object { result = try readReplyObject(fields, status, builder) }
    } else if !fields.isWhole,
      !returnsValue || !fields.record.has(RecordLayout.Role.input.bit | RecordLayout.Role.output.bit)
    {
      // A write that has no reply must not look like one whose reply repeats its argument.
      result = fields.function.map(OperationTraits.acknowledged.contains) == true ? nil : fields.argument
    }
    guard returnsValue, let value = result else { return result }

    if !hasReturned, fields.nonZeroText(value) != nil {
      gaps.note("the record in line \(event.line) has a result, but no return time")
    }

    // If the user has named the result field and that field is null, do not take the result from another field.
    let source = fields.reply == nil ? fields.record : fields.output
    guard status.outcome == .ok, source.has(RecordLayout.Role.chosenValue.bit), source[.chosenValue] == nil else {
      return value
    }

    // Without a separate reply object, the null could be either the result of the read or its empty argument.
    guard fields.reply != nil else {
      throw builder.error(
        "\(builder.options.fields[.value]!) is null, but another field has a value; "
          + "rename the field that holds the result to \"output\"", event.line)
    }
    return nil
  }

  /// Finds the result among the fields of a reply, and notes the fields that are left unused.
  private mutating func readReplyObject(_ fields: RecordFields, _ status: Status, _ builder: borrowing HistoryBuilder)
    throws(LogError) -> EventText.Value?
  {
    let event = fields.event
    let output = fields.output
    let returnsValue = fields.function?.returnsValue == true
    let isAbsent = output[.found].map(fields.isFalse) == true
    let others =
      output.hasOthers
      ? layout.others(of: fields.reply, in: event, without: RecordLayout.replyRoles).sorted { $0.name < $1.name } : []

    if returnsValue, status.outcome == .ok || status.isUnconfirmed, !output.has(RecordLayout.Role.value.bit),
      !builder.options.layout.repliesHaveValues,
      let other = others.first?.name
    {
      let advice =
        builder.options.layout.nestedResult.map {
          "if \($0) holds the value, pass \(LayoutInference.option("result", $0))"
        }
        ?? "if \(other) holds the value, rename it or pass --field value=\(other)"
      throw builder.error("the output has no value field; \(advice)", event.line)
    }
    if let key = fields.nonZeroText(output[.replyKey]), fields.field(.key).map(event.shown) ?? key != key {
      throw builder.error("the reply has a different key from the request", event.line)
    }
    if isAbsent, returnsValue, status.outcome == .ok, fields.nonZeroText(output[.value]) != nil {
      gaps.note("the reply in line \(event.line) has a value, but also says that nothing was found")
    }

    unused.formUnion(others.map(\.name).filter { !builder.options.ignored.contains($0) })

    switch fields.function {
    case .contains, .remove, .delete: return output[.found] ?? output[.value]
    default: return isAbsent ? nil : output[.value]
    }
  }

  private mutating func noteUnusedFields(_ fields: RecordFields) {
    let own = layout.others(of: 0, in: fields.event, without: RecordLayout.recordRoles).map(\.name)
    let requested = layout.others(of: fields.request, in: fields.event, without: RecordLayout.recordRoles).map(\.name)
    unused.formUnion(own + (fields.isWhole ? [] : requested))

    let reserved = ["time", "index", "process", "type", "f", "key", "final", "version"]
    otherFields.formUnion(own.filter { !reserved.contains(RecordLayout.plain($0)) })
  }

  private mutating func storeValues(
    of fields: RecordFields, _ status: Status, result: EventText.Value?, in record: inout Record
  ) {
    func store(_ value: EventText.Value?) -> Stored? { value.map { Stored(values.append($0, of: fields.event)) } }
    record.key = store(fields.field(.key))
    record.final = store(fields.field(.final))
    // A read has no argument, although Go writes a zero value for each field that a request does not use.
    if fields.function?.returnsValue != true { record.argument = store(fields.argument) }
    record.unknownError = status.unknownError.map { Stored(values.append(string: $0)) }

    if let answer = status.answer, !fields.isWhole {
      record.error = Stored(values.append(string: answer))
    } else if let answer = status.answer, !fields.output.has(RecordLayout.mask(.error, .err, .clientError)) {
      let reply = values.open(.object)
      values.append(.string, word: "error")
      values.append(string: answer)
      values.close(reply)
      record.result = Stored(reply)
    } else if status.isRefused {
      record.result = Stored(values.append(.boolean, word: "false"))
    } else {
      record.result = record.argument != nil && result == fields.argument ? record.argument : store(result)
    }

    guard !otherFields.isEmpty, !fields.isWhole else { return }
    let map = values.open(.object)
    for (name, value) in layout.others(of: 0, in: fields.event, without: RecordLayout.recordRoles)
    where otherFields.contains(name) {
      values.append(string: name)
      values.append(value, of: fields.event)
    }
    values.close(map)
    record.others = Stored(map)
  }

  private mutating func storeConditions(of fields: RecordFields, in record: inout Record) {
    record.isConditional = fields.function == .cas
    let version = fields.output[.version] ?? fields.record[.version]
    guard version != nil || fields.record.has(RecordLayout.conditions) || fields.input.has(RecordLayout.conditions)
    else { return }

    let map = values.open(.object)
    func store(_ name: StaticString, _ value: EventText.Value?) {
      guard let value else { return }
      values.append(.string, word: name)
      values.append(value, of: fields.event)
    }
    store("if-version", fields.field(.ifVersion))
    store("if-absent", fields.field(.ifAbsent))
    store("if-value", fields.field(.ifValue))
    store("version", version)
    // A null can stand for a missing key.
    let bit = RecordLayout.Role.ifVersion.bit
    if fields.field(.ifVersion) == nil, fields.record.has(bit) || fields.input.has(bit),
      fields.function?.mayHaveCondition == true
    {
      values.append(.string, word: "if-version")
      values.append(.null, word: "null")
    }
    values.close(map)
    record.conditions = Stored(map)
  }

  private static let zeros: Set<String> = ["", "0", "false", "ok", "nil", "<nil>", "null", "none", "[]", "{}"]

  static func isZero(_ text: String) -> Bool {
    text.utf8.count <= 5 && (zeros.contains(text) || zeros.contains(text.lowercased()))
  }
}
