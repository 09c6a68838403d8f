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

  /// Whether a test holds in all rounds for the latest evaluation. The rotations and their mirror images put each element
  /// in each position, and any three elements in all six orders.
  private static func holdsInAllRounds(_ test: (_ round: Int) -> Bool) -> Bool {
    let count = current.pointee.largest
    let rotations = count <= 2 ? 1 : min(count, mostRotations)
    // Equal sets need not have the same order.
    let hasSeveralWalks = current.pointee.walks > 1
    return (1..<2 * rotations).allSatisfy { test($0 / 2 * count / rotations * 2 + $0 % 2) }
      && (!hasSeveralWalks || test(-1))
  }

  /// Ends the evaluation with an error unless each round gives the same result. The reference explains that error.
  @inline(never)
  static func confirm(_ isSame: (_ round: Int) -> Bool) {
    if !holdsInAllRounds(isSame) {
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
    excuse { repeating() == expected }
  }

  /// The same for an effect, which `repeating` runs on a new copy of the state, and passes to its argument.
  @usableFromInline @inline(never)
  static func excuse(_ successor: UnsafeRawPointer, _ type: Any.Type, repeating: ((UnsafeRawPointer) -> Void) -> Void) {
    let codec = ImageCodec.of(type)
    excuse {
      var isAlike = false
      repeating { isAlike = codec.areAlike(successor, $0) }
      return isAlike
    }
    guard hasSeenOrder else { return }

    excuse(sortedImages(of: successor, count: 1, type)) {
      var image: [UInt64] = []
      repeating { image = sortedImages(of: $0, count: 1, type) }
      return image
    }
  }

  private static func excuse(ifSame isSame: () -> Bool) {
    var seen = current.pointee
    seen.isSeen = !holdsInAllRounds { round in
      begin(round: round)
      return isSame()
    }
    current.pointee = seen
  }

  /// Whether a value has an array whose order is that of a set or a dictionary.
  @usableFromInline @inline(never)
  static func seesOrder(in value: UnsafeRawPointer, _ type: Any.Type) -> Bool {
    let earlier = current.pointee
    defer { current.pointee = earlier }
    current.pointee.isSeen = false
    let codec = ImageCodec.of(type)
    withScratch(codec.size) { codec.writeImage(of: value, to: $0, .current) }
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
