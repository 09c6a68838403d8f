import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// The differences between two large collections. They give the content of one from that of the other, so the elements
/// that both have need not be encoded or sorted again.
struct ContentEdit {
  /// A smaller collection is encoded in full.
  static var leastCount: Int { 129 }
  private static var maxChanges: Int { 64 }

  private var removed: [[UInt8]] = []
  private var added: [[UInt8]] = []

  var isTooLong: Bool { removed.count + added.count > Self.maxChanges }

  /// The arguments are the images of elements.
  mutating func replace(_ old: [UInt8]?, with new: [UInt8]?) {
    guard old != new else { return }
    if let old { removed.append(old) }
    if let new { added.append(new) }
  }

  /// The number of a set or a dictionary after the changes. Nil if it lacks an element that they remove.
  func number(appliedTo content: PooledContent, stride: Int) -> UInt64? {
    withScratch(content.size + added.count * stride) { elements in
      content.copy(to: elements)
      var count = content.size / stride
      func start(of image: [UInt8]) -> UnsafeMutableRawPointer {
        // This is the order of `ce_sort_elements`.
        elements + stride
          * (0..<count).bisect { index in
            !UnsafeRawBufferPointer(start: elements + index * stride, count: stride).reversed()
              .lexicographicallyPrecedes(image.reversed())
          }
      }

      for image in removed {
        let start = start(of: image)
        guard start < elements + count * stride, haveSameBytes(start, image, count: stride) else { return nil }
        count -= 1
        start.copyMemory(from: start + stride, byteCount: elements + count * stride - start)
      }
      for image in added {
        let start = start(of: image)
        (start + stride).copyMemory(from: start, byteCount: elements + count * stride - start)
        start.copyMemory(from: image, byteCount: stride)
        count += 1
      }
      return PooledContent(elements: elements, count: count, stride: stride).number
    }
  }

  /// The number of an array of Swift values. Nil if it does not begin like the old one.
  static func number(
    ofArray new: UnsafeRawBufferPointer, changedFrom old: UnsafeRawBufferPointer, _ content: PooledContent,
    _ codec: ImageCodec, _ cache: ValueCache
  ) -> UInt64? {
    guard let values = new.baseAddress, let earlier = old.baseAddress else { return nil }
    let stride = codec.stride
    func isUnchanged(at offset: Int) -> Bool {
      offset < old.count && areSame(values + offset, earlier + offset, size: codec.size)
    }
    guard (0..<maxChanges).contains(where: { isUnchanged(at: $0 * stride) }) else { return nil }

    return withScratch(max(new.count, content.size)) { images in
      content.copy(to: images)
      for offset in Swift.stride(from: 0, to: new.count, by: stride) where !isUnchanged(at: offset) {
        (images + offset).copyMemory(from: values + offset, byteCount: stride)
        codec.encodeInPlace(images + offset, count: 1, cache)
      }
      return PooledContent(elements: images, count: new.count / stride, stride: stride).number
    }
  }

  /// Compares the buckets of two tables that have a bit in `buckets`, and returns the bits of those that differ.
  ///
  /// - Parameter first: The bucket of the lowest bit.
  static func differences(
    _ buckets: UInt64, _ first: Int, _ left: UnsafeRawPointer, _ right: UnsafeRawPointer, _ element: TypeSize
  ) -> UInt64 {
    var rest = buckets
    var differing: UInt64 = 0
    while rest != 0 {
      let offset = (first &+ rest.trailingZeroBitCount) &* element.stride
      if !areSame(left + offset, right + offset, size: element.size) { differing |= rest & (0 &- rest) }
      rest &= rest &- 1
    }
    return differing
  }

  /// The constant sizes of a number and of a string need no call.
  @inline(__always)
  private static func areSame(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, size: Int) -> Bool {
    switch size {
    case 8: memcmp(left, right, 8) == 0
    case 16: memcmp(left, right, 16) == 0
    default: memcmp(left, right, size) == 0
    }
  }
}
