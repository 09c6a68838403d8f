import DistCheckKernel

/// A ``Store`` that also keeps its last `history` changes, for a `Watch` and for stale reads. Older changes are compacted.
///
/// The direct writes that set up an initial state are recorded too, so call `compact()` to start with an empty history.
/// In a trace, `stale read 2` means that the reply missed the key's last two changes.
@frozen
public struct WatchedStore<
  Key: Finite, let keys: Int, Value: BitwiseCopyable & Equatable, let capacity: Int, let history: Int
>: BitwiseCopyable {
  /// The local that a `Watch` of this store fills.
  public typealias Cache = StoreCache<Key, keys, Value>

  /// The method that programs call.
  public var api: Method<Single, capacity, StoreRequest<Key, Value>, StoreReply<Value>>
  @usableFromInline var entries: Map<Key, keys, StoreEntry<Value>> = Map(StoreEntry())
  @usableFromInline var changes: Queue<history, StoreEvent<Key, Value>> = Queue()
  /// The revision of the last change that is no longer kept.
  @usableFromInline var compacted: Counter = Counter()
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

  /// The revision of the last change.
  @inlinable @inline(__always)
  public var revision: Counter { revision(changesAgo: 0) }

  /// Writes a key without a call, for example in an initial state.
  @inlinable @inline(__always)
  public mutating func put(_ key: Key, _ value: Value, leased: Bool = false) {
    record(key, value)
    var entry = StoreEntry<Value>()
    entry.value = value
    entry.version = revision
    entry.isLeased = leased
    entries[key] = entry
  }

  /// Forgets all changes so far.
  @inlinable @inline(__always)
  public mutating func compact() {
    compacted = revision
    changes.removeAll()
  }

  @inlinable
  mutating func record(_ key: Key, _ value: Value?) {
    var next = revision
    next.makeLargest()
    if changes.isFull { compacted = changes.dequeue().revision }
    changes.enqueue(StoreEvent(key, value, next, replacing: entries[key]))
  }

  @inlinable @inline(__always)
  func revision(changesAgo age: Int) -> Counter {
    age < changes.count ? changes[changes.count &- 1 &- age].revision : compacted
  }

  @inlinable
  func list(changesAgo age: Int) -> Map<Key, keys, CacheEntry<Value>> {
    var list = Map<Key, keys, CacheEntry<Value>> { CacheEntry(entries[$0].value, entries[$0].version) }
    for index in 0..<age {
      let change = changes[changes.count &- 1 &- index]
      list[change.key] = CacheEntry(change.oldValue, change.oldVersion)
    }
    return list
  }

  /// The first change after a revision. Nil if there is none, or if it was compacted.
  @inlinable
  func change(after seen: Counter) -> StoreEvent<Key, Value>? {
    guard seen >= compacted else { return nil }
    for index in 0..<changes.count where changes[index].revision > seen { return changes[index] }
    return nil
  }
}

extension WatchedStore: KeyValueStore {
  @inlinable @inline(__always)
  mutating func delete(_ key: Key) {
    guard self[key] != nil else { return }
    record(key, nil)
    entries[key] = StoreEntry()
  }

  @inlinable @inline(__always)
  func entry(of key: Key) -> StoreEntry<Value> { entries[key] }

  @inlinable
  func entry(of key: Key, changesAgo age: Int) -> StoreEntry<Value>? {
    guard staleReads else { return nil }
    var passed = 0
    for index in 0..<changes.count {
      let change = changes[changes.count &- 1 &- index]
      if change.key.ordinal == key.ordinal { passed &+= 1 }
      guard passed == age else { continue }
      var entry = StoreEntry<Value>()
      entry.value = change.oldValue
      entry.version = change.oldVersion
      return entry
    }
    return nil
  }
}

extension WatchedStore: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    guard history > 0 else { throw LayoutError("its history must be at least 1, not \(history)") }
    let fields = try [
      Layout.Field("api", \Self.api).clearingSlots, Layout.Field("entries", \Self.entries),
      Layout.Field("changes", \Self.changes).clearingSlots, Layout.Field("compacted", \Self.compacted),
      Layout.Field("staleReads", \Self.staleReads),
    ]
    return Layout(Self.self, .record(fields))
  }
}

/// A change of one key of a ``WatchedStore``.
@frozen
public struct StoreEvent<Key: Finite, Value: BitwiseCopyable>: BitwiseCopyable {
  /// The new value, or nil if the key was deleted.
  public let value: Value?
  /// The previous value, or nil if the key is new.
  public let oldValue: Value?
  public let key: Key
  /// The revision of this change, which is greater than that of all earlier changes. After a `put`, it is the key's
  /// version.
  public let revision: Counter
  @usableFromInline let oldVersion: Counter

  @inlinable @inline(__always)
  init(_ key: Key, _ value: Value?, _ revision: Counter, replacing old: StoreEntry<Value>) {
    self.key = key
    self.value = value
    self.revision = revision
    oldValue = old.value
    oldVersion = old.version
  }
}
