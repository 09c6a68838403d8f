/// Reads the lines of `jepsen.log`, which has operations among other messages, and of `history.txt`, which has only
/// operations:
///
///     INFO  jepsen.util - 4	:invoke	:write	3
///     4	:invoke	:write	3
enum JepsenLog {
  /// Whether the line may come from `jepsen.log`, with or without an operation.
  static func isLine(_ line: UnsafeRawBufferPointer) -> Bool {
    let start = String(decoding: line.prefix(200), as: UTF8.self)
    return start.contains("jepsen.") || ["INFO", "WARN", "ERROR", "DEBUG"].contains { start.contains($0) }
  }

  /// The operation of a line as a map in EDN, or nil if it has none.
  ///
  /// - Parameter isTable: Whether the process begins the line. Otherwise it follows the name of a logger.
  static func event(_ line: UnsafeRawBufferPointer, isTable: Bool) -> [UInt8]? {
    var rest = line[...]
    var process = word(&rest)
    var followsLogger = false
    while true {
      let type = word(&rest)
      guard !type.isEmpty else { return nil }
      if isType(type),
        isTable || followsLogger && rest.first(where: { $0 > 0x20 }) == UInt8(ascii: ":")
          || process.allSatisfy({ $0 &- 48 < 10 })
      {
        let function = word(&rest)
        let head = [("{:process ", process), (" :type ", type), (" :f ", function)].flatMap { $0.utf8 + Array($1) }
        // The value of a fault need not be EDN, and is not needed.
        let isFault = process.suffix(7).elementsEqual("nemesis".utf8)
        return head + (isFault ? [] : " :value ".utf8 + value(in: rest)) + [UInt8(ascii: "}")]
      }
      guard !isTable, !isType(type) else { return nil }
      followsLogger = process.elementsEqual("-".utf8) || process.elementsEqual("jepsen.util:".utf8)
      process = type
    }
  }

  private static func isType(_ word: Slice<UnsafeRawBufferPointer>) -> Bool {
    let text = UnsafeRawBufferPointer(rebasing: word)
    return isEqual(text, ":invoke") || isEqual(text, ":ok") || isEqual(text, ":fail") || isEqual(text, ":info")
  }

  /// Removes and returns the next word of a line. The word is empty at the end of the line.
  private static func word(_ rest: inout Slice<UnsafeRawBufferPointer>) -> Slice<UnsafeRawBufferPointer> {
    let word = rest.drop { $0 <= 0x20 }.prefix { $0 > 0x20 }
    rest = rest[word.endIndex...]
    return word
  }

  /// The first value in a text, followed by an `:error` field for the rest, which need not be EDN.
  private static func value(in text: Slice<UnsafeRawBufferPointer>) -> [UInt8] {
    guard text.contains(where: { $0 > 0x20 }) else { return Array("nil".utf8) }
    let length = EDNText.lengthOfFirstValue(in: UnsafeRawBufferPointer(rebasing: text)) ?? text.count
    let error = text.dropFirst(length).drop { $0 <= 0x20 }.filter { 0x20..<0x7F ~= $0 && !#"\""#.utf8.contains($0) }
    return text.prefix(length) + (error.isEmpty ? [] : Array(#" :error ""#.utf8) + error + [UInt8(ascii: "\"")])
  }
}
