/// Lines of `jepsen.log`, in which operations stand between other messages:
///
///     INFO  jepsen.util - 4	:invoke	:write	3
enum JepsenLog {
  /// Whether the line may come from `jepsen.log`, with or without an operation.
  static func isLine(_ line: UnsafeRawBufferPointer) -> Bool {
    let start = String(decoding: line.prefix(200), as: UTF8.self)
    return start.contains("jepsen.") || ["INFO", "WARN", "ERROR", "DEBUG"].contains { start.contains($0) }
  }

  /// The operation of a line as a map in EDN; nil where it has none.
  static func event(_ line: UnsafeRawBufferPointer) -> [UInt8]? {
    // The operation follows the name of the logger: `jepsen.util - ` or `jepsen.util: `.
    guard
      let type = offset(of: ":invoke", line) ?? offset(of: ":ok", line) ?? offset(of: ":fail", line)
        ?? offset(of: ":info", line)
    else { return nil }
    var start = type
    while start > 0, isSpace(line[start - 1]) { start -= 1 }
    let end = start
    while start > 0, !isSpace(line[start - 1]) { start -= 1 }
    guard start > 0, start < end, line[start..<end].allSatisfy({ $0 &- 48 < 10 }) else { return nil }
    var event = Array("{:process ".utf8)
    event += line[start..<end]
    var offset = type
    for name in [" :type ", " :f ", " :value "] {
      while offset < line.count, isSpace(line[offset]) { offset += 1 }
      guard offset < line.count else { return nil }
      let first = offset
      let isLast = name == " :value "
      // The value may have spaces in it; an error may follow, behind a tab.
      while offset < line.count, isLast ? line[offset] != 9 : !isSpace(line[offset]) { offset += 1 }
      event += Array(name.utf8)
      event += line[first..<offset]
    }
    return event + [UInt8(ascii: "}")]
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 9 }

  /// The offset of a keyword that has white space around it.
  private static func offset(of keyword: StaticString, _ line: UnsafeRawBufferPointer) -> Int? {
    let length = keyword.utf8CodeUnitCount
    var offset = 1
    while offset + length < line.count {
      if line[offset] == UInt8(ascii: ":"), isSpace(line[offset - 1]), isSpace(line[offset + length]),
        isEqual(UnsafeRawBufferPointer(rebasing: line[offset..<offset + length]), keyword)
      {
        return offset
      }
      offset += 1
    }
    return nil
  }
}
