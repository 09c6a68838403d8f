import DistCheckRuntime

/// A finite structure whose functions have random values.
final class RandomStructure {
  let structure: Structure
  private var random: RandomSource
  /// The probability that an atom is true, in eighths. It varies because universal formulas are true only if nearly all
  /// atoms agree.
  private let truthRate: Int

  init(_ sizes: Sizes, seed: Int) {
    structure = Structure(sizes)
    random = RandomSource(seed: seed, walk: 0)
    truthRate = [4, 7, 1][seed % 3]
    structure.draw = { [unowned self] symbol, _ in value(of: symbol.sort) }
  }

  /// The values of a sort. Unbounded integers are kept close to the sizes, so that they can equal a count.
  func values(of sort: Sort) -> Range<Int> { sort == .integer ? -1..<5 : structure.values(of: sort) }

  func value(in range: Range<Int>) -> Int { range.lowerBound + random.below(range.count) }

  func value(of sort: Sort) -> Int {
    sort == .boolean ? (random.below(8) < truthRate ? 1 : 0) : value(in: values(of: sort))
  }
}
