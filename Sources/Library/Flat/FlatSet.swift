import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage

/// A look-alike of `Set`. It is a mask while all its elements are small, and otherwise a list without repetitions.
///
/// During a search with network sets, it can also be an `ObservedSet`. An operation that knows nothing of that gets its
/// `list`, which is always right, but asks about every element.
@frozen
public struct FlatSet<Element: Hashable>: Collection, FlatSequence, ~BitwiseCopyable {
  @usableFromInline var stored: TableHandle

  @inlinable @inline(__always) var handle: Handle { stored.handle }

  @inlinable @inline(__always)
  init(mask: UInt64) { stored = Stored(Handle(mask: mask)) }

  @inlinable @inline(__always)
  init(distinct elements: FlatArray<Element>) { stored = Stored(elements.handle) }

  @inlinable @inline(__always)
  init(observed: ObservedSet) { stored = Stored(Handle(bits: observed.handle)) }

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
      formUnion(elements)
    }
  }

  @inlinable @inline(__always)
  public init<Elements: FlatTable<Element>>(_ elements: Elements) {
    if Elements.self == Self.self {
      self = unsafeBitCast(elements, to: Self.self)
    } else {
      self.init()
      var iterator = elements._iterator(isQuiet: true)
      while let element = iterator.next() { insert(element) }
    }
  }

  @inlinable @inline(__always)
  var isMask: Bool { Small<Element>.isPossible && _fastPath(handle.isMask) }

  @inlinable @inline(__always)
  var observed: ObservedSet? { Small<Element>.isPossible ? nil : ObservedSet(handle: handle.bits) }

  /// The set must not be a mask.
  @inlinable @inline(__always)
  var list: FlatArray<Element> {
    guard let observed else { return FlatArray(handle) }
    return FlatArray(Handle(bits: observed.handleOfElements(in: Self.self)))
  }

  // MARK: Reading

  @inlinable @inline(__always)
  public var count: Int { isMask ? handle.mask.nonzeroBitCount : observed?.count ?? FlatArray<Element>(handle).count }

  @inlinable @inline(__always)
  public var isEmpty: Bool { isMask ? handle.mask == 0 : observed?.isEmpty ?? FlatArray<Element>(handle).isEmpty }

  @inlinable static var invalidIndex: StaticString { "Attempting to access Set elements using an invalid index" }

  @inlinable
  public var startIndex: FlatIndex {
    Orders.see(count: count)
    return FlatIndex(rank: 0, of: count, in: handle)
  }

  @inlinable public var endIndex: FlatIndex { FlatIndex(rank: count, of: count, in: handle) }
  @inlinable public func index(after index: FlatIndex) -> FlatIndex { index.next(in: handle, Self.invalidIndex) }
  @inlinable public subscript(index: FlatIndex) -> Element {
    element(at: index.position(in: handle, Self.invalidIndex))
  }

  @inlinable
  func element(at position: Int) -> Element {
    guard isMask else { return list[position] }
    var mask = handle.mask
    for _ in 0..<position { mask &= mask &- 1 }
    return Small.key(at: mask.trailingZeroBitCount)
  }

  @inlinable
  public var first: Element? {
    Orders.see(count: count)
    let round = Orders.beginWalk(count: count, in: nil)
    return isEmpty ? nil : element(at: Orders.position(ofRank: 0, count: count, round: round))
  }

  @frozen
  public struct Iterator: IteratorProtocol {
    @usableFromInline var mask: UInt64
    @usableFromInline var listed: FlatArray<Element>.Iterator

    @inlinable @inline(__always)
    init(_ set: FlatSet) {
      mask = set.isMask ? set.handle.mask : 0
      listed = set.isMask ? FlatArray.Iterator(from: FlatArray().newBase, count: 0) : set.list.makeIterator()
    }

    @inlinable @inline(__always)
    public mutating func next() -> Element? {
      guard Small<Element>.isPossible, mask != 0 else { return listed.next() }
      defer { mask &= mask &- 1 }
      return Small<Element>.key(at: mask.trailingZeroBitCount)
    }
  }

  @inlinable @inline(__always)
  public func makeIterator() -> Iterator { _iterator(isQuiet: false) }

  @inlinable @inline(__always)
  public func _iterator(isQuiet: Bool) -> Iterator {
    if isQuiet { return Iterator(self) }
    let set = observed == nil ? self : Self(distinct: list)
    Orders.see(count: set.count)
    let round = Orders.beginWalk(count: set.count, in: nil)
    return Iterator(_slowPath(round != 0) ? Self(distinct: set.storedElements.reordered(inRound: round)) : set)
  }

  @inlinable @inline(__always)
  public func _filteringLazily(_ isIncluded: (Element) throws -> Bool) -> Self? {
    guard let observed, _hasNoOrder else { return nil }
    return Self(observed: observed.filter(isIncluded))
  }

  @inlinable @inline(__always) public var _hasNoOrder: Bool { ce_trusts_closures() }

  @inlinable @inline(__always)
  public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> {
    derived.inOrderOfWalk(in: nil)
  }

  @inlinable
  var storedElements: FlatArray<Element> { isMask ? FlatArray(expecting: count, from: Iterator(self)) { $0 } : list }

  @inlinable
  func position(of element: Element) -> Int? { list.position(of: element) { $0.pointee } }

  @inlinable @inline(__always)
  public func contains(_ element: Element) -> Bool {
    if let observed { return observed.contains(observed.message(for: element)) }
    return isMask ? handle.mask & Small.bit(of: element) != 0 : position(of: element) != nil
  }

  @inlinable
  public func firstIndex(of element: Element) -> FlatIndex? {
    let bit = Small.bit(of: element)
    let position =
      !isMask ? position(of: element) : contains(element) ? (handle.mask & (bit &- 1)).nonzeroBitCount : nil
    return position.map { FlatIndex(position: $0, of: count, in: handle) }
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self {
    try filter(isQuiet: _hasNoOrder, isIncluded)
  }

  @inlinable @inline(__always)
  func filter(isQuiet: Bool, _ isIncluded: (Element) throws -> Bool) rethrows -> Self {
    if let kept = _filteringLazily(isIncluded) { return kept }
    var iterator = _iterator(isQuiet: isQuiet)
    guard isMask else {
      return Self(distinct: try FlatArray(expecting: count, from: iterator) { try isIncluded($0) ? .some($0) : nil })
    }
    var mask: UInt64 = 0
    while let element = iterator.next() { if try isIncluded(element) { mask |= Small.bit(of: element) } }
    return Self(mask: mask)
  }

  // MARK: Changing

  @inlinable @inline(__always) @discardableResult
  public mutating func insert(_ element: Element) -> (inserted: Bool, memberAfterInsert: Element) {
    if let observed {
      let message = observed.message(for: element)
      self = Self(observed: observed.inserting(message))
      return (!observed.contains(message), element)
    }
    let bit = Small.bit(of: element)
    guard isMask, bit != 0 else { return insertIntoList(element) }
    defer { self = Self(mask: handle.mask | bit) }
    return (handle.mask & bit == 0, element)
  }

  @inlinable
  mutating func insertIntoList(_ element: Element) -> (inserted: Bool, memberAfterInsert: Element) {
    if isMask { self = Self(distinct: storedElements) }
    if let position = position(of: element) { return (false, list[position]) }
    self = Self(distinct: list.appending(element, key: element))
    return (true, element)
  }

  @inlinable @inline(__always) @discardableResult
  public mutating func update(with element: Element) -> Element? {
    let old = remove(element)
    insert(element)
    return old
  }

  @inlinable @inline(__always) @discardableResult
  public mutating func remove(_ element: Element) -> Element? {
    guard let observed else { return removeStored(element) }
    let message = observed.message(for: element)
    self = Self(observed: observed.removing(message))
    return observed.contains(message) ? element : nil
  }

  @inlinable
  mutating func removeStored(_ element: Element) -> Element? {
    if isMask {
      guard contains(element) else { return nil }
      Orders.current.pointee.removals &+= 1
      self = Self(mask: handle.mask ^ Small.bit(of: element))
      return element
    }
    guard let position = position(of: element) else { return nil }
    defer { self = Self(distinct: list.removing(at: position) { $0 }) }
    return list[position]
  }

  @inlinable @discardableResult
  public mutating func remove(at index: FlatIndex) -> Element { remove(self[index]).unsafelyUnwrapped }

  @inlinable @discardableResult
  public mutating func removeFirst() -> Element {
    require(!isEmpty, "Can't removeFirst from an empty Set")
    return remove(first.unsafelyUnwrapped).unsafelyUnwrapped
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
  func hasSameElements(as other: Self) -> Bool { count == other.count && allStored(other.contains) }

  @inlinable
  public func hash(into hasher: inout Hasher) {
    hasher.combine(IteratorSequence(Iterator(self)).reduce(0) { $0 ^ $1.hashValue })
  }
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
