import DistCheckKernel

// The operations of Swift's `Dictionary`. They are disfavoured overloads, so that a specification's own extension with the
// same name keeps its meaning. The views are emitted into the client, because Swift 6.3 otherwise crashes on a key path
// to them, such as `each: \.map.keys`.
//
// `Table` repeats these declarations. In a protocol extension they would be ambiguous with the members of a
// specification's own protocols. Also, `distcheck help` and the prover for all sizes find a member by its type's name.

extension Map {
  /// All values of the key type, including keys whose value is nil.
  @_alwaysEmitIntoClient @_disfavoredOverload
  public var keys: AllValues<Key> { Key.allValues }

  /// The values, in the order of their keys.
  @_alwaysEmitIntoClient @_disfavoredOverload
  public var values: ValueView { ValueView(self) }

  /// The keys with their values: `for (key, value) in map.entries`.
  ///
  /// The map itself is not a sequence. With a second `allSatisfy` and `contains`, the compiler takes many times as
  /// long for an ordinary guard, or gives up.
  @_alwaysEmitIntoClient @_disfavoredOverload
  public var entries: EntryView { EntryView(self) }

  /// A map with the same keys and transformed values.
  @inlinable @_disfavoredOverload
  public func mapValues<Result>(_ transform: (Value) -> Result) -> DistCheckLanguage.Map<Key, size, Result> {
    .init { (key: Key) in transform(self[key]) }
  }

  /// The values of a map. Proofs for all sizes recognise the methods that are declared here.
  @frozen
  public struct ValueView: RandomAccessCollection {
    @usableFromInline let base: DistCheckLanguage.Map<Key, size, Value>

    @inlinable
    init(_ base: DistCheckLanguage.Map<Key, size, Value>) { self.base = base }

    @inlinable
    public var startIndex: Int { 0 }

    @inlinable
    public var endIndex: Int { Key.count }

    @inlinable
    public subscript(position: Int) -> Value { base[Key(ordinal: position)] }

    @inlinable
    public func contains(where predicate: (Value) -> Bool) -> Bool { base.contains(where: predicate) }

    @inlinable
    public func contains(_ value: Value) -> Bool where Value: Equatable { base.contains(value) }

    @inlinable
    public func allSatisfy(_ predicate: (Value) -> Bool) -> Bool { base.allSatisfy(predicate) }

    @inlinable
    public func count(where predicate: (Value) -> Bool) -> Int { base.count(where: predicate) }
  }

  /// The keys of a map with their values.
  @frozen
  public struct EntryView: RandomAccessCollection {
    @usableFromInline let base: DistCheckLanguage.Map<Key, size, Value>

    @inlinable
    init(_ base: DistCheckLanguage.Map<Key, size, Value>) { self.base = base }

    @inlinable
    public var startIndex: Int { 0 }

    @inlinable
    public var endIndex: Int { Key.count }

    @inlinable
    public subscript(position: Int) -> (key: Key, value: Value) {
      let key = Key(ordinal: position)
      return (key, base[key])
    }
  }
}

extension Map: ExpressibleByDictionaryLiteral where Value: ExpressibleByNilLiteral {
  /// Creates a map of optionals from a literal such as `[:]` or `[.red: 1]`. The other keys have the value nil.
  @inlinable @_disfavoredOverload
  public init(dictionaryLiteral entries: (Key, Value)...) {
    self.init { (key: Key) -> Value in literalValue(for: key, in: entries) }
  }
}

extension Map: Hashable where Value: Hashable {
  @inlinable @_disfavoredOverload
  public func hash(into hasher: inout Hasher) {
    for value in values { hasher.combine(value) }
  }
}

/// The value that the literal of a map or a table gives to a key.
@inlinable
func literalValue<Key: Finite, Value: ExpressibleByNilLiteral>(for key: Key, in entries: [(Key, Value)]) -> Value {
  var found: Value? = .none
  for entry in entries where entry.0.ordinal == key.ordinal {
    if case .some = found { specificationFailure("a map literal contains a duplicate key") }
    found = .some(entry.1)
  }
  return found ?? Value(nilLiteral: ())
}
