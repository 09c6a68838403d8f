import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage

/// A look-alike of `Set`. It is a mask while all its elements are small, and otherwise a list without repetitions.
@frozen
public struct FlatSet<Element: Hashable>: Collection, FlatSequence, ~BitwiseCopyable {
  @usableFromInline var stored: TableHandle

  @inlinable @inline(__always) var handle: Handle { stored.handle }

  @inlinable @inline(__always)
  init(mask: UInt64) { stored = Stored(Handle(mask: mask)) }

  @inlinable @inline(__always)
  init(distinct elements: FlatArray<Element>) { stored = Stored(elements.handle) }

  @inlinable @inline(__always)
  public init() { stored = Stored(Small<Element>.isPossible ? Handle(mask: 0) : FlatArray<Element>().handle) }

  @inlinable
  public init(minimumCapacity: Int) { self.init() }

  @inlinable @inline(__always)
  public init<Elements: Sequence<Element>>(_ elements: Elements) {
    if Elements.self == Self.self {
      self = unsafeBitCast(elements, to: Self.self)
    } else {
      self.init()
      for element in elements { insert(element) }
    }
  }

  @inlinable @inline(__always)
  var isMask: Bool { Small<Element>.isPossible && _fastPath(handle.isMask) }

  /// The set must not be a mask.
  @inlinable @inline(__always)
  var list: FlatArray<Element> { FlatArray(handle) }

  // MARK: Reading

  @inlinable @inline(__always) public var count: Int { isMask ? handle.mask.nonzeroBitCount : list.count }
  @inlinable @inline(__always) public var isEmpty: Bool { isMask ? handle.mask == 0 : list.isEmpty }

  @inlinable public var startIndex: FlatIndex { FlatIndex(isMask ? handle.mask.trailingZeroBitCount : 0, in: handle) }
  @inlinable public var endIndex: FlatIndex { FlatIndex(isMask ? UInt64.bitWidth : list.count, in: handle) }

  @inlinable
  func offset(of index: FlatIndex) -> Int {
    require(index < endIndex, "Attempting to access Set elements using an invalid index")
    return index.offset(in: handle)
  }

  @inlinable
  public func index(after index: FlatIndex) -> FlatIndex {
    let offset = offset(of: index)
    return FlatIndex(isMask ? (handle.mask & ~1 &<< UInt64(offset)).trailingZeroBitCount : offset + 1, in: handle)
  }

  @inlinable
  public subscript(index: FlatIndex) -> Element {
    isMask ? Small.key(at: offset(of: index)) : list[offset(of: index)]
  }

  @frozen
  public struct Iterator: IteratorProtocol {
    @usableFromInline var mask: UInt64
    @usableFromInline var listed: FlatArray<Element>.Iterator

    @inlinable @inline(__always)
    init(_ set: FlatSet) {
      mask = set.isMask ? set.handle.mask : 0
      listed = set.isMask ? FlatArray.Iterator(from: FlatArray().base, count: 0) : set.list.makeIterator()
    }

    @inlinable @inline(__always)
    public mutating func next() -> Element? {
      guard Small<Element>.isPossible, mask != 0 else { return listed.next() }
      defer { mask &= mask &- 1 }
      return Small<Element>.key(at: mask.trailingZeroBitCount)
    }
  }

  @inlinable @inline(__always)
  public func makeIterator() -> Iterator { Iterator(self) }

  @inlinable
  func position(of element: Element) -> Int? { list.position(of: element) { $0.pointee } }

  @inlinable @inline(__always)
  public func contains(_ element: Element) -> Bool {
    isMask ? handle.mask & Small.bit(of: element) != 0 : position(of: element) != nil
  }

  @inlinable
  public func firstIndex(of element: Element) -> FlatIndex? { ownIndex(of: element).map(forUser) }

  @inlinable
  public func firstIndex(where predicate: (Element) throws -> Bool) rethrows -> FlatIndex? {
    try indices.first { try predicate(self[$0]) }.map(forUser)
  }

