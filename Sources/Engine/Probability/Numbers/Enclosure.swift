/// An interval that is guaranteed to contain a number, together with the exact number if it is known.
package struct Enclosure: Equatable, Sendable {
  package var lower: Double
  package var upper: Double
  package var exact: Rational?
  /// Bounds on 1 minus the number, if they were computed separately. Near 1, `lower` and `upper` do not have enough
  /// digits.
  private var rest: ClosedRange<Double>?

  package init(lower: Double, upper: Double) {
    self.lower = lower
    self.upper = upper
  }

  package init(_ exact: Rational) {
    (lower, upper) = exact.bounds
    self.exact = exact
  }

  package static let infinite = Enclosure(lower: .infinity, upper: .infinity)

  package var isInfinite: Bool { lower == upper && lower.isInfinite }

  /// Whether the number is so close to 1 that its complement is more informative.
  package var isNearOne: Bool { lower > 0.9999 && exact.map { $0 < 1 } ?? (upper <= 1) }

  package var complement: Enclosure {
    if let exact { return Enclosure(1 - exact) }
    return Enclosure(
      lower: rest?.lowerBound ?? max(0, (1 - upper).nextDown), upper: rest?.upperBound ?? (1 - lower).nextUp)
  }

  /// Narrows a probability that is near 1 by solving for its complement. Other probabilities are returned unchanged.
  package func refined<Failure>(byComplement solve: () throws(Failure) -> Enclosure) throws(Failure) -> Enclosure {
    guard exact == nil, lower > 0.9999 else { return self }
    let other = complement.intersection(try solve())
    if let exact = other.exact { return Enclosure(1 - exact) }
    var refined = Enclosure(lower: max(lower, other.complement.lower), upper: min(1, upper, other.complement.upper))
    refined.rest = other.lower...other.upper
    return refined
  }

  var hasOwnComplement: Bool { rest != nil }

  package func contains(_ value: Rational) -> Bool {
    if let exact { return exact == value }
    return lower <= value.bounds.lower && value.bounds.upper <= upper
  }

  package func isBelow(_ value: Rational) -> Bool {
    exact.map { $0 < value } ?? (upper < value.bounds.upper || rest != nil && complement.isAbove(1 - value))
  }

  package func isAtLeast(_ value: Rational) -> Bool {
    exact.map { $0 >= value } ?? (lower >= value.bounds.upper || rest != nil && complement.isAtMost(1 - value))
  }

  package func isAbove(_ value: Rational) -> Bool {
    (-self).isBelow(-value) || rest != nil && complement.isBelow(1 - value)
  }
  package func isAtMost(_ value: Rational) -> Bool {
    (-self).isAtLeast(-value) || rest != nil && complement.isAtLeast(1 - value)
  }

  /// The precision is a relative width.
  package func isNarrow(_ precision: Double) -> Bool {
    let least = min(abs(lower), abs(upper))
    let most = max(abs(lower), abs(upper))
    return exact != nil || isInfinite || most.isFinite && upper - lower <= precision * least
      || most <= 0x1p100 * Rounding.tiny
  }

  func intersection(_ other: Enclosure) -> Enclosure {
    if exact != nil || other.exact != nil { return exact != nil ? self : other }
    return Enclosure(lower: max(lower, other.lower), upper: min(upper, other.upper))
  }

  static prefix func - (a: Enclosure) -> Enclosure {
    a.exact.map { Enclosure(-$0) } ?? Enclosure(lower: -a.upper, upper: -a.lower)
  }

  /// - Precondition: Both operands are finite.
  static func - (a: Enclosure, b: Enclosure) -> Enclosure {
    if let a = a.exact, let b = b.exact { return Enclosure(a - b) }
    return Enclosure(lower: (a.lower - b.upper).nextDown, upper: (a.upper - b.lower).nextUp)
  }

  /// - Precondition: Both operands are finite and non-negative, and the divisor is not zero.
  static func / (a: Enclosure, b: Enclosure) -> Enclosure {
    if let a = a.exact, let b = b.exact { return Enclosure(a / b) }
    return Enclosure(
      lower: max(0, (a.lower / b.upper).nextDown), upper: b.lower > 0 ? (a.upper / b.lower).nextUp : .infinity)
  }
}
