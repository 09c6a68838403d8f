import DistCheckKernel

extension FairnessConditions {
  /// A minimal set of fairness assumptions under which a property still holds, given that it holds under all of them.
  /// Each assumption in turn is dropped or weakened, unless that breaks the property.
  ///
  /// - Parameter isViolated: Whether the property is violated after weakening one assumption, or nil if that check gave
  ///   up.
  /// - Returns: Nil if time ran out.
  func needs<Failure>(
    isViolated: ([Fairness.Strength?], _ assumption: Int) throws(Failure) -> Bool?
  ) throws(Failure) -> [String]? {
    let declared: [Fairness.Strength?] = assumptions.map(\.strength)
    var strengths = declared
    for assumption in declared.indices {
      for weaker in declared[assumption] == .strong ? [nil, Fairness.Strength.weak] : [nil] {
        strengths[assumption] = weaker
        guard let isNeeded = try isViolated(strengths, assumption) else { return nil }
        if !isNeeded { break }
        strengths[assumption] = declared[assumption]
      }
    }
    return zip(assumptions, strengths).compactMap { assumption, strength in
      guard let strength else { return nil }
      var needed = assumption
      needed.strength = strength
      return needed.description
    }
  }
}
