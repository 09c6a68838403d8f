import DistCheckKernel

/// A bounded first-in, first-out queue.
///
/// A queue takes the memory of `capacity` elements. Enqueueing on a full queue and dequeuing from an empty one are
/// evaluation errors. Dequeuing moves the remaining elements, and takes O(capacity) time.
@frozen
public struct Queue<let capacity: Int, Element: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var elements = Elements<capacity, Element>()

  @inlinable
  public init() {}

  @inlinable
  public var count: Int { elements.count }

  @inlinable
  public var isEmpty: Bool { elements.count == 0 }

  /// Whether the queue has reached its capacity.
  @inlinable
  public var isFull: Bool { elements.count == capacity }

  /// The maximum number of elements.
  @inlinable
  public var capacity: Int { Self.capacity }

  /// The element that is dequeued next.
  @inlinable
  public var front: Element? { elements.first }

  /// The element that was enqueued last.
  @inlinable
  public var back: Element? { elements.last }

  /// The element at a position, 0 being the front.
  @inlinable
  public subscript(position: Int) -> Element {
    if position < 0 || position >= count {
      specificationFailure("a queue of length % has no element at position %", count, position)
    }
    return elements[position]
  }

  /// Adds an element at the back. It is an evaluation error if the queue is full.
  @inlinable
  public mutating func enqueue(_ element: Element) {
    elements.append(UnusedBytes.cleared(element), full: .queue)
  }

  /// Removes and returns the front element. It is an evaluation error if the queue is empty.
  @inlinable @discardableResult
  public mutating func dequeue() -> Element {
    if isEmpty { specificationFailure("cannot dequeue from an empty queue") }
    let element = elements[0]
    elements.remove(at: 0)
    return element
  }

  /// Removes and returns the element at a position, 0 being the front.
  @inlinable @discardableResult
  public mutating func remove(at position: Int) -> Element {
    let element = self[position]
    elements.remove(at: position)
    return element
  }

  @inlinable
  public mutating func removeAll() { elements.truncate(to: 0) }
}

extension Queue: Equatable where Element: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    guard left.count == right.count else { return false }
    for index in 0..<left.count where left.elements[index] != right.elements[index] { return false }
    return true
  }
}

extension Queue: Sequence {
  @inlinable
  public func makeIterator() -> ElementIterator<capacity, Element> { ElementIterator(elements) }
}

extension Queue: Choosable {
  @inlinable
  public var choiceCount: Int { count }
  @inlinable
  public func choice(at index: Int) -> Element? { elements[index] }
}

extension Queue: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Elements<capacity, Element>.layout(isOrdered: true)
  }
}
