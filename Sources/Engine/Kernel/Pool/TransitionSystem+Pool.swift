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

  /// Names the first pooled field. Nil if there is none.
  package var demandForBoundedTypes: String? {
    let types = layout.pooledTypes
    // An enum is usually pooled only because of a collection or a string in its payload.
    return (types.first { $0.type.isCollection || $0.type.form == .text } ?? types.first).map {
      "the state must consist of bounded types, but the field \($0.field) contains the type \($0.layout.typeName)"
    }
  }
}
