import BigInt

/// A fraction of any size, in lowest terms.
package struct Rational: Hashable, Sendable {
  /// Most fractions fit in two words, and need no allocation. Each fraction has exactly one representation.
  private enum Storage: Hashable {
    case small(Int, Int)
    indirect case big(BigInt, BigInt)
  }

  private var storage: Storage

  private var parts: (numerator: BigInt, denominator: BigInt) {
    switch storage {
    case .small(let numerator, let denominator): (BigInt(numerator), BigInt(denominator))
    case .big(let numerator, let denominator): (numerator, denominator)
    }
  }

  /// - Parameter denominator: A positive number.
  private init(reduced numerator: BigInt, _ denominator: BigInt) {
    let isSmall = numerator.magnitude.bitWidth < 64 && denominator.magnitude.bitWidth < 64
    storage = isSmall ? .small(Int(numerator), Int(denominator)) : .big(numerator, denominator)
  }

  private init(big numerator: BigInt, _ denominator: BigInt) {
    let divisor = Self.gcd(numerator, denominator) * denominator.signum()
    self.init(reduced: numerator / divisor, denominator / divisor)
  }

  package init(_ numerator: Int, _ denominator: Int = 1) {
    precondition(denominator != 0, "a fraction cannot have the denominator 0")
    guard numerator != .min, denominator != .min else {
      self.init(big: BigInt(numerator), BigInt(denominator))
      return
    }
    let divisor = Int(Self.gcd(numerator.magnitude, denominator.magnitude)) * denominator.signum()
    self.init(storage: .small(numerator / divisor, denominator / divisor))
  }

  private init(storage: Storage) { self.storage = storage }

  /// The value must be finite.
  init(exactly value: Double) {
    guard value != 0 else {
      self = 0
      return
    }
    let digits = BigInt(Int(value.significand * 0x1p52))
    let shift = Int(value.exponent) - 52
    self.init(big: (value < 0 ? -digits : digits) * (BigInt(1) << max(shift, 0)), BigInt(1) << max(-shift, 0))
  }

  /// Reads `48/7`, `-3` or `0.25`.
  package init?(_ text: String) {
    func isDigits(_ part: Substring) -> Bool { !part.isEmpty && part.utf8.allSatisfy { (48...57).contains($0) } }
    let isNegative = text.hasPrefix("-")
    let parts = text.dropFirst(isNegative ? 1 : 0).split(maxSplits: 1, omittingEmptySubsequences: false) {
      $0 == "/" || $0 == "."
    }
    guard parts.allSatisfy(isDigits), var numerator = BigInt(parts[0]) else { return nil }
    var denominator = BigInt(1)
    if parts.count == 2, let second = BigInt(parts[1]) {
      denominator = text.contains("/") ? second : BigInt(10).power(parts[1].count)
      if !text.contains("/") { numerator = numerator * denominator + second }
    }
    guard denominator != 0 else { return nil }
    self.init(big: isNegative ? -numerator : numerator, denominator)
  }

  package var isNegative: Bool {
    switch storage {
    case .small(let numerator, _): numerator < 0
    case .big(let numerator, _): numerator.sign == .minus
    }
  }

  /// The nearest floating-point numbers below and above.
  package var bounds: (lower: Double, upper: Double) {
    if case .small(let top, let bottom) = storage, top.magnitude < 1 << 53, bottom < 1 << 53 {
      let nearest = Double(top) / Double(bottom)
      // A fused multiply-add rounds only once, so its result has the correct sign.
      let excess = Double(-top).addingProduct(nearest, Double(bottom))
      return (excess > 0 ? nearest.nextDown : nearest, excess < 0 ? nearest.nextUp : nearest)
    }

    if isNegative {
      let (lower, upper) = (-self).bounds
      return (-upper, -lower)
    }

    let top = parts.numerator.magnitude
    let bottom = parts.denominator.magnitude
    var exponent = top.bitWidth - bottom.bitWidth - 53
    if exponent < -1074 { return (0, Double.leastNormalMagnitude) }

    let (quotient, rest) = (top << max(-exponent, 0)).quotientAndRemainder(dividingBy: bottom << max(exponent, 0))
    var digits = UInt64(quotient)
    var isExact = rest == 0
    if digits >= 1 << 53 {
      isExact = isExact && digits % 2 == 0
      digits /= 2
      exponent += 1
    }

    func scaled(_ digits: UInt64) -> Double { Double(sign: .plus, exponent: exponent, significand: Double(digits)) }
    return (min(scaled(digits), .greatestFiniteMagnitude), scaled(isExact ? digits : digits + 1))
  }

  /// Swift's own conversion is generic, and slow.
  private static func word(_ number: BigUInt) -> UInt { number.words.first ?? 0 }

  private static func gcd(_ first: UInt, _ second: UInt) -> UInt {
    var a = first
    var b = second
    while b != 0 {
      a %= b
      swap(&a, &b)
    }
    return a
  }

  /// Lehmer's algorithm, which performs many steps of Euclid's algorithm on the leading words alone (Knuth, The Art of
  /// Computer Programming, section 4.5.2). BigInt's own algorithm takes one step for each bit.
  private static func gcd(_ first: BigInt, _ second: BigInt) -> BigInt {
    var a = max(first.magnitude, second.magnitude)
    var b = min(first.magnitude, second.magnitude)
    while b.bitWidth > 64 {
      let shift = a.bitWidth - 62
      var x = Int(word(a >> shift))
      var y = Int(word(b >> shift))
      var p = 1
      var q = 0
      var r = 0
      var s = 1

      while y + r != 0, y + s != 0, case let quotient = (x + p) / (y + r), quotient == (x + q) / (y + s) {
        p -= quotient * r
        q -= quotient * s
        x -= quotient * y
        swap(&p, &r)
        swap(&q, &s)
        swap(&x, &y)
      }

      // Computes a linear combination of the two numbers. The coefficients must have opposite signs.
      func combination(_ ofA: Int, _ ofB: Int) -> BigUInt {
        let left = a.multiplied(byWord: ofA.magnitude)
        let right = b.multiplied(byWord: ofB.magnitude)
        return ofB <= 0 ? left - right : right - left
      }
      let nextA = q == 0 ? b : combination(p, q)
      b = q == 0 ? a % b : combination(r, s)
      a = nextA
    }
    return b == 0 ? BigInt(a) : BigInt(gcd(word(b), word(a % b)))
  }
}

