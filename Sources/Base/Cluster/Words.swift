/// Builds a message between ranks. `WordReader` reads it in the same order.
package struct WordWriter {
  package private(set) var words: [UInt64] = []

  package init() {}

  package mutating func put(_ number: Int) { words.append(UInt64(truncatingIfNeeded: number)) }
  package mutating func put(_ word: UInt64) { words.append(word) }
  package mutating func put(_ flag: Bool) { words.append(flag ? 1 : 0) }
  package mutating func put(_ more: [UInt64]) { words += [UInt64(more.count)] + more }
  package mutating func put(_ text: String) { put(text.utf8.map { UInt64($0) }) }

  /// Writes an optional as a presence flag, followed by the value if there is one.
  package mutating func put<Value>(_ value: Value?, _ body: (inout WordWriter, Value) -> Void) {
    put(value != nil)
    if let value { body(&self, value) }
  }
}

/// Reads a message from a rank that runs the same program, so the message is trusted.
package struct WordReader {
  private var rest: ArraySlice<UInt64>

  package init(_ words: [UInt64]) { rest = words[...] }

  package var isAtEnd: Bool { rest.isEmpty }

  package mutating func word() -> UInt64 { rest.removeFirst() }
  package mutating func number() -> Int { Int(truncatingIfNeeded: word()) }
  package mutating func flag() -> Bool { word() != 0 }
  package mutating func text() -> String { String(decoding: words().map { UInt8($0) }, as: UTF8.self) }

  package mutating func words() -> [UInt64] {
    let count = number()
    defer { rest.removeFirst(count) }
    return Array(rest.prefix(count))
  }

  package mutating func optional<Value>(_ body: (inout WordReader) -> Value) -> Value? { flag() ? body(&self) : nil }
}
