import DistCheckRuntime

/// A finite structure whose functions have random values.
final class RandomStructure {
  let structure: Structure
  private var random: RandomSource
  /// The probability of a true atom, in eighths. Universal formulas are true only where nearly all atoms agree.
  private let truthRate: Int

  init(_ sizes: Sizes, seed: Int) {
    structure = Structure(sizes)
    random = RandomSource(seed: seed, walk: 0)
    truthRate = [4, 7, 1][seed % 3]
    structure.draw = { [unowned self] in value(of: $0) }
  }

  /// An unbounded number stays near the sizes, where it can equal a count.
  func values(of sort: Sort) -> Range<Int> { sort == .integer ? -1..<5 : structure.values(of: sort) }

  func value(in range: Range<Int>) -> Int { range.lowerBound + random.below(range.count) }

  func value(of sort: Sort) -> Int {
    sort == .boolean ? (random.below(8) < truthRate ? 1 : 0) : value(in: values(of: sort))
  }
}
