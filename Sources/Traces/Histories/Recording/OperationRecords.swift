import DistCheckJSON
import DistCheckLogs

/// Reads files in which each operation is a single record with a call time and a return time. Porcupine and etcd write
/// such files.
///
/// The records may be in any order. They are converted to events and sorted by time. As in Porcupine, two operations
/// count as overlapping if one is called at the exact time that the other returns. Operations of the same client keep
/// their order, however.
struct OperationRecords {
  typealias Moment = (index: Int, isEnd: Bool)

  private struct Record {
    var client: String?
    var line: Int
    var call: Int128
    /// The time of the return, or `Int128.max` if there is none.
    var end: Int128
    var outcome: String
    /// The name of the operation's function, if `ok: false` is the only sign of failure. The operation may still have
    /// succeeded, because some functions never set `ok`.
    var unconfirmed: String?
    /// Set if `ok` may be the operation's result rather than its status. It holds the function, the value of `ok`, and
    /// the completion event under that interpretation.
    var answer: (function: Function, flag: Bool, completion: String)?
    /// An unrecognised error, which could be a real result such as "key not found".
    var unknownError: String?
    /// The members of the invocation event, in JSON.
    var invocation: String
    /// The members of the completion event, in JSON.
    var completion: String
  }

  /// How an operation ended. The properties that also appear in `Record` are documented there.
  private struct Status {
    var outcome: String
    /// The error message, if it is the operation's reply.
    var answer: String?
    var unknownError: String?
    var unconfirmed: String?
    /// Whether the operation is a conditional update with `ok: false`.
    var isRefused: Bool = false
    /// The value for `Record.answer`.
    var doubtful: (function: Function, flag: Bool, completion: String)?
  }

  /// The members of an object, keyed by their names in lower case and without `_` and `-`.
  struct Members {
    private var all: [String: (name: String, value: EventText.Value?)] = [:]

    init(_ event: EventText, _ object: EventText.Value?) {
      guard let object else { return }
      for (name, value) in event.members(object) {
        all[Self.plain(event.string(name))] = (event.string(name), event.kind(value) == .null ? nil : value)
      }
    }

    static func plain(_ name: String) -> String {
      String(decoding: name.lowercased().utf8.filter { !"_- ".utf8.contains($0) }, as: UTF8.self)
    }
    func name(_ names: [String]) -> String? { names.lazy.compactMap { all[$0]?.name }.first }
    subscript(names: [String]) -> EventText.Value? { names.lazy.compactMap { all[$0]?.value }.first }
    func others(than names: [String]) -> [String] { all.filter { !names.contains($0.key) }.map(\.value.name) }
  }

  private static let suffixes: [String] = ["", "time", "at", "ts", "ns", "us", "ms"]
  static let calls: [String] = ["call", "start", "invoke", "begin"].flatMap { stem in suffixes.map { stem + $0 }
  }
  static let returns: [String] = ["return", "end", "complete", "finish", "ret"].flatMap { stem in
    suffixes.map { stem + $0 }
  }
  /// The fields that suggest that an operation may not have succeeded. The first two hold error messages, and the rest
  /// are flags.
  private static let doubts: [String] = ["error", "err", "unknown", "timeout", "timedout", "persisted"]
  private static let outcomes: [String: String] = [
    "ok": "ok", "success": "ok", "fail": "fail", "info": "info", "unknown": "info", "timeout": "info", "error": "info",
  ]

  private var names: [ReadingOptions.Field: [String]] = [
    .process: ["clientid", "client", "process", "thread"], .f: ["f", "op", "operation", "method", "kind", "type"],
    .key: ["key"], .value: ["value", "val", "arg"], .type: ["status", "outcome"], .final: ["final", "final?"],
  ]
  private var records: [Record] = []
  private var unused: Set<String> = []
  /// The unused fields outside the request and the reply. Completions include them, in case they hold results.
  private var otherFields: Set<String> = []
  /// The functions, other than conditional updates, for which at least one record has `ok: true`.
  private var confirmed: Set<String> = []
  /// The first line whose only indication of its outcome is `ok: false`.
  private var bareRefusal: Int?
  private var gaps: [HistoryGap] = []
  private var untestedErrors: [String] = []
  private var hasZeroValues: Bool = false
  private var firstAnswer: String?
  let clientField: String?

  /// Whether a JSON object looks like an operation record: it has a call time, and either a return time or a request.
  static func hasTimes(_ event: EventText) -> Bool {
    let record = Members(event, 0)
    return record[calls] != nil && record.name(returns + ["input"]) != nil
  }

