import DistCheckJSON

/// Lines of pairs: `level=info msg="became leader" term=3`.
enum Logfmt {
  /// The offset of the first word that is a pair.
  static func start(in line: [UInt8]) -> Int? {
    guard let sign = line.firstIndex(of: UInt8(ascii: "=")) else { return nil }
    let start = line[..<sign].lastIndex(where: \.isSpace).map { $0 + 1 } ?? 0
    return isKey(line[start..<sign]) ? start : nil
  }

  /// Nil unless the line consists of pairs, and of a few keys without a value, which stand for `true`.
  static func fields(of line: ArraySlice<UInt8>) -> [TextField]? {
    var (rest, fields, bare) = (line, [TextField](), 0)
    while !rest.isEmpty {
      let key = rest.prefix { $0 != UInt8(ascii: "=") && !$0.isSpace }
      guard isKey(key) else { return nil }
      rest = rest.dropFirst(key.count)
      if rest.first == UInt8(ascii: "=") {
        rest = rest.dropFirst()
        guard let value = value(&rest) else { return nil }
        fields.append((key.text, value))
      } else {
        fields.append((key.text, .text(Array("true".utf8))))
        bare += 1
      }
      rest = rest.drop(while: \.isSpace)
    }
    return 2 * bare <= fields.count ? fields : nil
  }

  private static func isKey(_ bytes: ArraySlice<UInt8>) -> Bool {
    !bytes.isEmpty && bytes.allSatisfy { $0.isLetter || $0.isDigit || $0.isOne(of: "_-./@:[]") }
  }

  private static func value(_ rest: inout ArraySlice<UInt8>) -> TextValue? {
    guard rest.first == UInt8(ascii: "\"") else {
      let word = rest.prefix { !$0.isSpace }
      rest = rest.dropFirst(word.count)
      return TextValue(unquoted: word)
    }
    var end = rest.startIndex + 1
    while end < rest.endIndex, rest[end] != UInt8(ascii: "\"") { end += rest[end] == UInt8(ascii: "\\") ? 2 : 1 }
    guard end < rest.endIndex else { return nil }
    let quoted = Array(rest[...end])
    rest = rest[(end + 1)...]
    // Most writers escape as JSON does. Other escapes stay as they are.
    var json = JSONText()
    let isJSON = quoted.withUnsafeBytes { (try? json.parse($0)) != nil }
    let inner = Array(quoted.dropFirst().dropLast())
    return .text(isJSON ? Array(inner.withUnsafeBytes(unescaped).utf8) : inner)
  }
}
