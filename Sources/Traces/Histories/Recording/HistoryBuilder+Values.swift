import DistCheckLogs

/// Interns keys and values, so that they can be compared as integers.
extension HistoryBuilder {
  mutating func number(ofKey key: Value, _ event: Event) -> Int32 { keys.number(of: key, in: event) }

  mutating func number(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    guard event.kind(value) != .null else { return Names.none }
    mixedTypes.note(event.type(of: value), for: key, line: event.line)
    return names.number(ofValue: value, in: event)
  }

  mutating func numbers(_ event: Event, _ list: Value, _ key: Int32) throws(LogError) -> [Int32] {
    var numbers: [Int32] = []
    for element in event.elements(list) {
      guard event.kind(element) != .null else { throw error("an element of the list is nil", event.line) }
      numbers.append(try number(event, element, key))
    }
    return numbers
  }

  mutating func list(_ event: Event, _ value: Value, _ key: Int32) throws(LogError) -> Int32 {
    let list = try numbers(event, value, key)
    guard !list.isEmpty else { return Names.none }
    lists.append(list)
    return Int32(lists.count - 1)
  }
}

/// Notices when one key has values of several types, such as strings and numbers. That is allowed, but often indicates a
/// mistake in the file.
struct MixedTypes {
  private var types: [ValueType?] = []
  private(set) var remark: String?

  mutating func note(_ type: ValueType, for key: Int32, line: Int) {
    let slot = Int(key - HistoryBuilder.openKey)
    while types.count <= slot { types.append(nil) }
    // Fall back on slot 0, which is used for values whose key was not known yet.
    guard let known = types[slot] ?? types[0], known != type else { return types[slot] = type }
    remark =
      remark
      ?? "Line \(line) has \(type.name) where an earlier line has \(known.name). "
      + "Values of different types are never equal."
  }
}
