import CDistCheckEngine
import DistCheckKernel

/// Narrows the collection of an action's first `each:` parameter while network sets observe the state.
///
/// The search runs the action once for each message, and once without any. With a message, the parameter can only choose
/// that one. Without, it chooses among all values that do not come from an observed set.
@frozen @usableFromInline
struct ObservedChoices {
  @usableFromInline let isInFlatCode: Bool
  /// Nil unless the collection is a flat set.
  @usableFromInline let elementType: Any.Type?

  /// Leaves every collection as it is.
  @usableFromInline
  init() {
    isInFlatCode = false
    elementType = nil
  }

  @usableFromInline
  init(of collection: Any.Type) {
    isInFlatCode = ce_makes_constants()
    elementType = (collection as? any FlatStorage.Type).flatMap { $0.form == .set ? $0.elementType : nil }
  }

  /// Returns nil if there is nothing to choose.
  @inlinable @inline(__always)
  func among<Elements>(_ collection: () -> Elements) -> Elements? {
    let isObserved = isInFlatCode && _slowPath(ce_has_views())
    if isObserved { _ = ce_call_view(CE_VIEW_WILL_CHOOSE, 0, 0) }
    var all = collection()
    if isObserved, !withUnsafeMutablePointer(to: &all, { narrow($0) }) { return nil }
    return all
  }

  /// Whether the elements are known to be stored in the order of `sortedByContent`.
  @inlinable @inline(__always)
  func isRanked<Elements>(_ all: Elements) -> Bool {
    elementType != nil && withUnsafePointer(to: all) { Self.isRanked(setAt: $0) }
  }

  /// This relies on the fact that the pool sorts a set in the same way. `FlatComparison` compares the ordinals.
  @usableFromInline @inline(never)
  static func isRanked(setAt address: UnsafeRawPointer) -> Bool {
    let handle = address.load(as: UInt64.self)
    guard let contents = FlatCodec.contents(of: handle) else { return ObservedSet(handle: handle) == nil }
    return contents.pointee.origin == contents
  }

  /// Whether the search only wants to know that the guard of this choice is true.
  @inlinable @inline(__always)
  func isOnlyScreened(_ position: Int) -> Bool {
    isInFlatCode && _slowPath(ce_has_views()) && ce_call_view(CE_VIEW_SCREEN, 0, position) != 0
  }

  @usableFromInline @inline(never)
  func narrow(_ collection: UnsafeMutableRawPointer) -> Bool {
    guard let elementType, let set = ObservedSet(handle: collection.load(as: UInt64.self)) else {
      return ce_call_view(CE_VIEW_CHOOSE, 0, 0) != 0
    }

    let chosen = ObservedSet.decoding(set.call(CE_VIEW_CHOOSE), as: elementType).pointee
    let codec = ImageCodec.of(elementType)
    let contents: UnsafeMutablePointer<ce_flat> = ce_make_flat(chosen.count &* codec.stride)
    contents.pointee.count = chosen.count
    for index in 0..<chosen.count {
      (contents.pointee.elements + index &* codec.stride)
        .copyMemory(from: chosen.items[index].element, byteCount: codec.size)
    }
    collection.storeBytes(of: UnsafeRawPointer(contents).word, as: UInt64.self)
    return chosen.count > 0
  }
}
