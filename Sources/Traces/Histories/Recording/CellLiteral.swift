import DistCheckLogs

/// Reads the text of a CSV cell as the value that it spells. `CellColumn` decides whether the cell means that value, or
/// is just text.
struct CellLiteral {
  enum Form { case text, null, boolean, number, keyword, collection }

  private var json = JSONText()
  private var edn = EDNText()

  /// A cell in brackets may still turn out not to be a collection.
  static func form(of text: UnsafeRawBufferPointer) -> Form {
    guard let first = text.first, let last = text.last else { return .null }
    switch Unicode.Scalar(first) {
    case "0"..."9", "-", "+", ".": return numberKind(of: text) == nil ? .text : .number
    case "(" where isEqual(text, "(nil)"): return .null
    case "[", "(", "{": return "])}".utf8.contains(last) ? .collection : .text
    case "#": return text.starts(with: "#{".utf8) && last == UInt8(ascii: "}") ? .collection : .text
    case ":":
      return text.count > 1 && !text.contains { $0 <= 0x20 || ",;\"()[]{}".utf8.contains($0) } ? .keyword : .text
    case "s": return isEqual(text, "set()") ? .collection : .text
    case "n", "N", "<", "\\": return nulls.contains { isEqual(text, $0) } ? .null : .text
    case "t", "T", "f", "F": return booleans.contains { isEqual(text, $0) } ? .boolean : .text
    default: return .text
    }
  }

  private static let nulls: [StaticString] = ["nil", "null", "NULL", "None", "<nil>", #"\N"#]
  private static let booleans: [StaticString] = ["true", "True", "TRUE", "false", "False", "FALSE"]

  /// The kind of token for a text that a program could have written for a number, or nil for any other text.
  static func numberKind(of text: UnsafeRawBufferPointer) -> JSONText.Kind? {
    let digits = text.dropFirst(text.first == UInt8(ascii: "-") ? 1 : 0)
    if !digits.isEmpty, digits.allSatisfy({ $0 &- 48 < 10 }) { return .integer }
    guard let number = Numeral(text) else { return nil }

    // Decimal types print zero as `0E-8` or `0E+3`. Nothing prints `0e12`, but a hexadecimal id can have that form.
    let exponent = text.drop { $0 | 0x20 != UInt8(ascii: "e") }.dropFirst()
    let isIdentifier = number.isZero && exponent.allSatisfy { $0 &- 48 < 10 } && exponent.contains { $0 != 48 }
    return isIdentifier ? nil : .number
  }

  /// Returns false, and leaves the buffer unchanged, if the cell spells no value. Throws if the value is nested too
  /// deeply.
  mutating func append(_ text: UnsafeRawBufferPointer, _ form: Form, to buffer: inout EventBuffer)
    throws(JSONText.Failure) -> Bool
  {
    switch form {
    case .text: return false
    case .null: buffer.append(.null, word: "null")
    case .boolean: buffer.append(.boolean, word: text[0] | 0x20 == UInt8(ascii: "t") ? "true" : "false")
    case .number: buffer.append(Self.numberKind(of: text)!, text)
    case .keyword: buffer.append(.string, UnsafeRawBufferPointer(rebasing: text.dropFirst()))
    case .collection: return try appendCollection(text, to: &buffer)
    }
    return true
  }

  private mutating func appendCollection(_ text: UnsafeRawBufferPointer, to buffer: inout EventBuffer)
    throws(JSONText.Failure) -> Bool
  {
    func append(_ tokens: [JSONText.Token]) {
      let value = tokens.withUnsafeBufferPointer { buffer.append(0, of: EventText(bytes: text, tokens: $0, line: 0)) }
      // A list without quotes can hold words such as `0f12`, which have to equal the same words in other cells.
      buffer.convertToStrings([.number], from: value) { Self.numberKind(of: $0) == nil }
    }

    if (try? json.parseTolerantly(text)) != nil {
      append(json.tokens)
    } else if try !PythonLiteral.parse(text, into: &buffer) {
      do { try edn.parse(text) } catch {
        if error.isTooDeep { throw error }
        return false
      }
      append(edn.tokens)
    }
    return true
  }
}

extension EventBuffer {
  /// Parses nil, a Boolean or a collection as a CSV cell can spell it, such as Python's `None`. Fails for any other text.
  init?(cell: String) {
    self.init()
    var literal = CellLiteral()
    let isValue = Array(cell.utf8).withUnsafeBytes { text in
      let form = CellLiteral.form(of: text)
      return !text.isEmpty && form != .number && (try? literal.append(text, form, to: &self)) == true
    }
    if !isValue { return nil }
  }
}
