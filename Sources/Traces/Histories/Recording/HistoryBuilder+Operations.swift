import DistCheckLogs

extension HistoryBuilder {
  /// The placeholder key of an operation that names its key only in its completion.
  static let openKey: Int32 = -1

  mutating func beginOperation(
    _ function: Function, _ span: RecordedHistory.Span, _ event: Event, _ fields: EventFields
  ) throws(LogError) {
    let (named, value) = try keyAndValue(event, fields)
    if named == nil, arePairs != false { areAllPairs = false }
    if !function.takesArgument, named == nil, options.keys == nil, let value, let pair = event.pair(value),
      event.kind(pair.1) == .null
    {
      throw error(
        "this \(function.name) seems to have a key, but other operations do not; pass --keys pairs or --keys none",
        event.line)
    }
    if function == .acquire || function == .release, let value, event.kind(value) != .null {
      answers.lockArguments[operations.count] = event.shown(value)
      if event.wholeNumber(value) != nil { answers.locksHaveNumbers = true }
    }
    if function == .drain { drains[operations.count] = [] }
    let key = named ?? Self.openKey
    // A cas whose condition has a field of its own is a conditional put.
    let call = try call(function == .cas && fields.hasCondition(in: event) ? .put : function, event, value, key)
    let result = function.returnsValue || function == .contains ? Names.unknown : Names.none
    operations.append(RecordedHistory.Operation(span: span, key: key, call: call, result: result))
    try takeCondition(function, operations.count - 1, event, fields)
  }

  /// Processes the completion of an operation that did not fail.
  mutating func endOperation(_ function: Function, _ index: Int, _ event: Event, _ fields: EventFields) throws(LogError)
  {
    let isKnown = operations[index].span.outcome == .ok
    let hasResult = function.returnsValue || function == .contains
    let lacksArgument = operations[index].call.lacksArgument
    guard isKnown || lacksArgument else { return }

    // A plain acknowledgement such as "OK" is not a `[key value]` pair, so do not try to split it.
    let isReply = !hasResult && !lacksArgument && fields.key == nil && fields.value.flatMap(event.pair) == nil
    let (named, value) = isReply ? (nil, fields.value) : try keyAndValue(event, fields)
    if let named, named != operations[index].key, hasResult || fields.key != nil || lacksArgument {
      guard operations[index].key == Self.openKey else {
        throw error(
          "the operation from line \(line(of: index)) completes with a different key than it was invoked with",
          event.line)
      }
      operations[index].key = named
    }

    let key = operations[index].key
    if lacksArgument { operations[index].call = try call(function == .cas ? .put : function, event, value, key) }
    guard isKnown else { return }
    takeVersion(index, event, fields)
    if hasResult {
      operations[index].result = try result(function, index, event, value)
    } else if !lacksArgument, let value {
      if case .write = operations[index].call, role(of: index, function) == .cas {
        take(conditionalReply: value, index, event, fields)
      } else {
        try take(reply: value, function, index, event)
      }
    }
  }

  mutating func keyAndValue(_ event: Event, _ fields: EventFields) throws(LogError) -> (key: Int32?, value: Value?) {
    if let key = fields.key {
      hasKeyField = true
      return (number(ofKey: key, event), fields.value)
    }
    guard arePairs == true, let whole = fields.value, event.kind(whole) != .null else { return (nil, fields.value) }
    guard let (key, value) = event.pair(whole), !event.isSet(whole) else {
      throw error(
        "\(event.shown(whole).prefix(60)) is not a key-value pair, "
          + (options.keys == nil ? "but earlier values are; see --keys" : "which --keys pairs requires"), event.line)
    }
    return (number(ofKey: key, event), value)
  }

  /// Decodes the call of an operation. A missing argument becomes `Names.unknown`, and the completion has to supply it.
  private mutating func call(
    _ function: Function, _ event: Event, _ value: Value?, _ key: Int32
  ) throws(LogError) -> RecordedHistory.Call {
    func argument(_ value: Value?) throws(LogError) -> Int32 {
      guard let value, event.kind(value) != .null else { return Names.unknown }
      return try number(event, value, key)
    }

    switch function {
    case .write, .put:
      guard let value else { return .write(Names.unknown) }
      return .write(try number(event, value, key))
    case .delete: return .write(Names.none)
    case .append: return .append(try argument(value))
    case .add: return .add(try argument(value))
    case .remove: return .remove(try argument(value))
    case .enqueue: return .enqueue(try argument(value))
    case .push: return .push(try argument(value))
    case .cas:
      guard let value, let (expected, new) = event.pair(value) else {
        throw error(
          "the value of a cas must be [OLD NEW] or [KEY OLD NEW]; for a separate field with the old value, pass --field expected=NAME",
          event.line)
      }
      return .compareAndSet(expected: try number(event, expected, key), new: try number(event, new, key))
    case .contains: return .contains(try argument(value.flatMap { event.membership($0)?.element } ?? value))
    case .dequeue, .drain: return .dequeue
    case .pop: return .pop
    case .acquire: return .acquire
    case .release: return .release
    case .transfer: return .write(try transfer(event, value))
    default: return .read
    }
  }

