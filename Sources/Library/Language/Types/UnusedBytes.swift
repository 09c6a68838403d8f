import CDistCheckEngine
import DistCheckKernel

/// The unused bytes of each type: its padding, and the payload bytes that a case of an enum leaves unused (``Blanks``).
///
/// A type is registered when the first container of it is made. While no registered type has unused bytes, clearing and
/// comparing cost one extra load. A type with references is not registered, because its ``ImageCodec`` does this work.
@usableFromInline
enum UnusedBytes {
  /// Whether some type has unused bytes.
  @inlinable
  static var exist: Bool { ce_known_blanks() & 1 != 0 }

  /// Whether some type has padding between its fields.
  @inlinable
  static var includePadding: Bool { ce_known_blanks() & 2 != 0 }

  /// One-byte types count too, because a map of zero-sized values consists of padding.
  @inlinable
  static func learn<T>(_ type: T.Type) {
    if _isPOD(T.self) && MemoryLayout<T>.size > 0 { register(type) }
  }

  @inlinable @inline(never)
  static func register<T>(_ type: T.Type) { _ = unusedBytes(of: type) }

  /// Writes a value in its encoded form, with its padding and unused payload bytes cleared.
  @inlinable
  static func write<T>(_ value: T, to bytes: UnsafeMutableRawPointer) {
    guard _isPOD(T.self) else { return withMemory(of: value) { Images.write($0, T.self, to: bytes) } }
    withMemory(of: value) { bytes.copyMemory(from: $0, byteCount: MemoryLayout<T>.size) }
    if MemoryLayout<T>.size > 0 { unusedBytes(of: T.self)?.clearAll(bytes) }
  }

  /// A value with its unused payload bytes cleared. Padding stays as it is.
  @inlinable
  static func cleared<T>(_ value: T) -> T {
    // Rebuild a value that has references from the thread's cache, so that later comparisons need not encode it again.
    guard _isPOD(T.self) else { return withImage(of: value) { Images.loadPooled($0) } }
    return MemoryLayout<T>.size <= 1 || !exist ? value : clearedIfNeeded(value)
  }

  /// This is not inlined, because its size would stop whole effects from being inlined.
  @inlinable @inline(never)
  static func clearedIfNeeded<T>(_ value: T) -> T {
    guard let unusedBytes = unusedBytes(of: T.self) else { return value }
    let program = unusedBytes.address.assumingMemoryBound(to: ce_blank_program.self)
    if MemoryLayout<T>.size <= 8 {
      return withUnsafeBytes(of: ce_cleared_word(program, firstWord(value))) { $0.load(as: T.self) }
    }
    var value = value
    withUnsafeMutablePointer(to: &value) {
      ce_clear_blanks(program, UnsafeMutableRawPointer($0).assumingMemoryBound(to: UInt8.self))
    }
    return value
  }

  /// Compares two cleared values by their bytes, and skips padding.
  @inlinable @inline(never)
  static func compare<T>(_ left: T, _ right: T) -> Int {
    compare(left, right, skipping: padding(of: T.self))
  }

  @inlinable
  static func compare<T>(_ left: T, _ right: T, skipping padding: Blanks?) -> Int {
    guard let padding else { return compareBytes(left, right) }
    return withMemory(of: left) { left in withMemory(of: right) { padding.compare(left, $0) } }
  }

  /// Whether two values have the same content, apart from ghosts. This never calls the type's own `==`, which may ignore
  /// some fields.
  @inlinable
  static func haveSameContent<T>(_ left: T, _ right: T) -> Bool {
    if MemoryLayout<T>.size == 0 { return true }
    let entry = ce_find_type(unsafeBitCast(WithoutGhosts<T>.self, to: UnsafeRawPointer.self))
    let address = if let entry { entry.pointee.blanks } else { discover(T.self, key: WithoutGhosts<T>.self) }
    guard let address else { return compareBytes(left, right) == 0 }

    return withCleared(left, address) { left in
      withCleared(right, address) { Blanks(at: address).compare(left, $0) == 0 }
    }
  }

  /// Calls the body with the encoded form of a value, after the ``Blanks`` at an address have cleared it.
  @inlinable
  static func withCleared<T>(_ value: T, _ padding: UnsafeRawPointer, _ body: (UnsafeRawPointer) -> Bool) -> Bool {
    func clear(_ copy: UnsafeRawPointer) -> Bool {
      let bytes = UnsafeMutableRawPointer(mutating: copy).assumingMemoryBound(to: UInt8.self)
      ce_clear_blanks(padding.assumingMemoryBound(to: ce_blank_program.self), bytes)
      return body(copy)
    }
    return _isPOD(T.self) ? withMemory(of: value) { clear($0) } : withImage(of: value, clear)
  }

  /// The key under which the unused bytes of a type are registered together with the bytes of its ghosts.
  @usableFromInline
  enum WithoutGhosts<T> {}

  /// - Returns: The address of the ``Blanks``, or nil if all bytes count.
  @usableFromInline @inline(never)
  static func discover(_ type: Any.Type, key: Any.Type) -> UnsafeRawPointer? {
    guard let layout = try? Layout.of(type) else { specificationFailure("a value of this type cannot be compared") }
    let unusedBytes = Blanks(
      layout.changingFeatures { part, _ in if part.feature == .ghost { part.kind = .record([]) } })
    let address = unusedBytes.isEmpty ? nil : unusedBytes.address
    ce_add_type(unsafeBitCast(key, to: UnsafeRawPointer.self), address, 0)
    return address
  }

  /// Returns nil if the type has no padding.
  @inlinable
  static func padding<T>(of type: T.Type) -> Blanks? {
    guard _isPOD(T.self), MemoryLayout<T>.size > 0, let unusedBytes = unusedBytes(of: type), unusedBytes.isPadded else {
      return nil
    }
    return unusedBytes
  }

  @inlinable
  static func unusedBytes(of type: Any.Type) -> Blanks? {
    if let entry = ce_find_type(unsafeBitCast(type, to: UnsafeRawPointer.self)) {
      return entry.pointee.blanks.map { Blanks(at: $0) }
    }
    return discover(type)
  }

  /// - Returns: nil for a type without unused bytes.
  @usableFromInline @inline(never)
  static func discover(_ type: Any.Type) -> Blanks? {
    let layout: Layout
    do { layout = try Layout.of(type) } catch {
      // The message cannot name a field, because this container is a temporary. If the container were part of the
      // state, its type would have been rejected before the search.
      specificationFailure("the elements of a container must have a finite type")
    }
    // Only an ignored or a constant field lets a type with a pointer get this far.
    if !FillerBytes.acceptsZeros(type) { specificationFailure("the elements of a container must have a finite type") }
    let unusedBytes = Blanks(layout)
    let flags: UInt32 = unusedBytes.isEmpty ? 0 : unusedBytes.isPadded ? 3 : 1
    ce_add_type(unsafeBitCast(type, to: UnsafeRawPointer.self), unusedBytes.isEmpty ? nil : unusedBytes.address, flags)
    return unusedBytes.isEmpty ? nil : unusedBytes
  }
}