// Common divisors are taken out before multiplying: Knuth, section 4.5.1.
extension Rational: Weight, Comparable, ExpressibleByIntegerLiteral, CustomStringConvertible {
  package init(integerLiteral value: Int) { self.init(value) }

  package static var zero: Rational { 0 }
  package var isZero: Bool { if case .small(0, _) = storage { true } else { false } }

  /// Finding a greatest common divisor takes one iteration for every 30 bits, and each iteration visits all words.
  var cost: Int {
    guard case .big(let numerator, let denominator) = storage else { return 60 }
    let bits = numerator.magnitude.bitWidth + denominator.magnitude.bitWidth
    return 4000 + bits * (20 + bits / 1024)
  }

  package var description: String {
    let (numerator, denominator) = parts
    return denominator == 1 ? "\(numerator)" : "\(numerator)/\(denominator)"
  }

  package static func + (a: Rational, b: Rational) -> Rational {
    if a.isZero || b.isZero { return a.isZero ? b : a }
    if case .small(let p, let q) = a.storage, case .small(let r, let s) = b.storage {
      let common = Int(gcd(q.magnitude, s.magnitude))
      let left = p.multipliedReportingOverflow(by: s / common)
      let right = r.multipliedReportingOverflow(by: q / common)
      let top = left.partialValue.addingReportingOverflow(right.partialValue)
      let bottom = (q / common).multipliedReportingOverflow(by: s)
      if !(left.overflow || right.overflow || top.overflow || bottom.overflow) {
        return Rational(top.partialValue, bottom.partialValue)
      }
    }

    let a = a.parts
    let b = b.parts
    let common = gcd(a.denominator, b.denominator)
    let rest = a.denominator / common
    let sum = a.numerator * (b.denominator / common) + b.numerator * rest
    if sum.isZero { return 0 }
    let divisor = gcd(sum, common)
    return Rational(reduced: sum / divisor, rest * (b.denominator / divisor))
  }

  package static func * (a: Rational, b: Rational) -> Rational {
    if a.isZero || b.isZero { return 0 }
    if case .small(let p, let q) = a.storage, case .small(let r, let s) = b.storage {
      let top = p.multipliedReportingOverflow(by: r)
      let bottom = q.multipliedReportingOverflow(by: s)
      if !top.overflow && !bottom.overflow { return Rational(top.partialValue, bottom.partialValue) }
    }

    let a = a.parts
    let b = b.parts
    let first = gcd(a.numerator, b.denominator)
    let second = gcd(b.numerator, a.denominator)
    return Rational(
      reduced: (a.numerator / first) * (b.numerator / second), (a.denominator / second) * (b.denominator / first))
  }

  package static func / (a: Rational, b: Rational) -> Rational {
    precondition(!b.isZero, "division by zero")
    if case .small(let numerator, let denominator) = b.storage { return a * Rational(denominator, numerator) }
    let b = b.parts
    return a * Rational(reduced: b.denominator * b.numerator.signum(), BigInt(b.numerator.magnitude))
  }

  package static prefix func - (a: Rational) -> Rational {
    if case .small(let numerator, let denominator) = a.storage { return Rational(-numerator, denominator) }
    return Rational(reduced: -a.parts.numerator, a.parts.denominator)
  }

  package static func - (a: Rational, b: Rational) -> Rational { a + -b }

  package static func < (a: Rational, b: Rational) -> Bool {
    if case .small(let p, let q) = a.storage, case .small(let r, let s) = b.storage {
      return p.multipliedFullWidth(by: s) < r.multipliedFullWidth(by: q)
    }
    let a = a.parts
    let b = b.parts
    return a.numerator * b.denominator < b.numerator * a.denominator
  }
}
