import DistCheckKernel
import DistCheckSystem

/// A local that a statement refers to, accessed by its offset because a key path is too slow for the search.
@frozen @usableFromInline
struct Local<Value> {
  /// The offset in the locals, or -1 if the statement names no local.
  @usableFromInline private(set) var offset = -1
  @usableFromInline private(set) var bytes: UInt64 = 0
  @usableFromInline private(set) var isOptional = false
  @usableFromInline private(set) var fits = true
  /// The stride between the per-thread values of a `PerRequest` local, or 0 for any other local.
  @usableFromInline private(set) var slotStride: Int = 0

  @usableFromInline
  init<Locals: Variables>(_ path: PartialKeyPath<Locals>?) {
    guard let path else { return }
    let type = Swift.type(of: path).valueType
    let isEmpty = TypeSize(of: type).size == 0
    offset = MemoryLayout<Locals>.offset(of: path) ?? -1

    isOptional = type == Value?.self
    fits =
      (isOptional || type == Value.self)
      && StoredProperty.all(of: Locals.self).contains { $0.type == type && (isEmpty || $0.offset == offset) }

    if offset < 0, isOptional || type == Value.self, let wrapper = Self.wrapper(of: path, isOptional: isOptional) {
      offset = wrapper
      slotStride = TypeSize(of: type).stride
      fits = true
    }

    if fits && !isEmpty { bytes = byteMask(at: offset, size: TypeSize(of: type).size) }
  }

  /// Finds the offset of the `PerRequest` wrapper behind a key path. The key path of a wrapped property has no offset,
  /// but the property can be read only while its own wrapper is selected, so this tries each wrapper in turn.
  private static func wrapper<Locals: Variables>(of path: PartialKeyPath<Locals>, isOptional: Bool) -> Int? {
    let type: Any.Type = isOptional ? PerRequest<Value?>.self : PerRequest<Value>.self
    func canBeRead(_ locals: Locals) -> Bool { unlessFailing { Optional.some(locals[keyPath: path]) } != nil }
    return StoredProperty.all(of: Locals.self).first { property in
      guard property.type == type, !canBeRead(Locals()) else { return false }
      var locals = Locals()
      withUnsafeMutableBytes(of: &locals) { $0[property.offset + TypeSize(of: type).size - 1] = 1 }
      return canBeRead(locals)
    }?.offset
  }

  @inlinable @inline(__always)
  func place<Identity, Locals>(in me: Me<Identity, Locals>) -> Int {
    offset &+ slotStride &* (me.step?.pointee.slot ?? 0)
  }

  @usableFromInline
  var flaw: String? { fits ? nil : "the local must be a top-level stored property of type \(Value.self)" }

  @inlinable @inline(__always)
  var exists: Bool { offset >= 0 }

  /// The local's type must be `Value` itself, and not an optional of it.
  @inlinable @inline(__always)
  func read<Identity, Locals>(in me: Me<Identity, Locals>) -> Value {
    if slotStride == 0 { me.noteRead(at: offset) }
    me.check(bytes)
    return withMemory(of: me.storage) {
      (UnsafeRawPointer($0) + place(in: me)).assumingMemoryBound(to: Value.self).pointee
    }
  }

  @inlinable @inline(__always)
  func write<Identity, Locals>(_ value: Value, in me: inout Me<Identity, Locals>) {
    if isOptional { store(Value?.some(value), in: &me) } else if exists { store(value, in: &me) }
  }

  /// Sets an optional local to nil, and any other local to its default.
  @inlinable @inline(__always)
  func clear<Identity, Locals>(in me: inout Me<Identity, Locals>) {
    if isOptional { return store(Value?.none, in: &me) }
    guard exists && MemoryLayout<Value>.size > 0 else { return }
    store(
      withMemory(of: Locals()) { (UnsafeRawPointer($0) + offset).assumingMemoryBound(to: Value.self).pointee }, in: &me)
  }

  @inlinable @inline(__always)
  func store<T, Identity, Locals>(_ value: T, in me: inout Me<Identity, Locals>) {
    guard MemoryLayout<T>.size > 0 && MemoryLayout<T>.size <= MemoryLayout<Locals>.size else { return }
    // Writing a `PerRequest` local also counts as reading it, because the values of the other requests have to be
    // preserved.
    if slotStride > 0 { me.check(bytes) } else { me.noteRead(at: self.offset) }

    let offset = place(in: me)
    me.unset &= ~bytes
    me.noteWrite(bytes)
    withUnsafeMutablePointer(to: &me.storage) {
      (UnsafeMutableRawPointer($0) + offset).assumingMemoryBound(to: T.self).pointee = value
    }
  }
}
