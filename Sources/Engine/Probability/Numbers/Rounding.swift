/// A bound on the error of a calculation that only adds, multiplies and divides numbers that are not negative.
///
/// Each rounding changes such a result by a factor of at most 1 + 2⁻⁵³ (Higham, Accuracy and Stability of Numerical
/// Algorithms, 2002). That does not hold near underflow, where we claim only that the result is tiny.
struct Rounding {
  /// The threshold above which a result cannot have been changed by an underflow during its calculation. It is far
  /// above the point at which a `Double` underflows.
  static let tiny = 0x1p-860

  private let below: Double
  private let above: Double

  init(count: Int) {
    // Doubling the first-order error covers the higher-order terms, and the rounding in this calculation.
    let error = Double(count + 4) * 0x1p-52
    below = error < 1 ? 1 - error : 0
    above = error < 1 ? 1 + error : .infinity
  }

  @inline(__always) func down(_ value: Double) -> Double {
    value < Self.tiny ? 0 : min(value, 0x1p900) * below
  }

  @inline(__always) func up(_ value: Double) -> Double { max(value, Self.tiny) * above }
}
