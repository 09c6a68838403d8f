import DistCheckKernel

// Bags, sets and networks keep their elements sorted by their bytes. Comparisons skip padding (``Blanks``), but a
// type's padding is looked up only if some type has any. Callers must clear the unused payload bytes of an element
// before they search for it.

extension Elements {
  /// The elements must be sorted by their bytes. If the element is absent, the index is where it should be inserted.
  ///
  /// Unless this is inlined, it copies the elements before every search, for the sake of the rare one with padding.
  @inlinable @inline(__always)
  func position(of element: Element) -> (index: Int, isPresent: Bool) {
    if UnusedBytes.includePadding { return positionIgnoringPadding(of: element) }
    var index = 0
    while index < count {
      let order = compareBytes(storage[index], element)
      if order >= 0 { return (index, order == 0) }
      index &+= 1
    }
    return (index, false)
  }

  @inlinable @inline(never)
  func positionIgnoringPadding(of element: Element) -> (index: Int, isPresent: Bool) {
    let padding = UnusedBytes.padding(of: Element.self)
    var index = 0
    while index < count {
      let order = UnusedBytes.compare(storage[index], element, skipping: padding)
      if order >= 0 { return (index, order == 0) }
      index &+= 1
    }
    return (index, false)
  }

  /// Restores the order after some elements have increased. The loops use fixed indices, which are easiest for proofs
  /// to translate.
  @inlinable
  mutating func sort(droppingCopies: Bool) {
    for round in 1..<Swift.max(1, count) {
      for index in 0..<capacity &- round where index &+ 1 < count {
        let left = storage[index]
        let right = storage[index &+ 1]
        guard (UnusedBytes.includePadding ? UnusedBytes.compare(left, right) : compareBytes(left, right)) > 0 else {
          continue
        }
        put(right, at: index)
        put(left, at: index &+ 1)
      }
    }
    guard droppingCopies else { return }
    for index in (1..<Swift.max(1, count)).reversed() where areSame(index &- 1, index) { remove(at: index) }
  }

  /// The elements need not be sorted.
  @inlinable
  func firstIndex(of element: Element) -> Int? {
    var index = 0
    while index < count {
      if Self.areSame(storage[index], element) { return index }
      index &+= 1
    }
    return nil
  }

  @inlinable
  func areSame(_ first: Int, _ second: Int) -> Bool { Self.areSame(storage[first], storage[second]) }

  @inlinable
  func hasSameElements(as other: Self) -> Bool {
    guard count == other.count else { return false }
    for index in 0..<count where !Self.areSame(storage[index], other.storage[index]) { return false }
    return true
  }

  /// Both elements must have their unused payload bytes cleared, as stored elements have.
  @inlinable
  static func areSame(_ left: Element, _ right: Element) -> Bool {
    UnusedBytes.includePadding ? UnusedBytes.compare(left, right) == 0 : compareBytes(left, right) == 0
  }
}
