import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage
import DistCheckSystem

/// A look-alike of `Array` that is a trivially copyable handle to contents. A change makes new contents in the
/// thread's arena.
@frozen
public struct FlatArray<Element>: RandomAccessCollection, MutableCollection, FlatSequence, ~BitwiseCopyable {
  public typealias Index = Int
  public typealias Indices = Range<Int>
  public typealias SubSequence = FlatSlice<Element>

  @usableFromInline var stored: ArrayHandle

  @inlinable @inline(__always)
  init(_ handle: Handle) { stored = Stored(handle) }

  @inlinable @inline(__always) var handle: Handle { stored.handle }

  @inlinable @inline(__always) public var startIndex: Int { 0 }
  @inlinable @inline(__always) public var endIndex: Int { count }
  @inlinable @inline(__always) public var count: Int { _assumeNonNegative(contents.pointee.count) }
  @inlinable @inline(__always) public var isEmpty: Bool { count == 0 }

  // As in an array, these are not checked, and an index is checked when it is used.
  @inlinable public func index(after index: Int) -> Int { index + 1 }
  @inlinable public func index(before index: Int) -> Int { index - 1 }
  @inlinable public func index(_ index: Int, offsetBy distance: Int) -> Int { index + distance }
  @inlinable public func distance(from start: Int, to end: Int) -> Int { end - start }
  @inlinable public func formIndex(after index: inout Int) { index += 1 }
  @inlinable public func formIndex(before index: inout Int) { index -= 1 }

  @inlinable @inline(__always)
  func check(_ index: Int) { require(UInt(bitPattern: index) < UInt(bitPattern: count), "Index out of range") }

  @inlinable
  public subscript(index: Int) -> Element {
    @inline(__always) get {
      check(index)
      return base[index]
    }
    set {
      check(index)
      self = replacing(at: index, with: newValue)
    }
  }

  @inlinable
  public subscript(bounds: Range<Int>) -> FlatSlice<Element> {
    @inline(__always) get {
      require(bounds.lowerBound >= 0, "Negative Array index is out of range")
      require(bounds.upperBound <= count, "Array index is out of range")
      return FlatSlice(base: self, bounds: bounds)
    }
    set {
      _ = self[bounds]
      replaceSubrange(bounds, with: newValue)
    }
  }

  @frozen
  public struct Iterator: IteratorProtocol {
    @usableFromInline var position: UnsafeMutablePointer<Element>
    @usableFromInline let end: UnsafeMutablePointer<Element>

    @inlinable @inline(__always)
    init(from position: UnsafeMutablePointer<Element>, count: Int) {
      self.position = position
      end = position + count
    }

    @inlinable @inline(__always)
    public mutating func next() -> Element? {
      if position == end { return nil }
      defer { position += 1 }
      return position.pointee
    }
  }

  @inlinable @inline(__always)
  public func makeIterator() -> Iterator { _iterator(isQuiet: false) }

  @inlinable @inline(__always)
  public func _iterator(isQuiet: Bool) -> Iterator { iterator(from: isQuiet ? storedBase : base, count: count) }

  @inlinable @inline(__always)
  func iterator(from start: UnsafeMutablePointer<Element>, count: Int) -> Iterator {
    ce_pin(contents, start, start + count)
    return Iterator(from: start, count: count)
  }

  @inlinable @inline(__always)
  public var _hasNoOrder: Bool {
    _slowPath(contents.pointee.flags & UInt8(CE_HAS_NO_ORDER) != 0) && ce_trusts_closures()
  }

  @inlinable @inline(__always)
  public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> { derived.withoutOrder() }

  @inlinable
  public func withContiguousStorageIfAvailable<Result>(_ body: (UnsafeBufferPointer<Element>) throws -> Result) rethrows
    -> Result?
  {
    try body(UnsafeBufferPointer(start: makeIterator().position, count: count))
  }

  /// The standard library sorts and partitions through this, so the elements are copied only once.
  @inlinable
  public mutating func withContiguousMutableStorageIfAvailable<Result>(
    _ body: (inout UnsafeMutableBufferPointer<Element>) throws -> Result
  ) rethrows -> Result? {
    self = replacing(0..<0, count: 0) { _ in }
    var elements = UnsafeMutableBufferPointer(start: base, count: count)
    return try body(&elements)
  }

