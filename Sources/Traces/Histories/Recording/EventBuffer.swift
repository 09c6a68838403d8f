import DistCheckLogs

/// Typed values that a reader assembles itself, in the form in which the parsers of JSON and EDN produce them.
///
/// The bytes are not meant to be parsed: a string is stored as it is, without quotes or escapes.
struct EventBuffer {
  typealias Value = EventText.Value

  private var bytes: [UInt8] = []
  private var tokens: [JSONText.Token] = []

  /// The value that the next call will append.
  var nextValue: Value { tokens.count }

  /// Whether the 32-bit offsets of the tokens leave no room for another event.
  var isFull: Bool { bytes.count > Int(Int32.max) - 4 * ItemSplitter.longestEvent }

  /// Removes a value that is not nested in another, and all values after it.
  mutating func removeAll(from value: Value = 0) {
    guard value < tokens.count else { return }
    bytes.removeLast(bytes.count - Int(tokens[value].start))
    tokens.removeLast(tokens.count - value)
  }

  @discardableResult
  mutating func append(_ kind: JSONText.Kind, _ text: UnsafeRawBufferPointer) -> Value {
    let start = Int32(bytes.count)
    bytes.append(contentsOf: text)
    tokens.append(.init(kind: kind, start: start, end: Int32(bytes.count), next: Int32(tokens.count + 1)))
    return tokens.count - 1
  }

  @discardableResult
  mutating func append(_ kind: JSONText.Kind, word: StaticString) -> Value {
    append(kind, UnsafeRawBufferPointer(start: word.utf8Start, count: word.utf8CodeUnitCount))
  }

  @discardableResult
  mutating func append(string: String) -> Value {
    var string = string
    return string.withUTF8 { append(.string, UnsafeRawBufferPointer($0)) }
  }

  @discardableResult
  mutating func append(_ value: Value, of event: EventText) -> Value {
    let first = tokens.count
    let byteShift = Int32(bytes.count) - event.tokens[value].start
    let tokenShift = Int32(first - value)
    bytes.append(contentsOf: event.text(value))
    for index in value..<event.next(value) {
      let token = event.tokens[index]
      tokens.append(
        .init(
          kind: token.kind, start: token.start + byteShift, end: token.end + byteShift, next: token.next + tokenShift))
    }
    return first
  }

  /// Begins a list or a map. The values that are appended until `close(_:)` are its contents.
  mutating func open(_ kind: JSONText.Kind) -> Value { append(kind, word: "[") }

  mutating func convert(_ list: Value, toSet isSet: Bool) {
    if isSet { bytes[Int(tokens[list].start)] = UInt8(ascii: "{") } else { tokens[list].kind = .object }
  }

  mutating func close(_ collection: Value) {
    tokens[collection].end = Int32(bytes.count)
    tokens[collection].next = Int32(tokens.count)
  }

  mutating func convertToStrings(
    _ kinds: [JSONText.Kind], from value: Value, where isString: (UnsafeRawBufferPointer) -> Bool
  ) {
    for index in value..<tokens.count where kinds.contains(tokens[index].kind) {
      let range = Int(tokens[index].start)..<Int(tokens[index].end)
      if bytes[range].withUnsafeBytes(isString) { tokens[index].kind = .string }
    }
  }

  func withText<Result, Failure>(
    line: Int = 0, item: UnexplainedValues.Item = UnexplainedValues.none, _ body: (EventText) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    try tokens.withUnsafeBufferPointer { tokens throws(Failure) in
      try bytes.withUnsafeBufferPointer { bytes throws(Failure) in
        try body(EventText(bytes: UnsafeRawBufferPointer(bytes), tokens: tokens, line: line, item: item))
      }
    }
  }
}
