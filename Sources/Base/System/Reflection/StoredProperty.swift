/// A stored property of a struct or a tuple, whatever its type.
package struct StoredProperty {
  package var name: String
  package var offset: Int
  package var type: Any.Type
  /// False for a weak or unowned reference.
  package var isStrong: Bool

  /// The properties of a struct or a tuple, in the order of their declaration.
  package static func all(of type: Any.Type) -> [StoredProperty] {
    (0..<fieldCount(type)).map { index in
      var field = FieldMetadata()
      let fieldType = fieldMetadata(type, index, &field)
      defer { field.free?(field.name) }
      return StoredProperty(
        name: field.name.map { String(cString: $0) } ?? "", offset: fieldOffset(type, index), type: fieldType,
        isStrong: field.isStrong)
    }
  }
}

// The standard library's `_forEachField` is in a private interface, which the SDKs of macOS lack. The functions of the
// runtime that it calls are part of Swift's stable ABI.

private struct FieldMetadata {
  var name: UnsafePointer<CChar>?
  var free: (@convention(c) (UnsafePointer<CChar>?) -> Void)?
  var isStrong = false
  var isVariable = false
}

@_silgen_name("swift_reflectionMirror_recursiveCount")
private func fieldCount(_: Any.Type) -> Int

@_silgen_name("swift_reflectionMirror_recursiveChildMetadata")
private func fieldMetadata(_: Any.Type, _ index: Int, _: UnsafeMutablePointer<FieldMetadata>) -> Any.Type

@_silgen_name("swift_reflectionMirror_recursiveChildOffset")
private func fieldOffset(_: Any.Type, _ index: Int) -> Int
