/// The positions of the bits that are set in a word, the lowest first.
@usableFromInline
package struct SetBits: Sequence, IteratorProtocol {
  @usableFromInline var rest: UInt64

  @inlinable
  init(_ word: UInt64) { rest = word }

  @inlinable @inline(__always)
  package mutating func next() -> Int? {
    guard rest != 0 else { return nil }
    defer { rest &= rest &- 1 }
    return rest.trailingZeroBitCount
  }
}

extension UInt64 {
  @inlinable @inline(__always)
  package var bits: SetBits { SetBits(self) }
}
