import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// What the unused slots of the containers in a value hold: zeros in an image, and a ``Filler`` in a Swift value.
struct UnusedSlots {
  /// The slots that tables have beyond their last keys, as offsets in the value.
  private let spare: UnsafeBufferPointer<Range<Int>>
  /// The bytes of a value that has a filler in every slot. Nil if no container has elements with pooled fields.
  private let fillers: UnsafeRawPointer?

  init(_ layout: Layout) {
    var spare: [Range<Int>] = []
    var fillers: [UInt8] = []
    func visit(_ part: Layout, at offset: Int, isInSlot: Bool) {
      guard part.hasPooledValues else { return }
      if let pooled = part.pooled {
        guard isInSlot else { return }
        if fillers.isEmpty { fillers = Array(repeating: 0, count: layout.stride) }
        let filler = UnsafeRawBufferPointer(
          start: FillerBytes.address(for: ValueCoder.of(pooled).type), count: part.size)
        return fillers.replaceSubrange(offset..<offset + part.size, with: filler)
      }

      switch part.kind {
      case .map(let keys, let value):
        // Only a table has room for a further value that is large enough to hold a reference.
        let room = value.size >= 8 && part.size > 0 ? (part.size - value.size) / value.stride + 1 : 0
        if room > keys.count { spare.append(offset + keys.count * value.stride..<offset + part.size) }
        for slot in 0..<max(room, keys.count) {
          visit(value, at: offset + slot * value.stride, isInSlot: isInSlot || slot >= keys.count)
        }
      case .list(let list):
        for index in 0..<list.capacity { visit(list.element, at: offset + list.offset(of: index), isInSlot: true) }
      default:
        for field in part.storedFields { visit(field.layout, at: offset + field.offset, isInSlot: isInSlot) }
      }
    }
    visit(layout, at: 0, isInSlot: false)

    self.spare = .init(lasting: spare)
    self.fillers = fillers.isEmpty ? nil : UnsafeRawPointer(UnsafeBufferPointer(lasting: fillers).baseAddress)
  }

  /// Overwrites some unused slots of an image, or of a Swift value that does not own its references.
  @inline(__always)
  func reset(_ slots: Range<Int>, in bytes: UnsafeMutableRawPointer, isImage: Bool) {
    let count = slots.upperBound &- slots.lowerBound
    if isImage {
      memset(bytes + slots.lowerBound, 0, count)
    } else {
      memcpy(bytes + slots.lowerBound, fillers.unsafelyUnwrapped + slots.lowerBound, count)
    }
  }

  @inline(__always)
  func resetSpareSlots(in bytes: UnsafeMutableRawPointer, isImage: Bool) {
    var index = 0
    while index < spare.count {
      reset(spare[index], in: bytes, isImage: isImage)
      index &+= 1
    }
  }
}