  /// Equal masks have the same handle, so a mask cannot tell whether an index is stale. It refuses the ones that it has
  /// handed out, and the search starts again with Swift's own collections.
  @inlinable
  func forUser(_ index: FlatIndex) -> FlatIndex {
    isMask ? FlatIndex(index.offset, in: FlatArray<Element>().handle) : index
  }

  @inlinable
  func ownIndex(of element: Element) -> FlatIndex? {
    guard isMask else { return position(of: element).map { FlatIndex($0, in: handle) } }
    return contains(element) ? FlatIndex(Small.bit(of: element).trailingZeroBitCount, in: handle) : nil
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self {
    guard isMask else { return Self(distinct: try list.filter(isIncluded)) }
    var mask: UInt64 = 0
    for element in self where try isIncluded(element) { mask |= Small.bit(of: element) }
    return Self(mask: mask)
  }

  // MARK: Changing

  @inlinable @inline(__always) @discardableResult
  public mutating func insert(_ element: Element) -> (inserted: Bool, memberAfterInsert: Element) {
    let bit = Small.bit(of: element)
    guard isMask, bit != 0 else { return insertIntoList(element) }
    defer { self = Self(mask: handle.mask | bit) }
    return (handle.mask & bit == 0, element)
  }

  @inlinable
  mutating func insertIntoList(_ element: Element) -> (inserted: Bool, memberAfterInsert: Element) {
    if isMask { self = Self(distinct: FlatArray(self)) }
    if let position = position(of: element) { return (false, list[position]) }
    self = Self(distinct: list.appending(element, key: element))
    return (true, element)
  }

  @inlinable @discardableResult
  public mutating func update(with element: Element) -> Element? {
    let old = remove(element)
    insert(element)
    return old
  }

  @inlinable @discardableResult
  public mutating func remove(_ element: Element) -> Element? { ownIndex(of: element).map { remove(at: $0) } }

  @inlinable @discardableResult
  public mutating func remove(at index: FlatIndex) -> Element {
    let removed = self[index]
    let offset = index.offset
    self = isMask ? Self(mask: handle.mask ^ 1 &<< UInt64(offset)) : Self(distinct: list.removing(offset..<offset + 1))
    return removed
  }

  @inlinable @discardableResult
  public mutating func removeFirst() -> Element {
    require(!isEmpty, "Can't removeFirst from an empty Set")
    return remove(at: startIndex)
  }

  @inlinable public mutating func popFirst() -> Element? { isEmpty ? nil : removeFirst() }
  @inlinable public mutating func removeAll(keepingCapacity: Bool = false) { self = Self() }
  @inlinable public mutating func reserveCapacity(_ minimumCapacity: Int) {}
}

extension FlatSet: ExpressibleByArrayLiteral {
  @inlinable @inline(__always)
  public init(arrayLiteral elements: Element...) { self.init(elements) }
}

extension FlatSet: Hashable {
  @inlinable @inline(__always)
  public static func == (left: Self, right: Self) -> Bool {
    left.handle.bits == right.handle.bits || !(left.isMask && right.isMask) && left.hasSameElements(as: right)
  }

  @inlinable
  func hasSameElements(as other: Self) -> Bool { count == other.count && allSatisfy(other.contains) }

  @inlinable
  public func hash(into hasher: inout Hasher) { hasher.combine(reduce(0) { $0 ^ $1.hashValue }) }
}

extension FlatSet: Sendable where Element: Sendable {}

extension FlatSet: CustomStringConvertible, CustomDebugStringConvertible {
  public var description: String { Array(self).description }
  public var debugDescription: String { "Set(\(description))" }
}

extension FlatSet: FlatStorage {
  package static var form: PooledType.Form { .set }
  package static var elementType: Any.Type { Element.self }
  package static var sizeOfSmallKey: Int? { Small<Element>.size }
}