  /// Returns nil unless the file's first event is a record of a whole operation.
  init?(first event: EventText, _ builder: inout HistoryBuilder) {
    let record = Members(event, 0)
    let type = EventFields(event, renamed: builder.renamedFields).type.map { event.string($0).lowercased() }
    guard Self.hasTimes(event), type != "invoke" else { return nil }
    if type.flatMap({ Self.outcomes[$0] }) != nil { names[.type] = ["type"] }
    for (field, name) in builder.options.fields {
      // Keep the default names for the value too, because requests and replies may use different field names.
      names[field] = [Members.plain(name)] + (field == .value ? names[field]! : [])
    }
    clientField = record.name(names[.process]!)
    let input = Members(event, record[["input"]])
    if builder.workload == nil, input[["type"]] != nil,
      input[["txn", "range", "leasegrant", "leaserevoke", "compact", "defragment"]] != nil
    {
      builder.workload = .object
      builder.service = .etcd
      builder.arePairs = false
    }
  }

  /// Parses one operation record.
  ///
  /// - Returns: False if the object is not a record, but some other output such as a log message.
  mutating func take(_ event: EventText, _ builder: HistoryBuilder) throws(LogError) -> Bool {
    let record = Members(event, 0)
    guard record.name(Self.calls) ?? record.name(Self.returns + ["input", "output", "f", "op"]) != nil else {
      return false
    }

    let fields = RecordFields(event, record, names: names, builder)
    func fail(_ reason: String) -> LogError { builder.error(reason, event.line) }

    guard let call = try time(record[Self.calls], event, builder) else {
      throw fail("the record has no call time")
    }
    let end = try time(record[Self.returns], event, builder).flatMap { $0 <= 0 && call > 0 ? nil : $0 } ?? .max
    guard call <= end else { throw fail("the operation returns before it is called") }
    guard fields.field(.f) != nil || fields.isWhole else {
      throw fail("the record has no field for the operation name; pass --field f=NAME")
    }

    let status = try readStatus(fields, hasReturned: end != .max, builder)
    let argument = fields.argument
    let result = try readResult(fields, argument: argument, status, hasReturned: end != .max, builder)
    if records.count < 100 { noteUnusedFields(fields) }
    if fields.reply.map(event.kind) == .object { hasZeroValues = true }

    // A read has no argument, although Go writes a zero value for each field that a request does not use.
    let invocation = fields.member("value", fields.function?.returnsValue == true ? nil : argument)
    let completion = completionMembers(fields, status, result: result)
    records.append(
      Record(
        client: record[names[.process]!].map(event.shown), line: event.line, call: call, end: end,
        outcome: status.outcome, unconfirmed: status.unconfirmed, answer: status.doubtful,
        unknownError: status.unknownError, invocation: fields.common + invocation,
        completion: fields.common + completion))
    return true
  }

  /// Determines how an operation ended, from its status, its error and its flags.
  private mutating func readStatus(_ fields: RecordFields, hasReturned: Bool, _ builder: HistoryBuilder)
    throws(LogError) -> Status
  {
    let recorded = (fields.output[names[.type]!] ?? fields.record[names[.type]!]).map {
      fields.event.shown($0).lowercased()
    }
    let word = recorded ?? "ok"
    guard let outcome = Self.outcomes[word] ?? (fields.isWhole ? "ok" : nil) else {
      let known = Self.outcomes.keys.sorted().joined(separator: ", ")
      throw builder.error("the status \"\(word.prefix(40))\" is not one of \(known)", fields.event.line)
    }

    var status = Status(outcome: outcome)
    let error =
      fields.text("error") ?? fields.text("err") ?? (builder.service == .etcd ? fields.text("clienterror") : nil)
    if let error, hasReturned { apply(error: error, to: &status, recorded: recorded, fields, builder) }

    // If the operation returns a value, a numeric timeout other than 1 is a configured duration, not a sign of failure.
    let returnsValue = fields.function?.returnsValue == true
    let isFlagged = Self.doubts[2...].contains {
      fields.text($0).map { $0 == "1" || $0.first?.isNumber != true || !returnsValue } == true
    }
    let lacksReply = builder.service == .etcd && fields.reply == nil && status.answer == nil
    if status.outcome == "ok" || status.answer != nil, !hasReturned || isFlagged || lacksReply {
      status.outcome = "info"
      status.answer = nil
    }
    if isFlagged { status.unknownError = nil }

    if !fields.isWhole, status.outcome == "ok",
      let flag = fields.output[["ok", "success"]] ?? fields.record[["ok", "success"]]
    {
      apply(successFlag: flag, to: &status, fields, builder)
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
    case .answer where stated == "ok" && !fields.isWhole && names[.value]!.contains(where: { fields.text($0) != nil }):
      break
    case .answer:
      status.answer = error
      status.outcome = fields.isWhole ? "ok" : "fail"
      if fields.isWhole, builder.service == nil { firstAnswer = firstAnswer ?? error }
    case .outcome(let implied): status.outcome = stated ?? implied
    case .unknown:
      status.outcome = stated ?? "info"
      if fields.isWhole { untestedErrors.append(error) } else { status.unknownError = error }
    }
  }

