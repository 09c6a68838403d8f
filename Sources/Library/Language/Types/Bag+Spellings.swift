// Some operations of Swift's `Set`. They are disfavoured overloads, so that a specification's own extension with the
// same name keeps its meaning.

extension Bag {
  /// Creates a bag from a sequence. Exceeding the capacity is an evaluation error.
  @inlinable @_disfavoredOverload
  public init(_ sequence: some Sequence<Element>) {
    self.init()
    for element in sequence { insert(element) }
  }

  /// The element that a loop visits first. Like `first(where:)`, it can depend on the order of identities, which
  /// breaks symmetry. To try every element, declare the action with `each:`.
  @inlinable  // If this were disfavoured, `first` would mean the method `first(where:)`.
  public var first: Element? { elements.first }

  /// Removes and returns ``first``. It is an evaluation error if the bag is empty.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeFirst() -> Element {
    elements.removeFirst(empty: "cannot remove the first element of an empty bag")
  }

  /// Removes and returns ``first``, or returns nil if the bag is empty.
  @inlinable @_disfavoredOverload
  public mutating func popFirst() -> Element? { isEmpty ? nil : .some(removeFirst()) }

  @inlinable @_disfavoredOverload
  public mutating func removeAll() { elements.truncate(to: 0) }

  /// Removes the elements that satisfy a predicate.
  @inlinable @_disfavoredOverload
  public mutating func removeAll(where isRemoved: (Element) -> Bool) { elements.removeAll(where: isRemoved) }

  /// The elements that satisfy a predicate. Unless the context needs a bag, `filter` returns an array instead.
  @inlinable @_disfavoredOverload
  public func filter(_ isIncluded: (Element) -> Bool) -> Self {
    var result = self
    result.removeAll { !isIncluded($0) }
    return result
  }
}

extension Bag {
  /// Creates a bag from a literal such as `[]` or `[a, b]`.
  @inlinable @_disfavoredOverload
  public init(arrayLiteral elements: Element...) { self.init(elements) }
}

extension Bag: ExpressibleByArrayLiteral {}

extension Bag: Hashable where Element: Hashable {
  @inlinable @_disfavoredOverload
  public func hash(into hasher: inout Hasher) { elements.hash(into: &hasher) }
}
