import DistCheckKernel

/// A list with a fixed capacity and inline storage. Logs, queues, bags and networks are built on it.
///
/// Elements have canonical bytes (``Blanks``): callers clear an element before they store it or search for it. Slots
/// beyond the count hold a ``Filler``, so that equal lists have equal bytes. Exceeding the capacity is an evaluation
/// error. Insertion and removal move the later elements, and take O(capacity) time.
///
/// Elements are written through pointers. Otherwise, Swift 6.3 can read a stale copy of the whole array, from before an
/// element was stored.
@frozen @usableFromInline
struct Elements<let capacity: Int, Element> {
  @usableFromInline var storage: InlineArray<capacity, Element>
  /// The number of elements. It is stored after the elements, so it needs at most one byte of padding.
  @usableFromInline var size: UInt16

  @inlinable
  init() {
    storage = InlineArray(repeating: Filler<Element>.value)
    size = 0
    UnusedBytes.learn(Element.self)
  }

  @inlinable
  init(filler: Element) {
    storage = InlineArray(repeating: filler)
    size = 0
  }

  @inlinable
  var count: Int {
    get {
      // This check is optimised away. It only tells the prover that loops over the elements are bounded by the
      // capacity.
      let count: Int? = Int(size) <= capacity ? Int(size) : nil
      return count.unsafelyUnwrapped
    }
    // Truncation is safe, because the capacity is at most 65,535.
    set { size = UInt16(truncatingIfNeeded: newValue) }
  }

  /// The caller ensures that the index is below the count.
  @inlinable
  subscript(index: Int) -> Element {
    // A call would get a copy of all the elements.
    @inline(__always) get { storage[index] }
    set { put(newValue, at: index) }
  }

  @inlinable
  mutating func append(_ element: Element, full: CapacityError.Container) {
    let end = count
    if end == capacity { specificationFailure(full: full, capacity: capacity) }
    put(element, at: end)
    count = end &+ 1
  }

  /// Appends an element for which the caller knows that there is room.
  @inlinable
  mutating func appendWithinCapacity(_ element: Element) {
    let end = count
    if end == capacity { specificationFailure("a list has no room; this is a bug in distcheck") }
    put(element, at: end)
    count = end &+ 1
  }

  @inlinable
  mutating func insert(_ element: Element, at index: Int, full: CapacityError.Container) {
    let end = count
    if end == capacity { specificationFailure(full: full, capacity: capacity) }
    withSlots { slots in
      var slot = end
      while slot > index {
        slots[slot] = slots[slot &- 1]
        slot &-= 1
      }
    }
    put(element, at: index)
    count = end &+ 1
  }

  @inlinable
  mutating func remove(at index: Int) {
    let last = count &- 1
    withSlots { slots in
      var slot = index
      while slot < last {
        slots[slot] = slots[slot &+ 1]
        slot &+= 1
      }
      slots[last] = Filler<Element>.value
    }
    count = last
  }

  /// Keeps the order of the remaining elements.
  @inlinable
  mutating func removeAll(where isRemoved: (Element) -> Bool) {
    let old = self
    self = Elements()
    for index in 0..<old.count where !isRemoved(old[index]) { appendWithinCapacity(old[index]) }
  }

  @inlinable
  mutating func truncate(to newCount: Int) {
    let end = count
    if newCount >= end { return }
    withSlots { slots in
      var slot = newCount
      while slot < end {
        slots[slot] = Filler<Element>.value
        slot &+= 1
      }
    }
    count = newCount
  }

  /// Writes an element whose unused payload bytes are cleared.
  @inlinable
  mutating func put(_ element: Element, at index: Int) {
    precondition(index >= 0 && index < capacity)
    withSlots { $0[index] = element }
  }

  /// The caller must stay within the capacity.
  @inlinable
  mutating func withSlots(_ body: (UnsafeMutablePointer<Element>) -> Void) {
    withUnsafeMutablePointer(to: &storage) {
      body(UnsafeMutableRawPointer($0).assumingMemoryBound(to: Element.self))
    }
  }
}

extension Elements: BitwiseCopyable where Element: BitwiseCopyable {}

/// Iterates over the elements of a log, queue, bag, set or network, in order.
@frozen
public struct ElementIterator<let capacity: Int, Element>: IteratorProtocol {
  @usableFromInline let elements: Elements<capacity, Element>
  @usableFromInline var index = 0

  @inlinable
  init(_ elements: Elements<capacity, Element>) { self.elements = elements }

  @inlinable
  public mutating func next() -> Element? {
    if index == elements.count { return nil }
    index &+= 1
    return elements[index &- 1]
  }
}

extension ElementIterator: BitwiseCopyable where Element: BitwiseCopyable {}

extension Elements {
  @usableFromInline
  static func layout(
    isOrdered: Bool, firstIndex: Int = 0, links: Layout.Links? = nil,
    isSet: @escaping (UnsafeRawPointer) -> Bool = { _ in false }
  ) throws(LayoutError) -> Layout {
    guard (1...65_535).contains(capacity) else { throw LayoutError("a capacity must be 1 to 65,535, not \(capacity)") }
    var list = Layout.List(
      capacity: capacity, countOffset: MemoryLayout<Self>.offset(of: \.size)!,
      elementsOffset: MemoryLayout<Self>.offset(of: \.storage)!, element: try Layout.ofElement(Element.self),
      isOrdered: isOrdered, links: links)
    list.needsClearing = !_isPOD(Element.self) || list.element.hasPooledValues
    if !isOrdered && !list.element.has(\.isOrdinary) {
      list.areEqual = (Element.self as? any Equatable.Type)?.equalityAtAddresses
    }
    list.isSet = isSet
    list.firstIndex = firstIndex
    return Layout(Self.self, .list(list))
  }
}

extension Equatable {
  static var equalityAtAddresses: (UnsafeRawPointer, UnsafeRawPointer) -> Bool {
    { $0.assumingMemoryBound(to: Self.self).pointee == $1.assumingMemoryBound(to: Self.self).pointee }
  }
}
