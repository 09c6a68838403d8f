import DistCheckKernel

/// A set of values of a finite type, such as identities, enum cases or a small range of integers.
///
/// Takes eight bytes, one bit for each possible element, so there can be at most 64. Every operation takes a few
/// instructions. Iteration is in the order of ordinals.
@frozen
public struct Subset<Element: Finite>: BitwiseCopyable, Hashable {
  @usableFromInline var bits: UInt64

  @inlinable
  init(bits: UInt64) { self.bits = bits }

  /// Creates an empty set.
  @inlinable
  public init() { bits = 0 }

  /// Creates a set with one element.
  @inlinable
  public init(_ element: Element) { bits = Self.bit(element) }

  /// Creates a set from a sequence: `Subset(quorum)` or `Subset([a, b])`.
  @inlinable
  public init(_ elements: some Sequence<Element>) {
    bits = 0
    for element in elements { bits |= Self.bit(element) }
  }

  /// Creates the set of all values that satisfy a predicate.
  @inlinable
  public init(where predicate: (Element) -> Bool) {
    bits = 0
    for ordinal in 0..<Element.count where predicate(Element(uncheckedOrdinal: ordinal)) {
      bits |= Self.bit(Element(uncheckedOrdinal: ordinal))
    }
  }

  /// The set of all elements.
  @inlinable
  public static var all: Self {
    checkSize()
    return Self(bits: Element.count == 64 ? UInt64.max : (1 << UInt64(Element.count)) - 1)
  }

  @inlinable
  static func bit(_ element: Element) -> UInt64 {
    checkSize()
    let ordinal = element.ordinal
    if !Element.hasCheckedOrdinals { checkOrdinal(ordinal, of: Element.count) }
    return 1 &<< UInt64(truncatingIfNeeded: ordinal)  // at most 63
  }

  /// The compiler evaluates this check, so it costs nothing when it passes.
  @inlinable
  static func checkSize() {
    if Element.count > 64 {
      specificationFailure("a Subset's element type can have at most 64 values, not %", Element.count)
    }
  }

  // MARK: Elements

  @inlinable
  public func contains(_ element: Element) -> Bool { bits & Self.bit(element) != 0 }

  @inlinable
  public mutating func insert(_ element: Element) { bits |= Self.bit(element) }

  @inlinable
  public mutating func remove(_ element: Element) { bits &= ~Self.bit(element) }

  @inlinable
  public mutating func removeAll() { bits = 0 }

  @inlinable
  public var isEmpty: Bool { bits == 0 }

  @inlinable
  public var count: Int { bits.nonzeroBitCount }

  // MARK: Set algebra

  @inlinable
  public func union(_ other: Self) -> Self { Self(bits: bits | other.bits) }

  @inlinable
  public func intersection(_ other: Self) -> Self { Self(bits: bits & other.bits) }

  @inlinable
  public func subtracting(_ other: Self) -> Self { Self(bits: bits & ~other.bits) }

  @inlinable
  public mutating func formUnion(_ other: Self) { bits |= other.bits }

  @inlinable
  public mutating func formIntersection(_ other: Self) { bits &= other.bits }

  @inlinable
  public mutating func subtract(_ other: Self) { bits &= ~other.bits }

  /// The elements that are not in the set.
  @inlinable
  public var complement: Self { Self.all.subtracting(self) }

  @inlinable
  public func isSubset(of other: Self) -> Bool { bits & ~other.bits == 0 }

  @inlinable
  public func isSuperset(of other: Self) -> Bool { other.isSubset(of: self) }

  @inlinable
  public func isDisjoint(with other: Self) -> Bool { bits & other.bits == 0 }

  // MARK: Quorums

  /// Whether the set contains more than half of all possible elements. Any two majorities intersect.
  @inlinable
  public var isMajority: Bool { count * 2 > Element.count }

  /// Whether the set contains at least `size` elements.
  @inlinable
  public func isQuorum(ofAtLeast size: Int) -> Bool { count >= size }
}

extension Subset: ExpressibleByArrayLiteral {
  /// Creates a set from a literal such as `[]` or `[a, b]`.
  @inlinable
  public init(arrayLiteral elements: Element...) {
    bits = 0
    for element in elements { bits |= Self.bit(element) }
  }
}

extension Subset: Sequence {
  @frozen
  public struct Iterator: IteratorProtocol {
    @usableFromInline var rest: UInt64
    @inlinable
    init(rest: UInt64) { self.rest = rest }
    @inlinable
    public mutating func next() -> Element? {
      guard rest != 0 else { return nil }
      let ordinal = rest.trailingZeroBitCount
      rest &= rest &- 1  // clears the lowest bit
      return Element(uncheckedOrdinal: ordinal)
    }
  }

  @inlinable
  public func makeIterator() -> Iterator { Iterator(rest: bits) }

  @inlinable
  public var underestimatedCount: Int { count }
}

/// Lets a parameter range over all 2^n subsets of n elements, where n is at most 20.
extension Subset: Finite {
  @inlinable
  public static var count: Int {
    if Element.count > 20 {
      specificationFailure("there are too many subsets of % elements to enumerate", Element.count)
    }
    return 1 << Element.count
  }
  @inlinable
  public init(ordinal: Int) {
    checkOrdinal(ordinal, of: Self.count)
    self.init(uncheckedOrdinal: ordinal)
  }
  @inlinable
  public init(uncheckedOrdinal ordinal: Int) { bits = UInt64(ordinal) }
  @inlinable
  public var ordinal: Int { Int(bits) }
  @inlinable
  public static var hasCheckedOrdinals: Bool { true }
}

extension Subset: Choosable {
  @inlinable
  public var choiceCount: Int { Element.count }
  @inlinable
  public func choice(at index: Int) -> Element? {
    // The shift cannot overflow, because the index is less than 64.
    bits & (1 &<< UInt64(truncatingIfNeeded: index)) == 0 ? nil : Element(uncheckedOrdinal: index)
  }
}

extension Subset: LayoutDescribing {
  public static func layout() throws(LayoutError) -> Layout {
    try Element.checkOrdinals()
    let elements = try Element.values()
    guard elements.count <= 64 else {
      throw LayoutError("a Subset's element type can have at most 64 values, not \(elements.count)")
    }
    return Layout(typeName: "\(Self.self)", size: 8, stride: 8, kind: .subset(elements), domain: try Element.domain())
  }
}

extension Subset {
  // Implemented explicitly, because the prover cannot translate a synthesised `==` unless the library is optimised.
  @inlinable
  public static func == (left: Self, right: Self) -> Bool { left.bits == right.bits }
}