  /// Interprets the field `ok` or `success`, which can be either the operation's status or its result.
  private mutating func apply(
    successFlag flag: EventText.Value, to status: inout Status, _ fields: RecordFields, _ builder: HistoryBuilder
  ) {
    let function = fields.function
    let isConditional = function?.isConditional == true
    status.isRefused = isConditional && fields.isFalse(flag)
    if !fields.isFalse(flag) {
      if !isConditional { confirmed.insert(fields.name) }
    } else if fields.output.name(Self.doubts) ?? fields.record.name(Self.doubts) == nil {
      // `ok: false` alone does not rule out that the operation took effect, so its outcome is unknown.
      status.outcome = "info"
      bareRefusal = bareRefusal ?? fields.event.line
    } else if !isConditional {
      status.outcome = "fail"
      status.unconfirmed = fields.name
    }

    if let function, !builder.options.acknowledged.contains("\(function.name)"),
      !isConditional || status.outcome == "info",
      function.returnsValue || Answers.functions.contains(function)
    {
      status.doubtful = (
        function, !fields.isFalse(flag), fields.common + fields.member("value", function.returnsValue ? nil : flag)
      )
    }
  }

  /// The value that an operation returned, if any.
  private mutating func readResult(
    _ fields: RecordFields, argument: EventText.Value?, _ status: Status, hasReturned: Bool, _ builder: HistoryBuilder
  ) throws(LogError) -> EventText.Value? {
    let event = fields.event
    let returnsValue = fields.function?.returnsValue == true
    var result = fields.reply
    if let reply = fields.reply {
      if !fields.isWhole, event.kind(reply) == .object { result = try readReplyObject(fields, status, builder) }
    } else if !fields.isWhole, !returnsValue || fields.record.name(["input", "output", "result"]) == nil {
      result = argument
    }
    guard returnsValue, let value = result else { return result }

    if !hasReturned, !Self.isZero(event.shown(value)) {
      gaps.note("the record in line \(event.line) has a result, but no return time")
    }

    // If the user has named the result field and that field is null, do not take the result from another field.
    guard status.outcome == "ok", let chosen = builder.options.fields[.value] else { return value }
    let name = [Members.plain(chosen)]
    let source = fields.reply == nil ? fields.record : fields.output
    guard source.name(name) != nil, source[name] == nil else { return value }

    // Without a separate reply object, the null could be either the result of the read or its empty argument.
    guard fields.reply != nil else {
      throw builder.error(
        "\(chosen) is null, but another field has a value; rename the field that holds the result to \"output\"",
        event.line)
    }
    return nil
  }

  /// Finds the result among the fields of a reply, and notes the fields that are left unchecked.
  private mutating func readReplyObject(_ fields: RecordFields, _ status: Status, _ builder: HistoryBuilder)
    throws(LogError) -> EventText.Value?
  {
    let event = fields.event
    let output = fields.output
    let function = fields.function
    func fail(_ reason: String) -> LogError { builder.error(reason, event.line) }

    let known = names[.value]! + names[.type]! + Self.doubts + ["ok", "success", "exists", "found", "key"]
    var result = output[["exists", "found"]].map(fields.isFalse) == true ? nil : output[names[.value]!]
    if [.contains, .remove, .delete].contains(function) { result = output[["exists", "found"]] ?? result }

    if function?.returnsValue == true, status.outcome == "ok" || status.unconfirmed != nil,
      output.name(names[.value]!) == nil,
      let other = output.others(than: known).min()
    {
      throw fail(
        "the output has no value field; if \(other) holds the value, rename it or pass --field value=\(other)")
    }
    if let key = output[["key"]].map(event.shown), !Self.isZero(key), fields.field(.key).map(event.shown) ?? key != key
    {
      throw fail("the reply has a different key from the request")
    }
    if output[["exists", "found"]].map(fields.isFalse) == true, function?.returnsValue == true, status.outcome == "ok",
      output[names[.value]!].map({ Self.isZero(event.shown($0)) }) == false
    {
      gaps.note("the reply in line \(event.line) has a value, but also says that nothing was found")
    }

    let others = output.others(than: known).filter { !builder.options.ignored.contains($0) }
    unused.formUnion(others)
    for other in others.sorted() where status.outcome == "ok" {
      let mayRefuse = function.map(Answers.functions.contains) == true
      guard
        fields.text(Members.plain(other)) != nil
          || mayRefuse && output[[Members.plain(other)]].map(event.isFalse) == true
      else { continue }
      gaps.note(
        "the field \(other) of the reply in line \(event.line) is not checked; "
          + "pass --ignore \(other), or use --object", acceptedBy: .init("--ignore", other))
    }
    return result
  }

