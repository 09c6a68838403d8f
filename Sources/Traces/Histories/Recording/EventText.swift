import DistCheckLogs

/// One event of a history as a tree of typed values, whatever its format, and the line in which it begins.
struct EventText {
  let bytes: UnsafeRawBufferPointer
  let tokens: UnsafeBufferPointer<JSONText.Token>
  let line: Int
  /// The unexplained values of the record or event that this was made from.
  var item: UnexplainedValues.Item = UnexplainedValues.none

  /// A value in the event, identified by the index of its token.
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

  /// The contents of a string, or the source text of any other scalar value.
  func string(_ value: Value) -> String {
    kind(value) == .escapedString ? unescaped(text(value)) : decoded(text(value))
  }

  func integer(_ value: Value) -> Int64? {
    kind(value) == .integer ? decimalInteger(text(value)).map { Int64($0) } : nil
  }

  /// The result is empty if the value is not a list.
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

  /// The two elements of a list, without allocating, or nil for a list of another length.
  func pair(_ list: Value) -> (Value, Value)? {
    var all = elements(list)
    guard let first = all.next(), let second = all.next(), all.next() == nil else { return nil }
    return (first, second)
  }

  /// Splits a membership test, such as `[5 true]`, into its element and its result, which can be true, false or nil.
  func membership(_ value: Value) -> (element: Value, answer: Value)? {
    pair(value).flatMap { kind($1) == .boolean || kind($1) == .null ? ($0, $1) : nil }
  }

  /// The result is empty if the value is not a map.
  func members(_ map: Value) -> Members {
    Members(event: self, current: map + 1, end: kind(map) == .object ? next(map) : map + 1)
  }

  struct Members: Sequence, IteratorProtocol {
    let event: EventText
    var current: Value
    let end: Value

    mutating func next() -> (name: Value, value: Value)? {
      guard current < end else { return nil }
      let member = (name: current, value: event.next(current))
      current = event.next(member.value)
      return member
    }
  }

  func member(_ name: StaticString, of map: Value) -> Value? { members(map).first { isText($0.name, name) }?.value }

  func isComposite(_ value: Value) -> Bool { kind(value) == .array || kind(value) == .object }

  func isSet(_ value: Value) -> Bool { kind(value) == .array && bytes[Int(tokens[value].start)] == UInt8(ascii: "{") }

  func isFalse(_ value: Value) -> Bool { kind(value) == .boolean && isEqual(text(value), "false") }

  /// Reads a Boolean in its usual encodings: `true` and `false`, 1 and 0, or PostgreSQL's `t` and `f`.
  func truth(_ value: Value) -> Bool? {
    let text = text(value)
    if isEqualIgnoringCase(text, "true") || isEqual(text, "t") { return true }
    if isEqualIgnoringCase(text, "false") || isEqual(text, "f") { return false }
    return wholeNumber(value).flatMap { 0...1 ~= $0 ? $0 == 1 : nil }
  }

  /// Reads an integer in any spelling, or from a string. pandas writes `1.0` for 1 if the column has empty cells.
  func wholeNumber(_ value: Value) -> Int64? {
    guard isText(value) else { return type(of: value) == .number ? Int64(shown(value)) : nil }
    let text = string(value)
    return Int64(text.dropLast(text.hasSuffix(".0") ? 2 : 0))
  }
}

extension EventBuffer {
  /// Parses a single value in JSON or EDN, and fails if the text is neither.
  init?(parsing text: [UInt8]) {
    var json = JSONText()
    var edn = EDNText()
    self.init()
    text.withUnsafeBytes { bytes in
      let tokens = (try? json.parse(bytes)) != nil ? json.tokens : (try? edn.parse(bytes)) != nil ? edn.tokens : []
      if !tokens.isEmpty {
        tokens.withUnsafeBufferPointer { _ = append(0, of: EventText(bytes: bytes, tokens: $0, line: 0)) }
      }
    }
    if nextValue == 0 { return nil }
  }
}

/// Decodes UTF-8, or else Latin-1. Unlike replacing the invalid bytes, that keeps different texts different.
func decoded(_ text: UnsafeRawBufferPointer) -> String {
  String(validating: text.assumingMemoryBound(to: UInt8.self), as: UTF8.self)
    ?? String(String.UnicodeScalarView(text.map { Unicode.Scalar($0) }))
}

func isEqual(_ text: UnsafeRawBufferPointer, _ expected: StaticString) -> Bool {
  guard text.count == expected.utf8CodeUnitCount else { return false }
  for offset in 0..<text.count where text[offset] != expected.utf8Start[offset] { return false }
  return true
}

/// `expected` must be ASCII text in lower case.
func isEqualIgnoringCase(_ text: UnsafeRawBufferPointer, _ expected: StaticString) -> Bool {
  guard text.count == expected.utf8CodeUnitCount else { return false }
  for offset in 0..<text.count where text[offset] | 0x20 != expected.utf8Start[offset] { return false }
  return true
}
