import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem
import Synchronization

/// Converts between Swift values of one type and pool entries. There is a subclass for each kind of type.
///
/// Coders live as long as the process. Nothing that `encode` and `decode` read changes after `prepare`, unless a
/// subclass protects it with `lock`.
class ValueCoder {
  /// The coder's frequently read data, in a struct that the search can access without reference counting.
  struct Summary {
    let coder: Unmanaged<ValueCoder>
    let witnesses: ValueWitnesses
    /// Set by the coder of a flat collection when it is prepared.
    var flat: FlatCodec! = nil
    var isFlat: Bool { flat != nil }
  }
  typealias Handle = UnsafeMutablePointer<Summary>

  let type: Any.Type
  let handle: Handle = .allocate(capacity: 1)
  let lock: Mutex<Void> = Mutex(())
  private(set) var pooled: PooledType!
  /// The element codecs, indexed by the tag of a pool entry.
  @exclusivity(unchecked) private(set) final var codecs: UnsafeBufferPointer<ImageCodec?> = .init(start: nil, count: 0)
  /// The number of the first value that `wrap` has encoded, or 0.
  private let example: Atomic<UInt64> = Atomic(0)
  /// The result of `mayHoldHashTables` is computed on demand, because types can be recursive. It is -1 until then.
  private let holdsHashTables: Atomic<Int> = Atomic(-1)
  /// The same for `survivesEncoding`.
  private let survives: Atomic<Int> = Atomic(-1)

  init(_ type: Any.Type, _ form: PooledType.Form) {
    self.type = type
    handle.initialize(to: Summary(coder: .passRetained(self), witnesses: ValueWitnesses(of: type)))
    pooled = PooledType(ObjectIdentifier(self), form) { try? self.elementLayout(tag: $0) }
  }

  // MARK: Requirements of subclasses

  /// Returns nil if a pool entry with this tag has no elements.
  func elementType(tag: UInt64) -> Any.Type? { nil }

  func elementLayout(tag: UInt64) throws(LayoutError) -> Layout? {
    guard let type = elementType(tag: tag) else { return nil }
    return try Layout.of(type)
  }

