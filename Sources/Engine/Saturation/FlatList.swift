import DistCheckRuntime
import DistCheckSystem

/// A growing list without reference counting. All copies of the value refer to the same elements.
///
/// The count and the capacity are on the heap, so they stay correct when an evaluation error jumps out of a function.
/// Appending invalidates pointers to the elements.
struct FlatList<Element: BitwiseCopyable> {
  private struct Header {
    var base: UnsafeMutablePointer<Element>
    var count: Int = 0
    var capacity: Int = 0
  }

  private let header: UnsafeMutablePointer<Header>

  init() { header = .filled(with: Header(base: malloc(1)!.assumingMemoryBound(to: Element.self))) }

  func deallocate() {
    free(base)
    header.deallocate()
  }

  var base: UnsafeMutablePointer<Element> { header.pointee.base }
  var count: Int { header.pointee.count }
  var indices: Range<Int> { 0..<count }
  var byteCount: Int { count * MemoryLayout<Element>.stride }

  subscript(index: Int) -> Element {
    get { base[checked(index)] }
    nonmutating set { base[checked(index)] = newValue }
  }

  private func checked(_ index: Int) -> Int {
    precondition(UInt(bitPattern: index) < UInt(bitPattern: count))
    return index
  }

  /// Appends uninitialised elements, and returns the address of the first.
  func extend(by added: Int) -> UnsafeMutablePointer<Element> {
    assert(added >= 0)
    let first = count
    if first &+ added > header.pointee.capacity { reserve(2 * (first + added)) }
    header.pointee.count = first &+ added
    return base + first
  }

  func append(_ element: Element) { extend(by: 1).initialize(to: element) }

  func append(_ elements: UnsafePointer<Element>, count: Int) {
    extend(by: count).initialize(from: elements, count: count)
  }

  func append(repeating element: Element, count: Int) { extend(by: count).initialize(repeating: element, count: count) }

  func truncate(to count: Int) {
    assert(count >= 0 && count <= self.count)
    header.pointee.count = count
  }

  func removeAll() { truncate(to: 0) }

  @inline(never)
  private func reserve(_ capacity: Int) {
    header.pointee.base = realloc(base, capacity * MemoryLayout<Element>.stride)!.assumingMemoryBound(to: Element.self)
    header.pointee.capacity = capacity
  }
}
