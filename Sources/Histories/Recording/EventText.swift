import DistCheckLogs

/// One event of a history as it stands in the file: a value in JSON or EDN, and where it begins.
struct EventText {
  let bytes: UnsafeRawBufferPointer
  let tokens: UnsafeBufferPointer<JSONText.Token>
  let line: Int

  /// A value in it, by the index of its token.
  typealias Value = Int

  func kind(_ value: Value) -> JSONText.Kind { tokens[value].kind }

  func text(_ value: Value) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(rebasing: bytes[Int(tokens[value].start)..<Int(tokens[value].end)])
  }

  func next(_ value: Value) -> Value { Int(tokens[value].next) }

  func isText(_ value: Value) -> Bool { kind(value) == .string || kind(value) == .escapedString }

  func isText(_ value: Value, _ expected: StaticString) -> Bool {
    isText(value) && isEqual(text(value), expected)
  }

  /// The text of a string, or of a simple value as it is written.
  func string(_ value: Value) -> String {
    kind(value) == .escapedString ? unescaped(text(value)) : String(decoding: text(value), as: UTF8.self)
  }

  func integer(_ value: Value) -> Int64? {
    guard kind(value) == .integer else { return nil }
    var (negative, number) = (false, Int64(0))
    for byte in text(value) {
      if byte == UInt8(ascii: "-") { negative = true }
      let digit = Int64(byte) - 48
      guard 0..<10 ~= digit else { continue }
      let (product, tooLarge) = number.multipliedReportingOverflow(by: 10)
      let (sum, overflow) = product.subtractingReportingOverflow(digit)
      if tooLarge || overflow { return nil }
      number = sum
    }
    if !negative && number == .min { return nil }
    return negative ? number : -number
  }

  /// The elements of a list; nothing for another value.
  func elements(_ list: Value) -> Elements {
    Elements(event: self, current: list + 1, end: kind(list) == .array ? next(list) : list + 1)
  }

  struct Elements: Sequence, IteratorProtocol {
    let event: EventText
    var current: Value
    let end: Value

    mutating func next() -> Value? {
      guard current < end else { return nil }
      defer { current = event.next(current) }
      return current
    }
  }

  /// The two elements of a list, without an allocation; nil for a list of another length.
  func pair(_ list: Value) -> (Value, Value)? {
    var all = elements(list)
    guard let first = all.next(), let second = all.next(), all.next() == nil else { return nil }
    return (first, second)
  }

  func triple(_ list: Value) -> (Value, Value, Value)? {
    var all = elements(list)
    guard let first = all.next(), let second = all.next(), let third = all.next(), all.next() == nil else { return nil }
    return (first, second, third)
  }

  /// The value for display: without quotes, and with single spaces in lists.
  func shown(_ value: Value) -> String {
    switch kind(value) {
    case .array: return "[" + elements(value).map(shown).joined(separator: " ") + "]"
    case .object:
      var (child, parts) = (value + 1, [String]())
      while child < next(value) {
        parts.append(shown(child))
        child = next(child)
      }
      return "{" + parts.joined(separator: " ") + "}"
    case .null: return "nil"
    default: return string(value)
    }
  }
}

func isEqual(_ text: UnsafeRawBufferPointer, _ expected: StaticString) -> Bool {
  guard text.count == expected.utf8CodeUnitCount else { return false }
  for offset in 0..<text.count where text[offset] != expected.utf8Start[offset] { return false }
  return true
}
