import DistCheckRuntime

/// Caches the results of permuting list elements of 2 to 16 bytes. This pays off because a network holds the same few
/// messages in most states.
struct ElementImages {
  static var sizes: ClosedRange<Int> { 2...16 }
  private static var count: Int { 2048 }

  /// The first and the last bytes of an element. The two ranges can overlap.
  private typealias Ends = (UInt64, UInt64)

  private struct Entry {
    var owner: Int = 0
    var element: Ends = (0, 0)
    var image: Ends = (0, 0)
  }

  private let entries: UnsafeMutableBufferPointer<Entry>

  init(in memory: ScratchMemory) { entries = memory.copy(of: Array(repeating: Entry(), count: Self.count)) }

  /// - Parameters:
  ///   - owner: A nonzero number that identifies the list's operation and the permutation.
  ///   - compute: Writes the image if it is not known.
  @inline(__always)
  func write(
    imageOf source: UnsafeRawPointer, to target: UnsafeMutableRawPointer, size: Int, owner: Int, compute: () -> Void
  ) {
    @inline(__always)
    func write<End: FixedWidthInteger & BitwiseCopyable>(as type: End.Type) {
      let last = size &- End.bitWidth / 8
      @inline(__always)
      func ends(_ value: UnsafeRawPointer) -> Ends {
        (UInt64(value.loadUnaligned(as: type)), UInt64((value + last).loadUnaligned(as: type)))
      }
      let element = ends(source)
      let index = slot(hash: mix(mix(UInt64(owner), 0) ^ element.0, mix(1, element.1)), of: Self.count)
      guard entries[index].owner == owner && entries[index].element == element else {
        compute()
        return entries[index] = Entry(owner: owner, element: element, image: ends(target))
      }
      target.storeBytes(of: End(truncatingIfNeeded: entries[index].image.0), as: type)
      (target + last).storeBytes(of: End(truncatingIfNeeded: entries[index].image.1), as: type)
    }
    switch size {
    case 8...: write(as: UInt64.self)
    case 4...: write(as: UInt32.self)
    default: write(as: UInt16.self)
    }
  }
}