  @inlinable
  public mutating func reverse() { _ = withContiguousMutableStorageIfAvailable { $0.reverse() } }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self { try kept(where: isIncluded) }
}

extension FlatArray: RangeReplaceableCollection {
  @inlinable @inline(__always)
  public init() { self.init(Handle(ce_empty_flat())) }

  @inlinable @inline(__always)
  public init<Elements: Sequence<Element>>(_ elements: Elements) {
    if Elements.self == Self.self {
      self = unsafeBitCast(elements, to: Self.self)
      return
    }
    self.init(expecting: elements.underestimatedCount, from: elements.makeIterator()) { $0 }
  }

  @inlinable @inline(__always)
  public init<Elements: FlatSequence<Element>>(_ elements: Elements) {
    self = Elements.self == Self.self ? unsafeBitCast(elements, to: Self.self) : elements.collected { $0 }
  }

  /// Collects the results that are not nil. More than the expected number are appended one by one.
  @inlinable @inline(__always)
  init<Source: IteratorProtocol>(
    expecting room: Int, from source: Source, _ transform: (Source.Element) throws -> Element?
  )
    rethrows
  {
    var iterator = source
    var extra: Element?
    try self.init(room: room) { elements, count in
      while let next = iterator.next() {
        guard let element = try transform(next) else { continue }
        guard count < room else { return extra = element }
        (elements + count).initialize(to: element)
        count &+= 1
      }
    }
    guard let extra else { return }
    append(extra)
    while let next = iterator.next() { if let element = try transform(next) { append(element) } }
  }

  @inlinable
  public init(repeating element: Element, count: Int) {
    require(count >= 0, "Can't construct Array with count < 0")
    self.init(room: count) { elements, written in
      elements.initialize(repeating: element, count: count)
      written = count
    }
  }

  @inlinable
  public mutating func replaceSubrange<Other: Collection<Element>>(_ range: Range<Int>, with elements: Other) {
    require(range.lowerBound >= 0, "Array replace: subrange start is negative")
    require(range.upperBound <= count, "Array replace: subrange extends past the end")
    // Like Swift's own array, a large one does not move the elements that stay where they are.
    if isLarge && (elements.count == range.count || range.upperBound == count) {
      let elements = Self(elements)
      if elements.count < range.count { self = removing(range.lowerBound + elements.count..<count) }
      for (index, element) in zip(range.lowerBound..., elements) {
        self = index < count ? replacing(at: index, with: element) : appending(element)
      }
      return
    }
    self =
      elements.isEmpty
      ? removing(range)
      : replacing(range, count: elements.count) { start in
        for (offset, element) in elements.enumerated() { (start + offset).initialize(to: element) }
      }
  }

  @inlinable
  public mutating func append(_ element: Element) { self = appending(element) }

  @inlinable
  public mutating func append<Other: Sequence<Element>>(contentsOf elements: Other) {
    for element in elements { append(element) }
  }

  @inlinable
  public mutating func insert(_ element: Element, at index: Int) {
    require(index >= 0, "Negative Array index is out of range")
    require(index <= count, "Array index is out of range")
    self = inserting(element, at: index)
  }

  @inlinable @discardableResult
  public mutating func remove(at index: Int) -> Element {
    let removed = self[index]
    self = removing(index..<index &+ 1)
    return removed
  }

  @inlinable
  public mutating func removeAll(where isRemoved: (Element) throws -> Bool) rethrows {
    self = try filter { try !isRemoved($0) }
  }

  @inlinable
  public mutating func removeAll(keepingCapacity: Bool = false) { self = Self() }
}

extension FlatArray: ExpressibleByArrayLiteral {
  @inlinable @inline(__always)
  public init(arrayLiteral elements: Element...) { self = elements.isEmpty ? Self() : Self(elements) }
}

extension FlatArray: Equatable where Element: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.handle.bits == right.handle.bits || left.count == right.count && left.elementsEqual(right)
  }
}

extension FlatArray: Hashable where Element: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) { self[...].hash(into: &hasher) }
}

extension FlatArray: Sendable where Element: Sendable {}

extension FlatArray: CustomStringConvertible, CustomDebugStringConvertible {
  public var description: String { Array(self).description }
  public var debugDescription: String { description }
}

extension FlatArray: FlatStorage {
  package static var form: PooledType.Form { .sequence }
  package static var elementType: Any.Type { Element.self }
  package static var sizeOfSmallKey: Int? { nil }
}
