/// Distinct fractions, each identified by an index. A model has millions of branches, but few different weights.
///
/// The bounds on rounding errors assume that every non-zero weight is between 2⁻¹⁵⁰ and 2¹⁵⁰ in magnitude.
package struct NumberTable: Sendable {
  package typealias Index = UInt32
  package static let zero: Index = 0
  package static let one: Index = 1
  /// A bound on the error of converting a fraction to `Double`, as a number of rounding steps.
  static let roundings = 2

  package private(set) var exact: [Rational] = [0, 1]
  private(set) var approximate: [Double] = [0, 1]
  private var indices: [Rational: Index] = [0: 0, 1: 1]
  private var sums: [UInt64: Index] = [:]

  package init() {}

  package subscript(index: Index) -> Rational { exact[Int(index)] }

  package static func isInRange(_ weight: Rational) -> Bool {
    weight.bounds.lower >= 0x1p-150 && weight.bounds.upper <= 0x1p150
  }

  package mutating func index(of number: Rational) -> Index {
    if let known = indices[number] { return known }
    indices[number] = Index(exact.count)
    exact.append(number)
    // Round away from zero, so that a nonzero number never becomes 0.
    approximate.append(number < 0 ? number.bounds.lower : number.bounds.upper)
    return Index(exact.count - 1)
  }

  package mutating func sum(_ first: Index, _ second: Index) -> Index {
    if first == Self.zero || second == Self.zero { return max(first, second) }
    let pair = UInt64(first) << 32 | UInt64(second)
    if let known = sums[pair] { return known }
    let sum = index(of: self[first] + self[second])
    sums[pair] = sum
    return sum
  }
}
