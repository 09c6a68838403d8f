extension Term {
  /// Whether the formula is false because it contradicts one of its own conjuncts.
  ///
  /// The condition under which `log.indices.allSatisfy { log[$0] > 0 }` traps has this form. Recognising it removes a
  /// second copy of the claim from every query.
  var contradictsItself: Bool {
    var fuel = 500

    // Nested quantifiers never shadow a variable, so the known facts also hold inside a quantifier's body.
    func value(of formula: Term, given facts: Set<Term>) -> Bool? {
      fuel -= 1
      if facts.contains(formula) { return true }
      if facts.contains(!formula) { return false }
      guard fuel > 0 else { return nil }

      switch formula.operation {
      case .not:
        return value(of: formula.parts[0], given: facts).map { !$0 }
      case .and:
        let left = value(of: formula.parts[0], given: facts)
        if left == false { return false }
        let right = value(of: formula.parts[1], given: facts.union(formula.parts[0].conjuncts))
        return right == true ? left : right
      case .bind(.exists):
        return value(of: formula.parts[1], given: facts) == false ? false : nil
      default:
        return nil
      }
    }
    return self == .no || value(of: self, given: []) == false
  }
}
