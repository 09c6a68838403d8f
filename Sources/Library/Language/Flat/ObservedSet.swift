import CDistCheckEngine
import DistCheckKernel

/// A flat set whose elements network sets keep outside the state. It stands for the same field in many states.
///
/// Changing or filtering it gives another view, and asks nothing about those states. Every other operation is a question,
/// which the search answers for one of them.
@frozen @usableFromInline
package struct ObservedSet {
  @usableFromInline typealias Candidates = UnsafeMutablePointer<ce_candidates>

  @usableFromInline let view: Int

  @inlinable @inline(__always)
  static var flag: UInt64 { 1 &<< UInt64(CE_VIEW_FLAG) }

  @inlinable @inline(__always)
  init(view: Int) { self.view = view }

  /// Returns nil if the handle is that of an ordinary collection.
  @inlinable @inline(__always)
  package init?(handle: UInt64) {
    guard _slowPath(handle & Self.flag != 0) else { return nil }
    view = Int(truncatingIfNeeded: (handle ^ Self.flag) &>> UInt64(CE_MASK_SHIFT))
  }

  /// Returns nil if the field of an image holds the number of a pooled value.
  init?(number: UInt64) {
    guard ce_has_views(), (1...UInt64(CE_MOST_VIEWS)).contains(number) else { return nil }
    view = Int(number)
  }

  @inlinable @inline(__always)
  package var handle: UInt64 { UInt64(truncatingIfNeeded: view) &<< UInt64(CE_MASK_SHIFT) | Self.flag }

  @inlinable @inline(__always)
  func call(_ call: ce_view_call, _ value: Int = 0) -> Int { ce_call_view(call, view, value) }

  // MARK: Changing

  @inlinable @inline(__always)
  package func inserting(_ message: Int) -> Self { Self(view: call(CE_VIEW_INSERT, message)) }

  @inlinable @inline(__always)
  package func removing(_ message: Int) -> Self { Self(view: call(CE_VIEW_REMOVE, message)) }

  /// Returns nil if the elements of the other set have to be listed.
  @usableFromInline
  package func subtracting(_ other: Self) -> Self? {
    let difference = call(CE_VIEW_SUBTRACT, other.view)
    return difference == 0 ? nil : Self(view: difference)
  }

  /// The predicate also gets messages that only some of the states have, so it must not change anything.
  @inlinable @inline(never)
  package func filter<Element>(_ isIncluded: (Element) throws -> Bool) -> Self {
    let candidates = Self.decoding(call(CE_VIEW_CANDIDATES), as: Element.self)
    for index in 0..<candidates.pointee.count {
      candidates.pointee.current = index
      do { candidates.pointee.items[index].isKept = try isIncluded(Self.element(at: index, of: candidates)) } catch {
        _ = call(CE_VIEW_REFUSE_ERROR)
      }
    }
    return Self(view: call(CE_VIEW_KEEP, Int(bitPattern: candidates)))
  }

  // MARK: Questions

  @inlinable @inline(__always) package var count: Int { call(CE_VIEW_COUNT) }
  @inlinable @inline(__always) package var isEmpty: Bool { call(CE_VIEW_IS_EMPTY) != 0 }

  @inlinable @inline(__always)
  package func contains(_ message: Int) -> Bool { ce_view_contains(view, message) }

  /// The number of the ordinary set with the same elements.
  var pooledNumber: UInt64 { call(CE_VIEW_ELEMENTS).word }

  /// The handle of that set, which has the given type.
  @usableFromInline @inline(never)
  package func handleOfElements(in type: Any.Type) -> UInt64 {
    withUnsafePointer(to: pooledNumber) { ImageCodec.of(type).withValue(of: $0) { $0.load(as: UInt64.self) } }
  }

  /// Whether the view can stay in a successor's field. In any other place, its elements have to be stored.
  func belongs(toFieldAt offset: Int) -> Bool { call(CE_VIEW_BELONGS, offset) != 0 }

  // MARK: Messages

  /// The number by which the search knows an element.
  ///
  /// That relies on the fact that two elements are equal exactly if their bytes are. It is tested for each new message,
  /// because it is false for NaN, for -0.0, and for two spellings of one accented letter.
  @inlinable @inline(never)
  package func message<Element: Equatable>(for element: Element) -> Int {
    let message = withImage(of: element) { call(CE_VIEW_NUMBER, Int(bitPattern: $0)) }
    guard case let address = call(CE_VIEW_NEW_MESSAGES), address != 0 else { return message }

    let all = Self.decoding(address, as: Element.self)
    for new in all.pointee.current..<all.pointee.count {
      let element: Element = Self.element(at: new, of: all)
      for old in 0...new where (element == Self.element(at: old, of: all)) != (old == new) {
        _ = call(CE_VIEW_REFUSE_EQUALITY)
      }
    }
    return message
  }

  @usableFromInline @inline(never)
  static func decoding(_ address: Int, as type: Any.Type) -> Candidates {
    let candidates = Candidates(bitPattern: address).unsafelyUnwrapped
    let cache = ValueCache.current
    let codec = cache.codec(of: type)
    for index in 0..<candidates.pointee.count {
      let place = candidates.pointee.items[index].place
      candidates.pointee.items[index].element =
        codec.hasPooledFields ? codec.flatValue(ofEntry: place, cache) : ce_entry_bytes(place)
    }
    return candidates
  }

  @inlinable @inline(__always)
  static func element<Element>(at index: Int, of candidates: Candidates) -> Element {
    candidates.pointee.items[index].element.unsafelyUnwrapped.assumingMemoryBound(to: Element.self).pointee
  }
}
