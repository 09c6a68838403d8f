import DistCheckSystem

extension UnsafeMutableBufferPointer {
  /// Copies elements into a new buffer, which a hot loop can read without reference counting or bounds checks.
  @inlinable
  package static func copy(of elements: [Element]) -> Self {
    let copy = Self(start: .allocateLines(capacity: elements.count), count: elements.count)
    _ = copy.initialize(from: elements)
    return copy
  }
}

extension UnsafeMutablePointer {
  /// Uninitialised memory that shares no cache line with other memory, so that threads do not slow each other by false
  /// sharing.
  @inlinable
  package static func allocateLines(capacity: Int) -> Self {
    // Processors fetch lines of 64 bytes in pairs.
    let bytes = (Swift.max(1, capacity * MemoryLayout<Pointee>.stride) + 127) & -128
    return UnsafeMutableRawPointer.allocate(byteCount: bytes, alignment: 128).bindMemory(
      to: Pointee.self, capacity: capacity)
  }

  @inlinable
  package static func copying(_ elements: [Pointee]) -> Self {
    let memory = allocateLines(capacity: elements.count)
    memory.initialize(from: elements, count: elements.count)
    return memory
  }

  @inlinable
  package static func filled(with value: Pointee, count: Int = 1) -> Self {
    let memory = allocateLines(capacity: count)
    memory.initialize(repeating: value, count: count)
    return memory
  }
}

/// Owns buffers that are freed together. It is not a class, so a hot loop can copy its owner without reference
/// counting.
///
/// Elements are never deinitialised, so they must hold no references.
package struct ScratchMemory {
  private let buffers: UnsafeMutablePointer<[UnsafeMutableRawPointer]> = .filled(with: [])

  package init() {}

  /// Uninitialised room for `count` elements.
  package func allocate<Element>(_ count: Int) -> UnsafeMutablePointer<Element> {
    let buffer = UnsafeMutablePointer<Element>.allocateLines(capacity: count)
    buffers.pointee.append(UnsafeMutableRawPointer(buffer))
    return buffer
  }

  package func zeros<Element: FixedWidthInteger>(_ count: Int) -> UnsafeMutablePointer<Element> {
    let buffer: UnsafeMutablePointer<Element> = allocate(count)
    memset(buffer, 0, count * MemoryLayout<Element>.stride)
    return buffer
  }

  /// Copies elements into a new buffer, which has a non-nil base address even if it is empty.
  package func copy<Element>(of elements: [Element]) -> UnsafeMutableBufferPointer<Element> {
    let buffer: UnsafeMutablePointer<Element> = allocate(elements.count)
    buffer.initialize(from: elements, count: elements.count)
    return UnsafeMutableBufferPointer(start: buffer, count: elements.count)
  }

  package func deallocate() {
    for buffer in buffers.move() { buffer.deallocate() }
    buffers.deallocate()
  }
}
