import DistCheckKernel

/// A linearizable key-value store with versions, compare-and-set and leases, such as etcd or ZooKeeper.
///
/// ```swift
/// var etcd = Store<Key, 2, Node, 4>()
/// …
/// Call("lock", to: \.etcd.api, into: \.lock) { s, me in .put(.lock, me.id, if: .absent, leased: true) }
/// …
/// Serve("etcd", \.etcd)
/// ```
/// `keys` is the number of keys, and `capacity` is the capacity of the store's ``Method``.
@frozen
public struct Store<Key: Finite, let keys: Int, Value: BitwiseCopyable & Equatable, let capacity: Int>: BitwiseCopyable
{
  /// The method that programs call.
  public var api: Method<Single, capacity, StoreRequest<Key, Value>, StoreReply<Value>>
  @usableFromInline var entries = Map<Key, keys, StoreEntry<Value>>(StoreEntry())
  /// Each key's entry as it was before its last change. It is kept only if reads can be stale.
  @usableFromInline var previous = Map<Key, keys, StoreEntry<Value>?>(nil)
  @usableFromInline let staleReads: Bool

  /// Creates an empty store. With `staleReads: true`, a read can return an earlier value, which counts as a fault.
  @inlinable @inline(__always)
  public init(_ transport: Transport = .unordered, staleReads: Bool = false) {
    api = Method(transport)
    self.staleReads = staleReads
  }

  /// The current value of a key, or nil if it has none.
  @inlinable
  public subscript(key: Key) -> Value? { @inline(__always) get { entries[key].value } }

  /// The version of a key, or `Counter()` if the key has no value.
  @inlinable @inline(__always)
  public func version(of key: Key) -> Counter { entries[key].version }

  /// Writes a key without a call, for example in an initial state.
  @inlinable @inline(__always)
  public mutating func put(_ key: Key, _ value: Value, leased: Bool = false) {
    var entry = StoreEntry<Value>()
    entry.value = value
    entry.isLeased = leased
    // One step can write several times, and each write needs a greater version.
    for index in 0..<keys where entry.version < entries.storage[index].version {
      entry.version = entries.storage[index].version
    }
    entry.version.makeLargest()
    replace(key, by: entry)
  }

  @inlinable @inline(__always)
  mutating func replace(_ key: Key, by entry: StoreEntry<Value>) {
    if staleReads && entry.version != version(of: key) {
      previous[key] = entries[key]
      previous[key]?.isLeased = false
    }
    entries[key] = entry
  }

}

extension Store: KeyValueStore {
  @inlinable @inline(__always)
  mutating func delete(_ key: Key) { replace(key, by: StoreEntry()) }

  @inlinable @inline(__always)
  func entry(of key: Key) -> StoreEntry<Value> { entries[key] }

  @inlinable @inline(__always)
  func entry(of key: Key, changesAgo: Int) -> StoreEntry<Value>? { previous[key] }
}

extension Store: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    let others = try [
      Layout.Field("entries", \Self.entries), Layout.Field("previous", \Self.previous),
      Layout.Field("staleReads", \Self.staleReads),
    ]
    return Layout(Self.self, .record([try Layout.Field("api", \Self.api).clearingSlots] + others))
  }
}

@frozen @usableFromInline
struct StoreEntry<Value: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var value: Value?
  @usableFromInline var version = Counter()
  @usableFromInline var isLeased = false

  @inlinable @inline(__always)
  init() {}
}

/// A request to a ``Store``. A key that is `leased` can expire; see ``LeaseExpiry``.
@frozen
public enum StoreRequest<Key: Finite, Value: BitwiseCopyable>: BitwiseCopyable {
  /// Reads the value and the version of a key.
  case get(Key)
  /// Writes a key if the condition is true.
  case put(Key, Value, if: StoreCondition<Key, Value> = .always, leased: Bool = false)
  /// Deletes a key if the condition is true.
  case delete(Key, if: StoreCondition<Key, Value> = .always)
}

/// The condition of a write to a ``Store``. `versionOf` tests the version of another key, such as a lock.
@frozen
public enum StoreCondition<Key: Finite, Value: BitwiseCopyable>: BitwiseCopyable {
  /// The write is unconditional.
  case always
  /// The key must have no value.
  case absent
  /// The key must have this value.
  case value(Value)
  /// The key must have this version.
  case version(Counter)
  /// Another key must have this version.
  case versionOf(Key, Counter)
}

/// A store's reply. It says whether the request's condition was true, and gives the key's value and version after the
/// request.
@frozen
public struct StoreReply<Value: BitwiseCopyable>: BitwiseCopyable {
  public var value: Value?
  public var version = Counter()
  public var succeeded = false

  @inlinable @inline(__always)
  public init() {}

  @inlinable @inline(__always)
  init(_ entry: StoreEntry<Value>, succeeded: Bool) {
    value = entry.value
    version = entry.version
    self.succeeded = succeeded
  }
}

extension FaultKind {
  /// A store answers a read with an earlier value.
  public static let staleRead = FaultKind("stale-read")
}
