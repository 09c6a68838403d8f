import DistCheckLogs

/// Parses a value in EDN (extensible data notation, which Clojure's tools write) into the same flat list of tokens as
/// JSON.
///
/// Vectors, lists and sets become arrays, and maps become objects whose names may be any value. Keywords, symbols and
/// characters become strings, without their leading markers. Tags are dropped from tagged values. Commas are white
/// space, `;` begins a comment, and `#_` discards the value after it.
///
/// Parsing is linear in the length of the text. The grammar is that of <https://github.com/edn-format/edn>.
struct EDNText {
  typealias Token = JSONText.Token
  typealias Failure = JSONText.Failure

  private(set) var tokens: [Token] = []

  /// The text may contain at most one value. Its tokens replace the current ones.
  mutating func parse(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
    tokens.removeAll(keepingCapacity: true)
    var parser = EDNParser(bytes: bytes)
    if try parser.value(&tokens, level: 0) {
      let end = parser.offset
      var rest: [Token] = []
      if try parser.value(&rest, level: 0) {
        parser.offset = end
        throw parser.failure("unexpected text after the value")
      }
    }
    if parser.offset < bytes.count { throw parser.failure("a closing bracket has no matching opening bracket") }
  }

  /// The offset at which the first value of a text ends, or nil if the text does not begin with a value.
  static func lengthOfFirstValue(in bytes: UnsafeRawBufferPointer) -> Int? {
    var parser = EDNParser(bytes: bytes)
    var tokens: [Token] = []
    return (try? parser.value(&tokens, level: 0)) == true ? parser.offset : nil
  }
}

private struct EDNParser {
  let bytes: UnsafeRawBufferPointer
  var offset = 0

  typealias Token = JSONText.Token
  typealias Failure = JSONText.Failure

  func failure(_ reason: String) -> Failure { Failure(reason: reason, place: offset) }

  private func byte(_ offset: Int) -> UInt8 { offset < bytes.count ? bytes[offset] : 0 }

  private mutating func skipSpace() {
    while offset < bytes.count {
      let byte = bytes[offset]
      if byte == UInt8(ascii: ";") {
        while offset < bytes.count, bytes[offset] != 10 { offset &+= 1 }
      } else if byte <= 0x20 || byte == UInt8(ascii: ",") {
        offset &+= 1
      } else {
        return
      }
    }
  }

  /// Returns false if there is no value, because the text ends or a closing bracket follows.
  mutating func value(_ tokens: inout [Token], level: Int) throws(Failure) -> Bool {
    guard level <= JSONText.mostLevels else { throw .tooDeep(at: offset) }
    skipSpace()
    while byte(offset) == UInt8(ascii: "#"), byte(offset + 1) == UInt8(ascii: "_") { try discard(&tokens, level) }
    guard offset < bytes.count else { return false }
    switch bytes[offset] {
    case UInt8(ascii: "{"): try collection(.object, UInt8(ascii: "}"), &tokens, level)
    case UInt8(ascii: "["): try collection(.array, UInt8(ascii: "]"), &tokens, level)
    case UInt8(ascii: "("): try collection(.array, UInt8(ascii: ")"), &tokens, level)
    case UInt8(ascii: "}"), UInt8(ascii: "]"), UInt8(ascii: ")"): return false
    case UInt8(ascii: "\""): try string(&tokens)
    case UInt8(ascii: "#"): return try dispatch(&tokens, level)
    case UInt8(ascii: "\\"): character(&tokens)
    default: try atom(&tokens)
    }
    return true
  }

  private mutating func collection(
    _ kind: JSONText.Kind, _ closing: UInt8, _ tokens: inout [Token], _ level: Int
  ) throws(Failure) {
    let index = tokens.count
    let start = offset
    tokens.append(Token(kind: kind, start: Int32(truncatingIfNeeded: offset), end: 0, next: 0))
    offset += 1
    var count = 0
    while try value(&tokens, level: level + 1) { count += 1 }
    guard offset < bytes.count else {
      offset = start
      throw failure("a bracket is not closed")
    }
    guard bytes[offset] == closing else {
      throw failure("\(text(offset..<offset + 1)) does not match the opening \(text(start..<start + 1))")
    }
    if kind == .object, count % 2 == 1 { throw failure("the last key of a map has no value") }
    offset += 1
    tokens[index].end = Int32(truncatingIfNeeded: offset)
    tokens[index].next = Int32(truncatingIfNeeded: tokens.count)
  }

  private mutating func discard(_ tokens: inout [Token], _ level: Int) throws(Failure) {
    offset += 2
    let count = tokens.count
    guard try value(&tokens, level: level + 1) else { throw failure("expected a value after #_") }
    tokens.removeSubrange(count...)
    skipSpace()
  }

