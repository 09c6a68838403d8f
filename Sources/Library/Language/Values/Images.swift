import DistCheckKernel
import DistCheckSystem

/// Lets generic library code work on the encoded form (the *image*) of a value that contains references. Callers test
/// `_isPOD` first, so the optimiser removes these calls for bounded types.
@usableFromInline
enum Images {
  @usableFromInline @inline(never)
  static func write(_ value: UnsafeRawPointer, _ type: Any.Type, to image: UnsafeMutableRawPointer) {
    ImageCodec.of(type).writeCanonicalImage(of: value, to: image, .current)
  }

  /// Compares two values by their encoded bytes, which is the order that containers use.
  @usableFromInline @inline(never)
  static func compare(_ left: UnsafeRawPointer, _ right: UnsafeRawPointer, _ type: Any.Type) -> Int {
    let codec = ImageCodec.of(type)
    return withScratch(2 * codec.stride) { first in
      let second = first + codec.stride
      codec.writeCanonicalImage(of: left, to: first, .current)
      codec.writeCanonicalImage(of: right, to: second, .current)

      // This is the order of `precedesInContainers`.
      if codec.size > 8 { return Int(memcmp(first, second, codec.size).signum()) }
      if haveSameBytes(first, second, count: codec.size) { return 0 }
      let bytes = UnsafeRawBufferPointer(start: first, count: codec.size)
      return bytes.precedesInContainers(UnsafeRawBufferPointer(start: second, count: codec.size)) ? -1 : 1
    }
  }

  /// Encodes a value in place, lets the body modify the encoded bytes, and then decodes them again.
  @usableFromInline @inline(never)
  static func edit(_ value: UnsafeMutableRawPointer, _ type: Any.Type, _ body: () -> Void) {
    let codec = ImageCodec.of(type)
    codec.consume(value, .current)
    body()
    codec.initialize(value, from: value, .current)
  }

  @inlinable
  static func loadPooled<T>(_ image: UnsafeRawPointer) -> T {
    withUnsafeTemporaryAllocation(of: T.self, capacity: 1) { value in
      initialize(value.baseAddress.unsafelyUnwrapped, T.self, from: image)
      return value.moveElement(from: 0)
    }
  }

  @usableFromInline @inline(never)
  static func initialize(_ value: UnsafeMutableRawPointer, _ type: Any.Type, from image: UnsafeRawPointer) {
    ImageCodec.of(type).initialize(value, from: image, .current)
  }
}

@inlinable @inline(__always)
package func loadImage<T>(_ image: UnsafeRawPointer, as type: T.Type = T.self) -> T {
  _isPOD(T.self) ? image.loadUnaligned(as: T.self) : Images.loadPooled(image)
}

/// Lets the body modify the bytes of a value. If the value contains references, the body sees its encoded form.
@inlinable @inline(__always)
func editingBytes<T>(of type: T.Type, at address: UnsafeMutableRawPointer, _ body: () -> Void) {
  if _isPOD(T.self) { body() } else { Images.edit(address, T.self, body) }
}

/// Calls the body with the bytes of a value, or with its canonical encoding if it contains references.
@inlinable @inline(__always)
func readingBytes<T>(of value: T, _ body: (UnsafePointer<UInt8>) -> Void) {
  if _isPOD(T.self) {
    withMemory(of: value) { body(UnsafeRawPointer($0).assumingMemoryBound(to: UInt8.self)) }
  } else {
    withImage(of: value) { body($0.assumingMemoryBound(to: UInt8.self)) }
  }
}

@inlinable @inline(__always)
func withImage<T, Result>(of value: T, _ body: (UnsafeRawPointer) -> Result) -> Result {
  withUnsafeTemporaryAllocation(byteCount: MemoryLayout<T>.stride, alignment: 16) { buffer in
    let image = buffer.baseAddress.unsafelyUnwrapped
    withMemory(of: value) { Images.write($0, T.self, to: image) }
    return body(image)
  }
}

extension Layout {
  /// Describes a Swift value of this layout's type as reports show it.
  package func value(at address: UnsafeRawPointer, as type: Any.Type) -> Value {
    guard hasPooledValues else { return value(at: address) }
    if let codec = try? ImageCodec.validated(type) { return value(at: codec.canonicalImage(of: address)) }

    func describe<T>(_: T.Type) -> Value { .name("\(address.assumingMemoryBound(to: T.self).pointee)") }
    return _openExistential(type, do: describe)
  }
}
