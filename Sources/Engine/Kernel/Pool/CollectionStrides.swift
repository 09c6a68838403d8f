internal import CDistCheckEngine

/// Interns values whose types are not known, such as those in a checkpoint.
///
/// A value is listed entry by entry if it has the size of some collection in the state. A wrong guess only costs memory
/// and time.
package struct CollectionStrides {
  /// In descending order.
  private let strides: [Int]

  package init(_ state: Layout) {
    strides = state.pooledTypes.filter(\.type.isCollection).compactMap { $0.type.element()?.stride }.sorted(by: >)
  }

  /// Returns false if the pool is full.
  func intern(tag: UInt64, bytes: UnsafeRawPointer, size: Int) -> Bool {
    guard tag == 0, let stride = strides.first(where: { size % $0 == 0 && ce_is_worth_listing(size / $0, $0) }) else {
      return ce_intern(ce_shared_pool(), tag, bytes, size) != nil
    }
    return ce_intern_elements(bytes, size / stride, stride, false) != nil
  }
}