  private mutating func noteUnusedFields(_ fields: RecordFields) {
    let known =
      names.values.joined() + Self.calls + Self.returns + Self.doubts + ["input", "output", "result", "ok", "success"]
    unused.formUnion(fields.record.others(than: known) + (fields.isWhole ? [] : fields.input.others(than: known)))
    otherFields.formUnion(
      fields.record.others(than: known + ["time", "index", "process", "type", "f", "key", "final"]))
  }

  /// The JSON members that only the completion event has, each preceded by a comma.
  private func completionMembers(_ fields: RecordFields, _ status: Status, result: EventText.Value?) -> String {
    var completion = status.isRefused ? #","value":false"# : fields.member("value", result)
    if let answer = status.answer.map(JSON.string) {
      if !fields.isWhole {
        completion = #","error":\#(answer)"#
      } else if fields.output.name(["error", "err", "clienterror"]) == nil {
        completion = #","value":{"error":\#(answer)}"#
      }
    }

    for name in otherFields where !fields.isWhole {
      if let value = fields.record[[Members.plain(name)]] {
        completion += ",\(JSON.string(name)):\(fields.event.json(value))"
      }
    }
    return completion
  }

  /// A copy of the records in which each unrecognised error is a definite failure with that error. Nil if there are no
  /// such errors.
  var withUnknownErrors: (records: OperationRecords, texts: [String])? {
    let texts = records.compactMap(\.unknownError)
    guard !texts.isEmpty else { return nil }
    var copy = self
    for (index, record) in records.enumerated() {
      guard let error = record.unknownError else { continue }
      copy.records[index].outcome = "fail"
      copy.records[index].completion += #","error":\#(JSON.string(error))"#
    }
    return (copy, texts)
  }

  static func isZero(_ text: String) -> Bool {
    ["", "0", "false", "ok", "nil", "<nil>", "null", "none", "[]", "{}"].contains(text.lowercased())
  }

  /// A copy of the records in which `ok` means "the key was found" or "the update changed something". Nil if that
  /// interpretation is impossible.
  var withRefusals: OperationRecords? {
    let all = records.compactMap(\.answer)
    let functions = Set(all.filter { !$0.flag }.map(\.function)).intersection(
      all.filter(\.flag).map(\.function) + Function.allCases.filter(\.isConditional))
    guard !functions.isEmpty else { return nil }
    var copy = self
    for (index, record) in records.enumerated() {
      guard let (function, flag, completion) = record.answer, functions.contains(function),
        !flag || !function.returnsValue
      else { continue }
      copy.records[index].outcome = "ok"
      copy.records[index].completion = completion
    }
    return copy
  }

  /// Parses a time, in billionths of the file's unit. Writers mark a missing return with -1 or `Int64.max`, for which
  /// this returns nil.
  private func time(_ value: EventText.Value?, _ event: EventText, _ builder: HistoryBuilder) throws(LogError)
    -> Int128?
  {
    guard let value else { return nil }
    if let whole = event.integer(value) { return whole == -1 || whole == .max ? nil : Int128(whole) * 1_000_000_000 }
    guard let time = EventClock.nanoseconds(value, event) else {
      throw builder.error("the time \(event.shown(value).prefix(40)) is neither a number nor a date", event.line)
    }
    return time
  }

