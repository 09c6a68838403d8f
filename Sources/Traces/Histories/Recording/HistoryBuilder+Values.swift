import DistCheckLogs

/// Keys and values get numbers. Equal ones have equal numbers.
extension HistoryBuilder {
  mutating func number(ofKey key: Value, _ event: Event) -> Int32 { keys.number(of: key, in: event) }

  mutating func number(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let kind = event.kind(value)
    if kind == .null { return Names.none }
    let number = names.number(of: value, in: event)
    if let other = valueKinds.note(kind, of: number, key, line: event.line) {
      throw error(
        "\(event.shown(value).prefix(60)) is \(ValueKinds.name(kind)) here, and was \(other) before; write it in one way, or use another value",
        event.line)
    }
    return number
  }

  mutating func numbers(_ event: Event, _ list: Value, _ key: Int32) throws(LogError) -> [Int32] {
    var numbers: [Int32] = []
    for element in event.elements(list) {
      guard event.kind(element) != .null else { throw error("an element of the list is nil", event.line) }
      numbers.append(try number(event, element, key))
    }
    return numbers
  }

  /// The number of a list of values.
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

/// The kinds of values. A key may have several, but `1` beside `"1"` may or may not be meant as the same value.
struct ValueKinds {
  private var ofKey: [(kind: JSONText.Kind?, isMixed: Bool)] = []
  private var ofValue: [JSONText.Kind?] = []
  private(set) var remark: String?

  /// - Returns: The name of the value's earlier kind, if that differs and its key has several.
  mutating func note(_ kind: JSONText.Kind, of value: Int32, _ key: Int32, line: Int) -> String? {
    let kind: JSONText.Kind = kind == .escapedString ? .string : kind == .integer ? .number : kind
    let slot = Int(key - HistoryBuilder.openKey)
    while ofKey.count <= slot { ofKey.append((nil, false)) }
    while ofValue.count <= value { ofValue.append(nil) }
    if let known = ofKey[slot].kind, known != kind {
      ofKey[slot].isMixed = true
      remark = remark ?? "Values are of several kinds: line \(line) has \(Self.name(kind)) after \(Self.name(known))."
    }
    defer { (ofKey[slot].kind, ofValue[Int(value)]) = (kind, kind) }
    return ofValue[Int(value)].flatMap { ofKey[slot].isMixed && $0 != kind ? Self.name($0) : nil }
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
