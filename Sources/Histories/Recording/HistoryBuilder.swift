import DistCheckLogs

/// Builds a history from events of any format. It pairs invocations with completions, numbers the values, and infers
/// the type of object. Time and memory are linear in the events.
struct HistoryBuilder {
  typealias ObjectType = RecordedHistory.ObjectType
  typealias Event = EventText
  typealias Value = EventText.Value

  /// What errors call the file.
  let file: String
  /// The types of object that the user and the operations so far allow.
  var types: Set<ObjectType>
  let isForced: Bool

  var operations: [RecordedHistory.Operation] = []
  var transactions: [RecordedHistory.Transaction] = []
  var accesses: [RecordedHistory.Access] = []
  var lists: [[Int32]] = []
  var names = Names()
  var keys = Names()
  var valueKinds = ValueKinds()
  /// Reads of single objects that returned a list. Only the end of the file shows whether the object is a set.
  var listReads: [Int] = []

  private var processes = Names()
  /// For each process the operation that it is in, or one of the numbers below.
  private var running: [Int32] = []
  private static let idle: Int32 = -1
  private static let gone: Int32 = -2
  /// The number of operations without a process. Each of them gets a process of its own.
  private var unnamedProcesses = 0
  /// Whether the file is in distcheck's own format, in which a doubtful event is an error. Other formats have quirks.
  var isStrict = false
  /// Whether values are pairs of a key and a value, as `jepsen.independent` has them; nil before the first operation.
  private var arePairs: Bool?
  private var remarks: [String] = []
  private var eventIndex: Int32 = 0
  private var times: [Int64] = []
  private var isClockIgnored = false
  /// Whether the file has invocations and completions, instead of only completed operations.
  private var hasOutcomes = true
  private var seen: Set<Function> = []

  init(file: String, type: ObjectType?) {
    self.file = file
    isForced = type != nil
    types = type.map { [$0] } ?? Set(ObjectType.allCases)
  }

  func error(_ reason: String, _ line: Int) -> LogError { LogError(reason, file: file, line: line) }

  /// The fields of an event that mean something here.
  private struct Fields {
    var process: Value?
    var type: Value?
    var f: Value?
    var key: Value?
    var value: Value?
    var time: Value?
    var isFinal = false
  }

  private func fields(_ event: Event) throws(LogError) -> Fields {
    guard event.kind(0) == .object else {
      throw error("this is no event: it is to be a map with :type and :f", event.line)
    }
    var fields = Fields()
    var child = 1
    while child < event.next(0) {
      let value = event.next(child)
      let name = event.text(child)
      switch name.first {
      case UInt8(ascii: "p") where isEqual(name, "process"): fields.process = value
      case UInt8(ascii: "t") where isEqual(name, "type"): fields.type = value
      case UInt8(ascii: "t") where isEqual(name, "time"): fields.time = value
      case UInt8(ascii: "f") where name.count == 1: fields.f = value
      case UInt8(ascii: "f") where isEqual(name, "final"): fields.isFinal = isEqual(event.text(value), "true")
      case UInt8(ascii: "k") where isEqual(name, "key"): fields.key = value
      case UInt8(ascii: "v") where isEqual(name, "value"): fields.value = value
      default: break
      }
      child = event.next(value)
    }
    return fields
  }

  /// Takes pairs of a key and a value apart, if the file has them.
  private mutating func separate(_ fields: inout Fields, _ function: Function, _ event: Event) {
    guard !isStrict, fields.key == nil, function != .txn, arePairs != false else { return }
    let pair = fields.value.flatMap { event.pair($0) }
    if arePairs == nil {
      // The value of a cas is a pair of its own.
      arePairs = pair.map { function != .cas && function != .transfer || event.kind($0.1) == .array } ?? false
      if arePairs == true {
        remarks.append("Values are pairs of a key and a value, as jepsen.independent writes them.")
      }
    }
    if arePairs == true, let pair { (fields.key, fields.value) = pair }
  }

  /// Takes the next event of the file.
  mutating func add(_ event: Event) throws(LogError) {
    let fields = try fields(event)
    // Jepsen's faults are events as well, and no operations.
    if let process = fields.process, event.isText(process, "nemesis") { return }
    guard let type = fields.type, event.isText(type) else { throw error("the event has no type", event.line) }
    guard eventIndex < Int32.max - 1 else {
      throw error("the history is longer than two thousand million events", event.line)
    }
    try take(fields.time, event)
    let kind = event.text(type)
    if isEqual(kind, "invoke") {
      try begin(event, fields)
    } else if isEqual(kind, "ok") {
      try end(event, fields, .ok)
    } else if isEqual(kind, "fail") {
      try end(event, fields, .failed)
    } else if isEqual(kind, "info") {
      try end(event, fields, .unknown)
    } else {
      throw error("the type \"\(event.string(type))\" is not one of invoke, ok, fail and info", event.line)
    }
    eventIndex += 1
  }

