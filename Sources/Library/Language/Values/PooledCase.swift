import DistCheckKernel
import DistCheckSystem

/// Matches a value that has pooled fields against an enum case or a specific value.
@usableFromInline
struct PooledCase {
  private enum Test {
    /// The index of a case.
    case tag(Int, EnumWitnesses)
    case image(UnsafeBufferPointer<UInt8>)
  }

  private let type: Any.Type
  private let test: Test
  /// Whether the case's payload is in the value itself, and not in a box.
  @usableFromInline var isDirect: Bool = false

  init<Value>(equalTo value: Value) {
    type = Value.self
    let codec = ImageCodec.of(Value.self)
    if case .cases? = (try? Layout.of(Value.self))?.pooled?.form,
      let content = withImage(of: value, { PooledContent(at: $0) }), content.size == 0
    {
      test = .tag(Int(content.tag) - 1, EnumWitnesses(of: Value.self))
    } else {
      test = .image(.init(lasting: withMemory(of: value) { codec.canonicalImage(of: $0) }))
    }
  }

  /// Finds the case by calling its constructor with a made-up payload. Returns nil for any other function.
  init?<Value, Payload>(_ constructor: (Payload) -> Value) {
    let codec = ImageCodec.of(Payload.self)
    var payload = [UInt8](repeating: 0, count: codec.stride)
    guard codec.writePlaceholder(to: &payload) else {
      specificationFailure(
        "distcheck does not support On for a case that holds an object or an existential; use Action(receiving:)")
    }

    guard let pooled = (try? Layout.of(Value.self))?.pooled, case .cases = pooled.form,
      let content = withImage(of: constructor(codec.load(from: payload)), { PooledContent(at: $0) }),
      let declared = ValueCoder.of(pooled).elementType(tag: content.tag),
      Self.parts(of: declared).elementsEqual(Self.parts(of: Payload.self), by: ==),
      haveSameBytes(content.bytes, payload, count: codec.size)
    else { return nil }
    let index = Int(content.tag) - 1
    type = Value.self
    test = .tag(index, EnumWitnesses(of: Value.self))
    isDirect = (try? EnumMetadata(Value.self, allowsIndirectCases: true))?.indirectCases.contains(index) == false
  }

  /// The types of the values in a payload, whatever their labels are.
  private static func parts(of payload: Any.Type) -> [Any.Type] {
    MetadataKind(of: payload) == .tuple ? StoredProperty.all(of: payload).flatMap { parts(of: $0.type) } : [payload]
  }

  @usableFromInline
  func matches(_ value: UnsafeRawPointer) -> Bool {
    switch test {
    case .tag(let tag, let witnesses): witnesses.tag(value) == tag
    case .image(let bytes):
      withScratch(bytes.count) { image in
        Images.write(value, type, to: image)
        return haveSameBytes(image, bytes.baseAddress!, count: bytes.count)
      }
    }
  }

  /// Turns a bitwise copy of a value of a direct case into its payload.
  @usableFromInline
  func project(_ copy: UnsafeMutableRawPointer) { if case .tag(_, let witnesses) = test { witnesses.project(copy) } }

  @usableFromInline
  static func payload(of image: UnsafeRawPointer) -> UnsafeRawPointer { PooledContent(at: image)!.bytes }
}
