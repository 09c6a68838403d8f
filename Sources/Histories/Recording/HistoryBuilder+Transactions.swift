import DistCheckLogs

/// Transactions: lists of reads, writes and appends.
extension HistoryBuilder {
  typealias Access = RecordedHistory.Access

  /// Appends the accesses of a transaction, and returns their range.
  mutating func appendAccesses(_ event: Event, _ value: Value, isOver: Bool) throws(LogError) -> Range<Int32> {
    guard event.kind(value) == .array else { throw error("the value of a transaction is to be a list", event.line) }
    let first = accesses.count
    for part in event.elements(value) { accesses.append(try access(event, part, isOver: isOver)) }
    guard accesses.count < Int(Int32.max) else { throw error("there are too many reads and writes", event.line) }
    return Int32(first)..<Int32(accesses.count)
  }

  /// Overwrites the planned accesses of a transaction with the completed ones.
  mutating func complete(_ range: Range<Int32>, _ event: Event, _ value: Value) throws(LogError) -> Range<Int32> {
    var slot = Int(range.lowerBound)
    for part in event.elements(value) {
      guard slot < range.upperBound else { break }
      accesses[slot] = try access(event, part, isOver: true)
      slot += 1
    }
    guard slot == range.upperBound, event.elements(value).reduce(0, { count, _ in count + 1 }) == range.count else {
      throw error("the transaction ends with other reads and writes than it began with", event.line)
    }
    return range
  }

  private mutating func access(_ event: Event, _ part: Value, isOver: Bool) throws(LogError) -> Access {
    guard let (name, keyValue, value) = event.triple(part), event.isText(name) else {
      throw error("\(event.shown(part)) is no part of a transaction, such as [r x nil] or [w x 1]", event.line)
    }
    let function = event.text(name)
    let key = number(ofKey: keyValue, event)
    if isEqual(function, "r") || isEqual(function, "read") {
      guard isOver else { return Access(kind: .read, key: key, value: Names.unknown) }
      if event.kind(value) == .array, types.contains(.listAppend) {
        if types.count > 1 { try narrow(to: [.listAppend], "a list that is read", event.line) }
        return Access(kind: .read, key: key, value: try list(event, value, key))
      }
      return Access(kind: .read, key: key, value: try number(event, value, key))
    }
    guard event.kind(value) != .null else { throw error("\(event.shown(part)) has no value", event.line) }
    if isEqual(function, "w") || isEqual(function, "write") {
      if types.count > 1 || types.contains(.listAppend) { try narrow(to: [.rwRegister], "a write", event.line) }
      return Access(kind: .write, key: key, value: try number(event, value, key))
    }
    guard isEqual(function, "append") else {
      throw error("\(event.shown(part)) is neither r, w nor append", event.line)
    }
    if types.count > 1 || types.contains(.rwRegister) { try narrow(to: [.listAppend], "an append", event.line) }
    return Access(kind: .append, key: key, value: try number(event, value, key))
  }
}