  private mutating func take(_ time: Value?, _ event: Event) throws(LogError) {
    guard !isClockIgnored else { return }
    guard let time, event.kind(time) != .null else {
      if !times.isEmpty { throw error("the event has no time, and earlier ones have", event.line) }
      return
    }
    guard let time = event.integer(time) else { throw error("the time is not an integer", event.line) }
    guard times.count == eventIndex else { throw error("the event has a time, and earlier ones have not", event.line) }
    if let last = times.last, time < last {
      guard !isStrict else { throw error("the clock runs backwards: \(time) comes after \(last)", event.line) }
      isClockIgnored = true
      times = []
      remarks.append(
        "In line \(event.line) the clock runs backwards. What counts is the order of the events, and their times do not."
      )
      return
    }
    times.append(time)
  }

  /// Adds a committed transaction from a file that has no order in time.
  mutating func add(transaction: [RecordedHistory.Access], process name: String, line: Int) throws(LogError) {
    if transactions.isEmpty { try narrow(to: [.rwRegister], "a transaction of reads and writes", line) }
    hasOutcomes = false
    guard accesses.count + transaction.count < Int(Int32.max) else {
      throw error("there are too many reads and writes", line)
    }
    let first = Int32(accesses.count)
    accesses += transaction
    let span = RecordedHistory.Span(
      process: number(process: name), begin: eventIndex, end: eventIndex + 1, outcome: .ok,
      line: Int32(truncatingIfNeeded: line))
    eventIndex += 2
    transactions.append(RecordedHistory.Transaction(span: span, accesses: first..<Int32(accesses.count)))
  }

  // MARK: Processes

  private mutating func process(_ event: Event, _ fields: Fields, begins: Bool) throws(LogError) -> Int32 {
    guard let value = fields.process else {
      if begins { unnamedProcesses += 1 }
      return number(process: String(max(unnamedProcesses - 1, 0)))
    }
    guard event.isText(value) || event.kind(value) == .integer else {
      throw error("the process \(event.shown(value)) is neither a number nor a name", event.line)
    }
    let process = processes.number(of: event.text(value))
    if process == running.count { running.append(Self.idle) }
    return process
  }

  mutating func number(process name: String) -> Int32 {
    let process = processes.number(of: name)
    if process == running.count { running.append(Self.idle) }
    return process
  }

  private mutating func begin(_ event: Event, _ fields: Fields) throws(LogError) {
    var fields = fields
    let process = try process(event, fields, begins: true)
    let current = running[Int(process)]
    if current == Self.gone {
      let name = processes[process]
      throw error(
        "process \(name) goes on after an operation with unknown outcome: give such a client a new number", event.line)
    }
    if current != Self.idle {
      throw error(
        "process \(processes[process]) begins an operation while that of line \(line(of: current)) is not over",
        event.line)
    }
    let function = try function(event, fields)
    var span = RecordedHistory.Span(
      process: process, begin: eventIndex, end: .max, outcome: .unknown, line: Int32(truncatingIfNeeded: event.line))
    span.isFinal = fields.isFinal
    if function == .txn {
      guard let value = fields.value else { throw error("the transaction has no value", event.line) }
      running[Int(process)] = Int32(transactions.count)
      let range = try appendAccesses(event, value, isOver: false)
      transactions.append(RecordedHistory.Transaction(span: span, accesses: range))
    } else {
      separate(&fields, function, event)
      let key = try key(event, fields)
      let (call, result) = try call(function, event, fields.value, key, isOver: false)
      running[Int(process)] = Int32(operations.count)
      operations.append(RecordedHistory.Operation(span: span, key: key, call: call, result: result))
    }
  }

  private mutating func end(_ event: Event, _ fields: Fields, _ outcome: RecordedHistory.Outcome) throws(LogError) {
    var fields = fields
    let process = try process(event, fields, begins: false)
    let current = running[Int(process)]
    guard current >= 0 else {
      throw error(
        "process \(processes[process]) has no operation that could end: it never began, or ended before", event.line)
    }
    running[Int(process)] = outcome == .unknown ? Self.gone : Self.idle
    guard outcome != .unknown else { return }
    if transactions.isEmpty {
      let index = Int(current)
      operations[index].span.end = eventIndex
      operations[index].span.outcome = outcome
      guard outcome == .ok else { return }
      let function = try function(event, fields, of: operations[index])
      separate(&fields, function, event)
      if let value = fields.value {
        let key = operations[index].key
        let (call, result) = try call(function, event, value, key, isOver: true, index)
        operations[index].call = call
        operations[index].result = result
      } else if operations[index].result == Names.unknown {
        operations[index].result = Names.none
      }
    } else {
      let index = Int(current)
      transactions[index].span.end = eventIndex
      transactions[index].span.outcome = outcome
      guard outcome == .ok else { return }
      guard let value = fields.value else { throw error("the transaction has no value", event.line) }
      transactions[index].accesses = try complete(transactions[index].accesses, event, value)
    }
  }

