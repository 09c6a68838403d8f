import DistCheckKernel

/// The weights and rewards of a Markov model, each identified by an index. A number that does not fit in a `Fraction`
/// is kept as a sum or a product, which the command evaluates.
final class NumberPool {
  typealias Index = UInt32
  typealias Number = MarkovFile.Number
  static let zero: Index = 0
  static let one: Index = 1

  let numbers = Column<Number>()
  /// Every number that has been looked up. `answers` holds the index that each lookup returned.
  private let asked = StateNumbers(width: 3)
  private let answers = Column<Index>()
  private let key = UnsafeMutablePointer<UInt64>.allocate(capacity: 3)

  init() { for integer in 0...1 { _ = index(integer, 1) } }

  deinit {
    numbers.deallocate()
    answers.deallocate()
    key.deallocate()
  }

  /// The fraction need not be in lowest terms.
  @inline(__always)
  func index(_ numerator: Int, _ denominator: Int) -> Index { index(of: Number(.fraction, numerator, denominator)) }

  @inline(__always)
  func index(_ fraction: Fraction) -> Index { index(fraction.numerator, fraction.denominator) }

  @inline(__always)
  func sum(_ a: Index, _ b: Index) -> Index {
    a == Self.zero || b == Self.zero ? max(a, b) : index(of: Number(.sum, Int(a), Int(b)))
  }

  @inline(__always)
  func product(_ a: Index, _ b: Index) -> Index {
    if a == Self.zero || b == Self.zero { return Self.zero }
    return a == Self.one || b == Self.one ? max(a, b) : index(of: Number(.product, Int(a), Int(b)))
  }

  @inline(__always)
  private func index(of number: Number) -> Index {
    key[0] = UInt64(truncatingIfNeeded: number.first)
    key[1] = UInt64(truncatingIfNeeded: number.second)
    key[2] = number.kind.rawValue
    let place = asked.number(of: key)
    return place < answers.count ? answers[place] : add(number, at: place)
  }

  @inline(never)
  private func add(_ number: Number, at place: Int) -> Index {
    answers.append(Index(numbers.count))
    if let simpler = fraction(number).map({ Number(.fraction, $0.numerator, $0.denominator) }), simpler != number {
      let answer = index(of: simpler)
      answers[place] = answer
    } else {
      numbers.append(number)
    }
    return answers[place]
  }

  private func fraction(_ number: Number) -> Fraction? {
    if number.kind == .fraction { return Fraction(number.first, number.second) }
    let a = numbers[number.first]
    let b = numbers[number.second]
    guard a.kind == .fraction, b.kind == .fraction else { return nil }
    let left = Fraction(a.first, a.second)
    let right = Fraction(b.first, b.second)
    return number.kind == .sum ? left.sum(right) : left.product(right)
  }
}
