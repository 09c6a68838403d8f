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

  /// A line up to the end of such an object, with the object itself in its place; nil for other lines.
  static func unescaping(_ line: [UInt8]) -> [UInt8]? {
    func isOpening(_ index: Int) -> Bool {
      guard line[index] == UInt8(ascii: "{") else { return false }
      let gap = line[(index + 1)...].prefix { $0.isOne(of: " \\nrt") }
      return gap.last == backslash && line[gap.endIndex...].first == quote
    }
    guard let start = line.indices.first(where: isOpening) else { return nil }
    let prefix = line[..<start].dropLast(start > 0 && line[start - 1] == quote ? 1 : 0)
    // Within a pair of logfmt, or within other JSON, it is only a field.
    guard prefix.last != UInt8(ascii: "="), LinePrefix.objectStart(in: prefix) == nil,
      prefix.count(where: { $0 == quote }) % 2 == 0
    else { return nil }
    // The text behind it can have braces, too.
    let ends = line.indices[start...].filter { line[$0] == UInt8(ascii: "}") }.reversed().prefix(8)
    let objects = ends.lazy.compactMap { content(of: line[start...$0]) }
    return (objects.first { (try? LogRecord().read($0, file: "", line: 0)) != nil } ?? objects.first).map {
      prefix + $0
    }
  }

  private static let backslash: UInt8 = UInt8(ascii: "\\")
  private static let quote: UInt8 = UInt8(ascii: "\"")
}
