import DistCheckRuntime

/// The buffer into which an action writes its successors.
///
/// The engine allocates the buffer, and the compiled specification appends states to it. Exploring states therefore
/// allocates no memory.
@frozen
@usableFromInline
package struct SuccessorBuffer {
  /// Where the next successor goes: `stride` bytes, aligned for any state.
  @usableFromInline package var next: UnsafeMutableRawPointer
  /// The number of further successors that fit.
  @usableFromInline package var room: Int
  /// The distance in bytes from one successor to the next.
  @usableFromInline package let stride: Int
  /// Where to write the ordinal of the instance that produced the next successor.
  @usableFromInline package var ordinals: UnsafeMutablePointer<UInt32>
  /// If this is not 0, each ordinal has room for a *tag* this many places later. Instances of an action with the same tag
  /// have the same arguments, in any state. An action need not write tags, and 0 stands for none.
  @usableFromInline package var tagDistance: Int = 0

  @inlinable
  package init(
    next: UnsafeMutableRawPointer, room: Int, stride: Int, ordinals: UnsafeMutablePointer<UInt32>
  ) {
    self.next = next
    self.room = room
    self.stride = stride
    self.ordinals = ordinals
  }

  /// Accepts the successor that was just written at `next`.
  @inlinable @inline(__always)
  package mutating func commit(ordinal: Int) {
    next += stride
    room &-= 1
    // Truncation is safe, because an action with more than 2³² instances has already been reported as an error.
    ordinals.pointee = UInt32(truncatingIfNeeded: ordinal)
    ordinals += 1
  }

  /// Gives the latest successor a tag, from the bytes of the arguments of its instance.
  @usableFromInline @inline(never)
  package func tagLatest(owner: Int, choice: UnsafeRawBufferPointer) {
    var sum = UInt64(truncatingIfNeeded: owner &+ 1)
    var offset = 0
    while offset < choice.count {
      let isWord = offset &+ 8 <= choice.count
      let next = isWord ? choice.loadUnaligned(fromByteOffset: offset, as: UInt64.self) : UInt64(choice[offset])
      sum = hash(sum &+ 0x9E37_79B9_7F4A_7C15) &+ next
      offset &+= isWord ? 8 : 1
    }
    ordinals[tagDistance &- 1] = UInt32(truncatingIfNeeded: hash(sum) &>> 32)
  }
}