  private func line(of operation: Int32) -> Int32 {
    transactions.isEmpty ? operations[Int(operation)].span.line : transactions[Int(operation)].span.line
  }

  // MARK: Functions and types

  private mutating func function(_ event: Event, _ fields: Fields) throws(LogError) -> Function {
    guard let name = fields.f else {
      // Some examples for Elle have nothing but transactions, and leave it out.
      guard let value = fields.value, event.kind(value) == .array else { throw error("the event has no f", event.line) }
      return try note(.txn, event)
    }
    guard event.isText(name), let function = Function(event.text(name)) else {
      throw error("there is no operation \"\(event.shown(name))\"", event.line)
    }
    return try note(function, event)
  }

  private func function(
    _ event: Event, _ fields: Fields, of operation: RecordedHistory.Operation
  ) throws(LogError) -> Function {
    // A transfer is stored as a write, because a bank has no other writes.
    let begun = seen.contains(.transfer) && operation.call.function == .write ? .transfer : operation.call.function
    guard let name = fields.f else { return begun }
    guard event.isText(name), let function = Function(event.text(name)), function.isSame(as: begun) else {
      throw error(
        "\"\(event.shown(name))\" ends what began in line \(operation.span.line) as \(begun.name)", event.line)
    }
    return function
  }

  /// What a function says about the type of object.
  private mutating func note(_ function: Function, _ event: Event) throws(LogError) -> Function {
    if seen.contains(function) { return function }
    seen.insert(function)
    try narrow(to: function.types, "the operation \(function.name)", event.line)
    return function
  }

  mutating func narrow(to possible: Set<ObjectType>, _ what: String, _ line: Int) throws(LogError) {
    let left = types.intersection(possible)
    if left.isEmpty {
      let known = ObjectType.allCases.filter(types.contains).map(\.rawValue)
      let other = known.dropLast().joined(separator: ", ") + (known.count > 1 ? " or " : "") + known[known.count - 1]
      throw error(
        "\(what) does not belong to a \(other), which \(isForced ? "--type says" : "earlier lines have")", line)
    }
    types = left
  }

  private mutating func key(_ event: Event, _ fields: Fields) throws(LogError) -> Int32 {
    guard let key = fields.key, event.kind(key) != .null else { return keys.number(of: "") }
    return number(ofKey: key, event)
  }

  mutating func number(ofKey key: Value, _ event: Event) -> Int32 {
    switch event.kind(key) {
    case .array, .object, .escapedString: keys.number(of: event.shown(key))
    default: keys.number(of: event.text(key))
    }
  }

  // MARK: The whole

  /// The history. O(operations).
  mutating func finish() throws(LogError) -> RecordedHistory {
    let type = inferredType()
    let content: RecordedHistory.Content
    switch type {
    case .listAppend: content = .listTransactions(transactions)
    case .rwRegister:
      if !isStrict, hasOutcomes, let remark = addInitialValues() {
        remarks.append(remark)
        if let first = times.first { times.insert(contentsOf: [first, first], at: 0) }
      }
      content = .registerTransactions(transactions)
    default:
      try settle(type)
      content = type == .bank ? .registerTransactions(transactions) : .operations(operations)
    }
    var history = RecordedHistory(type, content)
    (history.accesses, history.lists, history.names, history.keys) = (accesses, lists, names, keys)
    (history.processes, history.remarks) = (processes, remarks)
    if let last = times.last, last != times[0] { history.times = times }
    return history
  }

  private func inferredType() -> ObjectType {
    if types.count == 1, let type = types.first { return type }
    if types.contains(.kv), seen.contains(.get) || seen.contains(.put) { return .kv }
    if types.contains(.counter), seen.contains(.add) { return listReads.isEmpty && hasNumberReads ? .counter : .set }
    return ObjectType.allCases.first(where: types.contains) ?? .register
  }

  private var hasNumberReads: Bool {
    operations.contains { $0.call == .read && $0.span.outcome == .ok && $0.result >= 0 }
  }
}
