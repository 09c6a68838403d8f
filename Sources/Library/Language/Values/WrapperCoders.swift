import DistCheckKernel
import DistCheckSystem
import Synchronization

/// Encodes an enum that has pooled values in its payloads, or has indirect cases.
final class EnumCoder: ValueCoder {
  private let metadata: EnumMetadata
  /// For each indirect case, a type with the same layout as the heap box that holds the case's payload.
  private let boxes: [(any AnyBox.Type)?]

  init(_ type: Any.Type, _ metadata: EnumMetadata) {
    func box<Payload>(_: Payload.Type) -> any AnyBox.Type { Box<Payload>.self }
    self.metadata = metadata
    boxes = metadata.cases.indices.map { index in
      metadata.indirectCases.contains(index) ? metadata.cases[index].payload.map { _openExistential($0, do: box) } : nil
    }
    super.init(type, .cases(metadata.cases.map(\.name), isOptional: MetadataKind(of: type) == .optional))
  }

  override func elementType(tag: UInt64) -> Any.Type? {
    pooled.tags.contains(tag) ? metadata.cases[Int(tag) - 1].payload : nil
  }

  override func elementLayout(tag: UInt64) throws(LayoutError) -> Layout? {
    do { return try super.elementLayout(tag: tag) } catch {
      throw MetadataKind(of: type) == .optional ? error : error.inside(metadata.cases[Int(tag) - 1].name)
    }
  }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    let index = metadata.tag(value)
    let tag = UInt64(index + 1)
    guard let codec = codecs[index + 1] else { return PooledContent(tag: tag, bytes: nil, size: 0).number }

    let size = handle.pointee.witnesses.size
    return withScratch(size) { payload in
      payload.copyMemory(from: value, byteCount: size)
      metadata.project(payload)
      guard let box = boxes[index] else { return wrap(payload, tag: tag, codec, cache) }
      return box.open(payload) { wrap($0, tag: tag, codec, cache) }
    }
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    let index = Int(content.tag) - 1
    if let box = boxes[index], let codec = codecs[index + 1] {
      box.initialize(value, from: content.bytes, codec)
    } else {
      codecs[index + 1]?.initialize(value, from: content.bytes, cache)
    }
    metadata.inject(value, index)
  }
}

private protocol AnyBox {
  static func open(_ box: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> UInt64) -> UInt64
  static func initialize(_ box: UnsafeMutableRawPointer, from image: UnsafeRawPointer, _ codec: ImageCodec)
}

/// Swift lays out the boxes of all indirect cases alike, so this type can stand for the payload of any of them.
private indirect enum Box<Payload>: AnyBox {
  case payload(Payload)

  static func open(_ box: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> UInt64) -> UInt64 {
    switch box.load(as: Self.self) {
    case .payload(let payload): withMemory(of: payload) { body($0) }
    }
  }

  static func initialize(_ box: UnsafeMutableRawPointer, from image: UnsafeRawPointer, _ codec: ImageCodec) {
    box.initializeMemory(as: Self.self, to: .payload(codec.load(from: image)))
  }
}

final class RepresentationCoder<Represented: StateRepresentable>: ValueCoder {
  init() { super.init(Represented.self, .wrapper) }

  private var codec: ImageCodec { codecs[Int(PooledType.onlyTag)].unsafelyUnwrapped }

  override func elementType(tag: UInt64) -> Any.Type? { Represented.StateContent.self }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    withMemory(of: value.load(as: Represented.self).stateContent) { wrap($0, tag: PooledType.onlyTag, codec, cache) }
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    value.initializeMemory(as: Represented.self, to: Represented(stateContent: codec.load(from: content.bytes)))
  }
}

extension StateRepresentable {
  static func makeCoder() -> ValueCoder { RepresentationCoder<Self>() }
}

/// Encodes an existential, such as `any Error`, by the name of its value's type and by that value.
final class ExistentialCoder<Existential>: ValueCoder {
  private struct Placeholder: Error {}

  private var tags: [ObjectIdentifier: UInt64] = [:]
  private var types: [UInt64: Any.Type] = [:]
  /// The networks in the values with each tag.
  private var networks: [UInt64: [DeclaredNetwork]] = [:]

  init() { super.init(Existential.self, .existential) }

  override func elementType(tag: UInt64) -> Any.Type? {
    // If this process has not seen the type yet, as after loading a checkpoint, look it up by name.
    lock.withLock { _ in types[tag] } ?? PooledContent(number: tag).flatMap { _typeByName($0.text) }
  }

  private func tag(of type: Any.Type) -> UInt64 {
    if let known = lock.withLock({ _ in tags[ObjectIdentifier(type)] }) { return known }
    let layout: Layout
    do {
      layout = try Layout.of(type)
      try validate(element: layout)
    } catch {
      evaluationFailure("a value of type \(type) cannot be stored: \(error)")
    }

    // The full name of a private type contains an address, which differs between processes.
    let mangled = String(reflecting: type).contains("$") ? nil : _mangledTypeName(type)
    let tag = PooledContent(text: mangled ?? "private \(type)").number
    let declared = DeclaredNetwork.all(in: layout)
    let isTaken = lock.withLock { _ in
      if let other = types[tag], other != type { return true }
      types[tag] = type
      networks[tag] = declared
      tags[ObjectIdentifier(type)] = tag
      return false
    }
    if isTaken { evaluationFailure("two private types in the state are both called \(type); rename one of them") }
    return tag
  }

  override func encode(_ value: UnsafeRawPointer, _ cache: ValueCache) -> UInt64 {
    let existential = value.load(as: Existential.self)
    func open<T>(_: T.Type) -> UInt64 {
      guard let inner = existential as? T else { failToRebuild() }
      let tag = tag(of: T.self)
      let number = withMemory(of: inner) { wrap($0, tag: tag, cache.codec(of: T.self), cache) }
      refuseSealedNetworks(in: number, tag: tag)
      return number
    }
    return _openExistential(Swift.type(of: existential as Any), do: open)
  }

  /// Storing a network reads all its messages. The layout of the state cannot reveal that it happens in an existential.
  private func refuseSealedNetworks(in number: UInt64, tag: UInt64) {
    var declared: [DeclaredNetwork] = []
    lock.withLock { _ in declared = networks[tag] ?? [] }
    guard !declared.isEmpty, let content = PooledContent(number: number) else { return }
    if content.withBytes({ image in declared.contains { $0.isSealed(in: image) } }) { raiseSignal(.networkRead) }
  }

  override func decode(_ content: PooledContent, to value: UnsafeMutableRawPointer, _ cache: ValueCache) {
    func open<T>(_: T.Type) -> Existential? {
      cache.codec(of: T.self).load(T.self, from: content.bytes) as? Existential
    }
    guard let type = elementType(tag: content.tag), let existential = _openExistential(type, do: open) else {
      failToRebuild()
    }
    value.initializeMemory(as: Existential.self, to: existential)
  }

  override func placeholder(enclosing: [ValueCoder]) -> UInt64? {
    guard let value = Placeholder() as? Existential else { return super.placeholder(enclosing: enclosing) }
    return withMemory(of: value) { encode($0, .current) }
  }
}
