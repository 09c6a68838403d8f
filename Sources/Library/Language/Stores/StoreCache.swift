import DistCheckKernel

/// A local copy of a ``WatchedStore``, built from the snapshots and change events that a `Watch` has received so far.
@frozen
public struct StoreCache<Key: Finite, let keys: Int, Value: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline typealias Entries = Map<Key, keys, CacheEntry<Value>>

  @usableFromInline var entries: Entries = Map(CacheEntry(nil, Counter()))
  /// The list of entries that is in flight from the store.
  @usableFromInline var incoming: Entries = Map(CacheEntry(nil, Counter()))
  @usableFromInline var incomingRevision: Counter = Counter()
  @usableFromInline var phase: WatchPhase = .needsList
  /// The revision of the store that the cache reflects. The watch continues after this revision.
  public var revision: Counter = Counter()
  /// Whether the first snapshot of the store's entries has arrived.
  public var isSynced: Bool = false

  @inlinable @inline(__always)
  public init() {}

  /// The cached value of a key, or nil if it has none.
  @inlinable
  public subscript(key: Key) -> Value? { @inline(__always) get { entries[key].value } }

  /// The cached version of a key, or `Counter()` if the key has no value.
  @inlinable @inline(__always)
  public func version(of key: Key) -> Counter { entries[key].version }

  /// The number of keys that have a value.
  @inlinable @inline(__always)
  public var count: Int { entries.count { $0.value != nil } }

  @inlinable @inline(__always)
  mutating func apply(_ event: StoreEvent<Key, Value>) {
    entries[event.key] = CacheEntry(event.value, event.value == nil ? Counter() : event.revision)
    revision = event.revision
  }

  @inlinable @inline(__always)
  mutating func expect(_ list: Entries, _ revision: Counter) {
    incoming = list
    incomingRevision = revision
    phase = .awaitsList
  }

  @inlinable @inline(__always)
  mutating func takeList() {
    var next = Self()
    next.entries = incoming
    next.revision = incomingRevision
    next.phase = .watches
    next.isSynced = true
    self = next
  }
}

@frozen @usableFromInline
enum WatchPhase: BitwiseCopyable {
  case needsList, awaitsList, watches

  /// Written by hand, because the synthesised operator calls into the library, where neither the transition cache nor
  /// proofs can follow it.
  @inlinable @inline(__always)
  static func == (left: Self, right: Self) -> Bool {
    unsafeBitCast(left, to: UInt8.self) == unsafeBitCast(right, to: UInt8.self)
  }
}

@frozen @usableFromInline
struct CacheEntry<Value: BitwiseCopyable>: BitwiseCopyable {
  @usableFromInline var value: Value?
  @usableFromInline var version: Counter

  @inlinable @inline(__always)
  init(_ value: Value?, _ version: Counter) {
    self.value = value
    self.version = version
  }
}
