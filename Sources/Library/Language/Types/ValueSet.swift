import DistCheckKernel

/// A bounded set of values of any type, finite or not. For sets of identities and other small finite types, use
/// ``Subset``, which is smaller and faster.
///
/// Takes the memory of `capacity` elements plus two bytes. Elements are sorted by their bytes, so equal sets have equal
/// bytes. Two elements are the same if all their fields are equal. Operations are O(capacity). Exceeding the capacity
/// is an evaluation error.
@frozen
public struct ValueSet<let capacity: Int, Element: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var elements = Elements<capacity, Element>()

  @inlinable
  public init() {}

  @inlinable
  public var count: Int { elements.count }

  @inlinable
  public var isEmpty: Bool { elements.count == 0 }

  /// Whether the set has reached its capacity.
  @inlinable
  public var isFull: Bool { elements.count == capacity }

  /// The maximum number of elements.
  @inlinable
  public var capacity: Int { Self.capacity }

  @inlinable
  public func contains(_ element: Element) -> Bool { elements.has(UnusedBytes.cleared(element)) }

  @inlinable
  public func contains(where predicate: (Element) -> Bool) -> Bool { elements.contains(where: predicate) }

  @inlinable
  public func allSatisfy(_ predicate: (Element) -> Bool) -> Bool { !contains { !predicate($0) } }

  /// Adds an element, unless the set already contains it.
  @inlinable
  public mutating func insert(_ element: Element) {
    elements.add(UnusedBytes.cleared(element), isSet: true, full: .set)
  }

  /// Removes an element, if the set contains it.
  @inlinable
  public mutating func remove(_ element: Element) {
    let position = elements.position(of: UnusedBytes.cleared(element))
    if position.isPresent { elements.remove(at: position.index) }
  }
}

extension ValueSet: Sequence {
  @inlinable
  public func makeIterator() -> ElementIterator<capacity, Element> { ElementIterator(elements) }
}

extension ValueSet: Choosable {
  @inlinable
  public var choiceCount: Int { count }
  @inlinable
  public func choice(at index: Int) -> Element? { elements[index] }
}

extension ValueSet: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.elements.hasSameElements(as: right.elements)
  }
}

extension ValueSet: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Elements<capacity, Element>.layout(isOrdered: false, isSet: { _ in true })
  }
}
