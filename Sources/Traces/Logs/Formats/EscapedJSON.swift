/// JSON that was put into a string, and still has that string's backslashes: `{\"term\": 3}`.
enum EscapedJSON {
  /// The unescaped JSON of a text with or without surrounding quotes, or nil if the text is not escaped JSON.
  static func content(of text: some Collection<UInt8>) -> [UInt8]? {
    let bytes = Array(Array(text).trimmed)
    let record = LogRecord()
    let quoted = bytes.first == quote ? bytes : [quote] + bytes + [quote]
    guard quoted.dropFirst().first?.isOne(of: "{[") == true, (try? record.read(quoted, file: "", line: 0)) != nil else {
      return nil
    }
    return (try? record.root.string).map { Array($0.utf8) }
  }

  /// Unescapes the first escaped object in a line. Returns the line up to the end of that object, and the rest of the
  /// line, or nil if there is no such object.
  static func unescaping(_ line: [UInt8]) -> (text: [UInt8], rest: [UInt8])? {
    func isOpening(_ index: Int) -> Bool {
      guard line[index] == UInt8(ascii: "{") else { return false }
      let gap = line[(index + 1)...].prefix { $0.isOne(of: " \\nrt") }
      return gap.last == backslash && line[gap.endIndex...].first == quote
    }
    guard let start = line.indices.first(where: isOpening) else { return nil }

    let prefix = line[..<start].dropLast(start > 0 && line[start - 1] == quote ? 1 : 0)
    // Leave the object escaped if it is only the value of a logfmt pair or of a JSON field.
    guard prefix.last != UInt8(ascii: "="), LinePrefix.objectStart(in: prefix) == nil,
      prefix.count(where: { $0 == quote }) % 2 == 0
    else { return nil }

    var brackets = BracketCounter(allowsEDN: false)
    var isEscaped = false
    let closing = line.indices[start...].first { index in
      isEscaped = !isEscaped && line[index] == backslash
      return !isEscaped && brackets.take(line[index])
    }
    guard let end = closing ?? line[start...].lastIndex(of: UInt8(ascii: "}")),
      let object = content(of: line[start...end])
    else { return nil }

    let rest = line[(end + 1)...]
    let isQuoted = prefix.count < start
    return (
      prefix + object,
      Array(isQuoted ? rest.drop { $0 != quote && $0 != UInt8(ascii: "{") }.trimmingPrefix([quote]) : rest)
    )
  }

  private static let backslash: UInt8 = UInt8(ascii: "\\")
  private static let quote: UInt8 = UInt8(ascii: "\"")
}