  func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    preconditionFailure("a subclass of ValueCoder must override this method")
  }

  /// Like `encode`, for a value that may become one of the `Drafts`.
  func encode(fieldOfState value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 { encode(value, cache) }

  /// The memory at `value` must be zeroed.
  func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    preconditionFailure("a subclass of ValueCoder must override this method")
  }

  /// Whether the value is a collection with so many elements that `encode(_:changedFrom:_:_:)` may pay.
  func isLarge(_ value: UnsafeRawPointer) -> Bool { false }

  /// Encodes a large collection, given another one and its content. Returns nil if the two have little in common.
  func encode(
    _ value: UnsafeRawPointer, changedFrom other: UnsafeRawPointer, _ content: PooledContent, _ cache: ValueCache
  )
    -> UInt64?
  { nil }

  /// The assumption that a verdict makes about such values. Reports print it after the field's name.
  var assumption: String? { nil }

  /// Whether the type is a slice, whose indices do not follow from its elements.
  var hasOwnIndices: Bool { false }

  final var mayHoldHashTables: Bool {
    if case let known = holdsHashTables.load(ordering: .relaxed), known >= 0 { return known == 1 }
    let holds =
      pooled.form.mayBeHashTable || pooled.tags.compactMap(pooled.element).contains(where: \.mayHoldHashTables)
    holdsHashTables.store(holds ? 1 : 0, ordering: .relaxed)
    return holds
  }

  /// Whether decoding gives the very value that was encoded, apart from the order of its sets and dictionaries.
  final var survivesEncoding: Bool {
    if case let known = survives.load(ordering: .relaxed), known >= 0 { return known == 1 }
    let types: [PooledType] = [pooled] + pooled.tags.compactMap(pooled.element).flatMap { $0.pooledTypes.map(\.type) }
    let result = types.allSatisfy { type in
      switch type.form {
      case .text, .sequence, .set, .dictionary, .cases: !ValueCoder.of(type).hasOwnIndices
      case .wrapper, .object, .existential, .opaque, .ignored: false
      }
    }
    survives.store(result ? 1 : 0, ordering: .relaxed)
    return result
  }

  // MARK: Preparation

  /// Makes the codecs of the elements.
  ///
  /// - Throws: `LayoutError` if the elements cannot be in a pooled value.
  final func prepare() throws(LayoutError) {
    var made = [ImageCodec?](repeating: nil, count: pooled.tags.count + 1)
    for tag in pooled.tags {
      guard let type = elementType(tag: tag), let layout = try elementLayout(tag: tag) else { continue }
      try validate(element: layout)
      made[Int(tag)] = ImageCodec(type, layout)
    }
    lock.withLock { _ in
      guard codecs.isEmpty else { return }
      codecs = .init(lasting: made)
      didPrepare()
    }
  }

  func didPrepare() {}

  /// Rejects element types, such as `Counter`, that must be at a fixed offset in the state.
  final func validate(element: Layout) throws(LayoutError) {
    try element.validateCStructs(isState: false)
    let fixed = element.sites { $0.isCounter || [.ghost, .processes, .perRequest, .service, .chance].contains($0) }
    guard let site = fixed.first else { return }

    let what = site.layout.feature == .chance ? "Chance" : site.layout.typeName
    let advice =
      site.layout.feature?.isCounter == true ? "use an Int, or only bounded types" : "make it a field of the state"
    throw LayoutError("\(what) cannot be inside \(type); \(advice)")
  }

  // MARK: Values

  /// Adds a single value to the pool as a one-element entry, and returns the entry's number.
  final func wrap(_ value: UnsafeRawPointer, tag: UInt64, _ codec: ImageCodec, _ cache: ValueCache) -> UInt64 {
    let number = withScratch(codec.stride) { image in
      memset(image, 0, codec.stride)
      codec.writeCanonicalImage(of: value, to: image, cache)
      return PooledContent(tag: tag, bytes: image, size: codec.stride).number
    }
    if example.load(ordering: .relaxed) == 0 { example.store(number, ordering: .releasing) }
    return number
  }

  /// Whether pool entry 0 decodes to a real value of this type, such as the empty array.
  private var hasZero: Bool { pooled.isCollection || [.text, .opaque, .ignored].contains(pooled.form) }

  /// Like `decode`, but accepts the number 0 for any type, because the search zeroes the ghost fields that it erases.
  ///
  /// - Returns: Whether the value is only a placeholder for such a field.
  final func build(_ content: PooledContent, at value: UnsafeMutableRawPointer, _ cache: ValueCache) -> Bool {
    if content.number != 0 || hasZero {
      decode(content, to: value, cache)
      return false
    }

    guard let stand = placeholder(enclosing: []).flatMap(PooledContent.init(number:)) else { failToRebuild() }
    decode(stand, to: value, cache)
    return true
  }

  /// The pool entry number of an arbitrary valid value, or nil if no such value can be constructed.
  func placeholder(enclosing: [ValueCoder]) -> UInt64? {
    if hasZero { return 0 }
    if let bare = pooled.tags.first(where: { codecs[Int($0)] == nil }) {
      return PooledContent(tag: bare, bytes: nil, size: 0).number
    }
    // A simulation may have freed the example.
    if case let known = example.load(ordering: .acquiring), known != 0, PooledContent(number: known) != nil {
      return known
    }
    guard pooled.form != .object, !enclosing.contains(where: { $0 === self }) else { return nil }

    for tag in pooled.tags {
      guard let codec = codecs[Int(tag)] else { continue }
      var image = [UInt8](repeating: 0, count: codec.stride)
      if codec.writePlaceholder(to: &image, enclosing: enclosing + [self]) {
        return PooledContent(tag: tag, bytes: image, size: image.count).number
      }
    }
    return nil
  }

  /// Reports that a value cannot be decoded, because only the specification can create it and has not done so in this
  /// process.
  final func failToRebuild() -> Never {
    evaluationFailure("a value of type \(type) cannot be rebuilt from a checkpoint, a log or a driver's reply")
  }
}

// MARK: The registry

extension ValueCoder {
  private struct Key: Hashable {
    var type: ObjectIdentifier
    var field: String?
  }

  private static let registryLock: Mutex<Void> = Mutex(())
  nonisolated(unsafe) private static var byKey: [Key: ValueCoder] = [:]
  nonisolated(unsafe) private static var byIdentifier: [ObjectIdentifier: ValueCoder] = [:]

  static func shared(for type: Any.Type, field: String? = nil, _ make: @autoclosure () -> ValueCoder) -> ValueCoder {
    let key = Key(type: ObjectIdentifier(type), field: field)
    var found: ValueCoder?
    registryLock.withLock { _ in
      let coder = byKey[key] ?? make()
      byKey[key] = coder
      byIdentifier[ObjectIdentifier(coder)] = coder
      found = coder
    }
    return found!
  }

  static func of(_ type: PooledType) -> ValueCoder {
    var found: ValueCoder?
    registryLock.withLock { _ in found = byIdentifier[type.identifier] }
    return found!
  }
}
