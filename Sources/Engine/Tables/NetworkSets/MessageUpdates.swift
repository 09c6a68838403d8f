import DistCheckRuntime

/// What `Network.updateAll` turns each message into. Equal updates have the same number, and number 0 changes nothing.
struct MessageUpdate: BitwiseCopyable {
  let number: UInt32
  /// For each message, 0 if it stays as it is, and otherwise 1 plus its new version.
  let table: UnsafeMutableBufferPointer<UInt32>

  func changes(_ message: UInt16) -> Bool { message < table.count && table[Int(message)] != 0 }

  subscript(message: UInt16) -> UInt16 { changes(message) ? UInt16(table[Int(message)] - 1) : message }

  func forEachChange(_ body: (_ old: UInt16, _ new: UInt16) -> Void) {
    for message in table.indices where table[message] != 0 { body(UInt16(message), UInt16(table[message] - 1)) }
  }
}

/// Builds a `MessageUpdate`, one message at a time.
struct MessageUpdateBuilder {
  private let table: FlatList<UInt32> = FlatList()
  /// Whether each message has been added, even if it stays as it is.
  private let isAdded: FlatList<Bool> = FlatList()

  func deallocate() {
    table.deallocate()
    isAdded.deallocate()
  }

  func removeAll() {
    table.removeAll()
    isAdded.removeAll()
  }

  /// Returns false if the message has been added with another new version.
  @discardableResult
  func add(_ old: UInt16, becoming new: UInt16) -> Bool {
    let index = Int(old)
    if index >= table.count {
      table.append(repeating: 0, count: index + 1 - table.count)
      isAdded.append(repeating: false, count: index + 1 - isAdded.count)
    }
    let entry = new == old ? 0 : UInt32(new) + 1
    if isAdded[index] { return table[index] == entry }
    isAdded[index] = true
    table[index] = entry
    return true
  }

  /// Stores the update next to the filters, and returns its number.
  func take(in filters: MessageFilters) -> UInt32 {
    table.truncate(to: table.elements.lastIndex { $0 != 0 }.map { $0 + 1 } ?? 0)
    defer { removeAll() }
    return filters.numbers.number(of: table)
  }
}
