/// What is left of a value if its field has many, as a request id or a host name does. Such a field sets an operation
/// apart only by the kind of its value.
enum ValueKind: Hashable {
  case null, empty, zero, negative, number, text, collection
  case flag(Bool)
  /// A text that reads like an error message.
  case error

  /// - Parameter text: The value as `UnexplainedValues` keeps it, or nil for null.
  init(_ text: String?, _ options: ReadingOptions) {
    switch text {
    case nil: self = .null
    case "", "[]", "{}", "#{}": self = .empty
    case "true", "false": self = .flag(text == "true")
    case "0": self = .zero
    case UnexplainedValues.otherNumber: self = .number
    case UnexplainedValues.otherNegative: self = .negative
    case let text? where Double(text) != nil && text.last?.isNumber == true && !text.contains(where: \.isLetter):
      self = text.hasPrefix("-") ? .negative : .number
    case let text? where Self.isError(text, options): self = .error
    case let text?: self = text.hasPrefix("[") || text.hasPrefix("{") ? .collection : .text
    }
  }

  private static func isError(_ text: String, _ options: ReadingOptions) -> Bool {
    if let status = OutcomeWords.status(text, options) { return status != .outcome(.ok) }
    return ErrorCodes.suggestsNoAnswer(text)
      || FieldName(text).words.contains { FieldName($0).isError || FieldName($0).isFailure }
  }

  /// Whether a program may write such a value into a field that does not apply to the operation.
  var isBlank: Bool { [.null, .empty, .zero, .flag(false)].contains(self) }

  /// The text with `*` for each word that has a digit, and for a single letter after a hyphen. So `node n1` and
  /// `node n2` have the same shape, and so have `db-a` and `db-b`.
  static func shape(of text: some Collection<UInt8>) -> [UInt8] {
    var shape: [UInt8] = []
    var wordStart = 0
    var hasDigit = false
    for byte in text + [0x20] {
      let isDigit = byte &- 48 < 10
      if isDigit || (byte | 0x20) &- 97 < 26 || byte >= 0x80 {
        hasDigit = hasDigit || isDigit
        shape.append(byte)
        continue
      }
      let isLetter = shape.count == wordStart + 1 && wordStart > 1 && shape[wordStart - 1] == UInt8(ascii: "-")
      if hasDigit || isLetter { shape.replaceSubrange(wordStart..., with: [UInt8(ascii: "*")]) }
      shape.append(byte)
      wordStart = shape.count
      hasDigit = false
    }
    shape.removeLast()
    return shape
  }

  static func shape(of text: String) -> String { String(decoding: shape(of: Array(text.utf8)), as: UTF8.self) }
}
