/// A test in the code of an action, such as the condition of an `if`.
struct Branch {
  var condition: Term
  var place: Place
}

/// One way in which a step can violate a claim. A violation that Z3 cannot exclude is split into simpler cases.
///
/// The cases of a split are exhaustive: whenever the formula is true, so is the formula of some case, for some values
/// of that case's new free variables.
struct Violation {
  var formula: Term
  /// The action's branch conditions on which this case has not been split yet.
  var branches: [Branch] = []
  /// The branch conditions on which this case has been split, with the value that it assumes for each.
  var path: [(place: Place, isTrue: Bool)] = []

  private static let maxParts: Int = 12

  /// One case for each conjunct of the claim. The elements at which the conjunct fails become free variables.
  var parts: [Violation] {
    Self.alternatives(of: formula).filter { $0 != .no }.map { Violation(formula: $0, branches: branches, path: path) }
  }

  /// Splits the violation on the first branch condition that its formula depends on. Nil if there is no such condition.
  var sides: [Violation]? {
    for (index, branch) in branches.enumerated() {
      let isNegated = branch.condition.operation == .not
      let test = isNegated ? !branch.condition : branch.condition
      guard test.literal == nil, formula.first(where: { $0 == test }) != nil else { continue }

      return [true, false].map { result in
        func decided(_ term: Term) -> Term { term.replacing(test, by: .truth(result)) }
        return Violation(
          formula: (result ? test : !test) & decided(formula),
          branches: branches[(index + 1)...].map { Branch(condition: decided($0.condition), place: $0.place) },
          path: path + [(branch.place, result != isNegated)])
      }.filter { $0.formula != .no }
    }
    return nil
  }

  /// Splits the disjunctions that contain quantifiers. Z3 is quick to split the others by itself.
  private static func alternatives(of formula: Term) -> [Term] {
    guard formula.height > 0 else { return [formula] }

    var found = [formula]
    switch formula.operation {
    case .bind(.exists):
      found = alternatives(of: formula.opened.body)
    case .and:
      let right = alternatives(of: formula.parts[1])
      found = alternatives(of: formula.parts[0]).flatMap { left in right.map { left & $0 } }
    case .not where formula.parts[0].operation == .and:
      found = formula.parts[0].parts.flatMap { alternatives(of: !$0) }
    case .not where formula.parts[0].operation == .equal && formula.parts[0].parts[0].sort == .boolean:
      // An equivalence is the conjunction of its two directions.
      let left = formula.parts[0].parts[0]
      let right = formula.parts[0].parts[1]
      found = [left & !right, !left & right].flatMap(alternatives)
    default:
      break
    }
    return found.count <= maxParts ? found : [formula]
  }

  /// The formula which says that one of the cases applies. It must have the same value as this violation's formula.
  func union(of cases: [Violation]) -> Term {
    .any(
      cases.map { part in
        let witnesses = part.formula.free.subtracting(formula.free).sorted { $0.number > $1.number }
        return witnesses.reduce(part.formula) { .closing(.exists, $1, $0) }
      })
  }
}
