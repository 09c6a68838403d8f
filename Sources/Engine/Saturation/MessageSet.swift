/// A set of message numbers, with a bit for each. The set does not own its memory.
struct MessageSet {
  let words: UnsafeMutablePointer<UInt64>
  let width: Int

  func contains(_ message: Int) -> Bool { words[message &>> 6] &>> UInt64(message & 63) & 1 == 1 }
  func insert(_ message: Int) { words[message &>> 6] |= 1 &<< UInt64(message & 63) }
  func removeAll() { words.update(repeating: 0, count: width) }
  func assign(_ other: MessageSet) { words.update(from: other.words, count: width) }

  /// The smallest message that is in this set, but not in the other.
  func first(notIn other: MessageSet) -> Int? {
    for word in 0..<width {
      let difference = words[word] & ~other.words[word]
      if difference != 0 { return 64 &* word &+ difference.trailingZeroBitCount }
    }
    return nil
  }
}
