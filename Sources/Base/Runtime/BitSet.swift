/// A set of small non-negative integers, with one bit for each. It grows to hold the greatest.
@usableFromInline
package struct BitSet: Sendable {
  @usableFromInline var words: [UInt64]

  /// - Parameter capacity: Numbers below this one are inserted without an allocation.
  package init(capacity: Int = 0) { words = [UInt64](repeating: 0, count: (capacity + 63) / 64) }

  @inlinable
  package func contains(_ number: Int) -> Bool {
    number >> 6 < words.count && words[number >> 6] >> UInt64(number & 63) & 1 == 1
  }

  /// - Returns: False if the number was in the set already.
  @inlinable @discardableResult
  package mutating func insert(_ number: Int) -> Bool {
    let word = number >> 6
    if word >= words.count { grow(toWords: max(word + 1, 2 * words.count)) }
    let bit: UInt64 = 1 << UInt64(number & 63)
    defer { words[word] |= bit }
    return words[word] & bit == 0
  }

  package mutating func formUnion(_ other: BitSet) {
    if other.words.count > words.count { grow(toWords: other.words.count) }
    for word in other.words.indices { words[word] |= other.words[word] }
  }

  @usableFromInline
  mutating func grow(toWords count: Int) { words += repeatElement(0, count: count - words.count) }
}
