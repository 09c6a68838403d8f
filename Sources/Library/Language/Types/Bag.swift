import DistCheckKernel

/// A bounded multiset: an element can be in it several times.
///
/// Takes the memory of `capacity` elements plus two bytes. Elements are sorted by their bytes, so equal bags have equal
/// bytes. Two elements are the same if all their fields are equal. Operations are O(capacity). Exceeding the capacity
/// is an evaluation error.
@frozen
public struct Bag<let capacity: Int, Element: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var elements = Elements<capacity, Element>()

  @inlinable
  public init() {}

  /// The number of elements, including duplicates.
  @inlinable
  public var count: Int { elements.count }

  @inlinable
  public var isEmpty: Bool { elements.count == 0 }

  /// Whether the bag has reached its capacity.
  @inlinable
  public var isFull: Bool { elements.count == capacity }

  /// The maximum number of elements.
  @inlinable
  public var capacity: Int { Self.capacity }

  @inlinable
  public func contains(_ element: Element) -> Bool { elements.has(UnusedBytes.cleared(element)) }

  /// The number of copies of an element in the bag.
  @inlinable
  public func multiplicity(of element: Element) -> Int {
    let (first, isPresent) = elements.position(of: UnusedBytes.cleared(element))
    if !isPresent { return 0 }
    var last = first
    while last < count, elements.areSame(first, last) { last &+= 1 }
    return last - first
  }

  /// Adds one copy of an element. It is an evaluation error if the bag is full.
  @inlinable
  public mutating func insert(_ element: Element) {
    elements.add(UnusedBytes.cleared(element), isSet: false, full: .bag)
  }

  /// Removes one copy of an element. It is an evaluation error if the bag has none.
  @inlinable
  public mutating func remove(_ element: Element) {
    let position = elements.position(of: UnusedBytes.cleared(element))
    if !position.isPresent { specificationFailure("cannot remove an element that is not in the bag") }
    elements.remove(at: position.index)
  }
}

extension Bag: Sequence {
  @inlinable
  public func makeIterator() -> ElementIterator<capacity, Element> { ElementIterator(elements) }
}

extension Bag: Choosable {
  @inlinable
  public var choiceCount: Int { count }
  /// Offers each distinct element once, however many copies the bag has.
  @inlinable
  public func choice(at index: Int) -> Element? {
    index > 0 && elements.areSame(index &- 1, index) ? nil : elements[index]
  }
}

extension Bag: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.elements.hasSameElements(as: right.elements)
  }
}

extension Bag: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Elements<capacity, Element>.layout(isOrdered: false)
  }
}
