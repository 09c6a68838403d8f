import DistCheckJSON
import DistCheckLogs

/// One event of a history as it appears in the file: a value in JSON or EDN, and the line in which it begins.
struct EventText {
  let bytes: UnsafeRawBufferPointer
  let tokens: UnsafeBufferPointer<JSONText.Token>
  let line: Int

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
    kind(value) == .escapedString ? unescaped(text(value)) : String(decoding: text(value), as: UTF8.self)
  }

  func integer(_ value: Value) -> Int64? {
    kind(value) == .integer ? decimalInteger(text(value)).map { Int64($0) } : nil
  }

  /// The elements of a list. The result is empty if the value is not a list.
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

  /// The names and values in a map. The result is empty if the value is not a map.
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

  /// Whether a value is an EDN set, whose elements have no order.
  func isSet(_ value: Value) -> Bool { kind(value) == .array && bytes[Int(tokens[value].start)] == UInt8(ascii: "{") }

  func isFalse(_ value: Value) -> Bool { kind(value) == .boolean && isEqual(text(value), "false") }

  /// Reads a Boolean in its usual encodings: `true` or 1, and `false` or 0, with or without quotes.
  func truth(_ value: Value) -> Bool? {
    let text = text(value)
    if isEqualIgnoringCase(text, "true") || isEqual(text, "1") { return true }
    return isEqualIgnoringCase(text, "false") || isEqual(text, "0") ? false : nil
  }

  /// A canonical text for the value, used for display and comparison. Two collections have the same text exactly if
  /// they are equal.
  func shown(_ value: Value) -> String {
    switch kind(value) {
    case .array where isSet(value): return "#{" + Set(elements(value).map(nested)).sorted().joined(separator: " ") + "}"
    case .array: return "[" + elements(value).map(nested).joined(separator: " ") + "]"
    case .object:
      return "{" + members(value).map { "\(nested($0)) \(nested($1))" }.sorted().joined(separator: ", ") + "}"
    case .null: return "nil"
    case .number:
      // Normalise 1.0 to 1, because languages print the same number differently.
      var digits = string(value)
      if digits.contains(where: \.isLetter), let number = Double(digits), abs(number) < 0x1p53 { digits = "\(number)" }
      guard digits.contains("."), !digits.contains(where: \.isLetter) else { return digits }
      while digits.last == "0" { digits.removeLast() }
      return digits.last == "." ? String(digits.dropLast()) : digits
    default: return string(value)
    }
  }

  /// Like `shown(_:)`, but for a value inside a list or a map, where a string needs quotes unless it is a plain word.
  func nested(_ value: Value) -> String {
    let text = shown(value)
    guard isText(value) else { return text }
    let isWord =
      text.first?.isLetter == true && text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
    return isWord && !["nil", "true", "false"].contains(text) ? text : JSON.string(text).description
  }

  /// The value in JSON. The keys of maps are converted to strings.
  func json(_ value: Value) -> String {
    switch kind(value) {
    case .array: "[" + elements(value).map(json).joined(separator: ",") + "]"
    case .object: "{" + members(value).map { "\(JSON.string(shown($0))):\(json($1))" }.joined(separator: ",") + "}"
    case .null: "null"
    case .boolean, .integer: string(value)
    case .number where Double(string(value))?.isFinite == true: shown(value)
    default: JSON.string(string(value)).description
    }
  }
}

/// A copy of an event, kept until later lines show how to interpret it.
struct SavedEvent {
  private let bytes: [UInt8]
  private let tokens: [JSONText.Token]
  private let line: Int

  init(_ event: EventText) {
    bytes = Array(event.bytes)
    tokens = Array(event.tokens)
    line = event.line
  }

  /// Parses a single value in JSON or EDN, and fails if the text is neither.
  init?(parsing text: [UInt8]) {
    var json = JSONText()
    var edn = EDNText()
    let tokens: [JSONText.Token] = text.withUnsafeBytes { bytes in
      if (try? json.parse(bytes)) != nil { return json.tokens }
      return (try? edn.parse(bytes)) != nil ? edn.tokens : []
    }
    guard !tokens.isEmpty else { return nil }
    bytes = text
    self.tokens = tokens
    line = 0
  }

  func withText<Result>(_ body: (EventText) throws(LogError) -> Result) throws(LogError) -> Result {
    try tokens.withUnsafeBufferPointer { tokens throws(LogError) in
      try bytes.withUnsafeBufferPointer { bytes throws(LogError) in
        try body(EventText(bytes: UnsafeRawBufferPointer(bytes), tokens: tokens, line: line))
      }
    }
  }
}

func isEqual(_ text: UnsafeRawBufferPointer, _ expected: StaticString) -> Bool {
  guard text.count == expected.utf8CodeUnitCount else { return false }
  for offset in 0..<text.count where text[offset] != expected.utf8Start[offset] { return false }
  return true
}

/// Compares bytes with an ASCII string, ignoring case.
///
/// - Parameter expected: The text to compare with, in lower case.
func isEqualIgnoringCase(_ text: UnsafeRawBufferPointer, _ expected: StaticString) -> Bool {
  guard text.count == expected.utf8CodeUnitCount else { return false }
  for offset in 0..<text.count where text[offset] | 0x20 != expected.utf8Start[offset] { return false }
  return true
}
