import DistCheckLogs

/// Operations on single objects: what they do, and what they returned.
extension HistoryBuilder {
  /// - Parameters:
  ///   - isOver: Whether this is what the operation returned.
  ///   - index: The operation, where it is over.
  mutating func call(
    _ function: Function, _ event: Event, _ value: Value?, _ key: Int32, isOver: Bool, _ index: Int = 0
  ) throws(LogError) -> (RecordedHistory.Call, result: Int32) {
    switch function {
    case .read, .get:
      guard isOver, let value else { return (.read, Names.unknown) }
      if event.kind(value) == .object, types.contains(.bank) {
        if types.count > 1 { try narrow(to: [.bank], "a read of several balances", event.line) }
        listReads.append(index)
        return (.read, try balances(event, value))
      }
      if event.kind(value) == .array, types.contains(.set) {
        listReads.append(index)
        return (.read, try list(event, value, key))
      }
      return (.read, try number(event, value, key))
    case .write, .put: return (.write(try argument(function, event, value, key)), Names.none)
    case .append: return (.append(try argument(function, event, value, key)), Names.none)
    case .add: return (.add(try argument(function, event, value, key)), Names.none)
    case .remove: return (.remove(try argument(function, event, value, key)), Names.none)
    case .enqueue: return (.enqueue(try argument(function, event, value, key)), Names.none)
    case .push: return (.push(try argument(function, event, value, key)), Names.none)
    case .cas:
      guard let value, let (expected, new) = event.pair(value) else {
        throw error("the value of a cas is to be [OLD NEW]", event.line)
      }
      return (
        .compareAndSet(expected: try number(event, expected, key), new: try number(event, new, key)), Names.none
      )
    case .contains:
      guard let value, let (element, answer) = event.pair(value) else {
        throw error("the value of contains is to be [ELEMENT true] or [ELEMENT false]", event.line)
      }
      let result =
        event.kind(answer) == .boolean && isOver ? (isEqual(event.text(answer), "true") ? 1 : 0) : Names.unknown
      return (.contains(try number(event, element, key)), result)
    case .dequeue: return (.dequeue, try result(event, value, key, isOver))
    case .pop: return (.pop, try result(event, value, key, isOver))
    case .acquire: return (.acquire, Names.none)
    case .release: return (.release, Names.none)
    case .transfer: return (.write(try transfer(event, value)), Names.none)
    case .txn: throw error("txn is no operation of a single object", event.line)
    }
  }

  private mutating func result(
    _ event: Event, _ value: Value?, _ key: Int32, _ isOver: Bool
  ) throws(LogError) -> Int32 {
    guard isOver, let value else { return Names.unknown }
    return try number(event, value, key)
  }

  private mutating func argument(
    _ function: Function, _ event: Event, _ value: Value?, _ key: Int32
  ) throws(LogError) -> Int32 {
    guard let value, event.kind(value) != .null else { throw error("\(function.name) has no value", event.line) }
    return try number(event, value, key)
  }

  /// The number of a value.
  mutating func number(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let kind = event.kind(value)
    if kind == .null { return Names.none }
    if let other = valueKinds.note(kind, key) {
      let name = keys[key].isEmpty ? "the object" : keys[key]
      throw error("\(event.shown(value)) is \(ValueKinds.name(kind)), and \(name) had \(other) before", event.line)
    }
    switch kind {
    case .array, .object, .escapedString: return names.number(of: event.shown(value))
    default: return names.number(of: event.text(value))
    }
  }

  /// The number of a list of values.
  mutating func list(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    var list: [Int32] = []
    for element in event.elements(value) { list.append(try number(event, element, key)) }
    guard !list.isEmpty else { return Names.none }
    lists.append(list)
    return Int32(lists.count - 1)
  }

  /// Finishes the checks and conversions that depend on the type of object.
  mutating func settle(_ type: ObjectType) throws(LogError) {
    switch type {
    case .set: try requireLists("what this read of a set returned is no list")
    case .counter: try settleCounter()
    case .kv:
      // Each key begins with the empty text.
      let empty = names.number(of: "")
      for index in operations.indices {
        if operations[index].result == empty { operations[index].result = Names.none }
        if operations[index].call == .write(empty) { operations[index].call = .write(Names.none) }
      }
    case .bank:
      try requireLists("what this read of a bank returned is no map of balances")
      settleBank()
    default:
      for index in listReads {
        let elements = operations[index].result < 0 ? [] : lists[Int(operations[index].result)]
        operations[index].result = names.number(of: "[" + elements.map { names[$0] }.joined(separator: " ") + "]")
      }
      lists = []
    }
  }

  private func requireLists(_ complaint: String) throws(LogError) {
    let lists = Set(listReads)
    for (index, operation) in operations.enumerated()
    where operation.call == .read && operation.result >= 0 && !lists.contains(index) {
      throw error(complaint, Int(operation.span.line))
    }
  }

  private mutating func settleCounter() throws(LogError) {
    for index in operations.indices {
      let operation = operations[index]
      switch operation.call {
      case .add(let value):
        guard let amount = Int64(names[value]) else {
          throw error("\(names[value]), which is added to a counter, is not an integer", Int(operation.span.line))
        }
        operations[index].call = .increment(by: amount)
      default:
        guard operation.result < 0 || Int64(names[operation.result]) != nil else {
          throw error(
            "\(names[operation.result]), which a counter returned, is not an integer", Int(operation.span.line))
        }
      }
    }
  }
}

/// The kind of value of each key. Two kinds for one key are a mistake in the file, since no store answers that way.
struct ValueKinds {
  private var kinds: [JSONText.Kind?] = []

  /// - Returns: The name of the key's earlier kind, if that differs.
  mutating func note(_ kind: JSONText.Kind, _ key: Int32) -> String? {
    let kind: JSONText.Kind = kind == .escapedString ? .string : kind == .integer ? .number : kind
    let key = Int(key)
    while kinds.count <= key { kinds.append(nil) }
    guard let known = kinds[key] else {
      kinds[key] = kind
      return nil
    }
    return known == kind ? nil : Self.name(known)
  }

  static func name(_ kind: JSONText.Kind) -> String {
    switch kind {
    case .null: "nil"
    case .boolean: "a truth value"
    case .integer, .number: "a number"
    case .string, .escapedString: "a text"
    case .array: "a list"
    case .object: "a map"
    }
  }
}

extension RecordedHistory.Call {
  var function: Function {
    switch self {
    case .read: .read
    case .write: .write
    case .compareAndSet: .cas
    case .append: .append
    case .add, .increment: .add
    case .remove: .remove
    case .contains: .contains
    case .enqueue: .enqueue
    case .dequeue: .dequeue
    case .push: .push
    case .pop: .pop
    case .acquire: .acquire
    case .release: .release
    }
  }
}

extension Function {
  /// `get` and `put` are other words for `read` and `write`.
  func isSame(as other: Function) -> Bool {
    self == other || self == .get && other == .read || self == .put && other == .write
  }
}
