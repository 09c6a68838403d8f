import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

/// The only field of a flat collection: the address of its contents, or a set as a mask.
@frozen @usableFromInline
struct Handle {
  @usableFromInline let bits: UInt64

  @inlinable @inline(__always)
  init(bits: UInt64) { self.bits = bits }

  @inlinable @inline(__always)
  init(_ contents: UnsafePointer<ce_flat>) { self.init(bits: UInt64(UInt(bitPattern: contents))) }

  @inlinable @inline(__always)
  init(mask: UInt64) { self.init(bits: mask &<< UInt64(CE_MASK_SHIFT) | Self.maskFlag) }

  @inlinable @inline(__always)
  static var maskFlag: UInt64 { 1 &<< UInt64(CE_MASK_FLAG) }

  @inlinable @inline(__always)
  var isMask: Bool { bits & Self.maskFlag != 0 }

  @inlinable @inline(__always)
  var mask: UInt64 { (bits ^ Self.maskFlag) &>> UInt64(CE_MASK_SHIFT) }

  @inlinable @inline(__always)
  var contents: UnsafeMutablePointer<ce_flat> { UnsafeMutablePointer(bitPattern: UInt(bits)).unsafelyUnwrapped }
}

/// Stores a handle as a trivial type that has the same unused bit patterns as Swift's own collection. Optionals and
/// enums then have the same layout with either, although nothing is retained.
@frozen @usableFromInline
struct Stored<Lookalike>: ~BitwiseCopyable, @unchecked Sendable {
  @usableFromInline var value: Lookalike

  @inlinable @inline(__always)
  init(_ handle: Handle) { value = unsafeBitCast(handle.bits, to: Lookalike.self) }

  @inlinable @inline(__always)
  var handle: Handle { Handle(bits: unsafeBitCast(value, to: UInt64.self)) }
}

@usableFromInline typealias ArrayHandle = Stored<TrivialArrayLookalike>
/// A set or a dictionary has no spare bits that an enum could use, and neither has a C function.
@usableFromInline typealias TableHandle = Stored<@convention(c) () -> Void>

/// Maps the small values of a type to the bits of a mask. These are identities, enums without payloads and other types
/// of one byte, and integers. The command does not rewrite a file that declares `==`, so equal values have equal bytes.
@usableFromInline
enum Small<Key> {
  @inlinable @inline(__always)
  static var isPossible: Bool { Key.self == Int.self || MemoryLayout<Key>.size == 1 && _isPOD(Key.self) }

  /// Returns 0 if the key is not small.
  @inlinable @inline(__always)
  static func bit(of key: Key) -> UInt64 {
    guard isPossible else { return 0 }
    let value = Key.self == Int.self ? unsafeBitCast(key, to: UInt64.self) : UInt64(unsafeBitCast(key, to: UInt8.self))
    return value < UInt64(CE_SMALL_LIMIT) ? 1 &<< value : 0
  }

  @inlinable @inline(__always)
  static func key(at position: Int) -> Key {
    if Key.self == Int.self { return unsafeBitCast(position, to: Key.self) }
    return unsafeBitCast(UInt8(truncatingIfNeeded: position), to: Key.self)
  }

  static var size: Int? { isPossible ? MemoryLayout<Key>.size : nil }
}

/// A position in a flat set or dictionary.
@frozen
public struct FlatIndex: Comparable, Hashable, Sendable {
  @usableFromInline let owner: UInt64
  /// Equal masks have the same handle, so only this tells whether one has lost an element and regained it.
  @usableFromInline let removals: Int
  @usableFromInline let count: Int
  /// The number of elements before this one, in the order that the evaluation gets.
  @usableFromInline let rank: Int

  @inlinable
  init(rank: Int, of count: Int, in handle: Handle) {
    owner = handle.bits
    removals = handle.isMask ? Orders.current.pointee.removals : 0
    self.count = count
    self.rank = rank
  }

  @inlinable
  init(position: Int, of count: Int, in handle: Handle) {
    self.init(
      rank: Orders.rank(ofPosition: position, count: count, round: Orders.current.pointee.round), of: count, in: handle)
  }

  /// The stored position of the element. Whether Swift accepts the index of a collection that has changed depends on the
  /// capacity of its table, so Swift's own collections have to decide that.
  @inlinable
  func position(in handle: Handle, _ message: StaticString) -> Int {
    if owner != handle.bits || handle.isMask && removals != Orders.current.pointee.removals { leaveIndexToSwift() }
    require(rank < count, message)
    return Orders.position(ofRank: rank, count: count, round: Orders.current.pointee.round)
  }

  @inlinable
  func next(in handle: Handle, _ message: StaticString) -> Self {
    _ = position(in: handle, message)
    Orders.see(count: count)
    return Self(rank: rank &+ 1, of: count, in: handle)
  }

  @inlinable
  public static func < (left: Self, right: Self) -> Bool {
    Orders.see(count: left.count)
    return left.rank < right.rank
  }

  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.rank == right.rank }

  @inlinable
  public func hash(into hasher: inout Hasher) { hasher.combine(rank) }
}

@usableFromInline @inline(never)
func leaveIndexToSwift() -> Never { raiseSignal(.undecidedIndex) }

/// The messages are those of the standard library, so that a report does not depend on the build.
@inlinable @inline(__always)
func require(_ condition: Bool, _ message: StaticString) {
  if _slowPath(!condition) { specificationFailure(message) }
}
