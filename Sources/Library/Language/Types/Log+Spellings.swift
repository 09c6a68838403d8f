// The operations of Swift's `Array`. They are disfavoured overloads, so that a specification's own extension with the
// same name keeps its meaning.

extension Log {
  /// Creates a log from a sequence. Exceeding the capacity is an evaluation error.
  @inlinable @_disfavoredOverload
  public init(_ sequence: some Sequence<Entry>) {
    self.init()
    for entry in sequence { append(entry) }
  }

  /// The entry at index 1.
  @inlinable  // If this were disfavoured, `first` would mean the method `first(where:)`.
  public var first: Entry? { elements.first }

  /// Removes and returns ``first``. It is an evaluation error if the log is empty.
  /// The remaining entries are numbered from 1 again.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeFirst() -> Entry {
    elements.removeFirst(empty: "cannot remove the first entry of an empty log")
  }

  /// Removes and returns ``first``, or returns nil if the log is empty.
  @inlinable @_disfavoredOverload
  public mutating func popFirst() -> Entry? { isEmpty ? nil : .some(removeFirst()) }

  /// Removes and returns the last entry. It is an evaluation error if the log is empty.
  @inlinable @_disfavoredOverload @discardableResult
  public mutating func removeLast() -> Entry {
    elements.removeLast(empty: "cannot remove the last entry of an empty log")
  }

  /// Removes and returns the last entry, or returns nil if the log is empty.
  @inlinable @_disfavoredOverload
  public mutating func popLast() -> Entry? { isEmpty ? nil : .some(removeLast()) }

  /// Removes a number of entries from the start. It is an evaluation error if there are fewer.
  @inlinable @_disfavoredOverload
  public mutating func removeFirst(_ number: Int) {
    elements.removeFirst(number, tooFew: "cannot remove % entries from a log of length %")
  }

  /// Removes a number of entries from the end. It is an evaluation error if there are fewer.
  @inlinable @_disfavoredOverload
  public mutating func removeLast(_ number: Int) {
    elements.removeLast(number, tooFew: "cannot remove % entries from a log of length %")
  }

  @inlinable @_disfavoredOverload
  public mutating func append(contentsOf sequence: some Sequence<Entry>) {
    for entry in sequence { append(entry) }
  }

  @inlinable @_disfavoredOverload
  public mutating func removeAll() { elements.truncate(to: 0) }

  /// Removes the entries that satisfy a predicate.
  @inlinable @_disfavoredOverload
  public mutating func removeAll(where isRemoved: (Entry) -> Bool) { elements.removeAll(where: isRemoved) }

  /// The entries that satisfy a predicate. Unless the context needs a log, `filter` returns an array instead.
  @inlinable @_disfavoredOverload
  public func filter(_ isIncluded: (Entry) -> Bool) -> Self {
    var result = self
    result.removeAll { !isIncluded($0) }
    return result
  }
}

extension Log {
  /// Creates a log from a literal such as `[]` or `[a, b]`.
  @inlinable @_disfavoredOverload
  public init(arrayLiteral entries: Entry...) { self.init(entries) }
}

extension Log: ExpressibleByArrayLiteral {}

extension Log: Hashable where Entry: Hashable {
  @inlinable @_disfavoredOverload
  public func hash(into hasher: inout Hasher) { elements.hash(into: &hasher) }
}
