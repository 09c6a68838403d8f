/// Selects the texts that the parser accepts. It is a type, so that the compiler specialises the parser and the choice
/// costs nothing.
protocol JSONGrammar {
  static var isStrict: Bool { get }
}

/// RFC 8259, with unique keys. See `JSONText`.
enum StrictGrammar: JSONGrammar {
  static var isStrict: Bool { true }
}

/// The grammar of `JSON(parsing:)`.
enum LenientGrammar: JSONGrammar {
  static var isStrict: Bool { false }
}

/// A recursive-descent parser that appends one token for each value and each key.
struct JSONParser<Grammar: JSONGrammar> {
  private let bytes: UnsafeRawBufferPointer
  private let isTolerant: Bool
  private var offset = 0

  typealias Token = JSONText.Token
  typealias Failure = JSONText.Failure

  init(bytes: UnsafeRawBufferPointer, isTolerant: Bool = false) {
    self.bytes = bytes
    self.isTolerant = isTolerant
  }

  /// The text must hold exactly one value.
  mutating func parse(into tokens: inout [Token]) throws(Failure) {
    try value(&tokens, level: 0)
    skipSpace()
    if offset < bytes.count { throw failure("unexpected text after the value") }
  }

  private func failure(_ reason: String) -> Failure { Failure(reason: reason, place: offset) }

  @inline(__always)
  private var current: UInt8 { offset < bytes.count ? bytes[offset] : 0 }

  @inline(__always)
  private mutating func skipSpace() {
    while offset < bytes.count {
      let byte = bytes[offset]
      if byte > 0x20 { return }
      let isSpace = byte == 0x20 || byte == 9 || byte == 10 || byte == 13
      guard isSpace || (!Grammar.isStrict && (byte == 11 || byte == 12)) else { return }
      offset &+= 1
    }
  }

  private mutating func value(_ tokens: inout [Token], level: Int) throws(Failure) {
    skipSpace()
    guard offset < bytes.count else { throw failure("the text ends in the middle of a value") }
    switch bytes[offset] {
    case UInt8(ascii: "{"): try object(&tokens, level)
    case UInt8(ascii: "["): try array(&tokens, level)
    case UInt8(ascii: "\""): try string(&tokens)
    case UInt8(ascii: "t"): try word("true", .boolean, &tokens)
    case UInt8(ascii: "f"): try word("false", .boolean, &tokens)
    case UInt8(ascii: "n"): try word("null", .null, &tokens)
    case _ where !Grammar.isStrict: try numeral(&tokens)
    case UInt8(ascii: "N") where isTolerant: try word("NaN", .number, &tokens)
    case UInt8(ascii: "I") where isTolerant: try word("Infinity", .number, &tokens)
    case UInt8(ascii: "-") where isTolerant && bytes[offset...].starts(with: "-I".utf8):
      try word("-Infinity", .number, &tokens)
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"): try number(&tokens)
    default: throw failure("invalid JSON syntax")
    }
  }

  private mutating func open(_ kind: JSONText.Kind, _ tokens: inout [Token], _ level: Int) throws(Failure) -> Int {
    // The lenient grammar allows deeper nesting, because it parses reports, which embed values from logs.
    let maxLevels = JSONText.mostLevels * (Grammar.isStrict ? 1 : 2)
    guard level < maxLevels else { throw .tooDeep(at: offset, limit: maxLevels) }
    tokens.append(Token(kind: kind, start: Int32(offset), end: 0, next: 0))
    offset += 1
    skipSpace()
    return tokens.count - 1
  }

  private mutating func close(_ index: Int, _ tokens: inout [Token]) {
    offset += 1
    tokens[index].end = Int32(offset)
    tokens[index].next = Int32(tokens.count)
  }

  private mutating func object(_ tokens: inout [Token], _ level: Int) throws(Failure) {
    let index = try open(.object, &tokens, level)
    if current == UInt8(ascii: "}") { return close(index, &tokens) }
    while true {
      skipSpace()
      guard current == UInt8(ascii: "\"") else { throw failure("a field name is missing") }
      try string(&tokens)
      skipSpace()
      guard current == UInt8(ascii: ":") else { throw failure("a colon is missing") }
      offset += 1
      try value(&tokens, level: level + 1)
      skipSpace()
      if current == UInt8(ascii: "}") {
        close(index, &tokens)
        if Grammar.isStrict && !isTolerant { try validateNames(of: index, tokens) }
        return
      }
      guard current == UInt8(ascii: ",") else { throw failure(ending("object")) }
      offset += 1
    }
  }

