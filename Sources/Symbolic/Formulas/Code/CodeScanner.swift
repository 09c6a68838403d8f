/// Reads LLVM IR token by token.
struct CodeScanner {
  let text: [UInt8]
  var position: Int
  let end: Int

  init(_ text: [UInt8], from start: Int, to end: Int) {
    self.text = text
    position = start
    self.end = end
  }

  mutating func skipSpaces() {
    while position < end, text[position] == 32 || text[position] == 10 || text[position] == 9 { position += 1 }
  }

  var next: UInt8? {
    mutating get {
      skipSpaces()
      return position < end ? text[position] : nil
    }
  }

  mutating func accept(_ mark: Character) -> Bool {
    guard next == mark.asciiValue else { return false }
    position += 1
    return true
  }

  mutating func expect(_ mark: Character) throws(Untranslatable) {
    guard accept(mark) else { throw unexpected("\(mark)") }
  }

  func unexpected(_ wanted: String) -> Untranslatable {
    let rest = String(decoding: text[min(position, end)..<min(end, position + 60)], as: UTF8.self)
    return Untranslatable("the compiled code cannot be parsed: expected \(wanted), but found \"\(rest)\"")
  }

  private static func isWordByte(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"),
      UInt8(ascii: "_"), UInt8(ascii: "."), UInt8(ascii: "$"), UInt8(ascii: "-"):
      true
    default: false
    }
  }

  /// Returns an empty string if no word comes next.
  mutating func word() -> String {
    skipSpaces()
    let start = position
    while position < end, Self.isWordByte(text[position]) { position += 1 }
    return String(decoding: text[start..<position], as: UTF8.self)
  }

  func peekWord() -> String {
    var copy = self
    return copy.word()
  }

  mutating func accept(word: String) -> Bool {
    var copy = self
    guard copy.word() == word else { return false }
    self = copy
    return true
  }

  /// Reads the name after `%`, `@` or `!`, which is either a word or quoted text.
  mutating func name() -> String {
    guard position < end, text[position] == UInt8(ascii: "\"") else { return word() }
    position += 1
    let start = position
    while position < end, text[position] != UInt8(ascii: "\"") { position += 1 }
    defer { position += 1 }
    return String(decoding: text[start..<position], as: UTF8.self)
  }

  /// Reads the start of a function definition, and returns the function's name.
  mutating func functionName() -> String {
    while position < end, text[position] != UInt8(ascii: "@") {
      if text[position] == UInt8(ascii: "\"") { _ = name() } else { position += 1 }
    }
    position += 1
    return name()
  }

  mutating func acceptComma(before isWanted: (inout CodeScanner) -> Bool) -> Bool {
    var copy = self
    guard copy.accept(","), isWanted(&copy) else { return false }
    return accept(",")
  }

  /// Parentheses inside quotes are ignored.
  mutating func skipParentheses() {
    guard accept("(") else { return }
    var depth = 1
    while position < end, depth > 0 {
      switch text[position] {
      case UInt8(ascii: "("): depth += 1
      case UInt8(ascii: ")"): depth -= 1
      case UInt8(ascii: "\""):
        position += 1
        while position < end, text[position] != UInt8(ascii: "\"") { position += 1 }
      default: break
      }
      position += 1
    }
  }
}
