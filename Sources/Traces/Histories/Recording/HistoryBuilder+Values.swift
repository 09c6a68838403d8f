import DistCheckLogs

/// Keys and values get numbers. Equal ones have equal numbers.
extension HistoryBuilder {
  mutating func number(ofKey key: Value, _ event: Event) -> Int32 { keys.number(of: key, in: event) }

  mutating func number(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let kind = event.kind(value)
    if kind == .null { return Names.none }
    valueKinds.note(kind, for: key, line: event.line)
    var number = names.number(of: value, in: event)
    // The space keeps it apart from a value of another kind that is written alike.
    while !valueKinds.claims(number, for: kind) {
      number = names.number(of: (event.isText(value) ? "\"\(names[number])\"" : names[number]) + " ")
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

/// The first kind of value of each key. Others are allowed, but they often come from a mistake in the file.
struct ValueKinds {
  private var kinds: [JSONText.Kind?] = []
  private(set) var remark: String?

  private var kindsOfNames: [JSONText.Kind?] = []

  private static func plain(_ kind: JSONText.Kind) -> JSONText.Kind {
    kind == .escapedString ? .string : kind == .integer ? .number : kind
  }

  /// Whether a name stands for a value of this kind. The first value with that name decides.
  mutating func claims(_ name: Int32, for kind: JSONText.Kind) -> Bool {
    while kindsOfNames.count <= name { kindsOfNames.append(nil) }
    if kindsOfNames[Int(name)] == nil { kindsOfNames[Int(name)] = Self.plain(kind) }
    return kindsOfNames[Int(name)] == Self.plain(kind)
  }

  mutating func note(_ kind: JSONText.Kind, for key: Int32, line: Int) {
    let kind = Self.plain(kind)
    let slot = Int(key - HistoryBuilder.openKey)
    while kinds.count <= slot { kinds.append(nil) }
    guard let known = kinds[slot], known != kind else {
      kinds[slot] = kind
      return
    }
    remark =
      remark
      ?? "Line \(line) has \(Self.name(kind)) after \(Self.name(known)). Values of different kinds are never equal."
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
