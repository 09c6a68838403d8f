/// A list that begins in memory of the caller's, and moves to the heap only if it outgrows that.
@frozen @usableFromInline
struct ShortList<Element> {
  @usableFromInline var memory: UnsafeMutableRawBufferPointer
  @usableFromInline var isOnHeap: Bool = false
  @usableFromInline var count: Int = 0

  /// The memory must be aligned for any value.
  @inlinable @inline(__always)
  init(in memory: Slice<UnsafeMutableRawBufferPointer>) { self.memory = .init(rebasing: memory) }

  @inlinable @inline(__always)
  func deallocate() {
    base.deinitialize(count: count)
    if isOnHeap { memory.deallocate() }
  }

  @inlinable @inline(__always)
  var base: UnsafeMutablePointer<Element> { memory.baseAddress.unsafelyUnwrapped.assumingMemoryBound(to: Element.self) }

  @inlinable @inline(__always)
  mutating func append(_ element: Element) {
    if _slowPath((count &+ 1) &* MemoryLayout<Element>.stride > memory.count) {
      memory = enlarged(memory, by: MemoryLayout<Element>.stride, isOnHeap: isOnHeap)
      isOnHeap = true
    }
    (base + count).initialize(to: element)
    count &+= 1
  }
}

@usableFromInline @inline(never)
func enlarged(_ memory: UnsafeMutableRawBufferPointer, by size: Int, isOnHeap: Bool) -> UnsafeMutableRawBufferPointer {
  let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: 2 * memory.count + size, alignment: 16)
  larger.copyMemory(from: UnsafeRawBufferPointer(memory))
  if isOnHeap { memory.deallocate() }
  return larger
}
