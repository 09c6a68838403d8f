/// A look-alike of `ArraySlice`, which keeps the indices of its array. It cannot be part of a state.
@frozen
public struct FlatSlice<Element>: RandomAccessCollection, MutableCollection, FlatSequence, ~BitwiseCopyable {
  public typealias Index = Int
  public typealias Indices = Range<Int>
  public typealias SubSequence = Self

  @usableFromInline var base: FlatArray<Element>
  @usableFromInline var bounds: Range<Int>

  @inlinable @inline(__always)
  init(base: FlatArray<Element>, bounds: Range<Int>) {
    self.base = base
    self.bounds = bounds
  }

  @inlinable @inline(__always) public var startIndex: Int { bounds.lowerBound }
  @inlinable @inline(__always) public var endIndex: Int { bounds.upperBound }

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
      return Self(base: base, bounds: range)
    }
    set { replaceSubrange(range, with: newValue) }
  }

  @inlinable @inline(__always)
  public func makeIterator() -> FlatArray<Element>.Iterator {
    FlatArray.Iterator(from: base.base + startIndex, count: bounds.count)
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
  public mutating func replaceSubrange(_ range: Range<Int>, with elements: some Collection<Element>) {
    require(range.lowerBound >= startIndex, "ArraySlice replace: subrange start is before the startIndex")
    require(range.upperBound <= endIndex, "ArraySlice replace: subrange extends past the end")
    base.replaceSubrange(range, with: elements)
    bounds = startIndex..<endIndex + elements.count - range.count
  }

  @inlinable
  public mutating func append(_ element: Element) {
    if endIndex < base.count { base = base.window(0..<endIndex) }
    base.append(element)
    bounds = startIndex..<endIndex + 1
  }

  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = false) {
    if keepingCapacity { bounds = startIndex..<startIndex } else { self = Self() }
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
