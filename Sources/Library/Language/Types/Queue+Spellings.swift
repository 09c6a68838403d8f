import DistCheckKernel

// The operations of Swift's `Array`. They are disfavoured overloads, so that a specification's own extension with the
// same name keeps its meaning.

extension Queue {
  /// Creates a queue from a sequence. Exceeding the capacity is an evaluation error.
  @inlinable @_disfavoredOverload
  public init(_ sequence: some Sequence<Element>) {
    self.init()
    for element in sequence { append(element) }
  }

  /// The same as ``front``.
  @inlinable  // If this were disfavoured, `first` would mean the method `first(where:)`.
  public var first: Element? { front }

  /// Removes and returns ``first``. It is an evaluation error if the queue is empty.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeFirst() -> Element {
    elements.removeFirst(empty: "cannot remove the first element of an empty queue")
  }

  /// Removes and returns ``first``, or returns nil if the queue is empty.
  @inlinable @_disfavoredOverload
  public mutating func popFirst() -> Element? { isEmpty ? nil : .some(removeFirst()) }

  /// The same as ``back``.
  @inlinable @_disfavoredOverload
  public var last: Element? { back }

  /// Removes and returns the last element. It is an evaluation error if the queue is empty.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeLast() -> Element {
    elements.removeLast(empty: "cannot remove the last element of an empty queue")
  }

  /// Removes and returns the last element, or returns nil if the queue is empty.
  @inlinable @_disfavoredOverload
  public mutating func popLast() -> Element? { isEmpty ? nil : .some(removeLast()) }

  /// Removes a number of elements from the start. It is an evaluation error if there are fewer.
  @inlinable @_disfavoredOverload
  public mutating func removeFirst(_ number: Int) {
    elements.removeFirst(number, tooFew: "cannot remove % elements from a queue of length %")
  }

  /// Removes a number of elements from the end. It is an evaluation error if there are fewer.
  @inlinable @_disfavoredOverload
  public mutating func removeLast(_ number: Int) {
    elements.removeLast(number, tooFew: "cannot remove % elements from a queue of length %")
  }

  @inlinable @_disfavoredOverload
  public mutating func append(contentsOf sequence: some Sequence<Element>) {
    for element in sequence { append(element) }
  }

  /// The same as ``enqueue(_:)``.
  @inlinable @_disfavoredOverload
  public mutating func append(_ element: Element) { enqueue(element) }

  /// Inserts an element at a position from 0, which is the front, to `count`.
  @inlinable @_disfavoredOverload
  public mutating func insert(_ element: Element, at position: Int) {
    if position < 0 || position > count {
      specificationFailure("cannot insert at position % of a queue of length %", position, count)
    }
    elements.insert(UnusedBytes.cleared(element), at: position, full: .queue)
  }

  /// Removes the elements that satisfy a predicate.
  @inlinable @_disfavoredOverload
  public mutating func removeAll(where isRemoved: (Element) -> Bool) { elements.removeAll(where: isRemoved) }

  /// The elements that satisfy a predicate. Unless the context needs a queue, `filter` returns an array instead.
  @inlinable @_disfavoredOverload
  public func filter(_ isIncluded: (Element) -> Bool) -> Self {
    var result = self
    result.removeAll { !isIncluded($0) }
    return result
  }
}

extension Queue {
  /// Creates a queue from a literal such as `[]` or `[a, b]`.
  @inlinable @_disfavoredOverload
  public init(arrayLiteral elements: Element...) { self.init(elements) }
}

extension Queue: ExpressibleByArrayLiteral {}

extension Queue: Hashable where Element: Hashable {
  @inlinable @_disfavoredOverload
  public func hash(into hasher: inout Hasher) { elements.hash(into: &hasher) }
}
