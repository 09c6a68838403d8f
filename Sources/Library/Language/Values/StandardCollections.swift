import DistCheckKernel

// Additions to Swift's collections, and to `Subset`. They are disfavoured, so that a specification's own declarations take precedence.

extension Set {
  /// All subsets, including the empty set and the set itself. This is `SUBSET` in TLA+.
  ///
  /// ```swift
  /// Action("Release", each: { s in s.held.subsets() }) { s, released in s.held.subtract(released) }
  /// ```
  /// It is an evaluation error if there are more than 1,048,576 subsets.
  @inlinable @_disfavoredOverload
  public func subsets() -> Set<Set<Element>> { subsets(ofSize: 0...) }

  /// The subsets that have exactly `size` elements.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> Set<Set<Element>> { subsets(ofSize: size...size) }

  /// The subsets whose size is in a range. For example, `votes.subsets(ofSize: quorum...)` has every quorum.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> Set<Set<Element>> {
    // Trying all choices is only fast for a few elements.
    guard count <= 10 else { return Set<Set<Element>>(Array(self).subsets(ofSize: sizes).lazy.map { Set($0) }) }
    var subsets = Set<Set<Element>>(minimumCapacity: 1 << count)
    for choice in 0..<1 << count where sizes.contains(choice.nonzeroBitCount) {
      var subset = Set(minimumCapacity: choice.nonzeroBitCount)
      for (position, element) in enumerated() where choice >> position & 1 == 1 { subset.insert(element) }
      subsets.insert(subset)
    }
    return subsets
  }
}

extension Dictionary.Keys {
  /// All subsets of the keys, including the empty set and the set of all keys.
  @inlinable @_disfavoredOverload
  public func subsets() -> Set<Set<Key>> { Set(self).subsets() }

  /// The sets of exactly `size` keys.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> Set<Set<Key>> { Set(self).subsets(ofSize: size) }

  /// The sets of keys whose size is in a range.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> Set<Set<Key>> { Set(self).subsets(ofSize: sizes) }
}

extension BidirectionalCollection {
  /// All ways to keep some elements of an array or a range. Each result is an array in the original order.
  ///
  /// ```swift
  /// Action("Elect", for: servers.subsets(ofSize: 2...)) { s, quorum in quorum.allSatisfy(s.votes.contains) } then: …
  /// ```
  /// Equal elements count as different. It is an evaluation error if there are more than 1,048,576 results.
  @inlinable @_disfavoredOverload
  public func subsets() -> [[Element]] { subsets(ofSize: 0...) }

  /// All ways to keep exactly `size` elements, in their original order.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> [[Element]] { subsets(ofSize: size...size) }

  /// All ways to keep a number of elements that is in a range. Shorter results come first.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> [[Element]] {
    let elements = Array(self)
    let wanted = (0...elements.count).filter { sizes.contains($0) }
    return positionSubsets(among: elements.count, sizes: wanted).map { $0.map { elements[$0] } }
  }
}

extension Subset {
  /// All subsets, including the empty set and the set itself.
  @inlinable @_disfavoredOverload
  public func subsets() -> [Subset] { subsets(ofSize: 0...) }

  /// The subsets that have exactly `size` elements.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize size: Int) -> [Subset] { subsets(ofSize: size...size) }

  /// The subsets whose size is in a range. For example, `Node.all.subsets(ofSize: quorum...)` has every quorum.
  @inlinable @_disfavoredOverload
  public func subsets(ofSize sizes: some RangeExpression<Int>) -> [Subset] {
    Array(self).subsets(ofSize: sizes).map { Subset($0) }
  }
}

/// The ascending lists of positions in `0..<count` that have one of the sizes.
@usableFromInline
package func positionSubsets(among count: Int, sizes: [Int]) -> [[Int]] {
  let limit = 1 << 20
  var total = 0
  for size in sizes {
    var binomial = 1
    for step in 0..<min(size, count - size) where binomial <= limit {
      binomial = binomial * (count - step) / (step + 1)
    }
    total += binomial
    if total > limit { specificationFailure("there are too many subsets of % elements to enumerate", count) }
  }

  var subsets: [[Int]] = []
  subsets.reserveCapacity(total)
  for size in sizes {
    var positions = Array(0..<size)
    subsets.append(positions)
    // Advance the last position that has room, and put the later ones directly after it.
    while let last = positions.indices.last(where: { positions[$0] < count - size + $0 }) {
      let start = positions[last] + 1
      for index in last..<size { positions[index] = start + index - last }
      subsets.append(positions)
    }
  }
  return subsets
}

extension Dictionary {
  /// Creates a dictionary by computing a value for each key. This is `[k \in keys |-> …]` in TLA+.
  ///
  /// ```swift
  /// State(distance: Dictionary(keys: nodes) { $0 == root ? 0 : limit })
  /// ```
  /// A key that occurs several times gets one entry.
  @inlinable @_disfavoredOverload
  public init(keys: some Sequence<Key>, value: (Key) -> Value) {
    self.init()
    for key in keys { updateValue(value(key), forKey: key) }
  }

  /// Creates a dictionary in which every key has the same value: `Dictionary(keys: accounts, repeating: 0)`.
  @inlinable @_disfavoredOverload
  public init(keys: some Sequence<Key>, repeating value: Value) { self.init(keys: keys) { _ in value } }
}
