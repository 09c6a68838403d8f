/// Writes JSON on one line, in the order of the calls. It inserts the commas; the caller balances the brackets.
///
/// There are two ways to write JSON. Usually, build a `JSON` value, which `JSONRecord` and `Codable` do for whole
/// types. Use this writer to pass on text that a `JSON` value would alter, such as an integer that does not fit into 64
/// bits.
package struct JSONWriter {
  package private(set) var text = ""
  private var needsComma = false
  private let usesShortEscapes: Bool

  /// - Parameter usesShortEscapes: Whether a line feed is `\n` or `\u000a`, and likewise carriage return and tab.
  package init(usesShortEscapes: Bool = true) { self.usesShortEscapes = usesShortEscapes }

  /// Continues the text of an object that has at least one member. Add more members, and then end the object again.
  package init(reopening object: String) {
    self.init()
    text = String(object.dropLast())
    needsComma = true
  }

  package mutating func beginObject() { begin("{") }
  package mutating func endObject() { end("}") }
  package mutating func beginArray() { begin("[") }
  package mutating func endArray() { end("]") }

  /// The text of an object whose values are already in JSON. A member whose value is nil is left out.
  package static func object(_ members: KeyValuePairs<String, String?>) -> String {
    var writer = JSONWriter()
    writer.beginObject()
    for case (let key, let value?) in members {
      writer.key(key)
      writer.literal(value)
    }
    writer.endObject()
    return writer.text
  }

  package mutating func key(_ key: String) {
    string(key)
    text += ":"
    needsComma = false
  }

  /// Writes a value that is already in JSON, such as a number.
  package mutating func literal(_ literal: String) {
    separate()
    text += literal
  }

  package mutating func string(_ string: String) {
    separate()
    text += "\""
    defer { text += "\"" }
    if string.utf8.allSatisfy({ $0 >= 0x20 && $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") }) {
      return text += string
    }
    let bytes = Array(string.utf8)
    text += String(unsafeUninitializedCapacity: 6 * bytes.count) { [usesShortEscapes] escaped in
      var count = 0
      func add(_ byte: UInt8) {
        escaped[count] = byte
        count += 1
      }
      for byte in bytes {
        if byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") { add(UInt8(ascii: "\\")) }
        switch byte {
        case 0x20...: add(byte)
        case 10 where usesShortEscapes: add(UInt8(ascii: "n"))
        case 13 where usesShortEscapes: add(UInt8(ascii: "r"))
        case 9 where usesShortEscapes: add(UInt8(ascii: "t"))
        default: "u00\(byte >> 4)\(String(byte & 15, radix: 16))".utf8.forEach(add)
        }
      }
      return count
    }
  }

  /// JSON has no infinity and no NaN, so these become `null`.
  mutating func value(_ json: JSON) {
    switch json {
    case .null: literal("null")
    case .boolean(let boolean): literal(boolean ? "true" : "false")
    case .integer(let integer): literal("\(integer)")
    case .number(let number): literal(number.isFinite ? "\(number)" : "null")
    case .string(let content): string(content)
    case .array(let elements):
      beginArray()
      for element in elements { value(element) }
      endArray()
    case .object(let members):
      beginObject()
      for member in members {
        key(member.key)
        value(member.value)
      }
      endObject()
    }
  }

  private mutating func separate() {
    if needsComma { text += "," }
    needsComma = true
  }

  private mutating func begin(_ bracket: String) {
    separate()
    text += bracket
    needsComma = false
  }

  private mutating func end(_ bracket: String) {
    text += bracket
    needsComma = true
  }
}

extension JSON: CustomStringConvertible {
  /// The value as JSON text on one line.
  package var description: String {
    var writer = JSONWriter()
    writer.value(self)
    return writer.text
  }
}
