import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// A per-thread cache of the Swift values that have been decoded from pool entries.
///
/// Each thread has its own values, because threads that share an array contend for its reference count. Values are
/// always built from their contents, so it does not matter which of several equal values was encoded first, or how that
/// value was constructed. The only exception is in `followingLargeValues`.
///
/// The cache keeps a reference to each value, so Swift copies the value's storage before it writes to it. A value that
/// has the same bytes as a cached one therefore has the same content. `RepetitionTest` tests this on a sample.
struct ValueCache {
  /// The header of a cache entry. The cached value follows the header in memory.
  private struct Entry {
    static var valueOffset: Int { 16 }

    let coder: ValueCoder.Handle
    let number: UInt64
  }

  private struct Storage {
    var byNumber: PointerTable = PointerTable()
    var byBytes: PointerTable = PointerTable()
    var codecs: PointerTable = PointerTable()
    var byteCount: Int = 0
    var isComparingCopies: Bool = false
    var reordering: Unmanaged<Reordering>?
    var isCareful: Bool = false
    var isDescribing: Bool = false
    var draws: UInt64 = 0
    var runningTest: Unmanaged<RepetitionTest>?
    var acceptsConstants: Bool = false
    var flat: UnsafeMutablePointer<FlatCache>?
    let plainTypes: FlatList<PlainType> = FlatList()
    var followsLargeValues: Bool = false
    /// The entries of the large collections that were encoded last, with the latest at the end.
    let largeValues: FlatList<UnsafeMutableRawPointer> = FlatList()
  }

  private let storage: UnsafeMutablePointer<Storage>

  static var current: ValueCache { ValueCache(at: ce_value_cache() ?? makeStorage()) }

  private init(at address: UnsafeMutableRawPointer) { storage = address.assumingMemoryBound(to: Storage.self) }

  private static func makeStorage() -> UnsafeMutableRawPointer {
    let storage = UnsafeMutablePointer<Storage>.allocate(capacity: 1)
    storage.initialize(to: Storage())
    ce_set_value_cache(storage, destroyStorage)
    return UnsafeMutableRawPointer(storage)
  }

  private static var destroyStorage: @convention(c) (UnsafeMutableRawPointer?) -> Void {
    { address in
      let cache = ValueCache(at: address!)
      ce_free_arena()
      cache.destroyValues()
      cache.storage.pointee.codecs.deallocate()
      cache.storage.pointee.flat?.pointee.deallocate()
      cache.storage.pointee.flat?.deallocate()
      for type in cache.storage.pointee.plainTypes.elements { type.deallocate() }
      cache.storage.pointee.plainTypes.deallocate()
      cache.storage.pointee.largeValues.deallocate()
      cache.storage.deallocate()
    }
  }

