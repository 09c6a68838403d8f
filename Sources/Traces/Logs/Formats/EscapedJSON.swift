/// JSON that was put into a string, and still has that string's backslashes: `{\"term\": 3}`.
enum EscapedJSON {
  /// The JSON itself, with or without quotes around it; nil for other text.
  static func content(of text: some Collection<UInt8>) -> [UInt8]? {
    let (bytes, record) = (Array(Array(text).trimmed), LogRecord())
    let quoted = bytes.first == quote ? bytes : [quote] + bytes + [quote]
    guard quoted.dropFirst().first?.isOne(of: "{[") == true, (try? record.read(quoted, file: "", line: 0)) != nil else {
      return nil
    }
    return (try? record.root.string).map { Array($0.utf8) }
  }

  /// A line that ends with such an object, with the object itself in its place; nil for other lines.
  static func unescaping(_ line: [UInt8]) -> [UInt8]? {
    guard
      var start = line.indices.first(where: {
        line[$0] == UInt8(ascii: "{") && line[($0 + 1)...].drop(while: \.isSpace).starts(with: #"\""#.utf8)
      })
    else {
      return nil
    }
    if start > 0, line[start - 1] == quote { start -= 1 }
    // The value of a pair is a field of logfmt.
    guard start == 0 || line[start - 1] != UInt8(ascii: "=") else { return nil }
    return content(of: line[start...]).map { line[..<start] + $0 }
  }

  private static let quote: UInt8 = UInt8(ascii: "\"")
}
