import CDistCheckEngine
import DistCheckLanguage

/// A flat collection whose order may be that of a set or a dictionary.
///
/// The methods here cannot depend on that order, or can tell when they do. They take the place of the standard library's,
/// after which every evaluation would have to be repeated in other orders.
public protocol FlatTable<Element>: FlatSequence, Collection {}

extension FlatArray: FlatTable, FlatCollection {}
extension FlatSet: FlatTable {}
extension FlatDictionary: FlatTable {}
extension FlatDictionary.Keys: FlatTable, FlatCollection {}
extension FlatDictionary.Values: FlatTable, FlatCollection {}

extension FlatTable {
  /// In another order, any element could come before the first match. So the predicate must not fail on any.
  @inlinable @inline(__always)
  public func contains(where isMatch: (Element) throws -> Bool) rethrows -> Bool {
    if let matches = _filteringLazily(isMatch) { return !matches.isEmpty }
    let hasNoOrder = _hasNoOrder
    var iterator = _iterator(isQuiet: hasNoOrder)
    var isFound = false
    while hasNoOrder || !isFound, let element = iterator.next() {
      if try isMatch(element) { isFound = true }
    }
    return isFound
  }

  @inlinable @inline(__always)
  public func allSatisfy(_ holds: (Element) throws -> Bool) rethrows -> Bool { try !contains { try !holds($0) } }

  @inlinable @inline(__always)
  public func count(where isMatch: (Element) throws -> Bool) rethrows -> Int {
    if let matches = _filteringLazily(isMatch) { return matches.count }
    var iterator = _iterator(isQuiet: _hasNoOrder)
    var count = 0
    while let element = iterator.next() { if try isMatch(element) { count &+= 1 } }
    return count
  }

  @inlinable @inline(__always)
  public func first(where isMatch: (Element) throws -> Bool) rethrows -> Element? {
    if _hasNoOrder { return try kept(where: isMatch).first }
    for element in self where try isMatch(element) { return element }
    return nil
  }

  @inlinable
  public func min(by precedes: (Element, Element) throws -> Bool) rethrows -> Element? {
    try extreme(by: precedes, areSame: { _, _ in false })
  }

  @inlinable
  public func max(by precedes: (Element, Element) throws -> Bool) rethrows -> Element? {
    try extreme(by: { try precedes($1, $0) }, areSame: { _, _ in false })
  }

  @inlinable @inline(__always)
  func extreme(by beats: (Element, Element) throws -> Bool, areSame: (Element, Element) -> Bool) rethrows -> Element? {
    func best(isQuiet: Bool, _ beats: (Element, Element) throws -> Bool) rethrows -> Element? {
      var iterator = _iterator(isQuiet: isQuiet)
      guard var best = iterator.next() else { return nil }
      while let element = iterator.next() { if try beats(element, best) { best = element } }
      return best
    }

    guard _hasNoOrder else { return try best(isQuiet: false, beats) }
    guard let found = try best(isQuiet: true, beats) else { return nil }
    // The result is the same in every order if it beats all other elements.
    let unbeaten = try count { try !areSame(found, $0) && (!beats(found, $0) || beats($0, found)) }
    return unbeaten > (areSame(found, found) ? 0 : 1) ? try best(isQuiet: false, beats) : found
  }
}

extension FlatTable where Element: Comparable {
  @inlinable public func min() -> Element? { extreme(by: <, areSame: ==) }
  @inlinable public func max() -> Element? { extreme(by: { $1 < $0 }, areSame: ==) }
}

extension FlatTable where Element: Equatable {
  @inlinable @inline(__always)
  public func contains(_ element: Element) -> Bool { !allStored { $0 != element } }
}

extension FlatTable {
  /// For a test of the library's own, which neither fails nor changes the collection.
  @inlinable @inline(__always)
  func allStored(_ holds: (Element) -> Bool) -> Bool {
    var iterator = _iterator(isQuiet: true)
    while let element = iterator.next() { if !holds(element) { return false } }
    return true
  }
}

/// The same for any sequence. Only a set or an array is known not to pass its order on to the elements.
@inlinable @inline(__always)
func allStored<Elements: Sequence>(of elements: Elements, _ holds: (Elements.Element) -> Bool) -> Bool
where Elements.Element: Hashable {
  typealias Element = Elements.Element
  if Elements.self == FlatSet<Element>.self {
    return unsafeBitCast(elements, to: FlatSet<Element>.self).allStored(holds)
  }
  if Elements.self == FlatArray<Element>.self {
    return unsafeBitCast(elements, to: FlatArray<Element>.self).allStored(holds)
  }
  for element in elements where !holds(element) { return false }
  return true
}
