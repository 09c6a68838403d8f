import DistCheckLogs

/// Reads the plain text of AWDIT's tests: `r KEY VALUE` and `w KEY VALUE`, with lines of `-` between transactions and
/// lines of `=` between sessions. All transactions committed, and the text does not say when they ran.
struct SessionText {
  private var session = 0
  private var accesses: [RecordedHistory.Access] = []
  private var firstLine = 0

  mutating func take(_ line: UnsafeRawBufferPointer, _ number: Int, _ builder: inout HistoryBuilder) throws(LogError) {
    var rest = line[...]
    guard let first = Self.word(&rest) else { return }
    let key = Self.word(&rest)
    let value = Self.word(&rest)
    if key == nil, first.allSatisfy({ $0 == first.first }) {
      if first.first == UInt8(ascii: "-") { return try endTransaction(&builder) }
      if first.first == UInt8(ascii: "=") {
        try endTransaction(&builder)
        session += 1
        return
      }
    }
    let isRead = first[0] == UInt8(ascii: "r")
    guard let key, let value, Self.word(&rest) == nil, first.count == 1, isRead || first[0] == UInt8(ascii: "w") else {
      throw builder.error("expected r KEY VALUE, w KEY VALUE, or a separator line of - or =", number)
    }
    if accesses.isEmpty { firstLine = number }
    accesses.append(
      RecordedHistory.Access(
        kind: isRead ? .read : .write, key: builder.keys.number(of: key), value: builder.names.number(of: value)))
  }

  /// Removes and returns the next word of a line, or nil if there is none.
  private static func word(_ rest: inout Slice<UnsafeRawBufferPointer>) -> UnsafeRawBufferPointer? {
    guard let start = rest.firstIndex(where: { $0 > 0x20 }) else { return nil }
    let end = rest[start...].firstIndex { $0 <= 0x20 } ?? rest.endIndex
    defer { rest = rest[end...] }
    return UnsafeRawBufferPointer(rebasing: rest[start..<end])
  }

  mutating func endTransaction(_ builder: inout HistoryBuilder) throws(LogError) {
    guard !accesses.isEmpty else { return }
    try builder.add(transaction: accesses, process: String(session), line: firstLine)
    accesses.removeAll(keepingCapacity: true)
  }
}
