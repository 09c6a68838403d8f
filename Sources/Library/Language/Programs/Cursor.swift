import DistCheckKernel

/// The local in which a `ForEach` keeps its current element and those still to come: `var peer = Cursor<Node.Set>()`.
@frozen
public struct Cursor<Elements: Traversable>: BitwiseCopyable {
  @usableFromInline var rest: Elements
  @usableFromInline var current: Elements.Choice?

  @inlinable @inline(__always)
  public init() { rest = Elements() }

  @inlinable @inline(__always)
  init(_ elements: Elements) { rest = elements }

  /// The current element. Reading it before the first iteration is an evaluation error.
  @inlinable @inline(__always)
  public var value: Elements.Choice {
    guard let current else { specificationFailure("the Cursor has no value yet; read it only inside its ForEach") }
    return current
  }

  /// The element at an index, or nil if the iteration cannot visit it next.
  @inlinable @inline(__always)
  func next(at index: Int, _ order: IterationOrder) -> Elements.Choice? {
    guard index < rest.choiceCount else { return nil }
    if case .fixed = order { for earlier in 0..<index where rest.choice(at: earlier) != nil { return nil } }
    return rest.choice(at: index)
  }
}

/// A collection that `ForEach` can iterate over: a subset, a set of values, a bag, a queue or a log.
public protocol Traversable: Choosable, BitwiseCopyable where Choice: BitwiseCopyable {
  /// The maximum value of `choiceCount`.
  static var mostChoices: Int { get }
  init()
  var isEmpty: Bool { get }
  mutating func removeChoice(at index: Int)
}

extension Subset: Traversable {
  @inlinable @inline(__always)
  public static var mostChoices: Int { Element.count }
  @inlinable @inline(__always)
  public mutating func removeChoice(at index: Int) { remove(Element(uncheckedOrdinal: index)) }
}

extension ValueSet: Traversable {
  @inlinable @inline(__always)
  public static var mostChoices: Int { capacity }
  @inlinable @inline(__always)
  public mutating func removeChoice(at index: Int) { elements.remove(at: index) }
}

extension Bag: Traversable {
  @inlinable @inline(__always)
  public static var mostChoices: Int { capacity }
  @inlinable @inline(__always)
  public mutating func removeChoice(at index: Int) { elements.remove(at: index) }
}

extension Queue: Traversable {
  @inlinable @inline(__always)
  public static var mostChoices: Int { capacity }
  @inlinable @inline(__always)
  public mutating func removeChoice(at index: Int) { elements.remove(at: index) }
}

extension Log: Traversable {
  @inlinable @inline(__always)
  public static var mostChoices: Int { capacity }
  @inlinable @inline(__always)
  public mutating func removeChoice(at index: Int) { elements.remove(at: index) }
}