  /// Runs code whose flat collections are constants. Nothing that it allocates or decodes is ever freed.
  static func makingConstants<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
    let cache = current
    let arena = ce_begin_constants()
    _ = makeStorage()
    defer {
      ce_end_constants(arena)
      ce_set_value_cache(cache.storage, destroyStorage)
    }
    return try body()
  }

  // MARK: Settings of the thread

  var isComparingCopies: Bool { storage.pointee.isComparingCopies }

  func whileComparingCopies<Result>(_ body: () -> Result) -> Result {
    RepetitionTest.end(in: self)
    storage.pointee.isComparingCopies = true
    defer {
      storage.pointee.isComparingCopies = false
      // `inRepeatableOrder` takes a non-empty cache to mean that the state has Swift collections.
      trim(to: 0)
    }
    return body()
  }

  /// Decodes the values that hold sets or dictionaries, while it is running a round.
  var reordering: Reordering? {
    get { storage.pointee.reordering?.takeUnretainedValue() }
    nonmutating set { storage.pointee.reordering = newValue.map(Unmanaged.passUnretained) }
  }

  /// Whether values are encoded only to be shown or compared, so that no step will see them again.
  var isDescribing: Bool {
    get { storage.pointee.isDescribing }
    nonmutating set { storage.pointee.isDescribing = newValue }
  }

  /// Whether to encode every value, even if its bytes match a cached value.
  var isCareful: Bool {
    get { storage.pointee.isCareful }
    nonmutating set { storage.pointee.isCareful = newValue }
  }

  var runningTest: Unmanaged<RepetitionTest>? {
    get { storage.pointee.runningTest }
    nonmutating set { storage.pointee.runningTest = newValue }
  }

  /// Whether `constantFields` may get new values, because the thread is computing initial states.
  var acceptsConstants: Bool {
    get { storage.pointee.acceptsConstants }
    nonmutating set { storage.pointee.acceptsConstants = newValue }
  }

  func randomWord() -> UInt64 {
    storage.pointee.draws &+= 1
    return hash(storage.pointee.draws)
  }

  func codec(of type: Any.Type) -> ImageCodec {
    let key = hash(unsafeBitCast(type, to: UnsafeRawPointer.self).word)
    if let known = storage.pointee.codecs.find(key, where: { ImageCodec(at: $0).type == type }) {
      return ImageCodec(at: known)
    }

    do {
      let codec = try ImageCodec.validated(type)
      storage.pointee.codecs.insert(codec.address, hash: key)
      return codec
    } catch { evaluationFailure("a value of type \(type) cannot be stored: \(error)") }
  }

  /// The codec's type must have no pooled fields.
  func plainType(_ codec: ImageCodec) -> PlainType { placeOfPlainType(codec).pointee }

  /// The table for sets whose elements have this codec. The codec's type must have no pooled fields.
  func setTable(_ codec: ImageCodec) -> OpaquePointer? { placeOfPlainType(codec).pointee.setTable() }

  /// The pointer is valid until another type is added.
  private func placeOfPlainType(_ codec: ImageCodec) -> UnsafeMutablePointer<PlainType> {
    let types = storage.pointee.plainTypes
    for index in 0..<types.count where types.base[index].codec == codec.address { return types.base + index }
    types.append(PlainType(codec))
    return types.base + (types.count - 1)
  }

  // MARK: Flat collections

  @inline(__always)
  var flat: UnsafeMutablePointer<FlatCache> { storage.pointee.flat ?? makeFlatCache() }

  @inline(never)
  private func makeFlatCache() -> UnsafeMutablePointer<FlatCache> {
    let made = UnsafeMutablePointer<FlatCache>.filled(with: FlatCache())
    storage.pointee.flat = made
    return made
  }

  /// Frees the collections of the thread's previous evaluation.
  @inline(__always)
  func beginFlatEvaluation() {
    ce_reset_arena()
    flat.pointee.makeRoom()
  }

  /// Memory that lasts until the next call of `trim`. The size must be a multiple of 16.
  func allocate(_ size: Int) -> UnsafeMutableRawPointer {
    count(size)
    return ce_allocate_cached(size)
  }

  func count(_ bytes: Int) { storage.pointee.byteCount &+= bytes }

  // MARK: Values

  var isEmpty: Bool { storage.pointee.byteCount == 0 }

  /// The address of the Swift value for a pool entry. It is valid until the next call of `trim`.
  ///
  /// - Parameter offset: Where the value is in the enclosing image, which belongs to `codec`.
  @inline(__always)
  func value(_ number: UInt64, _ coder: ValueCoder.Handle, at offset: Int, in codec: ImageCodec) -> UnsafeRawPointer {
    if storage.pointee.reordering != nil, let own = reorderedValue(number, coder, at: offset, in: codec) { return own }

    return UnsafeRawPointer(entry(number, coder) ?? build(number, coder)) + Entry.valueOffset
  }

  @inline(__always)
  private func entry(_ number: UInt64, _ coder: ValueCoder.Handle) -> UnsafeMutableRawPointer? {
    storage.pointee.byNumber.find(mix(number, UnsafeRawPointer(coder).word)) {
      let entry = $0.load(as: Entry.self)
      return entry.number == number && entry.coder == coder
    }
  }

  @inline(never)
  private func reorderedValue(_ number: UInt64, _ coder: ValueCoder.Handle, at offset: Int, in codec: ImageCodec)
    -> UnsafeRawPointer?
  {
    guard number != 0, coder.pointee.coder.takeUnretainedValue().mayHoldHashTables else { return nil }
    return reordering?.value(number, coder, at: offset, in: codec.importedField(at: offset), self)
  }

  @inline(never)
  private func build(_ number: UInt64, _ coder: ValueCoder.Handle) -> UnsafeMutableRawPointer {
    addEntry(number, coder) { decode(number, coder, to: $0) }
  }

  @inline(__always)
  private func addEntry(
    _ number: UInt64, _ coder: ValueCoder.Handle,
    _ initialize: (UnsafeMutableRawPointer) -> (contentSize: Int, isPlaceholder: Bool)
  ) -> UnsafeMutableRawPointer {
    let size = coder.pointee.witnesses.size
    let entry: UnsafeMutableRawPointer = ce_allocate_cached(Entry.valueOffset + (size + 15) & ~15)
    let value = entry + Entry.valueOffset
    entry.initializeMemory(as: Entry.self, to: Entry(coder: coder, number: number))
    let (contentSize, isPlaceholder) = initialize(value)

    storage.pointee.byNumber.insert(entry, hash: mix(number, UnsafeRawPointer(coder).word))
    if !isPlaceholder && !coder.pointee.isFlat {
      storage.pointee.byBytes.insert(entry, hash: Self.hashOfBytes(value, coder))
    }
    storage.pointee.byteCount += 200 + size + 2 * contentSize
    return entry
  }

  /// The memory must be uninitialised. The value is not cached.
  @discardableResult
  func decode(_ number: UInt64, _ coder: ValueCoder.Handle, to value: UnsafeMutableRawPointer)
    -> (contentSize: Int, isPlaceholder: Bool)
  {
    guard let content = PooledContent(number: number) else {
      specificationFailure("the state refers to a value that does not exist")
    }
    value.initializeMemory(as: UInt8.self, repeating: 0, count: coder.pointee.witnesses.size)
    return (content.size, coder.pointee.coder._withUnsafeGuaranteedRef { $0.build(content, at: value, self) })
  }

  /// Returns the number of a value's pool entry, and adds the entry if it is new.
  ///
  /// - Parameter isInState: Whether the value is a field of a successor, so that it may become one of the `Drafts`.
  @inline(__always)
  func number(of value: UnsafeRawPointer, _ coder: ValueCoder.Handle, isInState: Bool = false) -> UInt64 {
    guard coder.pointee.isFlat else { return number(ofOrdinary: value, coder, isInState: isInState) }
    return coder.pointee.flat.number(of: value.load(as: UInt64.self), self, mayBeDraft: isInState)
  }

  private func number(ofOrdinary value: UnsafeRawPointer, _ coder: ValueCoder.Handle, isInState: Bool) -> UInt64 {
    let known = storage.pointee.byBytes.find(Self.hashOfBytes(value, coder)) {
      $0.load(as: Entry.self).coder == coder && Self.areSame($0 + Entry.valueOffset, value, coder)
    }?.load(as: Entry.self).number
    if let known, !isCareful { return known }
    if storage.pointee.followsLargeValues, !isCareful, let number = number(ofLarge: value, coder) { return number }

    return coder.pointee.coder._withUnsafeGuaranteedRef { coder in
      let number = isInState ? coder.encode(fieldOfState: value, self) : coder.encode(value, self)
      if let known, known != number {
        evaluationFailure(
          "a shared \(coder.type) has been changed in place; it must be constant, or be copied on write")
      }
      return number
    }
  }

  @inline(__always)
  private static func hashOfBytes(_ value: UnsafeRawPointer, _ coder: ValueCoder.Handle) -> UInt64 {
    let seed = UnsafeRawPointer(coder).word
    let size = coder.pointee.witnesses.size
    return switch size {
    case 8: mix(seed, value.loadUnaligned(as: UInt64.self))
    case 16: mix(mix(seed, value.loadUnaligned(as: UInt64.self)), (value + 8).loadUnaligned(as: UInt64.self))
    default: quickHash(of: value, size: size, seed: seed)
    }
  }

  /// The multiplications do not wait for each other. The last word may overlap the one before it.
  private static func quickHash(of value: UnsafeRawPointer, size: Int, seed: UInt64) -> UInt64 {
    guard size >= 8 else { return ce_hash_bytes(seed, value, size) }
    var sum = value.loadUnaligned(fromByteOffset: size &- 8, as: UInt64.self)
    for word in 0..<size / 8 {
      sum =
        (sum &<< 23 | sum &>> 41) &+ value.loadUnaligned(fromByteOffset: 8 &* word, as: UInt64.self)
        &* 0x9E37_79B9_7F4A_7C15
    }
    return mix(seed, sum)
  }

  /// The constant sizes of a collection and of a string need no call.
  @inline(__always)
  private static func areSame(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, _ coder: ValueCoder.Handle) -> Bool {
    switch coder.pointee.witnesses.size {
    case 8: memcmp(left, right, 8) == 0
    case 16: memcmp(left, right, 16) == 0
    case let size: memcmp(left, right, size) == 0
    }
  }

  /// Forgets all values if they take more than `limit` bytes. No borrowed value may be in use.
  @inline(__always)
  func trim(to limit: Int) {
    if storage.pointee.byteCount > limit || limit == 0 { removeAll() }
  }

  @inline(never)
  private func removeAll() {
    storage.pointee.flat?.pointee.removeAll()
    storage.pointee.largeValues.removeAll()
    destroyValues()
    storage.pointee.byNumber = PointerTable()
    storage.pointee.byBytes = PointerTable()
    storage.pointee.byteCount = 0
  }

  private func destroyValues() {
    storage.pointee.byNumber.forEachEntry { entry, _ in
      let witnesses = entry.load(as: Entry.self).coder.pointee.witnesses
      if !witnesses.isTrivial { witnesses.destroy(entry + Entry.valueOffset) }
    }
    ce_free_cached()
    storage.pointee.byNumber.deallocate()
    storage.pointee.byBytes.deallocate()
  }
}

