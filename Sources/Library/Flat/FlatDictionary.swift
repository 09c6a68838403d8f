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
  @inlinable public var startIndex: FlatIndex { FlatIndex(0, in: entries.handle) }
  @inlinable public var endIndex: FlatIndex { FlatIndex(count, in: entries.handle) }

  @inlinable
  func offset(of index: FlatIndex) -> Int {
    require(index < endIndex, "Attempting to access Dictionary elements using an invalid index")
    return index.offset(in: entries.handle)
  }

  @inlinable
  public func index(after index: FlatIndex) -> FlatIndex { FlatIndex(offset(of: index) + 1, in: entries.handle) }

  @inlinable
  public subscript(index: FlatIndex) -> Element { entries[offset(of: index)] }

  @inlinable @inline(__always)
  public func makeIterator() -> FlatArray<Element>.Iterator { entries.makeIterator() }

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
  public func index(forKey key: Key) -> FlatIndex? { position(of: key).map { FlatIndex($0, in: entries.handle) } }

  @inlinable
  public subscript(key: Key) -> Value? {
    @inline(__always) get {
      guard let position = position(of: key) else { return nil }
      return entries.base[position].value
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
    return entries.base[position].value
  }

  @inlinable
  mutating func replaceValue(at position: Int, with value: Value) {
    let index = ce_index(entries.contents)
    self = Self(distinct: entries.replacing(at: position, with: (entries[position].key, value)), smallKeys: smallKeys)
    ce_set_index(entries.contents, index)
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
    let removed = self[index]
    self = Self(
      distinct: entries.removing(index.offset..<index.offset + 1), smallKeys: smallKeys & ~Small.bit(of: removed.key))
    return removed
  }

  @inlinable @discardableResult
  public mutating func removeValue(forKey key: Key) -> Value? { index(forKey: key).map { remove(at: $0).value } }

  @inlinable public mutating func popFirst() -> Element? { isEmpty ? nil : remove(at: startIndex) }
  @inlinable public mutating func removeAll(keepingCapacity: Bool = false) { self = Self() }
  @inlinable public mutating func reserveCapacity(_ minimumCapacity: Int) {}

  @inlinable
  public mutating func merge(
    _ other: some Sequence<(Key, Value)>, uniquingKeysWith combine: (Value, Value) throws -> Value
  ) rethrows {
    for (key, value) in other { updateValue(try self[key].map { try combine($0, value) } ?? value, forKey: key) }
  }

  @inlinable
  public mutating func merge(_ other: Self, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows {
    try merge(other.lazy.map { ($0.key, $0.value) }, uniquingKeysWith: combine)
  }

  // MARK: Other dictionaries

  @inlinable
  public func merging(_ other: some Sequence<(Key, Value)>, uniquingKeysWith combine: (Value, Value) throws -> Value)
    rethrows -> Self
  {
    var merged = self
    try merged.merge(other, uniquingKeysWith: combine)
    return merged
  }

  @inlinable
  public func merging(_ other: Self, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows -> Self {
    try merging(other.lazy.map { ($0.key, $0.value) }, uniquingKeysWith: combine)
  }

  /// A dictionary whose keys are some of these, in the same order.
  @inlinable @inline(__always)
  func subset<Other>(_ kept: FlatArray<(key: Key, value: Other)>) -> FlatDictionary<Key, Other> {
    FlatDictionary<Key, Other>(
      distinct: kept, smallKeys: smallKeys == 0 ? 0 : kept.reduce(0) { $0 | Small.bit(of: $1.key) })
  }

  @inlinable @inline(__always)
  public func filter(_ isIncluded: (Element) throws -> Bool) rethrows -> Self { subset(try entries.filter(isIncluded)) }

  @inlinable
  public func mapValues<Other>(_ transform: (Value) throws -> Other) rethrows -> FlatDictionary<Key, Other> {
    subset(try entries.map { (key: $0.key, value: try transform($0.value)) })
  }

  @inlinable
  public func compactMapValues<Other>(_ transform: (Value) throws -> Other?) rethrows -> FlatDictionary<Key, Other> {
    subset(try entries.compactMap { entry in try transform(entry.value).map { (key: entry.key, value: $0) } })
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
  public init(uniqueKeysWithValues entries: some Sequence<(Key, Value)>) {
    self.init(entries) { _, _ in specificationFailure("Duplicate values for key") }
  }

  @inlinable
  public init(_ entries: some Sequence<(Key, Value)>, uniquingKeysWith combine: (Value, Value) throws -> Value) rethrows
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
  public init(keys: some Sequence<Key>, value: (Key) -> Value) {
    self.init()
    for key in keys { updateValue(value(key), forKey: key) }
  }

  @inlinable @_disfavoredOverload
  public init(keys: some Sequence<Key>, repeating value: Value) { self.init(keys: keys) { _ in value } }
}

extension FlatDictionary: Equatable where Value: Equatable {
  @inlinable
  public static func == (left: Self, right: Self) -> Bool {
    left.count == right.count
      && (left.entries.base == right.entries.base || left.allSatisfy { right[$0.key] == $0.value })
  }
}

extension FlatDictionary: Hashable where Value: Hashable {
  @inlinable
  public func hash(into hasher: inout Hasher) {
    hasher.combine(reduce(0) { $0 ^ ($1.key.hashValue &* 31 &+ $1.value.hashValue) })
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
