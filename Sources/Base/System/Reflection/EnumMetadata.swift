// Swift's reflection API reports the fields of structs but not the cases of enums. So the cases are read from the
// type's metadata, whose format is part of Swift's stable ABI (docs/ABI/TypeMetadata.rst and TypeLayout.rst in the
// Swift repository).

package enum MetadataKind {
  case structure, enumeration, optional, tuple, other

  package init(of type: Any.Type) {
    self =
      switch metadata(of: type).load(as: Int.self) {
      case 0x200: .structure
      case 0x201: .enumeration
      case 0x202: .optional
      case 0x301: .tuple
      default: .other
      }
  }
}

private func metadata(of type: Any.Type) -> UnsafeRawPointer { unsafeBitCast(type, to: UnsafeRawPointer.self) }

/// The cases of an enum, and the functions with which the runtime takes its values apart.
package struct EnumMetadata {
  /// A case whose payload cannot be taken apart.
  package struct OpaqueCase: Error {
    package var name: String
    package var reason: String
  }

  package let cases: [(name: String, payload: Any.Type?)]
  /// The indices of the cases for which `project` gives a reference to a box, instead of the payload.
  package private(set) var indirectCases: Set<Int> = []
  package let tag: (UnsafeRawPointer) -> Int
  package let project: (UnsafeMutableRawPointer) -> Void
  package let inject: (UnsafeMutableRawPointer, Int) -> Void

  /// - Parameter type: An enum.
  package init(_ type: Any.Type, allowsIndirectCases: Bool = false) throws(OpaqueCase) {
    let metadata = metadata(of: type)
    let descriptor = metadata.load(fromByteOffset: 8, as: UnsafeRawPointer.self)
    let genericArguments = metadata + 16
    let fields = relative(descriptor + 16)
    let recordSize = Int((fields + 10).load(as: UInt16.self))
    let count = Int((fields + 12).load(as: UInt32.self))

    var cases: [(name: String, payload: Any.Type?)] = []
    for index in 0..<count {
      let record = fields + 16 + index * recordSize
      let name = String(cString: relative(record + 8).assumingMemoryBound(to: CChar.self))
      guard (record + 4).load(as: Int32.self) != 0 else {
        cases.append((name, nil))
        continue
      }
      // Bit 0 of the record's flags marks an indirect case.
      if record.load(as: UInt32.self) & 1 != 0 { indirectCases.insert(index) }
      guard allowsIndirectCases || indirectCases.isEmpty else {
        throw OpaqueCase(name: name, reason: "an indirect case is a pointer, not a finite type")
      }
      let mangled = relative(record + 4)
      let payload = _getTypeByMangledNameInContext(
        mangled.assumingMemoryBound(to: UInt8.self), UInt(mangledLength(mangled)), genericContext: descriptor,
        genericArguments: genericArguments)
      guard let payload else {
        throw OpaqueCase(name: name, reason: "the type of this case's payload cannot be determined")
      }
      cases.append((name, payload))
    }
    self.cases = cases

    let witnesses = EnumWitnesses(of: type)
    tag = witnesses.tag
    project = witnesses.project
    inject = witnesses.inject
  }
}

/// The functions of `EnumMetadata`, in a form that needs no reference counting.
package struct EnumWitnesses {
  private let type: UnsafeRawPointer
  private let getTag: @convention(c) (UnsafeRawPointer, UnsafeRawPointer) -> UInt32
  private let projectData: @convention(c) (UnsafeMutableRawPointer, UnsafeRawPointer) -> Void
  private let injectTag: @convention(c) (UnsafeMutableRawPointer, UInt32, UnsafeRawPointer) -> Void

  /// - Parameter enumeration: An enum.
  package init(of enumeration: Any.Type) {
    type = metadata(of: enumeration)
    // The value witness table: eight functions, size, stride, flags, and for enums three more functions.
    let table = type.load(fromByteOffset: -8, as: UnsafeRawPointer.self)
    func function<Function>(at offset: Int) -> Function {
      unsafeBitCast(table.load(fromByteOffset: offset, as: UnsafeRawPointer.self), to: Function.self)
    }
    getTag = function(at: 88)
    projectData = function(at: 96)
    injectTag = function(at: 104)
  }

  package func tag(_ value: UnsafeRawPointer) -> Int { Int(getTag(value, type)) }
  package func project(_ value: UnsafeMutableRawPointer) { projectData(value, type) }
  package func inject(_ value: UnsafeMutableRawPointer, _ tag: Int) { injectTag(value, UInt32(tag), type) }
}

private func relative(_ field: UnsafeRawPointer) -> UnsafeRawPointer { field + Int(field.load(as: Int32.self)) }

/// A mangled name is text with embedded references: a byte from 0x01 to 0x17 is followed by four bytes, one from 0x18
/// to 0x1F by a pointer; a zero byte ends it.
private func mangledLength(_ name: UnsafeRawPointer) -> Int {
  var length = 0
  while true {
    switch name.load(fromByteOffset: length, as: UInt8.self) {
    case 0: return length
    case 1...0x17: length += 5
    case 0x18...0x1F: length += 9
    default: length += 1
    }
  }
}
