import DistCheckLanguage

/// A sequence whose `map`, `filter` and similar methods return a `FlatArray`.
///
/// These methods are more specific than the standard library's, so Swift prefers them. It still finds the others where
/// the context needs its own `Array`.
public protocol FlatSequence<Element>: Sequence {
  /// Whether the elements are in the order of a set or a dictionary, which operations with a closure need not see.
  var _hasNoOrder: Bool { get }
  /// - Parameter isQuiet: Whether to take the stored order, because the result will not depend on it.
  func _iterator(isQuiet: Bool) -> Iterator
  /// Gives this sequence's lack of an order to a new array, which a quiet iterator has filled.
  func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result>
  /// Nil unless this is an `ObservedSet`, which should be asked only about the elements that matter.
  func _filteringLazily(_ isIncluded: (Element) throws -> Bool) -> Self?
}

extension FlatSequence {
  @inlinable @inline(__always) public var _hasNoOrder: Bool { false }
  @inlinable @inline(__always) public func _iterator(isQuiet: Bool) -> Iterator { makeIterator() }

  @inlinable @inline(__always)
  public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> { derived }

  @inlinable @inline(__always)
  public func _filteringLazily(_ isIncluded: (Element) throws -> Bool) -> Self? { nil }

  @inlinable @inline(__always)
  func collected<Result>(_ transform: (Element) throws -> Result?) rethrows -> FlatArray<Result> {
    let hasNoOrder = _hasNoOrder
    let results = try FlatArray(expecting: underestimatedCount, from: _iterator(isQuiet: hasNoOrder), transform)
    return hasNoOrder ? _passingOnOrder(to: results) : results
  }

  @inlinable @inline(__always)
  func kept(where isIncluded: (Element) throws -> Bool) rethrows -> FlatArray<Element> {
    try (_filteringLazily(isIncluded) ?? self).collected { try isIncluded($0) ? .some($0) : nil }
  }

  @inlinable @inline(__always)
  public func map<Result>(_ transform: (Element) throws -> Result) rethrows -> FlatArray<Result> {
    try collected { .some(try transform($0)) }
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> FlatArray<Element> {
    try kept(where: isIncluded)
  }

  @inlinable @inline(__always)
  public func compactMap<Result>(_ transform: (Element) throws -> Result?) rethrows -> FlatArray<Result> {
    try (_filteringLazily { try transform($0) != nil } ?? self).collected(transform)
  }

  @inlinable
  public func flatMap<Part: Sequence>(_ transform: (Element) throws -> Part) rethrows -> FlatArray<Part.Element> {
    var all = FlatArray<Part.Element>()
    for element in self { all.append(contentsOf: try transform(element)) }
    return all
  }

  @inlinable
  public func sorted(by precedes: (Element, Element) throws -> Bool) rethrows -> FlatArray<Element> {
    try sorted(by: precedes, areSame: { _, _ in false })
  }

  @inlinable @inline(__always)
  func sorted(by precedes: (Element, Element) throws -> Bool, areSame: (Element, Element) -> Bool) rethrows
    -> FlatArray<Element>
  {
    if _hasNoOrder {
      var sorted = FlatArray(expecting: underestimatedCount, from: _iterator(isQuiet: true)) { $0 }
      try sorted.sort(by: precedes)
      // Only tied elements keep the order that they had.
      let hasTies = try zip(sorted, sorted.dropFirst()).contains {
        try !areSame($0, $1) && (!precedes($0, $1) || precedes($1, $0))
      }
      if !hasTies { return sorted }
    }
    var sorted = FlatArray(self)
    try sorted.sort(by: precedes)
    return sorted
  }

  @inlinable @_disfavoredOverload
  public func reversed() -> FlatArray<Element> {
    var reversed = FlatArray(self)
    reversed.reverse()
    return reversed
  }

  // Swift has versions of these that return an array if the context asks for one, as in `log = log.suffix(2)`.

  @inlinable @_disfavoredOverload
  public func suffix(_ count: Int) -> FlatArray<Element> {
    require(count >= 0, "Can't take a suffix of negative length from a sequence")
    return FlatArray(FlatArray(self)[...].suffix(count) as FlatSlice)
  }

  @inlinable @_disfavoredOverload
  public func dropLast(_ count: Int = 1) -> FlatArray<Element> {
    require(count >= 0, "Can't drop a negative number of elements from a sequence")
    return FlatArray(FlatArray(self)[...].dropLast(count) as FlatSlice)
  }

  @inlinable @_disfavoredOverload
  public func prefix(while isIncluded: (Element) throws -> Bool) rethrows -> FlatArray<Element> {
    var prefix = FlatArray<Element>()
    for element in self {
      guard try isIncluded(element) else { break }
      prefix.append(element)
    }
    return prefix
  }
}

extension FlatSequence where Element: Comparable {
  @inlinable
  public func sorted() -> FlatArray<Element> { sorted(by: <, areSame: ==) }
}

// The standard library has more specific versions of these methods, which would make a call ambiguous.

extension FlatSequence where Self: Collection {
  @inlinable @inline(__always)
  public func map<Result>(_ transform: (Element) throws -> Result) rethrows -> FlatArray<Result> {
    let hasNoOrder = _hasNoOrder
    var iterator = _iterator(isQuiet: hasNoOrder)
    let results = try FlatArray<Result>(room: count) { results, count in
      while let element = iterator.next() {
        (results + count).initialize(to: try transform(element))
        count &+= 1
      }
    }
    return hasNoOrder ? _passingOnOrder(to: results) : results
  }
}

extension Array: FlatSequence {
  @inlinable
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> FlatArray<Element> {
    try kept(where: isIncluded)
  }
}

// Lazy sequences are missing here, because their own methods have to stay lazy.
extension Range: FlatSequence where Bound: Strideable, Bound.Stride: SignedInteger {}
extension ClosedRange: FlatSequence where Bound: Strideable, Bound.Stride: SignedInteger {}
extension StrideTo: FlatSequence {}
extension StrideThrough: FlatSequence {}
extension EnumeratedSequence: FlatSequence {}
extension Zip2Sequence: FlatSequence {}
extension ReversedCollection: FlatSequence {}
extension FlattenSequence: FlatSequence {}
extension PrefixSequence: FlatSequence {}
extension DropFirstSequence: FlatSequence {}
extension Repeated: FlatSequence {}
extension Slice: FlatSequence where Base: FlatSequence {}

extension AllValues: FlatSequence {}
extension Bag: FlatSequence {}
extension Log: FlatSequence {}
extension Map.EntryView: FlatSequence {}
extension Map.ValueView: FlatSequence {}
extension Network: FlatSequence {}
extension Queue: FlatSequence {}
extension Subset: FlatSequence {}
extension ValueSet: FlatSequence {}