  /// Rejects duplicate keys: a reader would see only one of the two values.
  private func validateNames(of object: Int, _ tokens: [Token]) throws(Failure) {
    let end = Int(tokens[object].next)
    var child = object + 1
    var count = 0
    while child < end {
      let token = tokens[child]
      // Up to 16 plain keys are compared pairwise, which needs no allocation.
      if count == 16 || token.kind == .escapedString { return try validateNamesInSet(of: object, tokens) }
      var other = object + 1
      while other < child {
        let length = tokens[other].end &- tokens[other].start
        if length == token.end &- token.start, isSame(tokens[other], token) { throw duplicate(token) }
        other = Int(tokens[other &+ 1].next)
      }
      count += 1
      child = Int(tokens[child + 1].next)
    }
  }

  /// Rejects duplicate keys in an object of any size. Escapes are decoded, because one key can have several spellings.
  private func validateNamesInSet(of object: Int, _ tokens: [Token]) throws(Failure) {
    var names: Set<[UInt8]> = []
    var child = object + 1
    while child < Int(tokens[object].next) {
      let token = tokens[child]
      let text = UnsafeRawBufferPointer(rebasing: bytes[Int(token.start)..<Int(token.end)])
      let name: [UInt8] = token.kind == .escapedString ? Array(unescaped(text).utf8) : Array(text)
      if !names.insert(name).inserted { throw duplicate(token) }
      child = Int(tokens[child + 1].next)
    }
  }

  private func isSame(_ left: Token, _ right: Token) -> Bool {
    for k in 0..<Int(left.end &- left.start) where bytes[Int(left.start) &+ k] != bytes[Int(right.start) &+ k] {
      return false
    }
    return true
  }

  private func duplicate(_ name: Token) -> Failure {
    failure("the field \"\(String(decoding: bytes[Int(name.start)..<Int(name.end)], as: UTF8.self))\" occurs twice")
  }

  private mutating func array(_ tokens: inout [Token], _ level: Int) throws(Failure) {
    let index = try open(.array, &tokens, level)
    if current == UInt8(ascii: "]") { return close(index, &tokens) }
    while true {
      try value(&tokens, level: level + 1)
      skipSpace()
      if current == UInt8(ascii: "]") { return close(index, &tokens) }
      guard current == UInt8(ascii: ",") else { throw failure(ending("array")) }
      offset += 1
    }
  }

  private func ending(_ thing: String) -> String {
    offset < bytes.count ? "expected a comma or the end of the \(thing)" : "the text ends in the middle of an \(thing)"
  }

  private mutating func word(
    _ text: StaticString, _ kind: JSONText.Kind, _ tokens: inout [Token]
  ) throws(Failure) {
    let count = text.utf8CodeUnitCount
    guard offset + count <= bytes.count,
      text.withUTF8Buffer({ word in (0..<count).allSatisfy { bytes[offset + $0] == word[$0] } })
    else { throw failure("invalid JSON syntax") }
    append(kind, offset, offset + count, &tokens)
    offset += count
  }

  @inline(__always)
  private func append(_ kind: JSONText.Kind, _ start: Int, _ end: Int, _ tokens: inout [Token]) {
    tokens.append(
      Token(
        kind: kind, start: Int32(truncatingIfNeeded: start), end: Int32(truncatingIfNeeded: end),
        next: Int32(truncatingIfNeeded: tokens.count &+ 1)))
  }

  private mutating func number(_ tokens: inout [Token]) throws(Failure) {
    let start = offset
    if current == UInt8(ascii: "-") { offset += 1 }
    let first = offset
    try digits()
    if bytes[first] == UInt8(ascii: "0") && offset > first + 1 { throw failure("a number has a leading zero") }
    var kind = JSONText.Kind.integer
    if current == UInt8(ascii: ".") {
      offset += 1
      try digits()
      kind = .number
    }
    if current | 0x20 == UInt8(ascii: "e") {
      offset += 1
      if current == UInt8(ascii: "+") || current == UInt8(ascii: "-") { offset += 1 }
      try digits()
      kind = .number
    }
    append(kind, start, offset, &tokens)
  }

