import DistCheckLanguage

extension FlatSet {
  @inlinable @inline(__always)
  public func union(_ other: some Sequence<Element>) -> Self {
    let other = Self(other)
    if isMask && other.isMask { return Self(mask: handle.mask | other.handle.mask) }
    var union = self
    for element in other { union.insert(element) }
    return union
  }

  @inlinable @inline(__always)
  public func intersection(_ other: some Sequence<Element>) -> Self {
    let other = Self(other)
    return isMask && other.isMask ? Self(mask: handle.mask & other.handle.mask) : selecting(other, isIn: true)
  }

  @inlinable @inline(__always)
  public func subtracting(_ other: some Sequence<Element>) -> Self {
    let other = Self(other)
    return isMask && other.isMask ? Self(mask: handle.mask & ~other.handle.mask) : selecting(other, isIn: false)
  }

  @inlinable
  func selecting(_ other: Self, isIn: Bool) -> Self { filter { other.contains($0) == isIn } }

  @inlinable
  public func symmetricDifference(_ other: some Sequence<Element>) -> Self {
    let other = Self(other)
    return subtracting(other).union(other.subtracting(self))
  }

  @inlinable public mutating func formUnion(_ other: some Sequence<Element>) { self = union(other) }
  @inlinable public mutating func formIntersection(_ other: some Sequence<Element>) { self = intersection(other) }
  @inlinable public mutating func subtract(_ other: some Sequence<Element>) { self = subtracting(other) }

  @inlinable
  public mutating func formSymmetricDifference(_ other: some Sequence<Element>) { self = symmetricDifference(other) }

  @inlinable @inline(__always)
  public func isSubset(of other: some Sequence<Element>) -> Bool {
    let other = Self(other)
    return isMask && other.isMask ? handle.mask & ~other.handle.mask == 0 : areAll(in: other, isIn: true)
  }

  @inlinable @inline(__always)
  public func isDisjoint(with other: some Sequence<Element>) -> Bool {
    let other = Self(other)
    return isMask && other.isMask ? handle.mask & other.handle.mask == 0 : areAll(in: other, isIn: false)
  }

  @inlinable
  func areAll(in other: Self, isIn: Bool) -> Bool { allSatisfy { other.contains($0) == isIn } }

  @inlinable
  public func isSuperset(of other: some Sequence<Element>) -> Bool { Self(other).isSubset(of: self) }

  @inlinable
  public func isStrictSubset(of other: some Sequence<Element>) -> Bool {
    let other = Self(other)
    return count < other.count && isSubset(of: other)
  }

  @inlinable
  public func isStrictSuperset(of other: some Sequence<Element>) -> Bool { Self(other).isStrictSubset(of: self) }
}

// MARK: Subsets

extension FlatSet {
  @inlinable @_disfavoredOverload
  public func subsets() -> FlatSet<Self> { subsets(ofSize: 0...) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> FlatSet<Self> { subsets(ofSize: size...size) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> FlatSet<Self> {
    // Trying all masks is only fast for a few elements.
    guard isMask, count <= 10 else {
      return FlatSet<Self>(distinct: FlatArray(self).subsets(ofSize: sizes).map { Self($0) })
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
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> FlatSet<FlatSet<Key>> {
    FlatSet(self).subsets(ofSize: sizes)
  }
}

extension FlatSequence where Self: BidirectionalCollection {
  @inlinable @_disfavoredOverload
  public func subsets() -> FlatArray<FlatArray<Element>> { subsets(ofSize: 0...) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> FlatArray<FlatArray<Element>> { subsets(ofSize: size...size) }

  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> FlatArray<FlatArray<Element>> {
    let elements = FlatArray(self)
    let wanted: [Int] = (0...elements.count).filter { sizes.contains($0) }
    return positionSubsets(among: elements.count, sizes: wanted).map { $0.map { elements[$0] } }
  }
}
