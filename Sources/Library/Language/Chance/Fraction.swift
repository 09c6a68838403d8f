import DistCheckKernel

/// An exact fraction, used for probabilities, rates and rewards. Wherever a fraction is expected, you can write `1/3`
/// or `0.2`.
public typealias Fraction = DistCheckKernel.Fraction

extension Fraction: LayoutDescribing {
  public static func layout() -> Layout {
    let fields = ["numerator", "denominator"].enumerated().map {
      Layout.Field(name: $1, offset: $0 * MemoryLayout<Int>.stride, layout: Int.layout())
    }
    return Layout(Self.self, .record(fields), feature: .fraction)
  }

  @inlinable @inline(__always) @_disfavoredOverload
  public init<let lower: Int, let upper: Int>(_ integer: Bounded<lower, upper>) { self.init(integer.value) }

  @inlinable @inline(__always)
  public static func / (a: Fraction, b: Fraction) -> Fraction {
    if b.numerator == 0 { specificationFailure("cannot divide %/% by 0", a.numerator, a.denominator) }
    return a * Fraction(b.denominator, b.numerator)
  }
}
