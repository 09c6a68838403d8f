/// A conjunction of literals, as the masks of the atoms that must be true and that must be false.
struct Cube: Hashable {
  var positive: UInt64 = 0
  var negative: UInt64 = 0

  static let all = Cube()

  var isContradictory: Bool { positive & negative != 0 }
  var literalCount: Int { positive.nonzeroBitCount + negative.nonzeroBitCount }

  /// The result may be contradictory.
  func and(_ other: Cube) -> Cube { Cube(positive: positive | other.positive, negative: negative | other.negative) }

  func meets(_ other: Cube) -> Bool { !and(other).isContradictory }

  /// Whether every letter that satisfies this cube also satisfies the other. Neither cube may be contradictory.
  func implies(_ other: Cube) -> Bool {
    other.positive & ~positive == 0 && other.negative & ~negative == 0
  }

  func without(_ other: Cube) -> Cube {
    Cube(positive: positive & ~other.positive, negative: negative & ~other.negative)
  }

  func shared(_ other: Cube) -> Cube {
    Cube(positive: positive & other.positive, negative: negative & other.negative)
  }

  var literals: [Cube] {
    var literals: [Cube] = []
    var atoms: UInt64 = positive | negative
    while atoms != 0 {
      let bit: UInt64 = 1 << UInt64(atoms.trailingZeroBitCount)
      literals.append(positive & bit != 0 ? Cube(positive: bit) : Cube(negative: bit))
      atoms ^= bit
    }
    return literals
  }

  var flipped: Cube { Cube(positive: negative, negative: positive) }

  /// Finds a cube in the list that overlaps this one and has exactly one further literal, and returns that literal.
  func extraLiteral(in cubes: [Cube]) -> Cube? {
    cubes.lazy.filter(meets).map { $0.without(self) }.first { $0.literalCount == 1 }
  }

  /// Whether every letter that satisfies this cube satisfies one of the others.
  ///
  /// The test splits into cases. An atom that occurs in the other cubes only positively, or only negatively, needs no
  /// split. It is enough to test the opposite value, which is the harder one to cover. Brayton et al., "Logic
  /// minimization algorithms for VLSI synthesis", 1984.
  ///
  /// - Complexity: At worst, exponential in the number of atoms that occur both positively and negatively in the other
  ///   cubes.
  func isCovered(by cubes: [Cube]) -> Bool {
    var open = Cube.all
    var relevant: [Cube] = []
    for cube in cubes where meets(cube) {
      if implies(cube) { return true }
      relevant.append(cube)
      let literals = cube.without(self)
      open = open.and(literals)
    }
    if relevant.count < 2 { return false }
    let both = open.positive & open.negative
    if open.positive != both || open.negative != both {
      return and(Cube(positive: open.negative & ~both, negative: open.positive & ~both)).isCovered(by: relevant)
    }
    let split = both & (0 &- both)
    return and(Cube(positive: split)).isCovered(by: relevant) && and(Cube(negative: split)).isCovered(by: relevant)
  }
}
