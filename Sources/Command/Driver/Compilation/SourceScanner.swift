/// Splits Swift source into words and punctuation, skipping comments and strings.
///
/// The scanner does just enough to find declarations, and the compiler has the last word. It makes one pass in linear
/// time.
struct SourceScanner {
  enum Token: Equatable {
    case word(Range<Int>)
    case sign(UInt8)
  }

  /// A level of nesting. Inside a string interpolation, each open parenthesis adds a level.
  private enum Context {
    case code
    case string(hashes: Int, isBlock: Bool)
  }

  private let bytes: [UInt8]
  /// The end of the latest token.
  private(set) var offset = 0
  private var contexts = [Context.code]
  private let readsInterpolations: Bool

  /// - Parameter readsInterpolations: Whether to return the tokens of the code inside a string too.
  init(_ source: String, readsInterpolations: Bool = false) {
    bytes = Array(source.utf8)
    self.readsInterpolations = readsInterpolations
  }

  func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }

  func isWord(_ token: Token?, _ word: StaticString) -> Bool {
    guard case .word(let range)? = token, range.count == word.utf8CodeUnitCount else { return false }
    return word.withUTF8Buffer { bytes[range].elementsEqual($0) }
  }

  mutating func next() -> Token? {
    while offset < bytes.count {
      switch contexts[contexts.count - 1] {
      case .string(let hashes, let isBlock): skipString(hashes, isBlock)
      case .code:
        if skipComment() || beginString() { continue }
        let first = offset
        while offset < bytes.count, isWordByte(bytes[offset]) { offset += 1 }
        if offset == first { offset += 1 }
        let byte = bytes[first]
        let isInString = contexts.count > 1
        if isInString && byte == UInt8(ascii: "(") { contexts.append(.code) }
        if isInString && byte == UInt8(ascii: ")") { contexts.removeLast() }
        // The parenthesis that ends an interpolation belongs to the string.
        guard case .code = contexts[contexts.count - 1], readsInterpolations || !isInString, !isSpace(byte) else {
          continue
        }
        return isWordByte(byte) ? .word(first..<offset) : .sign(byte)
      }
    }
    return nil
  }

  private func isWordByte(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
      UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), 0x80...:
      true
    default: false
    }
  }

  private func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (9...13).contains(byte) }

  private func starts(_ text: StaticString) -> Bool { text.withUTF8Buffer { bytes[offset...].starts(with: $0) } }

  private mutating func skipComment() -> Bool {
    guard bytes[offset] == UInt8(ascii: "/") else { return false }
    if starts("//") {
      while offset < bytes.count, bytes[offset] != 10, bytes[offset] != 13 { offset += 1 }
      return true
    }
    guard starts("/*") else { return false }
    var depth = 0
    repeat {
      var change = 0
      if starts("/*") {
        change = 1
      } else if starts("*/") {
        change = -1
      }
      depth += change
      offset += change == 0 ? 1 : 2
    } while depth > 0 && offset < bytes.count
    return true
  }

  private mutating func beginString() -> Bool {
    var quote = offset
    while quote < bytes.count, bytes[quote] == UInt8(ascii: "#") { quote += 1 }
    guard quote < bytes.count, bytes[quote] == UInt8(ascii: "\"") else {
      // These hashes do not start a string. Skip ahead, so that they are only scanned once.
      if quote > offset + 1 { offset = quote - 1 }
      return false
    }
    let hashes = quote - offset
    offset = quote
    let isBlock = starts("\"\"\"")
    offset += isBlock ? 3 : 1
    contexts.append(.string(hashes: hashes, isBlock: isBlock))
    return true
  }

  private mutating func skipString(_ hashes: Int, _ isBlock: Bool) {
    func areHashes(at start: Int) -> Bool {
      start + hashes <= bytes.count && bytes[start..<start + hashes].allSatisfy { $0 == UInt8(ascii: "#") }
    }

    while offset < bytes.count {
      let byte = bytes[offset]
      if byte == UInt8(ascii: "\\"), areHashes(at: offset + 1) {
        offset += 1 + hashes
        let isInterpolation = offset < bytes.count && bytes[offset] == UInt8(ascii: "(")
        offset += 1
        if isInterpolation {
          contexts.append(.code)
          return
        }
      } else if byte == UInt8(ascii: "\""), !isBlock || starts("\"\"\""), areHashes(at: offset + (isBlock ? 3 : 1)) {
        offset += (isBlock ? 3 : 1) + hashes
        contexts.removeLast()
        return
      } else if byte == 10, !isBlock {  // The compiler will report the unterminated string.
        contexts.removeLast()
        return
      } else {
        offset += 1
      }
    }
    offset = min(offset, bytes.count)
  }
}
