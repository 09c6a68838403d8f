import DistCheckJSON
import DistCheckLogs

// Decides when two values are equal, whatever file they come from: if they have the same type and the same canonical
// text.

enum ValueType: UInt8, Sendable {
  case null, boolean, number, string, list, map

  var name: String {
    switch self {
    case .null: "nil"
    default: "a \(self)"
    }
  }
}

extension EventText {
  func type(of value: Value) -> ValueType {
    switch kind(value) {
    case .null: .null
    case .boolean: .boolean
    case .integer, .number: .number
    case .string, .escapedString: .string
    case .array: .list
    case .object: .map
    }
  }

  /// The canonical text of a value, which reports also show.
  func shown(_ value: Value) -> String {
    switch kind(value) {
    case .array where isSet(value): return "#{" + Set(elements(value).map(nested)).sorted().joined(separator: " ") + "}"
    case .array: return "[" + elements(value).map(nested).joined(separator: " ") + "]"
    case .object:
      return "{" + members(value).map { "\(nested($0)) \(nested($1))" }.sorted().joined(separator: ", ") + "}"
    case .null: return "nil"
    case .number where !isOwnCanonicalText(value), .integer where !isOwnCanonicalText(value):
      return numeral(value) ?? Numeral.reduced(ratio: string(value)) ?? string(value)
    default: return string(value)
    }
  }

  /// Like `shown(_:)`, but a string has quotes unless it is a plain word, so the text also tells the type.
  func nested(_ value: Value) -> String {
    let text = shown(value)
    guard isText(value) else { return text }
    let isWord =
      text.first?.isLetter == true && text.allSatisfy { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
    return isWord && !["nil", "true", "false", "NaN", "Infinity"].contains(text) ? text : JSON.string(text).description
  }

  /// The keys of maps are converted to strings.
  func json(_ value: Value) -> String {
    var writer = JSONWriter()
    write(value, to: &writer)
    return writer.text
  }

  private func write(_ value: Value, to writer: inout JSONWriter) {
    switch kind(value) {
    case .array:
      writer.beginArray()
      for element in elements(value) { write(element, to: &writer) }
      writer.endArray()
    case .object:
      writer.beginObject()
      for (key, member) in members(value) {
        writer.key(shown(key))
        write(member, to: &writer)
      }
      writer.endObject()
    case .null: writer.literal("null")
    case .boolean: writer.literal(string(value))
    case .integer where isOwnCanonicalText(value): writer.literal(string(value))
    case .integer, .number:
      if let numeral = numeral(value) { writer.literal(numeral) } else { writer.string(string(value)) }
    default: writer.string(string(value))
    }
  }

  /// The canonical text of a number, or nil for `NaN` and the like.
  private func numeral(_ value: Value) -> String? {
    (Numeral(text(value)) ?? Numeral(clojure: string(value)))?.description
  }

  func isOwnCanonicalText(_ value: Value) -> Bool {
    switch kind(value) {
    case .string, .boolean: true
    case .integer: Numeral.isCanonical(integer: text(value))
    default: false
    }
  }
}

extension Names {
  /// Keys and processes are compared as text, because the keys of a JSON object are always strings.
  mutating func number(of name: EventText.Value, in event: EventText) -> Int32 {
    event.isOwnCanonicalText(name) ? number(of: event.text(name)) : number(of: event.shown(name))
  }

  /// Two values have the same id exactly if they are equal.
  mutating func number(ofValue value: EventText.Value, in event: EventText) -> Int32 {
    let untyped = number(of: value, in: event)
    return number(untyped, as: event.type(of: value))
  }
}
