import CDistCheckEngine
import DistCheckKernel
import DistCheckLanguage

/// A look-alike of `Dictionary`, as a list of entries. While all keys are small, a mask gives the position of each.
@frozen
public struct FlatDictionary<Key: Hashable, Value>: Collection, FlatSequence, ~BitwiseCopyable {
  public typealias Element = (key: Key, value: Value)

  @usableFromInline var stored: TableHandle

  @inlinable @inline(__always) var entries: FlatArray<Element> { FlatArray(stored.handle) }

  /// - Parameter entries: New contents, unless `smallKeys` is 0.
  @inlinable @inline(__always)
  init(distinct entries: FlatArray<Element>, smallKeys: UInt64) {
    stored = Stored(entries.handle)
    if smallKeys != 0 { entries.contents.pointee.keys = smallKeys }
  }

  @inlinable @inline(__always)
  public init() { self.init(distinct: FlatArray(), smallKeys: 0) }

  /// A bit for each key, or 0 if some key is not small.
  @inlinable @inline(__always)
  var smallKeys: UInt64 { Small<Key>.isPossible ? entries.contents.pointee.keys : 0 }

  // MARK: Reading

  @inlinable @inline(__always) public var count: Int { entries.count }
  @inlinable @inline(__always) public var isEmpty: Bool { entries.isEmpty }

  @inlinable static var invalidIndex: StaticString { "Attempting to access Dictionary elements using an invalid index" }

  @inlinable
  public var startIndex: FlatIndex {
    Orders.see(count: count)
    return FlatIndex(rank: 0, of: count, in: entries.handle)
  }

  @inlinable public var endIndex: FlatIndex { FlatIndex(rank: count, of: count, in: entries.handle) }
  @inlinable public func index(after index: FlatIndex) -> FlatIndex {
    index.next(in: entries.handle, Self.invalidIndex)
  }

  @inlinable
  public subscript(index: FlatIndex) -> Element { entries[index.position(in: entries.handle, Self.invalidIndex)] }

  @inlinable
  public var first: Element? {
    Orders.see(count: count)
    let round = Orders.beginWalk(count: count, in: entries.contents)
    return isEmpty ? nil : entries[Orders.position(ofRank: 0, count: count, round: round)]
  }

  @inlinable @inline(__always)
  public func makeIterator() -> FlatArray<Element>.Iterator { _iterator(isQuiet: false) }

  @inlinable @inline(__always)
  public func _iterator(isQuiet: Bool) -> FlatArray<Element>.Iterator {
    if isQuiet { return entries.makeIterator() }
    Orders.see(count: count)
    let round = Orders.beginWalk(count: count, in: entries.contents)
    return (_slowPath(round != 0) ? entries.reordered(inRound: round) : entries).makeIterator()
  }

  @inlinable @inline(__always) public var _hasNoOrder: Bool { ce_trusts_closures() }

  @inlinable @inline(__always)
  public func _passingOnOrder<Result>(to derived: FlatArray<Result>) -> FlatArray<Result> {
    derived.inOrderOfWalk(in: entries.contents)
  }

  @inlinable @inline(__always)
  func position(of key: Key) -> Int? {
    let keys = smallKeys
    guard keys != 0 else { return search(key) }
    let bit = Small.bit(of: key)
    return keys & bit == 0 ? nil : (keys & (bit &- 1)).nonzeroBitCount
  }

  @inlinable
  func search(_ key: Key) -> Int? { entries.position(of: key) { $0.pointee.key } }

  @inlinable
  public func index(forKey key: Key) -> FlatIndex? {
    position(of: key).map { FlatIndex(position: $0, of: count, in: entries.handle) }
  }

  @inlinable
  public subscript(key: Key) -> Value? {
    @inline(__always) get {
      guard let position = position(of: key) else { return nil }
      return entries.storedBase[position].value
    }
    set { if let newValue { updateValue(newValue, forKey: key) } else { removeValue(forKey: key) } }
  }

  @inlinable
  public subscript(key: Key, default fallback: @autoclosure () -> Value) -> Value {
    @inline(__always) get { self[key] ?? fallback() }
    set { updateValue(newValue, forKey: key) }
  }

  // MARK: Changing

  @inlinable @discardableResult
  public mutating func updateValue(_ value: Value, forKey key: Key) -> Value? {
    guard let position = position(of: key) else {
      add(value, forKey: key)
      return nil
    }
    defer { replaceValue(at: position, with: value) }
    return entries.storedBase[position].value
  }

  @inlinable
  mutating func replaceValue(at position: Int, with value: Value) {
    let index = ce_index(entries.contents)
    self = Self(distinct: entries.replacing(at: position, with: (entries[position].key, value)), smallKeys: smallKeys)
    if !entries.isVersion { ce_set_index(entries.contents, index) }
  }

  /// The key must be new.
  @inlinable
  mutating func add(_ value: Value, forKey key: Key) {
    let bit = Small.bit(of: key)
    guard bit != 0, smallKeys != 0 || isEmpty else {
      return self = Self(distinct: entries.appending((key, value), key: key), smallKeys: 0)
    }
    let position = (smallKeys & (bit &- 1)).nonzeroBitCount
    self = Self(distinct: entries.inserting((key, value), at: position), smallKeys: smallKeys | bit)
  }

  @inlinable @discardableResult
  public mutating func remove(at index: FlatIndex) -> Element {
    remove(atPosition: index.position(in: entries.handle, Self.invalidIndex))
  }

  @inlinable
  mutating func remove(atPosition position: Int) -> Element {
    let removed = entries[position]
    self = Self(distinct: entries.removing(at: position) { $0.key }, smallKeys: smallKeys & ~Small.bit(of: removed.key))
    return removed
  }