  private mutating func dispatch(_ tokens: inout [Token], _ level: Int) throws(Failure) -> Bool {
    offset += 1
    switch byte(offset) {
    case UInt8(ascii: "{"):
      try collection(.array, UInt8(ascii: "}"), &tokens, level)
    case UInt8(ascii: "\""):  // Clojure's regular expression, whose escapes are its own
      let start = offset + 1
      repeat {
        offset += byte(offset) == UInt8(ascii: "\\") ? 2 : 1
      } while offset < bytes.count && bytes[offset] != UInt8(ascii: "\"")
      guard offset < bytes.count else { throw failure("a string is not closed") }
      append(.string, start..<offset, &tokens)
      offset += 1
    case UInt8(ascii: "#"):  // ##Inf, ##NaN
      offset += 1
      try atom(&tokens)
    case UInt8(ascii: "0")...UInt8(ascii: "9"): throw failure("a tag cannot begin with a digit")
    default:
      skipAtom()
      guard try value(&tokens, level: level + 1) else { throw failure("expected a value after the tag") }
    }
    return true
  }

  private mutating func append(_ kind: JSONText.Kind, _ range: Range<Int>, _ tokens: inout [Token]) {
    tokens.append(
      Token(
        kind: kind, start: Int32(truncatingIfNeeded: range.lowerBound),
        end: Int32(truncatingIfNeeded: range.upperBound),
        next: Int32(truncatingIfNeeded: tokens.count &+ 1)))
  }

  private mutating func string(_ tokens: inout [Token]) throws(Failure) {
    let start = offset
    offset += 1
    var kind = JSONText.Kind.string
    while offset < bytes.count, bytes[offset] != UInt8(ascii: "\"") {
      if bytes[offset] == UInt8(ascii: "\\") {
        kind = .escapedString
        offset += 1
        try escape()
      } else {
        offset &+= 1
      }
    }
    guard offset < bytes.count else {
      offset = start
      throw failure("a string is not closed")
    }
    append(kind, start + 1..<offset, &tokens)
    offset += 1
  }

  private mutating func escape() throws(Failure) {
    guard "\"\\bfnrtu".utf8.contains(byte(offset)) else { throw failure("invalid escape sequence") }
    let length = byte(offset) == UInt8(ascii: "u") ? 5 : 1
    for distance in 1..<length where !Character(Unicode.Scalar(byte(offset + distance))).isHexDigit {
      throw failure("a Unicode escape needs four hexadecimal digits")
    }
    offset += length
  }

  /// Parses a character such as `\a` or `\newline` as the text after the backslash.
  private mutating func character(_ tokens: inout [Token]) {
    let start = offset + 1
    offset = min(start + 1, bytes.count)
    skipAtom()
    append(.string, min(start, bytes.count)..<offset, &tokens)
  }

  private mutating func skipAtom() {
    while offset < bytes.count {
      switch bytes[offset] {
      case 0...0x20, UInt8(ascii: ","), UInt8(ascii: ";"), UInt8(ascii: "\""), UInt8(ascii: "("), UInt8(ascii: ")"),
        UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: "{"), UInt8(ascii: "}"):
        return
      default: offset &+= 1
      }
    }
  }

  private mutating func atom(_ tokens: inout [Token]) throws(Failure) {
    let start = offset
    skipAtom()
    let range = start..<offset
    guard !range.isEmpty else { throw failure("expected a value") }
    switch bytes[start] {
    case UInt8(ascii: ":"):
      guard range.count > 1 else { throw failure("a keyword has no name") }
      append(.string, start + 1..<offset, &tokens)
    case UInt8(ascii: "0")...UInt8(ascii: "9"): number(range, &tokens)
    case UInt8(ascii: "-"), UInt8(ascii: "+"):
      guard range.count > 1, bytes[start + 1] &- 48 < 10 else { return append(.string, range, &tokens) }
      number(range, &tokens)
    default:
      let word = UnsafeRawBufferPointer(rebasing: bytes[range])
      let isBoolean = isEqual(word, "true") || isEqual(word, "false")
      let kind: JSONText.Kind = if isBoolean { .boolean } else if isEqual(word, "nil") { .null } else { .string }
      append(kind, range, &tokens)
    }
  }

  /// Parses a number such as `12`, `-3`, `+4`, `12N`, `1.5M` or `2/3`, dropping a plus sign and a precision suffix.
  private mutating func number(_ range: Range<Int>, _ tokens: inout [Token]) {
    var start = range.lowerBound
    var end = range.upperBound
    if bytes[start] == UInt8(ascii: "+") { start += 1 }
    if bytes[end - 1] == UInt8(ascii: "N") || bytes[end - 1] == UInt8(ascii: "M") { end -= 1 }
    let isInteger = bytes[start..<end].dropFirst().allSatisfy { $0 &- 48 < 10 }
    append(isInteger ? .integer : .number, start..<end, &tokens)
  }

  private func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }
}
