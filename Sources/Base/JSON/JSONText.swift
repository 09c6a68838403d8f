/// A JSON text as a flat list of tokens. Parsing the next line of a log reuses the list, and so does not allocate.
///
/// A token refers to the text by byte offsets, and has the index of the token after its value, so a reader can skip a
/// value in constant time. The grammar is strictly that of RFC 8259: no trailing commas, no control characters in
/// strings, no lone surrogates, valid UTF-8, and nothing after the value. Keys must be unique.
///
/// Parsing is linear in the length of the text.
package struct JSONText {
  package enum Kind: UInt8, Sendable {
    case null, boolean, integer, number, string, escapedString, array, object
  }

  package struct Token: Sendable {
    package var kind: Kind
    /// The byte offsets of the token's text. The text of a string excludes the quotes.
    package var start: Int32
    package var end: Int32
    /// The index of the first token after this value and its contents.
    package var next: Int32

    package init(kind: Kind, start: Int32, end: Int32, next: Int32) {
      self.kind = kind
      self.start = start
      self.end = end
      self.next = next
    }
  }

  package struct Failure: Error {
    package var reason: String
    /// The byte offset, from 0.
    package var place: Int
    /// Whether the text may be valid, but exceeds the limit on nesting.
    package private(set) var isTooDeep: Bool = false

    package static func tooDeep(at place: Int, limit: Int = mostLevels) -> Self {
      var failure = Self(reason: "the value is nested more than \(limit) levels deep", place: place)
      failure.isTooDeep = true
      return failure
    }

    package init(reason: String, place: Int) {
      self.reason = reason
      self.place = place
    }
  }

  package static let mostLevels = 200

  package private(set) var tokens: [Token] = []

  package init() {}

  /// Parses JSON text, replacing the current tokens.
  package mutating func parse(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
    if scanFlatObject(bytes) { return }
    tokens.removeAll(keepingCapacity: true)
    var parser = JSONParser<StrictGrammar>(bytes: bytes)
    try parser.parse(into: &tokens)
  }

  private mutating func scanFlatObject(_ bytes: UnsafeRawBufferPointer) -> Bool {
    guard var scanner = FlatObjectScanner(bytes) else { return false }
    return withUnsafeTemporaryAllocation(of: Token.self, capacity: FlatObjectScanner.maxTokens) { found in
      guard let count = scanner.scan(into: found.baseAddress.unsafelyUnwrapped) else { return false }
      if count == tokens.count {
        tokens.withUnsafeMutableBufferPointer { for index in 0..<count { $0[index] = found[index] } }
      } else {
        tokens.replaceSubrange(0..., with: found[..<count])
      }
      return true
    }
  }

  /// Like `parse`, but accepts duplicate keys, and the numbers `NaN` and `Infinity`, which some loggers write.
  package mutating func parseTolerantly(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
    tokens.removeAll(keepingCapacity: true)
    var parser = JSONParser<StrictGrammar>(bytes: bytes, isTolerant: true)
    try parser.parse(into: &tokens)
  }

  /// Replaces the tokens by an object of strings, given as byte ranges. A member without a value is `null`.
  package mutating func setMembers(_ members: [(key: Range<Int>, value: Range<Int>?)], text: Range<Int>) {
    tokens.removeAll(keepingCapacity: true)
    func append(_ kind: Kind, _ range: Range<Int>) {
      tokens.append(
        Token(kind: kind, start: Int32(range.lowerBound), end: Int32(range.upperBound), next: Int32(tokens.count + 1)))
    }
    append(.object, text)
    for member in members {
      append(.string, member.key)
      append(member.value == nil ? .null : .string, member.value ?? 0..<0)
    }
    tokens[0].next = Int32(tokens.count)
  }
}
