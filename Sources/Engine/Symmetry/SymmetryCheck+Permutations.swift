import DistCheckKernel

/// A swap of two identities of one kind.
struct Exchange {
  var kind: Int
  var first: Int
  var second: Int

  static func ofNeighbours(kind: Int, count: Int) -> [Exchange] {
    (1..<count).map { Exchange(kind: kind, first: $0 - 1, second: $0) }
  }
}

extension SymmetryCheck {
  /// The permutations under which a thorough comparison tests a state. Each moves the identities of one kind.
  package enum Permutations {
    /// Each swap of neighbours, and a rotation.
    case generators
    /// For code that walks through identities: all rotations and their mirror images. They put each identity in each
    /// position, and any three identities in all six orders.
    case forWalks
    /// For code that uses the numbers of identities: all permutations, if a kind has at most five identities.
    case forNumbers

    func exchanges(in symmetry: Symmetry) -> [[Exchange]] {
      let kinds = symmetry.kinds.indices.map { exchanges(kind: $0, count: symmetry.kinds[$0].count) }
      // Single swaps come first, because a difference that one of them makes is the easiest to understand.
      return kinds.joined().filter { !$0.isEmpty }.sorted { $0.count < $1.count }
    }

    private func exchanges(kind: Int, count: Int) -> [[Exchange]] {
      let swaps = Exchange.ofNeighbours(kind: kind, count: count).map { [$0] }
      let rotation = (1..<count).map { Exchange(kind: kind, first: 0, second: $0) }
      if self == .generators { return swaps + [rotation] }

      if count <= (self == .forNumbers ? 5 : 3) {
        return (1..<count).reduce([[]]) { shorter, second in
          shorter
            + (0..<second).flatMap { first in shorter.map { $0 + [Exchange(kind: kind, first: first, second: second)] }
            }
        }
      }
      let mirror = (0..<count / 2).map { Exchange(kind: kind, first: $0, second: count - 1 - $0) }
      let rotations = (0..<count).map { Array(repeatElement(rotation, count: $0).joined()) }
      return rotations + rotations.map { $0 + mirror } + (self == .forNumbers ? swaps : [])
    }
  }

  /// The check for the parts of a system whose code can tell identities apart. Nil if no code can.
  package static func forSuspectParts(_ symmetry: Symmetry, _ system: TransitionSystem) -> SymmetryCheck? {
    guard let facts = system.codeFacts, let sight = facts.identities else { return nil }
    var suspect = system
    if let (actions, properties) = system.parts(of: sight) {
      // A suspect constraint would have made all parts suspect.
      suspect.isWithinConstraint = { _ in true }
      for index in system.actions.indices where !actions.contains(index) {
        suspect.actions[index].expand = { _, _, _, _ in -1 }
      }
      for index in system.properties.indices where !properties.contains(index) {
        suspect.properties[index].predicate = .possible { _ in true }
      }
    }
    return SymmetryCheck(symmetry, suspect, facts.usesNumbersOfIdentities ? .forNumbers : .forWalks)
  }
}
