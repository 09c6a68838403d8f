import DistCheckSystem
import Synchronization

/// Builds the ``Filler`` of a type from its reflection data, without running any code of the specification.
///
/// Numbers are zero, strings and collections are empty, and an enum with references takes a case without a payload if
/// it has one. An object, a closure or a box has no such value, and gets the address of an immortal object instead.
/// Swift can copy and destroy that reference, and tell it from `nil`. This relies on containers doing nothing else with
/// an unused slot. A filler owns no memory, so it may also be copied as bytes.
enum FillerBytes {
  private static let addresses: Mutex<[ObjectIdentifier: UInt]> = Mutex([:])

  /// All empty arrays share one object, which is never freed.
  private static var immortalObject: UnsafeRawPointer { unsafeBitCast([Int](), to: UnsafeRawPointer.self) }

  /// The memory is never released.
  static func address(for type: Any.Type) -> UnsafeRawPointer {
    let key = ObjectIdentifier(type)
    if let known = UnsafeRawPointer(bitPattern: addresses.withLock { $0[key] } ?? 0) { return known }

    let stride = TypeSize(of: type).stride
    let memory = UnsafeMutableRawPointer.allocate(byteCount: stride, alignment: 16)
    memset(memory, 0, stride)
    write(type, to: memory)
    let address = UInt(bitPattern: memory)
    addresses.withLock { $0[key] = address }
    return UnsafeRawPointer(memory)
  }

  /// Whether an optional of the type uses these bytes for `nil`.
  static func readAsNil(_ bytes: UnsafeRawPointer, _ type: Any.Type) -> Bool {
    func open<T>(_: T.Type) -> Bool { bytes.assumingMemoryBound(to: T?.self).pointee == nil }
    return hasInvalidPatterns(type) && _openExistential(type, do: open)
  }

  /// Whether all zeros can be the filler of a type without references. They cannot if it has a pointer, for example.
  static func acceptsZeros(_ type: Any.Type) -> Bool {
    let stride = TypeSize(of: type).stride
    return withScratch(stride) { zeros in
      memset(zeros, 0, stride)
      return !readAsNil(zeros, type)
    }
  }

  private static func hasInvalidPatterns(_ type: Any.Type) -> Bool {
    func open<T>(_: T.Type) -> Bool { MemoryLayout<T?>.size == MemoryLayout<T>.size }
    return _openExistential(type, do: open)
  }

  /// The memory must be zeroed.
  private static func write(_ type: Any.Type, to memory: UnsafeMutableRawPointer) {
    let witnesses = ValueWitnesses(of: type)
    guard witnesses.size >= 8, !witnesses.isTrivial || hasInvalidPatterns(type) else { return }

    switch MetadataKind(of: type) {
    case .structure, .tuple: writeFields(of: type, to: memory)
    case .enumeration, .optional: writeCase(of: type, isTrivial: witnesses.isTrivial, to: memory)
    case .other:
      memory.storeBytes(of: immortalObject, as: UnsafeRawPointer.self)
      // An existential has three words for a value, and then the type that says how to copy them.
      if witnesses.size >= 32 { (memory + 24).initializeMemory(as: Any.Type.self, to: Int.self) }
    }
  }

  private static func writeFields(of type: Any.Type, to memory: UnsafeMutableRawPointer) {
    if let standard = type as? any HasStandardFiller.Type { return standard.writeFiller(to: memory) }
    guard let array = type as? any AnyInlineArray.Type else {
      for field in StoredProperty.all(of: type) { write(field.type, to: memory + field.offset) }
      return
    }

    let element = TypeSize(of: array.elementType)
    let filler = address(for: array.elementType)
    for offset in stride(from: 0, to: TypeSize(of: type).size, by: element.stride) {
      (memory + offset).copyMemory(from: filler, byteCount: element.size)
    }
  }

  private static func writeCase(of type: Any.Type, isTrivial: Bool, to memory: UnsafeMutableRawPointer) {
    guard let metadata = try? EnumMetadata(type, allowsIndirectCases: true), !metadata.cases.isEmpty else { return }
    let tags = metadata.cases.indices
    // An enum without references keeps the case that zeros stand for, as it does in an encoded state.
    let tag =
      isTrivial
      ? metadata.tag(memory)
      : tags.first { metadata.cases[$0].payload == nil } ?? tags.first { !metadata.indirectCases.contains($0) } ?? 0

    if metadata.indirectCases.contains(tag) {
      memory.storeBytes(of: immortalObject, as: UnsafeRawPointer.self)
    } else if let payload = metadata.cases[tag].payload {
      write(payload, to: memory)
    }
    metadata.inject(memory, tag)
  }
}

/// A type of the standard library with a value that owns no memory.
private protocol HasStandardFiller {
  static var filler: Self { get }
}

extension HasStandardFiller {
  fileprivate static func writeFiller(to memory: UnsafeMutableRawPointer) {
    memory.initializeMemory(as: Self.self, to: filler)
  }
}

extension String: HasStandardFiller { fileprivate static var filler: Self { "" } }
extension Substring: HasStandardFiller { fileprivate static var filler: Self { "" } }
extension Character: HasStandardFiller { fileprivate static var filler: Self { " " } }
extension Array: HasStandardFiller { fileprivate static var filler: Self { [] } }
extension ArraySlice: HasStandardFiller { fileprivate static var filler: Self { [] } }
extension Set: HasStandardFiller { fileprivate static var filler: Self { [] } }
extension Dictionary: HasStandardFiller { fileprivate static var filler: Self { [:] } }
