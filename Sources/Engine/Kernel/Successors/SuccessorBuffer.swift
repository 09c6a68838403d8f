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
}
