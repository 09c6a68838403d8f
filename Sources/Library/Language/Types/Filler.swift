import CDistCheckEngine

/// The value in the unused slots of a container.
///
/// Swift tells `nil` from a value by bit patterns that no value has, such as a null reference. A slot must never hold
/// such a pattern, or an optional that holds the whole container reads as `nil`. The filler of a type without
/// references is all zeros, so that equal containers have equal bytes. Other types get theirs from `FillerBytes`.
@usableFromInline
enum Filler<Value> {
  @inlinable
  static var value: Value {
    guard _isPOD(Value.self) else { return discovered }
    return withUnsafeTemporaryAllocation(of: Value.self, capacity: 1) { buffer in
      let bytes = UnsafeMutableRawPointer(buffer.baseAddress!)
      bytes.initializeMemory(as: UInt8.self, repeating: 0, count: MemoryLayout<Value>.stride)
      return bytes.load(as: Value.self)
    }
  }

  @inlinable @inline(__always)
  static var discovered: Value {
    let key = unsafeBitCast(Self.self, to: UnsafeRawPointer.self)
    let address = ce_find_type(key)?.pointee.blanks ?? discoverFiller(of: Value.self, key: key)
    return address.assumingMemoryBound(to: Value.self).pointee
  }
}

@usableFromInline @inline(never)
func discoverFiller(of type: Any.Type, key: UnsafeRawPointer) -> UnsafeRawPointer {
  let address = FillerBytes.address(for: type)
  if FillerBytes.readAsNil(address, type) {
    evaluationFailure("a container cannot hold \(type), because its contents cannot be inspected")
  }
  ce_add_type(key, address, 0)
  return address
}
