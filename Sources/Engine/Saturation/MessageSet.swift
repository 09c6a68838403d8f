import DistCheckRuntime

/// A set of message numbers, with a bit for each. The set does not own its memory.
struct MessageSet {
  let words: UnsafeMutablePointer<UInt64>
  let width: Int

  var count: Int { (0..<width).reduce(0) { $0 &+ words[$1].nonzeroBitCount } }

  func contains(_ message: Int) -> Bool {
    assert(message >= 0 && message < 64 * width)
    return words[message &>> 6] &>> UInt64(message & 63) & 1 == 1
  }

  func insert(_ message: Int) {
    assert(message >= 0 && message < 64 * width)
    words[message &>> 6] |= 1 &<< UInt64(message & 63)
  }

  func removeAll() { words.update(repeating: 0, count: width) }

  func assign(_ other: MessageSet) {
    assert(other.width == width)
    words.update(from: other.words, count: width)
  }

  func formUnion(_ other: MessageSet) {
    assert(other.width == width)
    for word in 0..<width { words[word] |= other.words[word] }
  }

  func formIntersection(_ other: MessageSet) {
    assert(other.width == width)
    for word in 0..<width { words[word] &= other.words[word] }
  }

  func subtract(_ other: MessageSet) {
    assert(other.width == width)
    for word in 0..<width { words[word] &= ~other.words[word] }
  }

  func first(notIn other: MessageSet) -> Int? {
    assert(other.width == width)
    for word in 0..<width {
      let difference = words[word] & ~other.words[word]
      if difference != 0 { return 64 &* word &+ difference.trailingZeroBitCount }
    }
    return nil
  }
}

/// A list of sets, each with room for all messages of a table.
struct MessageSets {
  let table: MessageTable
  private let words: FlatList<UInt64> = FlatList()

  init(_ table: MessageTable) { self.table = table }

  func deallocate() { words.deallocate() }

  var width: Int { table.count &>> 6 &+ 1 }
  var byteCount: Int { words.byteCount }

  subscript(index: Int) -> MessageSet {
    assert(index >= 0 && (index + 1) * width <= words.count)
    return MessageSet(words: words.base + index &* width, width: width)
  }

  func extend(to count: Int) { words.append(repeating: 0, count: count &* width &- words.count) }

  func widen(from oldWidth: Int) {
    guard width > oldWidth else { return }
    let count = words.count / oldWidth
    extend(to: count)

    for index in (0..<count).reversed() {
      self[index].words.update(from: words.base + index * oldWidth, count: oldWidth)
      (self[index].words + oldWidth).update(repeating: 0, count: width - oldWidth)
    }
  }
}