// MARK: Large values

/// Runs code that follows long behaviours on this thread, in which a collection may grow with every step.
///
/// A large collection is then encoded by its differences from an earlier one, and is cached as it is instead of being
/// built again. `RepetitionTest` compares a sample of the results with those of encoding it in full.
package func followingLargeValues<Result, Failure>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
  let cache = ValueCache.current
  let wasFollowing = cache.followsLargeValues
  cache.followsLargeValues = true
  defer { cache.followsLargeValues = wasFollowing }
  return try body()
}

extension ValueCache {
  /// The number of large collections that can change independently, and still be encoded by their differences.
  private static var maxLargeValues: Int { 64 }

  fileprivate var followsLargeValues: Bool {
    get { storage.pointee.followsLargeValues }
    nonmutating set { storage.pointee.followsLargeValues = newValue }
  }

  /// Returns nil unless the value is a large collection that can be cached as it is.
  @inline(never)
  private func number(ofLarge value: UnsafeRawPointer, _ handle: ValueCoder.Handle) -> UInt64? {
    let coder = handle.pointee.coder.takeUnretainedValue()
    guard storage.pointee.reordering == nil, coder.isLarge(value), coder.survivesEncoding else { return nil }

    // An element may be a large collection too, and so change the list.
    let earlier = storage.pointee.largeValues.elements.filter { $0.load(as: Entry.self).coder == handle }
    var number: UInt64?
    let replaced = earlier.last { other in
      let content = PooledContent(number: other.load(as: Entry.self).number)
      number = content.flatMap { coder.encode(value, changedFrom: other + Entry.valueOffset, $0, self) }
      return number != nil
    }

    let own = number ?? coder.encode(value, self)
    let entry =
      entry(own, handle)
      ?? addEntry(own, handle) { copy in
        handle.pointee.witnesses.initialize(copy, withCopyOf: value)
        return (PooledContent(number: own)?.size ?? 0, false)
      }
    let list = storage.pointee.largeValues
    let kept = list.elements.filter { $0 != replaced && $0 != entry }.suffix(Self.maxLargeValues - 1)
    list.removeAll()
    for other in kept + [entry] { list.append(other) }
    return own
  }
}

/// Like `specificationFailure`, for a message that has to be computed.
func evaluationFailure(_ message: String) -> Never {
  ce_begin_failure()
  ce_fail(message, "")
}

/// Calls the body with uninitialised memory that is aligned for any value.
@inline(__always)
func withScratch<Result>(_ size: Int, _ body: (UnsafeMutableRawPointer) -> Result) -> Result {
  withUnsafeTemporaryAllocation(byteCount: size &+ 8, alignment: 16) { body($0.baseAddress.unsafelyUnwrapped) }
}
