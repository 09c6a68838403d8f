import DistCheckLogs

/// Interns keys and values, so that they can be compared as integers.
extension HistoryBuilder {
  mutating func number(ofKey key: Value, _ event: Event) -> Int32 { keys.number(of: key, in: event) }

  mutating func number(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let kind = event.kind(value)
    if kind == .null { return Names.none }
    if valueKinds.isUsual(kind, for: key, line: event.line) { return names.number(of: value, in: event) }
    // Append the value's kind, so that the string "1", for example, stays distinct from the number 1.
    return names.number(
      of: (event.isText(value) ? event.json(value) : event.shown(value)) + " (\(ValueKinds.name(kind)))")
  }

  mutating func numbers(_ event: Event, _ list: Value, _ key: Int32) throws(LogError) -> [Int32] {
    var numbers: [Int32] = []
    for element in event.elements(list) {
      guard event.kind(element) != .null else { throw error("an element of the list is nil", event.line) }
      numbers.append(try number(event, element, key))
    }
    return numbers
  }

  /// Stores a list of values, and returns its index.
  mutating func list(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let list = try numbers(event, value, key)
    guard !list.isEmpty else { return Names.none }
    lists.append(list)
    return Int32(lists.count - 1)
  }
}

extension Names {
  mutating func number(of value: EventText.Value, in event: EventText) -> Int32 {
    switch event.kind(value) {
    case .array, .object, .escapedString, .number, .null: number(of: event.shown(value))
    default: number(of: event.text(value))
    }
  }
}

/// Remembers the type, such as string or number, of each key's first value. Mixing types is allowed, but often
/// indicates a mistake in the file.
struct ValueKinds {
  private var kinds: [JSONText.Kind?] = []
  private(set) var remark: String?

  mutating func isUsual(_ kind: JSONText.Kind, for key: Int32, line: Int) -> Bool {
    let kind: JSONText.Kind =
      switch kind {
      case .escapedString: .string
      case .integer: .number
      default: kind
      }
    let slot = Int(key - HistoryBuilder.openKey)
    while kinds.count <= slot { kinds.append(nil) }
    // Fall back on slot 0, which is used for values whose key was not known yet.
    guard let known = kinds[slot] ?? kinds[0], known != kind else {
      kinds[slot] = kind
      return true
    }
    remark =
      remark
      ?? "Line \(line) has \(Self.name(kind)) where an earlier line has \(Self.name(known)). "
      + "Values of different types are never equal."
    return false
  }

  static func name(_ kind: JSONText.Kind) -> String {
    switch kind {
    case .null: "nil"
    case .boolean: "a boolean"
    case .integer, .number: "a number"
    case .string, .escapedString: "a string"
    case .array: "a list"
    case .object: "a map"
    }
  }
}
