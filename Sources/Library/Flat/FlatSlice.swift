/// A look-alike of `ArraySlice`, which keeps the indices of its array. It cannot be part of a state.
@frozen
public struct FlatSlice<Element>: RandomAccessCollection, MutableCollection, FlatSequence, ~BitwiseCopyable {
  public typealias Index = Int
  public typealias Indices = Range<Int>
  public typealias SubSequence = Self

  @usableFromInline var base: FlatArray<Element>
  @usableFromInline var storedBounds: Range<Int>
  /// Whether the slice comes from `+`. Swift may choose an overload that returns an array there, which starts at 0.
  @usableFromInline var mayStandForArray: Bool = false

  @inlinable @inline(__always)
  init(base: FlatArray<Element>, bounds: Range<Int>) {
    self.base = base
    storedBounds = bounds
  }

  @inlinable @inline(__always)
  var bounds: Range<Int> {
    if mayStandForArray && storedBounds.lowerBound != 0 { leaveIndexToSwift() }
    return storedBounds
  }

  @inlinable @inline(__always) public var startIndex: Int { bounds.lowerBound }
  @inlinable @inline(__always) public var endIndex: Int { bounds.upperBound }
  @inlinable @inline(__always) public var count: Int { storedBounds.count }
  @inlinable @inline(__always) public var isEmpty: Bool { storedBounds.isEmpty }

  @inlinable public func index(after index: Int) -> Int { index + 1 }
  @inlinable public func index(before index: Int) -> Int { index - 1 }
  @inlinable public func index(_ index: Int, offsetBy distance: Int) -> Int { index + distance }
  @inlinable public func distance(from start: Int, to end: Int) -> Int { end - start }

  @inlinable
  public subscript(index: Int) -> Element {
    @inline(__always) get {
      require(bounds.contains(index), "Index out of bounds")
      return base.base[index]
    }
    set {
      require(bounds.contains(index), "Index out of bounds")
      base[index] = newValue
    }
  }

  @inlinable
  public subscript(range: Range<Int>) -> Self {
    @inline(__always) get {
      require(range.lowerBound >= startIndex, "ArraySlice index is out of range (before startIndex)")
      require(range.upperBound <= endIndex, "ArraySlice index is out of range")
      var part = self
      part.storedBounds = range
      return part
    }
    set { replaceSubrange(range, with: newValue) }
  }

  @inlinable @inline(__always)
  public func makeIterator() -> FlatArray<Element>.Iterator {
    base.iterator(from: base.base + storedBounds.lowerBound, count: count)
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> FlatArray<Element> {
    try kept(where: isIncluded)
  }
}

extension FlatSlice: RangeReplaceableCollection, ExpressibleByArrayLiteral {
  @inlinable
  public init() { self.init(base: FlatArray(), bounds: 0..<0) }

  @inlinable
  public init(arrayLiteral elements: Element...) { self = FlatArray(elements)[...] }

  @inlinable
  public mutating func replaceSubrange<Other: Collection<Element>>(_ range: Range<Int>, with elements: Other) {
    require(range.lowerBound >= startIndex, "ArraySlice replace: subrange start is before the startIndex")
    require(range.upperBound <= endIndex, "ArraySlice replace: subrange extends past the end")
    base.replaceSubrange(range, with: elements)
    storedBounds = startIndex..<endIndex + elements.count - range.count
  }

  @inlinable
  public mutating func append(_ element: Element) {
    let end = storedBounds.upperBound
    if end < base.count { base = base.window(0..<end) }
    base.append(element)
    storedBounds = storedBounds.lowerBound..<end + 1
  }

  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = false) {
    if keepingCapacity { storedBounds = startIndex..<startIndex } else { self = Self() }
  }

  @inlinable
  public static func + <Other: Sequence<Element>>(left: Self, right: Other) -> Self { left.concatenated(with: right) }

  /// Without this overload, the sum of a slice and an array would be ambiguous.
  @inlinable
  public static func + <Other: RangeReplaceableCollection<Element>>(left: Self, right: Other) -> Self {
    left.concatenated(with: right)
  }

  @inlinable
  func concatenated<Other: Sequence<Element>>(with elements: Other) -> Self {
    var sum = self
    for element in elements { sum.append(element) }
    sum.mayStandForArray = true
    return sum
  }
}

// Flat code can still have Swift's own slices, such as those of a literal or of `components(separatedBy:)`.
extension ArraySlice {
  @inlinable
  public static func + (left: Self, right: FlatArray<Element>) -> FlatSlice<Element> {
    if left.startIndex != 0 { leaveIndexToSwift() }
    return FlatArray(left)[...].concatenated(with: right)
  }
}

extension FlatSlice: Equatable where Element: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.count == right.count && left.elementsEqual(right) }
}

extension FlatSlice: Hashable where Element: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) {
    hasher.combine(count)
    for element in self { hasher.combine(element) }
  }
}

extension FlatSlice: Sendable where Element: Sendable {}

extension FlatSlice: CustomStringConvertible, CustomDebugStringConvertible {
  public var description: String { ArraySlice(self).description }
  public var debugDescription: String { ArraySlice(self).debugDescription }
}
