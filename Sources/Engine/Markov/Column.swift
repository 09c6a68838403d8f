import DistCheckSystem

/// An array that grows with `realloc` to avoid copying, and survives the non-local jump of an evaluation error.
struct Column<Element: BitwiseCopyable> {
  private struct Header {
    var elements: UnsafeMutablePointer<Element>?
    var count = 0
    var capacity = 0
  }

  private let header = UnsafeMutablePointer<Header>.allocate(capacity: 1)

  init() {
    header.initialize(to: Header())
    grow(to: 16)
  }

  func deallocate() {
    free(header.pointee.elements)
    header.deallocate()
  }

  @inline(__always) var count: Int { header.pointee.count }
  /// The address of the first element, which is valid until the next element is added.
  @inline(__always) var start: UnsafeMutablePointer<Element> { header.pointee.elements.unsafelyUnwrapped }
  var all: UnsafeBufferPointer<Element> { UnsafeBufferPointer(start: start, count: count) }

  subscript(index: Int) -> Element {
    @inline(__always) unsafeAddress { UnsafePointer(start + index) }
    @inline(__always) nonmutating unsafeMutableAddress { start + index }
  }

  @inline(__always)
  func append(_ element: Element) { extend(by: 1).initialize(to: element) }

  /// Adds elements, which the caller has to write.
  @inline(__always)
  func extend(by added: Int) -> UnsafeMutablePointer<Element> {
    let old = count
    if old &+ added > header.pointee.capacity { grow(to: 2 * (old + added)) }
    header.pointee.count = old &+ added
    return start + old
  }

  func removeAll() { header.pointee.count = 0 }

  @inline(never)
  private func grow(to capacity: Int) {
    assert(capacity >= count)
    guard let memory = realloc(header.pointee.elements, capacity * MemoryLayout<Element>.stride) else {
      fatalError("out of memory")
    }
    header.pointee.elements = memory.assumingMemoryBound(to: Element.self)
    header.pointee.capacity = capacity
  }
}