  private mutating func result(
    _ function: Function, _ index: Int, _ event: Event, _ value: Value?
  ) throws(LogError) -> Int32 {
    let key = operations[index].key
    if function == .contains {
      let pair = value.flatMap(event.pair)
      var call = operations[index].call
      if let pair { call = .contains(try number(event, pair.0, key)) }
      guard let answer = (pair?.1 ?? value).flatMap(event.truth), call == operations[index].call else {
        throw error("the value of contains must be [ELEMENT true] or [ELEMENT false]", event.line)
      }
      return answer ? 1 : 0
    }

    guard let value, event.kind(value) != .null else { return Names.none }
    if function == .drain {
      guard event.kind(value) == .array else { throw error("a drain must return a list", event.line) }
      drains[index] = try numbers(event, value, key)
      // A set has no order. Value ids are assigned in enqueue order, so sorting by id gives the most likely dequeue
      // order.
      if event.isSet(value) {
        hasUnorderedDrains = true
        drains[index] = drains[index]?.sorted()
      }
      return Names.none
    }

    guard operations[index].call == .read else { return try number(event, value, key) }
    let isOpen = types.count > 1 && types.contains(.set)
    if isOpen, event.isComposite(value), types.count > 2 {
      var result = EventBuffer()
      result.append(value, of: event)
      earlyReads.append((index, result, event.line))
      return Names.none
    }
    if isOpen, event.isComposite(value) { try narrow(to: [.set], "a read that returns a list", event.line) }
    if types.count > 1, earlySimpleRead == nil { earlySimpleRead = line(of: index) }
    return try readResult(event, value, key)
  }

  /// Stores the result of a read, and returns its id. The result is parsed as balances, a set or a single value,
  /// depending on the data type inferred so far.
  mutating func readResult(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    guard types.count == 1 else { return try number(event, value, key) }
    if types.contains(.bank) { return try balances(event, value) }
    guard types.contains(.set) else { return try number(event, value, key) }
    guard event.kind(value) == .array else { throw error(Self.noSet, event.line) }
    return try list(event, value, key)
  }

  static let noSet = "a read of a set must return a list; see --type and --keys"

  private mutating func take(reply: Value, _ function: Function, _ index: Int, _ event: Event) throws(LogError) {
    let call = operations[index].call
    if Answers.functions.contains(function) {
      answers.read(reply, in: event, to: function, operations[index], at: index, names)
    } else if event.isFalse(reply) {
      switch call {
      case .write(let value) where function != .transfer && names.text(of: value) == "false": break
      case .enqueue(let value) where names.text(of: value) == "false",
        .push(let value) where names.text(of: value) == "false":
        break
      default:
        func option(_ meaning: OutcomeRule.Meaning) -> HistoryGap.Option {
          OutcomeRule(meaning, function: "\(function.name)", field: options.layout.replyField, pattern: "false").option
        }
        throw error(
          "this \(function.name) has type ok but returned false; if it may have taken effect, pass \(option(.info)); "
            + "if it had no effect, record it with type fail, or pass \(option(.fail))", event.line)
      }
    } else if call == .write(Names.none), event.kind(reply) != .null,
      !["ok", "true"].contains(event.shown(reply).lowercased())
    {
      throw error(
        "the write in line \(line(of: index)) is invoked with nil but completes with \(event.shown(reply).prefix(60)); "
          + "record the written value in the invocation", event.line)
    }
  }

