import DistCheckLogs

/// An operation as the file has it.
struct WrittenCall: Hashable, Sendable {
  var function: String
  /// These three are JSON. There is no result unless the operation is `ok`.
  var key = "null"
  var argument = "null"
  var result: String?
}

/// A part of an operation on a Kafka-like log.
enum KafkaStep: Sendable {
  struct Record: Sendable {
    var key: Int32
    var value: Int32
    /// Nil for a send that did not learn it.
    var offset: Int64?
  }

  case send(Record)
  case poll([Record])
  /// The consumer goes on with these keys where it was, and may be anywhere in the others.
  case assign(keeping: [Int32])
  /// The consumer joins a group, which may move it at any time.
  case subscribe
}

/// Operations that are no `Call`: those of unique ids, of Kafka, and of a user's own type.
extension HistoryBuilder {
  mutating func beginCall(
    _ function: Function, _ span: RecordedHistory.Span, _ event: Event, _ fields: EventFields
  ) throws(LogError) {
    let (key, value) = try keyAndValue(event, fields)
    let name = fields.f.map(event.shown) ?? "txn"
    var call = WrittenCall(function: options.functions[name] ?? name)
    if let value { call.argument = event.json(value) }
    if key != nil, let token = fields.key ?? fields.value.flatMap(event.pair)?.0 { call.key = event.json(token) }
    calls.append(call)
    operations.append(
      RecordedHistory.Operation(span: span, key: key ?? Self.openKey, call: .read, result: Names.unknown))
    if workload == .kafka { kafkaSteps.append(try steps(function, event, value)) }
  }

  mutating func endCall(_ function: Function, _ index: Int, _ event: Event, _ fields: EventFields) throws(LogError) {
    let isKnown = operations[index].span.outcome == .ok
    let value = isKnown && fields.value.flatMap(event.pair) != nil ? try keyAndValue(event, fields).value : fields.value
    if isKnown { calls[index].result = value.map(event.json) ?? "null" }
    if service == .echo, isKnown, let reply = value.flatMap({ event.member("echo", of: $0) }) {
      calls[index].result = event.json(reply)
    }
    if workload == .uniqueIDs, isKnown {
      guard let value, event.kind(value) != .null else { throw error("generate returned no id", event.line) }
      operations[index].result = names.number(of: value, in: event)
    }
    // An operation with unknown outcome may have learned offsets.
    if workload == .kafka, [.send, .poll, .txn].contains(function), isKnown || isKafkaTransaction(event, value) {
      kafkaSteps[index] = try steps(function, event, value)
    }
  }

  func isKafkaTransaction(_ event: Event, _ value: Value?) -> Bool {
    guard let value, let step = event.elements(value).first(where: { _ in true }), event.kind(step) == .array,
      event.next(step) > step + 1
    else { return false }
    return event.isText(step + 1, "send") || event.isText(step + 1, "poll")
  }

  private mutating func steps(_ function: Function, _ event: Event, _ value: Value?) throws(LogError) -> [KafkaStep] {
    switch function {
    case .subscribe: return [.subscribe]
    case .crash: return [.assign(keeping: [])]
    case .assign:
      let rewinds = event.member("seek-to-beginning?", of: 0).map { event.shown($0) == "true" } ?? false
      guard let value, !rewinds else { return [.assign(keeping: [])] }
      return [.assign(keeping: event.elements(value).map { number(ofKey: $0, event) })]
    default: break
    }
    let wrong = error(
      "the value is to be a list of [send KEY [OFFSET VALUE]] and [poll {KEY [[OFFSET VALUE]]}]", event.line)
    guard let value, event.kind(value) == .array else { throw wrong }
    var steps: [KafkaStep] = []
    for step in event.elements(value) {
      let parts = Array(event.elements(step))
      if parts.count == 3, event.isText(parts[0], "send") {
        steps.append(.send(record(number(ofKey: parts[1], event), parts[2], event)))
        continue
      }
      guard 1...2 ~= parts.count, event.isText(parts[0], "poll"),
        parts.count == 1 || [.null, .object].contains(event.kind(parts[1]))
      else { throw wrong }
      var records: [KafkaStep.Record] = []
      for (key, list) in event.members(parts[parts.count - 1]) {
        guard event.kind(list) == .array || event.kind(list) == .null else { throw wrong }
        let key = number(ofKey: key, event)
        records += event.elements(list).map { record(key, $0, event) }
      }
      guard records.allSatisfy({ $0.offset != nil }) else { throw wrong }
      steps.append(.poll(records))
    }
    return steps
  }

  /// Reads `[OFFSET VALUE]`, or a value alone.
  private mutating func record(_ key: Int32, _ value: Value, _ event: Event) -> KafkaStep.Record {
    let pair = event.pair(value)
    return KafkaStep.Record(
      key: key, value: names.number(of: pair?.1 ?? value, in: event), offset: pair.flatMap { event.integer($0.0) })
  }
}