  /// Sorts the calls, and the returns with a known outcome, by time. At equal times, calls come first, except that a
  /// client returns before its own next call.
  ///
  /// - Returns: The sorted events. If two clients return and call again at the same time, their order is a guess. A
  ///   second order is then returned too, in which operations that share a timestamp overlap.
  func orders() -> (clients: [Moment], overlapping: [Moment]?) {
    let sorted = records.indices.sorted { (records[$0].call, records[$0].end) < (records[$1].call, records[$1].end) }
    var moments = records.map { [(time: $0.call, rank: -1), (time: $0.end, rank: Int.max)] }

    var tied: [Int128: String] = [:]
    var hasTies: Bool = false
    for case (let client?, let places) in Dictionary(grouping: sorted.indices, by: { records[sorted[$0]].client }) {
      let pairs = zip(places, places.dropFirst()).map { (place: $0, last: sorted[$0], next: sorted[$1]) }
      // If a client's operations overlap, the client has several threads, and there is no program order to preserve.
      if pairs.contains(where: { records[$0.last].outcome != "info" && records[$0.last].end > records[$0.next].call }) {
        continue
      }
      for (place, last, next) in pairs
      where (records[last].outcome == "info" ? records[last].call : records[last].end) == records[next].call {
        moments[last][1].rank = 2 * place
        moments[next][0].rank = 2 * place + 1
        if tied.updateValue(client, forKey: records[next].call) ?? client != client { hasTies = true }
      }
    }

    func key(_ moment: Moment) -> (time: Int128, rank: Int) { moments[moment.index][moment.isEnd ? 1 : 0] }
    let all: [Moment] = sorted.map { ($0, false) } + sorted.filter { records[$0].outcome != "info" }.map { ($0, true) }
    let order = all.sorted { key($0) < key($1) }
    return (order, hasTies ? order.sorted { (key($0).time, $0.isEnd ? 1 : 0) < (key($1).time, $1.isEnd ? 1 : 0) } : nil)
  }

  /// The functions for which `ok` is always false.
  private var unset: Set<String> { Set(records.compactMap(\.unconfirmed)).subtracting(confirmed) }

  /// The message to show if `ok` is always false for some function. Either all its calls failed, or the field is never
  /// set.
  var question: String? {
    unset.isEmpty || confirmed.isEmpty
      ? nil
      : "ok is never true for \(enumerated(unset.sorted())), so either every call failed or the field is not set; "
        + "record a status of ok or fail instead"
  }

  /// Converts the records to invocation and completion events in JSON.
  func events(_ order: [Moment], heedsAllFlags: Bool, _ builder: inout HistoryBuilder) -> [(text: String, line: Int)] {
    let unset = heedsAllFlags ? [] : unset
    // The current process name of each client.
    var current: [String: String] = [:]
    var busy: Set<String> = []
    var processes = records.map { _ in "" }
    var overlap: Int?
    var events: [(text: String, line: Int)] = []

    for (index, isEnd) in order {
      let record = records[index]
      func add(_ type: String, _ rest: String) {
        events.append(("{\"process\":\(JSON.string(processes[index])),\"type\":\"\(type)\",\(rest)}", record.line))
      }
      if !isEnd {
        let client = record.client ?? "\(index)"
        if busy.contains(current[client] ?? client) {
          current[client] = "\(client) (from record \(index + 1))"
          overlap = overlap ?? record.line
        }
        processes[index] = current[client] ?? client
        busy.insert(processes[index])
        add("invoke", record.invocation)
      }
      guard isEnd || record.outcome == "info" else { continue }
      busy.remove(processes[index])
      add(record.unconfirmed.map(unset.contains) == true ? "ok" : record.outcome, record.completion)
    }

    if !unset.isEmpty {
      builder.remarks.append(
        "The field ok is never true for \(enumerated(unset.sorted())), so it is ignored for those operations.")
    }
    if let bareRefusal {
      builder.remarks.append(
        "Records with ok=false are treated as unknown outcomes (the first is in line \(bareRefusal)). "
          + "Use the status fail for a definite failure.")
    }
    builder.renamedFields = []
    builder.gaps = gaps
    builder.untestedErrors = untestedErrors
    builder.answers.hasZeroValues = hasZeroValues
    if let firstAnswer {
      builder.remarks.append(
        "The --object type receives errors such as \"\(firstAnswer.prefix(60))\" as replies. See --error.")
    }
    let unknown = counted(records.count { $0.outcome == "info" }, "unknown outcome")
    builder.remarks.append("Each record is an operation, ordered by its call and return times; \(unknown).")
    if let overlap {
      builder.remarks.append(
        "When a client's operations overlap or share a timestamp, as in line \(overlap), "
          + "its later operations are treated as a new process.")
    }
    if clientField == nil {
      builder.remarks.append("The records have no client field, so each operation is treated as a separate process.")
    }
    if !unused.isEmpty {
      builder.remarks.append(
        "Unused fields: \(unused.sorted().prefix(10).joined(separator: ", ")). See --field.")
    }
    return events
  }
}