  mutating func settle(_ type: ObjectType) throws(LogError) {
    types = [type]
    for (index, saved, line) in earlyReads {
      let key = operations[index].key
      let result = try saved.withText(line: line) { event throws(LogError) in try readResult(event, 0, key) }
      operations[index].result = result
    }

    if type != .bank { try settleKeys() }
    if type == .bank, hasKeyField || arePairs == true {
      throw error("the operations have keys, which is not supported in a bank history; see --keys", line(of: 0))
    }
    if let incomplete = operations.first(where: { $0.call.lacksArgument && $0.span.outcome != .failed }) {
      throw error(
        "the operation has no value; \(options.advice(on: .value))",
        Int(incomplete.span.line))
    }

    switch type {
    case .set:
      if let line = earlySimpleRead { throw error(Self.noSet, line) }
      let repeating = isBroadcast ? lists.indices.filter { Set(lists[$0]).count < lists[$0].count } : []
      for index in repeating { lists[index] = Set(lists[index]).sorted() }
      if !repeating.isEmpty {
        remarks.append(
          "A message appears twice in \(counted(repeating.count, "read")), which is allowed in the broadcast workload.")
      }
    case .counter:
      if options.type == nil { try refuseSetWithoutLists() }
      try settleCounter()
    case .queue where !drains.isEmpty:
      operations = operations.expanding(drains)
      remarks.append("A drain counts as one dequeue for each element, plus a final dequeue that finds the queue empty.")
    case .kv:
      if seen.contains(.append), let read = operations.first(where: { names.type(of: $0.result) == .list }) {
        throw error(
          "this read returns a list, but the operation append adds text to a string; "
            + #"record appends to a list as transactions, with f "txn" and the value [["append", KEY, VALUE]]"#,
          Int(read.span.line))
      }
      // The initial value of every key is the empty string.
      let empty = names.number(of: "")
      for index in operations.indices {
        if operations[index].result == empty { operations[index].result = Names.none }
        if operations[index].call == .write(empty) { operations[index].call = .write(Names.none) }
      }
    case .casRegister, .versioned: settleConditions(type)
    case .bank:
      if let line = earlySimpleRead { throw error(Self.noBalances, line) }
      settleBank()
    default: break
    }
  }

  mutating func settleKeys() throws(LogError) {
    var single: Int32?
    for index in operations.indices where operations[index].key == Self.openKey {
      let operation = operations[index]
      // A read without a result gives no information, so its key does not matter.
      let isSilent = operation.span.outcome == .failed || operation.call == .read && operation.span.outcome != .ok
      if arePairs == true, !isSilent, workload == nil {
        throw error("this operation has no key, but others do; see --keys", Int(operation.span.line))
      }
      single = single ?? ((arePairs == true || workload == .kafka) && keys.count > 0 ? 0 : keys.number(of: ""))
      operations[index].key = single!
    }
  }

  /// Refuses a history that was taken for a counter only because its reads are not lists.
  private func refuseSetWithoutLists() throws(LogError) {
    let addsText = operations.contains {
      guard case .add(let value) = $0.call, value >= 0 else { return false }
      return integer(value) == nil && Double(names.text(of: value)) == nil
    }
    for read in operations where Names.isValue(read.result) {
      let text = names.text(of: read.result)
      guard addsText || text.first.map("[{(#".contains) == true else { continue }
      throw error(
        "this read returns the single value \(names.literal(of: read.result).prefix(60)), "
          + #"but a read of a set must return a list such as ["a", "b"]"#, Int(read.span.line))
    }
  }

  private mutating func settleCounter() throws(LogError) {
    for index in operations.indices {
      let operation = operations[index]
      switch operation.call {
      case .add(let value):
        guard let amount = value == Names.unknown ? 0 : integer(value) else {
          throw error("cannot add \(names[value]) to a counter, because it is not an integer", Int(operation.span.line))
        }
        operations[index].call = .increment(by: amount)
      default:
        guard operation.result != Names.unknown, Int64(names[operation.result]) == nil else { continue }
        // Treat nil as 0, because a counter's key does not exist until its first increment.
        guard let total = operation.result == Names.none ? 0 : integer(operation.result) else {
          throw error(
            "the counter returned \(names[operation.result]), which is not an integer", Int(operation.span.line))
        }
        operations[index].result = names.number(of: String(total))
      }
    }
  }

  /// Reads a number for a counter. Stores such as Redis return numbers as strings, and Go writes "" for a missing
  /// value.
  private func integer(_ value: Int32) -> Int64? {
    let text = names.text(of: value)
    return text.isEmpty ? 0 : Int64(text)
  }
}

extension RecordedHistory.Call {
  /// The value that a register has after this call has succeeded, or nil if the call does not write one.
  var writtenValue: Int32? {
    switch self {
    case .write(let value), .compareAndSet(_, let value): value
    default: nil
    }
  }

  var lacksArgument: Bool {
    switch self {
    case .write(let value), .append(let value), .add(let value), .remove(let value), .contains(let value),
      .enqueue(let value), .push(let value):
      value == Names.unknown
    default: false
    }
  }
}
