import DistCheckKernel

/// A local that has a separate value for each request in a multi-step `Handle`: `@PerRequest var amount = 0`.
///
/// The value is reset to its default when the handler's body ends. The local takes the memory of four values and one
/// byte.
@frozen @propertyWrapper
public struct PerRequest<Value> {
  @usableFromInline var slots: Map<Bounded<0, 3>, 4, Value>
  /// Selects the value to access: 1 plus the slot of the running thread. It is always 0 in a stored state.
  @usableFromInline var selection: UInt8 = 0

  @inlinable @inline(__always)
  public init(wrappedValue: Value) { slots = Map(wrappedValue) }

  @inlinable
  public var wrappedValue: Value {
    @inline(__always) get { slots[slot] }
    @inline(__always) set { slots[slot] = newValue }
  }

  @inlinable @inline(__always)
  var slot: Bounded<0, 3> {
    if selection == 0 {
      specificationFailure("only the body of a multi-step Handle can use a @PerRequest local")
    }
    return Bounded(uncheckedOrdinal: Int(selection) &- 1)
  }
}

extension PerRequest: BitwiseCopyable where Value: BitwiseCopyable {}

extension PerRequest: LayoutDescribing {
  /// The layout with all four per-request values. Those that no thread needs are dropped when the role is translated to
  /// actions.
  public static func layout() throws(LayoutError) -> Layout {
    Layout(Self.self, .map(keys: (0..<4).map { .integer($0) }, value: try Layout.of(Value.self)), feature: .perRequest)
  }
}

@frozen @usableFromInline
struct RequestLocal {
  @usableFromInline let start: Int
  /// The offset and size of one thread's value. The size is 0 in a thread that handles no requests.
  @usableFromInline let offset: Int
  @usableFromInline let size: Int
  @usableFromInline let selection: Int

  /// Returns nil if the field is not a `PerRequest` local.
  init?(_ field: Layout.Field, slot: Int) {
    guard field.layout.feature == .perRequest, case .map(_, let value) = field.layout.kind else { return nil }
    start = field.offset
    offset = field.offset + max(0, slot) * value.stride
    size = slot < 0 ? 0 : value.size
    selection = field.offset + field.layout.size - 1
  }
}

extension StepTable {
  @inlinable @inline(__always)
  func selectRequest<Locals: Variables>(_ isSelected: Bool, in locals: inout Locals) {
    guard MemoryLayout<Locals>.size > 4 else { return }
    withUnsafeMutablePointer(to: &locals) { locals in
      let bytes = UnsafeMutableRawPointer(locals).assumingMemoryBound(to: UInt8.self)
      for local in requestLocals { bytes[local.selection] = isSelected ? UInt8(truncatingIfNeeded: slot &+ 1) : 0 }
    }
  }

  /// Restores the values of the other requests after an assignment to `me.locals` has overwritten them.
  @inlinable @inline(__always)
  func keepOtherRequests<Locals: Variables>(of old: Locals, in locals: inout Locals) {
    guard MemoryLayout<Locals>.size > 4 else { return }
    readingBytes(of: old) { source in
      withUnsafeMutablePointer(to: &locals) { locals in
        let target = UnsafeMutableRawPointer(locals).assumingMemoryBound(to: UInt8.self)
        editingBytes(of: Locals.self, at: target) {
          for local in requestLocals {
            for byte in local.start...local.selection where byte < local.offset || byte >= local.offset &+ local.size {
              target[byte] = source[byte]
            }
          }
        }
      }
    }
  }

  @inlinable @inline(__always)
  func forgetRequest(at locals: UnsafeMutableRawPointer) {
    for local in requestLocals {
      (locals + local.offset).copyMemory(
        from: role.unsafelyUnwrapped.pointee.defaults + local.offset, byteCount: local.size)
    }
  }
}
