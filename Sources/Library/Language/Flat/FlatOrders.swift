import CDistCheckEngine
import DistCheckKernel

/// A flat collection or a view of one, whose iterator runs no code of the specification.
package protocol FlatCollection {}

/// Repeats the evaluations of flat code that have seen the order of a set or a dictionary, in other orders.
@usableFromInline
enum FlatOrders {
  /// A larger collection gets this many rotations, evenly spread.
  private static var mostRotations: Int { 32 }

  @inlinable @inline(__always)
  static var current: UnsafeMutablePointer<ce_order> { ce_current_order().unsafelyUnwrapped }

  @inline(__always)
  static func begin(round: Int) {
    current.pointee = ce_order()
    current.pointee.round = round
  }

  @inlinable @inline(__always) static var hasSeenOrder: Bool { current.pointee.isSeen }

  /// The rounds for the latest evaluation. The rotations and their mirror images put each element in each position, and
  /// any three elements in all six orders.
  static var rounds: [Int] {
    let count = current.pointee.largest
    let rotations = count <= 2 ? 1 : min(count, mostRotations)
    let rounds = (1..<2 * rotations).map { $0 / 2 * count / rotations * 2 + $0 % 2 }
    // Equal sets need not have the same order.
    return rounds + (current.pointee.walks > 1 ? [-1] : [])
  }

  /// Ends the evaluation with an error unless each round gives the same result. The reference explains that error.
  @inline(never)
  static func confirm(_ isSame: (_ round: Int) -> Bool) {
    if !rounds.allSatisfy(isSame) {
      evaluationFailure("its result depends on the iteration order of a Set or a Dictionary")
    }
  }

  // MARK: Parts of an evaluation

  /// Starts a record of its own for the listing of an action's choices, or for one effect. Repeating only that part saves
  /// repeating the whole action. Returns the record so far, or nil if the whole action is repeated anyway.
  @inlinable @inline(__always)
  static func beginPart(if isFlat: Bool) -> ce_order? {
    // Comparing the results of a part would ask for all elements of an observed set.
    guard isFlat, !ce_has_views(), case let outer = current.pointee, outer.round == 0, !outer.isSeen else { return nil }
    current.pointee.walks = 0
    current.pointee.largest = 0
    current.pointee.dictionary = nil
    return outer
  }

  /// - Parameter excusing: Is called if the part has seen an order.
  @inlinable @inline(__always)
  static func endPart(of outer: ce_order?, excusing: () -> Void) {
    guard let outer else { return }
    if hasSeenOrder { excusing() }
    current.pointee.walks &+= outer.walks
    current.pointee.largest = max(current.pointee.largest, outer.largest)
  }

  /// Forgets that a part has seen an order, if it has the same result in each round.
  @usableFromInline @inline(never)
  static func excuse(_ result: @autoclosure () -> [UInt64], repeating: () -> [UInt64]) {
    let expected = result()
    var seen = current.pointee
    seen.isSeen = rounds.contains { round in
      begin(round: round)
      return repeating() != expected
    }
    current.pointee = seen
  }

  /// Whether a value has an array whose order is that of a set or a dictionary.
  @usableFromInline @inline(never)
  static func seesOrder(in value: UnsafeRawPointer, _ type: Any.Type) -> Bool {
    let earlier = current.pointee
    defer { current.pointee = earlier }
    current.pointee.isSeen = false
    _ = sortedImages(of: value, count: 1, type)
    return hasSeenOrder
  }

  @usableFromInline
  static func isFlat(_ type: Any.Type) -> Bool { type is any FlatCollection.Type }

  /// Runs code of the library that lists a collection, and whose result does not depend on the order.
  @inlinable @inline(__always)
  static func ignoringOrder<Result>(if isFlat: Bool, _ body: () -> Result) -> Result {
    if isFlat { current.pointee.isQuiet = true }
    defer { if isFlat { current.pointee.isQuiet = false } }
    return body()
  }
}
