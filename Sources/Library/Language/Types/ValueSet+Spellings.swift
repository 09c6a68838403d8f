// The operations of Swift's `Set`. They are disfavoured overloads, so that a specification's own extension with the
// same name keeps its meaning.

extension ValueSet {
  /// Creates a set from a sequence. Exceeding the capacity is an evaluation error.
  @inlinable @_disfavoredOverload
  public init(_ sequence: some Sequence<Element>) {
    self.init()
    for element in sequence { insert(element) }
  }

  /// The element that a loop visits first. Like `first(where:)`, it can depend on the order of identities, which
  /// breaks symmetry. To try every element, declare the action with `each:`.
  @inlinable  // If this were disfavoured, `first` would mean the method `first(where:)`.
  public var first: Element? { elements.first }

  /// Removes and returns ``first``. It is an evaluation error if the set is empty.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeFirst() -> Element {
    elements.removeFirst(empty: "cannot remove the first element of an empty set")
  }

  /// Removes and returns ``first``, or returns nil if the set is empty.
  @inlinable @_disfavoredOverload
  public mutating func popFirst() -> Element? { isEmpty ? nil : .some(removeFirst()) }

  @inlinable @_disfavoredOverload
  public mutating func removeAll() { elements.truncate(to: 0) }

  /// Removes the elements that satisfy a predicate.
  @inlinable @_disfavoredOverload
  public mutating func removeAll(where isRemoved: (Element) -> Bool) { elements.removeAll(where: isRemoved) }

  /// The elements that satisfy a predicate. Unless the context needs a set, `filter` returns an array instead.
  @inlinable @_disfavoredOverload
  public func filter(_ isIncluded: (Element) -> Bool) -> Self {
    var result = self
    result.removeAll { !isIncluded($0) }
    return result
  }

  // MARK: Set algebra

  /// The elements of both sets. It is an evaluation error if they exceed the capacity.
  @inlinable @_disfavoredOverload
  public func union(_ other: Self) -> Self {
    var result = self
    result.formUnion(other)
    return result
  }

  @inlinable @_disfavoredOverload
  public func intersection(_ other: Self) -> Self { filter { other.contains($0) } }

  @inlinable @_disfavoredOverload
  public func subtracting(_ other: Self) -> Self { filter { !other.contains($0) } }

  @inlinable @_disfavoredOverload
  public mutating func formUnion(_ other: Self) {
    for element in other { insert(element) }
  }

  @inlinable @_disfavoredOverload
  public mutating func formIntersection(_ other: Self) { self = intersection(other) }

  @inlinable @_disfavoredOverload
  public mutating func subtract(_ other: Self) { self = subtracting(other) }

  @inlinable @_disfavoredOverload
  public func isSubset(of other: Self) -> Bool {
    for element in self where !other.contains(element) { return false }
    return true
  }

  @inlinable @_disfavoredOverload
  public func isSuperset(of other: Self) -> Bool { other.isSubset(of: self) }

  @inlinable @_disfavoredOverload
  public func isDisjoint(with other: Self) -> Bool {
    for element in self where other.contains(element) { return false }
    return true
  }

  @inlinable @_disfavoredOverload
  public func symmetricDifference(_ other: Self) -> Self { subtracting(other).union(other.subtracting(self)) }

  @inlinable @_disfavoredOverload
  public mutating func formSymmetricDifference(_ other: Self) { self = symmetricDifference(other) }

  @inlinable @_disfavoredOverload
  public func isStrictSubset(of other: Self) -> Bool { isSubset(of: other) && self != other }

  @inlinable @_disfavoredOverload
  public func isStrictSuperset(of other: Self) -> Bool { other.isStrictSubset(of: self) }
}

extension ValueSet {
  /// Creates a set from a literal such as `[]` or `[a, b]`.
  @inlinable @_disfavoredOverload
  public init(arrayLiteral elements: Element...) { self.init(elements) }
}

extension ValueSet: ExpressibleByArrayLiteral {}

extension ValueSet: Hashable where Element: Hashable {
  @inlinable @_disfavoredOverload
  public func hash(into hasher: inout Hasher) { elements.hash(into: &hasher) }
}
