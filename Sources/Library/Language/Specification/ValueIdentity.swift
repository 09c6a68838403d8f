import DistCheckKernel

/// Writes bytes that identify a value within its type. A value of a finite type is identified by its ordinal, just as
/// it is when a parameter ranges over the whole type.
@usableFromInline
struct ValueIdentity<T> {
  @usableFromInline let writer: IdentityWriter

  @usableFromInline @inline(never)
  init() { writer = IdentityWriter(T.self) }

  /// Returns the number of bytes written.
  @inlinable
  func write(_ value: T, to bytes: UnsafeMutableRawPointer) -> Int {
    withMemory(of: value) { writer.write($0, to: bytes) }
  }

  /// Returns the number of bytes written, or -1 if the value is nil.
  @inlinable
  func write(_ value: T?, to bytes: UnsafeMutableRawPointer) -> Int {
    guard let value else { return -1 }
    return write(value, to: bytes)
  }

  var size: Int { writer.ordinal == nil ? MemoryLayout<T>.size : 8 }

  /// The value that some bytes identify.
  func read(_ bytes: UnsafeRawPointer) -> T {
    guard writer.ordinal != nil, let finite = T.self as? any Finite.Type else { return loadImage(bytes) }
    return finite.value(Int(truncatingIfNeeded: bytes.loadUnaligned(as: UInt64.self)), as: T.self)
  }
}

/// The part of a `ValueIdentity` that a search calls for every step. Generic code would take longer than the step.
@usableFromInline
final class IdentityWriter {
  fileprivate let ordinal: ((UnsafeRawPointer) -> Int)?
  private let type: Any.Type
  private let size: Int
  private let needsImage: Bool

  fileprivate init<T>(_ type: T.Type) {
    self.type = type
    size = MemoryLayout<T>.size
    ordinal = (type as? any Finite.Type)?.readOrdinal
    needsImage = Handles.occur(in: type) || ordinal == nil && !_isPOD(type)
  }

  @usableFromInline @inline(never)
  func write(_ value: UnsafeRawPointer, to bytes: UnsafeMutableRawPointer) -> Int {
    if needsImage {
      Images.write(value, type, to: bytes)
    } else if let ordinal {
      bytes.storeBytes(of: UInt64(ordinal(value)), as: UInt64.self)
      return 8
    } else if size > 0 {
      bytes.copyMemory(from: value, byteCount: size)
      UnusedBytes.unusedBytes(of: type)?.clearAll(bytes)
    }
    return size
  }
}
