import DistCheckKernel
import DistCheckRuntime

/// A growing list whose elements never move. It reserves address space, and takes memory only as it grows.
struct PagedList<Element: BitwiseCopyable> {
  private let memory: PagedMemory
  let base: UnsafeMutablePointer<Element>
  let capacity: Int
  private(set) var count: Int = 0

  init(maxBytes: Int) throws(OutOfMemory) {
    // The memory limit is checked only now and then, so a list can exceed it for a moment.
    guard let memory = PagedMemory.reserve(min(maxBytes, 1 << 40) + (1 << 28)) else { throw OutOfMemory() }
    self.memory = memory
    capacity = min(memory.byteCount / MemoryLayout<Element>.stride, Int(Int32.max))
    base = memory.base.bindMemory(to: Element.self, capacity: capacity)
  }

  func deallocate() { memory.release() }

  var byteCount: Int { count &* MemoryLayout<Element>.stride }
  /// Whether the search has to stop, to stay within the reserved addresses.
  var isNearlyFull: Bool { count > capacity &- capacity / 16 }

  @inline(__always)
  subscript(index: some BinaryInteger) -> Element {
    unsafeAddress { UnsafePointer(base + Int(truncatingIfNeeded: index)) }
    nonmutating unsafeMutableAddress { base + Int(truncatingIfNeeded: index) }
  }

  /// Returns the index of the new element.
  @inline(__always) @discardableResult
  mutating func append(_ element: Element) -> UInt32 {
    EngineBug.require(count < capacity, "a list of the network sets is full")
    base[count] = element
    count &+= 1
    return UInt32(truncatingIfNeeded: count &- 1)
  }

  /// Adds elements whose bytes are all zero.
  @inline(__always)
  mutating func grow(to newCount: Int) {
    EngineBug.require(newCount <= capacity, "a list of the network sets is full")
    count = max(count, newCount)
  }

  /// Keeps the memory of the removed elements, which `grow` would then not find to be zero.
  mutating func forget(after newCount: Int) { count = newCount }

  /// Returns the memory of the removed elements to the system.
  mutating func truncate(to newCount: Int) {
    memory.clear(newCount * MemoryLayout<Element>.stride..<byteCount)
    count = newCount
  }
}
