import DistCheckKernel

extension Finite {
  /// All values, in the order of their ordinals. This works for enums and identities, and for a set, a `Map` or an
  /// optional with few enough values. `for voters in Node.Set.allValues { … }` iterates over every set of nodes.
  @inlinable
  public static var allValues: AllValues<Self> { AllValues() }
}

/// All values of a finite type, in the order of their ordinals. Takes no memory.
@frozen
public struct AllValues<Element: Finite>: RandomAccessCollection {
  @inlinable
  init() {}

  @inlinable
  public var startIndex: Int { 0 }

  @inlinable
  public var endIndex: Int { Element.count }

  @inlinable
  public subscript(position: Int) -> Element { Element(ordinal: position) }
}

/// Makes a map a finite type, whose values are all assignments of values to keys. There can be at most 2^20
/// assignments. The value of the first key changes fastest in the ordinal.
extension Map: Finite where Value: Finite {
  @inlinable
  public static var count: Int {
    var product = 1
    for _ in 0..<Key.count {
      product *= Value.count
      if product > 1 << 20 {
        specificationFailure("there are too many maps from % keys to % values to enumerate", Key.count, Value.count)
      }
    }
    return product
  }

  @inlinable
  public init(ordinal: Int) {
    checkOrdinal(ordinal, of: Self.count)
    self.init(uncheckedOrdinal: ordinal)
  }

  @inlinable
  public init(uncheckedOrdinal ordinal: Int) {
    var rest = ordinal
    self.init { (_: Key) in digit(Value.self, &rest) }
  }

  @inlinable
  public var ordinal: Int {
    var ordinal = 0
    var index = size
    while index > 0 {
      index &-= 1
      // This cannot overflow, because the result is less than the number of maps.
      ordinal = ordinal &* Value.count &+ storage[index].ordinal
    }
    return ordinal
  }

  @inlinable
  public static var hasCheckedOrdinals: Bool { Value.hasCheckedOrdinals }
}