  /// Accepts any run of characters that can occur in a number. The token is validated when it is converted.
  private mutating func numeral(_ tokens: inout [Token]) throws(Failure) {
    let start = offset
    while "0123456789+-.eE".utf8.contains(current) { offset += 1 }
    if offset == start { throw failure("invalid JSON syntax") }
    append(.number, start, offset, &tokens)
  }

  private mutating func digits() throws(Failure) {
    let first = offset
    while offset < bytes.count, bytes[offset] &- UInt8(ascii: "0") < 10 { offset &+= 1 }
    if offset == first { throw failure("a digit is missing") }
  }

  private mutating func string(_ tokens: inout [Token]) throws(Failure) {
    offset &+= 1
    let start = offset
    var kind = JSONText.Kind.string
    while true {
      // Skip ordinary characters in a tight loop. A local copy of the offset can stay in a register.
      var end = offset
      while end < bytes.count, Int8(bitPattern: bytes[end]) > 0x22, bytes[end] != UInt8(ascii: "\\") { end &+= 1 }
      offset = end
      guard offset < bytes.count else { break }
      let byte = bytes[offset]
      if byte == UInt8(ascii: "\"") {
        append(kind, start, offset, &tokens)
        offset &+= 1
        return
      }
      if byte == UInt8(ascii: "\\") {
        kind = .escapedString
        try escape()
      } else if Grammar.isStrict && byte < 0x20 {
        throw failure("there is a control character in a string")
      } else if byte < 0x80 {
        offset &+= 1
      } else {
        try multibyte(byte)
      }
    }
    throw failure("the text ends in the middle of a string")
  }

  private mutating func escape() throws(Failure) {
    offset += 1
    switch current {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"), UInt8(ascii: "b"), UInt8(ascii: "f"),
      UInt8(ascii: "n"), UInt8(ascii: "r"), UInt8(ascii: "t"):
      offset += 1
    case UInt8(ascii: "u"):
      offset += 1
      let unit = try hexadecimal()
      if (0xDC00...0xDFFF).contains(unit) { throw failure("a string has an unpaired surrogate") }
      guard (0xD800...0xDBFF).contains(unit) else { return }
      guard current == UInt8(ascii: "\\"), offset + 1 < bytes.count, bytes[offset + 1] == UInt8(ascii: "u") else {
        throw failure("a string has an unpaired surrogate")
      }
      offset += 2
      guard (0xDC00...0xDFFF).contains(try hexadecimal()) else {
        throw failure("a string has an unpaired surrogate")
      }
    default: throw failure("invalid escape sequence")
    }
  }

  private mutating func hexadecimal() throws(Failure) -> UInt32 {
    var unit: UInt32 = 0
    for _ in 0..<4 {
      guard let digit = hexadecimalDigit(current) else {
        throw failure("a Unicode escape needs four hexadecimal digits")
      }
      unit = unit << 4 | digit
      offset += 1
    }
    return unit
  }

  /// Skips a multi-byte scalar. The well-formed sequences are those of the Unicode standard, table 3-7.
  private mutating func multibyte(_ lead: UInt8) throws(Failure) {
    func isContinuation(_ distance: Int, _ range: ClosedRange<UInt8> = 0x80...0xBF) -> Bool {
      offset + distance < bytes.count && range.contains(bytes[offset + distance])
    }
    let count: Int
    switch lead {
    case 0xC2...0xDF: count = isContinuation(1) ? 2 : 0
    case 0xE0: count = isContinuation(1, 0xA0...0xBF) && isContinuation(2) ? 3 : 0
    case 0xED: count = isContinuation(1, 0x80...0x9F) && isContinuation(2) ? 3 : 0
    case 0xE1...0xEF: count = isContinuation(1) && isContinuation(2) ? 3 : 0
    case 0xF0: count = isContinuation(1, 0x90...0xBF) && isContinuation(2) && isContinuation(3) ? 4 : 0
    case 0xF1...0xF3: count = isContinuation(1) && isContinuation(2) && isContinuation(3) ? 4 : 0
    case 0xF4: count = isContinuation(1, 0x80...0x8F) && isContinuation(2) && isContinuation(3) ? 4 : 0
    default: count = 0
    }
    if count == 0 { throw failure("the text is not valid UTF-8") }
    offset += count
  }
}
