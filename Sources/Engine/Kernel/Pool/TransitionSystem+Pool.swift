internal import CDistCheckEngine
import Synchronization

/// The memory that the searches of one system have added to the pool, which other searches in the process share.
package final class PoolUsage: Sendable {
  private let bytes: Atomic<Int> = Atomic(0)
  /// Makes the calling thread forget the Swift values that it has built from pool entries. It must not be evaluating
  /// the specification.
  package let forgetDecodedValues: @Sendable () -> Void

  package init(forgetDecodedValues: @escaping @Sendable () -> Void) {
    self.forgetDecodedValues = forgetDecodedValues
    _ = ce_take_added_bytes()
  }

  /// All bytes that have been added so far. Freeing values does not lower this number.
  var byteCount: Int { bytes.load(ordering: .relaxed) }

  package func collect() {
    let added = ce_take_added_bytes()
    if added > 0 { bytes.add(added, ordering: .relaxed) }
  }
}

extension TransitionSystem {
  package var hasPooledValues: Bool { poolUsage != nil }

  /// The memory that this system's values take in the pool, in bytes.
  package var poolBytes: Int { poolUsage?.byteCount ?? 0 }

  /// The first field whose values cannot be rebuilt in another process, such as a closure. Nil if there is none.
  package var fieldWithLocalValues: Layout.PooledField? {
    layout.pooledTypes.first { [.existential, .object, .opaque].contains($0.type.form) }
  }

  /// Names the first pooled field, and the bounded type that can replace it. Nil if there is no such field.
  package var adviceOnBoundedTypes: String? {
    let types = layout.pooledTypes
    // An enum is usually pooled only because of a collection or a string in its payload.
    guard
      let (field, layout, type) = types.first(where: { $0.type.isCollection || $0.type.form == .text }) ?? types.first
    else { return nil }

    let element = type.element()?.typeName ?? ""
    let replacement: String =
      switch type.form {
      case .text: "an enum or an ID"
      case .sequence: "Queue<4, \(element)>, or a Map if the length never changes,"
      case .set: "ValueSet<4, \(element)>"
      case .dictionary: "Key.Map<\(type.element()?.storedFields.last?.layout.typeName ?? "")?>, with an ID as the key,"
      default: "a struct or an enum of bounded types"
      }
    return "the state must consist of bounded types, but the field \(field) contains the type \(layout.typeName); "
      + "use \(replacement) instead"
  }
}
