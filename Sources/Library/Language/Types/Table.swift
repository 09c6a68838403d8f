import DistCheckKernel

/// A map whose type does not have to state the number of keys: `Ballot.Map<Value?>`, `Color.Map<Bool>`.
///
/// Swift cannot calculate the size of an array from the type of its keys. So a table has room for `room + 1` values,
/// which may be more than it needs. A search stores only the values of actual keys. An ``Enumeration`` gets room for 8
/// cases, and a ``Bounded`` for the numbers from 0 to its upper bound. For more keys, use ``Map``.
@frozen
public struct Table<Key: Finite, let room: Int, Value> {
  /// All values except the last one, which is stored in `last`, directly after them in memory.
  @usableFromInline var first: InlineArray<room, Value>
  @usableFromInline var last: Value

  /// Creates a table with the same value for every key.
  @inlinable @_disfavoredOverload  // so that a trailing closure is not taken for the value
  public init(_ value: Value) { self.init { (_: Key) in value } }

  /// Creates a table by computing a value for each key.
  @inlinable
  public init(_ value: (Key) -> Value) {
    if Key.count > room &+ 1 {
      specificationFailure(
        "the key type has % values, too many for Key.Map; write Map<Key, %, Value>", Key.count, Key.count)
    }
    // Swift looks only at the first slot to tell a table from `nil`, so the spare slots of a pointer type can be zero.
    first = InlineArray { $0 < Key.count ? value(Key(uncheckedOrdinal: $0)) : Filler<Value>.value }
    last = room < Key.count ? value(Key(uncheckedOrdinal: room)) : Filler<Value>.value
  }

  @inlinable
  public subscript(key: Key) -> Value {
    get { key.ordinal == room ? last : first[key.ordinal] }
    set {
      let index = key.ordinal
      guard index != room else { return last = newValue }
      precondition(index >= 0 && index < room)
      // Write through a pointer. Otherwise, Swift 6.3 can read a stale copy of the whole table.
      withUnsafeMutablePointer(to: &first) {
        UnsafeMutableRawPointer($0).assumingMemoryBound(to: Value.self)[index] = newValue
      }
    }
  }

  /// How many values satisfy the predicate.
  @inlinable
  public func count(where predicate: (Value) -> Bool) -> Int {
    var result = 0
    for ordinal in 0..<Key.count where predicate(self[Key(uncheckedOrdinal: ordinal)]) { result += 1 }
    return result
  }

  /// Whether some value satisfies the predicate.
  @inlinable
  public func contains(where predicate: (Value) -> Bool) -> Bool {
    for ordinal in 0..<Key.count where predicate(self[Key(uncheckedOrdinal: ordinal)]) { return true }
    return false
  }

  /// Whether every value satisfies the predicate.
  @inlinable
  public func allSatisfy(_ predicate: (Value) -> Bool) -> Bool { !contains { !predicate($0) } }

  /// The keys whose values satisfy the predicate. There can be at most 64 keys.
  @inlinable @_disfavoredOverload  // Otherwise, `map.keys` would mean this method.
  public func keys(where predicate: (Value) -> Bool) -> Subset<Key> { Subset { predicate(self[$0]) } }
}

extension Table: BitwiseCopyable where Value: BitwiseCopyable {}

extension Table: Equatable where Value: Equatable {
  /// Whether some key has this value.
  @inlinable
  public func contains(_ value: Value) -> Bool { contains { $0 == value } }

  @inlinable
  public static func == (left: Self, right: Self) -> Bool { Key.allValues.allSatisfy { left[$0] == right[$0] } }
}

extension Table where Value: Comparable {
  /// The largest value.
  @inlinable
  public var max: Value { Key.allValues.reduce(self[Key(uncheckedOrdinal: 0)]) { Swift.max($0, self[$1]) } }

  /// The smallest value.
  @inlinable
  public var min: Value { Key.allValues.reduce(self[Key(uncheckedOrdinal: 0)]) { Swift.min($0, self[$1]) } }
}

extension Table: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Key.checkOrdinals()
    guard Key.count <= room + 1 else {
      throw LayoutError(
        "\(Key.self) has \(Key.count) values, too many for \(Key.self).Map; "
          + "write Map<\(Key.self), \(Key.count), \(Value.self)>")
    }
    return Layout(
      Self.self, .map(keys: try Key.values(), value: try Layout.ofElement(Value.self)), domain: try Key.domain())
  }
}

extension Bounded {
  /// A map with a value for each number in this range.
  public typealias Map<Value> = Table<Self, upper, Value>
}

extension Finite {
  /// A map with a value for each value of this type. The type can have at most 8 values.
  public typealias Map<Value> = Table<Self, 7, Value>
}
