import CDistCheckEngine
import DistCheckLanguage

// Each operation takes as long as Swift's own. For most, that is the length of the other sequence.
extension FlatSet {
  /// Nil unless the sequence is a set.
  @inlinable @inline(__always)
  static func cast<Other: Sequence<Element>>(_ other: Other) -> Self? {
    Other.self == Self.self ? unsafeBitCast(other, to: Self.self) : nil
  }

  @inlinable @inline(__always)
  public mutating func formUnion<Other: Sequence<Element>>(_ other: Other) {
    if let other = Self.cast(other), isMask && other.isMask {
      return self = Self(mask: handle.mask | other.handle.mask)
    }
    _ = DistCheckFlat.allStored(of: other) { element in
      insert(element)
      return true
    }
  }

  @inlinable @inline(__always)
  public mutating func subtract<Other: Sequence<Element>>(_ other: Other) {
    if let observed, let removed = Self.cast(other)?.observed, let rest = observed.subtracting(removed) {
      return self = Self(observed: rest)
    }
    if observed == nil, let other = Self.cast(other), isMask || !list.isLarge || count < 4 &* other.count {
      Orders.current.pointee.removals &+= 1
      return self =
        isMask && other.isMask ? Self(mask: handle.mask & ~other.handle.mask) : selecting(other, isIn: false)
    }
    _ = DistCheckFlat.allStored(of: other) { element in
      remove(element)
      return true
    }
  }

  @inlinable
  public mutating func formSymmetricDifference<Other: Sequence<Element>>(_ other: Other) {
    _ = Self(other).allStored { element in
      if remove(element) == nil { insert(element) }
      return true
    }
  }

  @inlinable public mutating func formIntersection<Other: Sequence<Element>>(_ other: Other) {
    self = intersection(other)
  }

  @inlinable @inline(__always)
  public func union<Other: Sequence<Element>>(_ other: Other) -> Self {
    var union = self
    union.formUnion(other)
    return union
  }

  @inlinable @inline(__always)
  public func subtracting<Other: Sequence<Element>>(_ other: Other) -> Self {
    var difference = self
    difference.subtract(other)
    return difference
  }

  @inlinable
  public func symmetricDifference<Other: Sequence<Element>>(_ other: Other) -> Self {
    var difference = self
    difference.formSymmetricDifference(other)
    return difference
  }

  @inlinable @inline(__always)
  public func intersection<Other: Sequence<Element>>(_ other: Other) -> Self {
    guard let other = Self.cast(other) else { return elements(in: other) }
    if isMask && other.isMask { return Self(mask: handle.mask & other.handle.mask) }
    return isBetterToFilter(than: other) ? selecting(other, isIn: true) : other.selecting(self, isIn: true)
  }

  /// Filtering an observed set asks nothing. Otherwise, the smaller set takes less time.
  @inlinable @inline(__always)
  func isBetterToFilter(than other: Self) -> Bool { observed != nil || other.observed == nil && count <= other.count }

  @inlinable
  func selecting(_ other: Self, isIn: Bool) -> Self { filter(isQuiet: true) { other.contains($0) == isIn } }

  /// Stops as soon as it has met all elements.
  @inlinable
  func elements<Other: Sequence<Element>>(in other: Other) -> Self {
    var met = Self()
    _ = DistCheckFlat.allStored(of: other) { element in
      if contains(element) { met.insert(element) }
      return met.count < count
    }
    return met
  }

  @inlinable @inline(__always)
  public func isSubset<Other: Sequence<Element>>(of other: Other) -> Bool {
    guard let other = Self.cast(other) else { return elements(in: other).count == count }
    if isMask && other.isMask { return handle.mask & ~other.handle.mask == 0 }
    return (observed != nil || other.observed != nil || count <= other.count) && areAll(in: other, isIn: true)
  }

  @inlinable @inline(__always)
  public func isDisjoint<Other: Sequence<Element>>(with other: Other) -> Bool {
    guard let other = Self.cast(other) else { return DistCheckFlat.allStored(of: other) { !contains($0) } }
    if isMask && other.isMask { return handle.mask & other.handle.mask == 0 }
    return isBetterToFilter(than: other) ? areAll(in: other, isIn: false) : other.areAll(in: self, isIn: false)
  }

  @inlinable
  func areAll(in other: Self, isIn: Bool) -> Bool {
    _filteringLazily { other.contains($0) != isIn }?.isEmpty ?? allStored { other.contains($0) == isIn }
  }

  @inlinable
  public func isSuperset<Other: Sequence<Element>>(of other: Other) -> Bool {
    Self.cast(other)?.isSubset(of: self) ?? DistCheckFlat.allStored(of: other, contains)
  }

  @inlinable
  public func isStrictSubset<Other: Sequence<Element>>(of other: Other) -> Bool {
    let other = Self(other)
    return count < other.count && isSubset(of: other)
  }

  @inlinable
  public func isStrictSuperset<Other: Sequence<Element>>(of other: Other) -> Bool {
    Self(other).isStrictSubset(of: self)
  }
}

// MARK: Subsets

extension FlatSet {
  @inlinable @_disfavoredOverload
  public func subsets() -> FlatSet<Self> { subsets(ofSize: 0...) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> FlatSet<Self> { subsets(ofSize: size...size) }

  @inlinable @_disfavoredOverload
  public func subsets<Bounds: RangeExpression<Int>>(ofSize sizes: Bounds) -> FlatSet<Self> {
    // Trying all masks is only fast for a few elements.
    guard isMask, count <= 10 else {
      return FlatSet<Self>(distinct: storedElements.subsets(ofSize: sizes).map { Self($0) })
    }
    let whole = handle.mask
    let all = FlatArray<Self>(room: 1 &<< count) { subsets, count in
      var mask: UInt64 = 0
      repeat {
        if sizes.contains(mask.nonzeroBitCount) {
          (subsets + count).initialize(to: Self(mask: mask))
          count &+= 1
        }
        mask = (mask &- whole) & whole
      } while mask != 0
    }
    return FlatSet<Self>(distinct: all)
  }
}

extension FlatDictionary.Keys {
  @inlinable @_disfavoredOverload
  public func subsets() -> FlatSet<FlatSet<Key>> { FlatSet(self).subsets() }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> FlatSet<FlatSet<Key>> { FlatSet(self).subsets(ofSize: size) }

  @inlinable @_disfavoredOverload
  public func subsets<Bounds: RangeExpression<Int>>(ofSize sizes: Bounds) -> FlatSet<FlatSet<Key>> {
    FlatSet(self).subsets(ofSize: sizes)
  }
}

extension FlatSequence where Self: BidirectionalCollection {
  @inlinable @_disfavoredOverload
  public func subsets() -> FlatArray<FlatArray<Element>> { subsets(ofSize: 0...) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> FlatArray<FlatArray<Element>> { subsets(ofSize: size...size) }

  @inlinable @_disfavoredOverload
  public func subsets<Bounds: RangeExpression<Int>>(ofSize sizes: Bounds) -> FlatArray<FlatArray<Element>> {
    let elements = FlatArray(self)
    let wanted: [Int] = (0...elements.count).filter { sizes.contains($0) }
    return positionSubsets(among: elements.count, sizes: wanted).map { $0.map { elements[$0] } }
  }
}