  @inlinable @discardableResult
  public mutating func removeValue(forKey key: Key) -> Value? { position(of: key).map { remove(atPosition: $0).value } }

  @inlinable
  public mutating func popFirst() -> Element? {
    guard let first else { return nil }
    removeValue(forKey: first.key)
    return first
  }

  @inlinable public mutating func removeAll(keepingCapacity: Bool = false) { self = Self() }
  @inlinable public mutating func reserveCapacity(_ minimumCapacity: Int) {}

  @inlinable
  public mutating func merge<Other: Sequence<(Key, Value)>>(
    _ other: Other, uniquingKeysWith combine: (Value, Value) throws -> Value
  ) rethrows {
    for (key, value) in other { updateValue(try self[key].map { try combine($0, value) } ?? value, forKey: key) }
  }

  @inlinable
  public mutating func merge(_ other: Self, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows {
    // Each key is combined at most once, so the order does not matter.
    let entries = IteratorSequence(other._iterator(isQuiet: _hasNoOrder))
    try merge(entries.lazy.map { ($0.key, $0.value) }, uniquingKeysWith: combine)
  }

  // MARK: Other dictionaries

  @inlinable
  public func merging<Other: Sequence<(Key, Value)>>(
    _ other: Other, uniquingKeysWith combine: (Value, Value) throws -> Value
  )
    rethrows -> Self
  {
    var merged = self
    try merged.merge(other, uniquingKeysWith: combine)
    return merged
  }

  @inlinable
  public func merging(_ other: Self, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows -> Self {
    var merged = self
    try merged.merge(other, uniquingKeysWith: combine)
    return merged
  }

  /// A dictionary whose keys are some of these.
  @inlinable @inline(__always)
  func subset<Other>(_ transform: (Element) throws -> Other?) rethrows -> FlatDictionary<Key, Other> {
    let isQuiet = _hasNoOrder
    let kept = try FlatArray(expecting: count, from: _iterator(isQuiet: isQuiet)) { entry in
      try transform(entry).map { (key: entry.key, value: $0) }
    }
    // Small keys have to be in their stored order.
    let keys = smallKeys == 0 || !isQuiet ? 0 : kept.reduce(0) { $0 | Small.bit(of: $1.key) }
    return FlatDictionary<Key, Other>(distinct: kept, smallKeys: keys)
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self {
    try subset { try isIncluded($0) ? .some($0.value) : nil }
  }

  @inlinable
  public func mapValues<Other>(_ transform: (Value) throws -> Other) rethrows -> FlatDictionary<Key, Other> {
    try subset { .some(try transform($0.value)) }
  }

  @inlinable
  public func compactMapValues<Other>(_ transform: (Value) throws -> Other?) rethrows -> FlatDictionary<Key, Other> {
    try subset { try transform($0.value) }
  }
}

extension FlatDictionary: ExpressibleByDictionaryLiteral {
  @inlinable
  public init(dictionaryLiteral entries: (Key, Value)...) {
    self.init()
    for (key, value) in entries {
      require(position(of: key) == nil, "Dictionary literal contains duplicate keys")
      add(value, forKey: key)
    }
  }

  @inlinable
  public init(minimumCapacity: Int) { self.init() }

  @inlinable
  public init<Entries: Sequence<(Key, Value)>>(uniqueKeysWithValues entries: Entries) {
    func refuse(_: Value, _: Value) -> Value { specificationFailure("Duplicate values for key") }
    if Entries.self == FlatArray<(Key, Value)>.self {
      let stored = unsafeBitCast(entries, to: FlatArray<(Key, Value)>.self)._iterator(isQuiet: true)
      self.init(IteratorSequence(stored), uniquingKeysWith: refuse)
    } else {
      self.init(entries, uniquingKeysWith: refuse)
    }
  }

  @inlinable
  public init<Other: Sequence<(Key, Value)>>(_ entries: Other, uniquingKeysWith combine: (Value, Value) throws -> Value)
    rethrows
  {
    self.init()
    try merge(entries, uniquingKeysWith: combine)
  }

  @inlinable
  public init<Values: Sequence>(grouping values: Values, by key: (Values.Element) throws -> Key) rethrows
  where Value == FlatArray<Values.Element> {
    self.init()
    for value in values { self[try key(value), default: []].append(value) }
  }

  @inlinable @_disfavoredOverload
  public init<Other: Sequence<Key>>(keys: Other, value: (Key) -> Value) {
    self.init()
    for key in keys { updateValue(value(key), forKey: key) }
  }

  @inlinable @_disfavoredOverload
  public init<Other: Sequence<Key>>(keys: Other, repeating value: Value) { self.init(keys: keys) { _ in value } }
}

extension FlatDictionary: Equatable where Value: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.count == right.count
      && (left.entries.storedBase == right.entries.storedBase || left.allStored { right[$0.key] == $0.value })
  }
}

extension FlatDictionary: Hashable where Value: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) {
    hasher.combine(entries.reduce(0) { $0 ^ ($1.key.hashValue &* 31 &+ $1.value.hashValue) })
  }
}

extension FlatDictionary: Sendable where Key: Sendable, Value: Sendable {}

extension FlatDictionary: CustomStringConvertible, CustomDebugStringConvertible {
  public var description: String {
    let texts = map { "\(String(reflecting: $0.key)): \(String(reflecting: $0.value))" }
    return isEmpty ? "[:]" : "[\(texts.joined(separator: ", "))]"
  }

  public var debugDescription: String { description }
}

extension FlatDictionary: FlatStorage {
  package static var form: PooledType.Form { .dictionary }
  package static var elementType: Any.Type { Element.self }
  package static var sizeOfSmallKey: Int? { Small<Key>.size }
}
