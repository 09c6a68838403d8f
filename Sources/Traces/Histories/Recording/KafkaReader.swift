import DistCheckLogs

/// A part of an operation on a Kafka-like log.
enum KafkaStep: Sendable {
  struct Record: Sendable {
    var key: Int32
    var value: Int32
    /// Nil if the producer was not told the offset.
    var offset: Int64?
  }

  case send(Record)
  case poll([Record])
  case blindPoll
  /// The consumer is assigned these keys. It reads them from the beginning if `rewinds` is true, and otherwise from its
  /// current position.
  case assign(Set<Int32>, rewinds: Bool)
  /// The consumer joins a consumer group, so a rebalance may change its position between any two operations.
  case subscribe
  /// The consumer group rebalanced these keys during the operation, which may have moved the consumer's positions.
  case rebalance([Int32])
}

/// The caller adds the file and line to this reader's errors.
struct KafkaReader {
  private(set) var steps: [[KafkaStep]] = []
  private(set) var keys: Names = Names()
  private(set) var values: Names = Names()

  private static let wrongForm: LogError = LogError(
    "the value must be a list of [send KEY [OFFSET VALUE]] and [poll {KEY [[OFFSET VALUE]]}]")

  mutating func begin(_ function: Function, _ event: EventText, _ value: EventText.Value?) throws(LogError) {
    switch function {
    case .subscribe: steps.append([.subscribe])
    case .crash: steps.append([.assign([], rewinds: false)])
    case .assign:
      let rewinds = event.member("seek-to-beginning?", of: 0).map(event.shown) == "true"
      steps.append([.assign(Set(numbers(ofKeys: value, event)), rewinds: rewinds)])
    default: steps.append(try parse(event, value).map { if case .poll = $0 { .blindPoll } else { $0 } })
    }
  }

  /// If `isSure` is true, the completion is known to report every send of the operation. A missing send is then an
  /// error, and an ambiguous pair is read as `[OFFSET VALUE]`.
  mutating func end(_ index: Int, _ event: EventText, _ value: EventText.Value?, isSure: Bool) throws(LogError) {
    var ended = try parse(event, value)
    var sent = steps[index].compactMap { if case .send(let record) = $0 { record } else { nil } }[...]
    let changed = LogError("the operation completes with different sends than it was invoked with")
    for (position, token) in event.elements(value!).enumerated() {
      guard case .send(let whole) = ended[position] else { continue }
      guard let begun = steps[index].isEmpty ? whole : sent.popFirst(), begun.key == whole.key else { throw changed }
      // A pair is either `[OFFSET VALUE]` or the message itself. Compare it with the invocation's message to find out
      // which.
      let split = record(whole.key, Array(event.elements(token))[2], event)
      if let split, split.value == begun.value || whole.value == begun.value && isSure {
        ended[position] = .send(split)
      } else if whole.value != begun.value {
        throw changed
      }
    }
    guard sent.isEmpty || !isSure else { throw changed }
    let moves = event.member("rebalance-log", of: 0).map { Array(event.elements($0)) } ?? []
    steps[index] =
      moves.map { .rebalance(numbers(ofKeys: event.member("keys", of: $0), event)) } + ended + sent.map { .send($0) }
  }

  private mutating func numbers(ofKeys list: EventText.Value?, _ event: EventText) -> [Int32] {
    list.map { event.elements($0).map { keys.number(of: $0, in: event) } } ?? []
  }

  /// Everything after the key of a send counts as its message.
  private mutating func parse(_ event: EventText, _ value: EventText.Value?) throws(LogError) -> [KafkaStep] {
    guard let value, event.kind(value) == .array else { throw Self.wrongForm }
    var steps: [KafkaStep] = []
    for step in event.elements(value) {
      let parts = Array(event.elements(step))
      if parts.count == 3, event.isText(parts[0], "send") {
        steps.append(
          .send(.init(key: keys.number(of: parts[1], in: event), value: values.number(of: event.nested(parts[2])))))
        continue
      }
      guard 1...2 ~= parts.count, event.isText(parts[0], "poll"),
        parts.count == 1 || [.null, .object].contains(event.kind(parts[1]))
      else { throw Self.wrongForm }
      var records: [KafkaStep.Record] = []
      for (key, list) in event.members(parts[parts.count - 1]) {
        guard event.kind(list) == .array || event.kind(list) == .null else { throw Self.wrongForm }
        let key = keys.number(of: key, in: event)
        for element in event.elements(list) {
          guard let record = record(key, element, event), record.offset != nil else { throw Self.wrongForm }
          records.append(record)
        }
      }
      steps.append(parts.count == 1 ? .blindPoll : .poll(records))
    }
    return steps
  }

  /// Reads `[OFFSET VALUE]`. A client that does not know the offset writes nil or -1.
  private mutating func record(_ key: Int32, _ pair: EventText.Value, _ event: EventText) -> KafkaStep.Record? {
    guard let (first, second) = event.pair(pair),
      let offset = event.kind(first) == .null
        ? -1 : event.integer(first) ?? (event.kind(first) == .number ? Int64(event.shown(first)) : nil),
      offset >= -1
    else { return nil }
    return KafkaStep.Record(key: key, value: values.number(of: event.nested(second)), offset: offset < 0 ? nil : offset)
  }
}
