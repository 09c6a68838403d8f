/// The steps of one action that break one claim. A proof must show that there are none.
struct Obligation {
  var gap: GenericInduction.Gap
  /// The condition under which the action takes a step.
  var context: Term
  var violation: Violation
  var premises: [Term]
  /// The premises that are properties, excluding those that are also lemmas.
  var properties: Set<Term> = []
  /// The conjuncts of the guard. `safeties` has the conjuncts that only say that some code does not trap.
  var guards: Set<Term> = []
  var safeties: Set<Term> = []

  var step: Term { context & violation.formula }

  func restricted(to part: Violation) -> Obligation {
    var restricted = self
    restricted.violation = part
    return restricted
  }

  /// - Parameter fields: Returns the fields of the state that a formula reads.
  func premises(for attempt: Attempt, fields: (Term) -> Set<Symbol>) -> [Term] {
    lazy var read = fields(step).union(fields(gap.claim.before ?? .yes))
    lazy var earlier = Set(premises.prefix { gap.claim.kind == .property || $0 != gap.claim.before })

    return premises.filter { premise in
      if premise == gap.claim.before { return true }
      let isLemma = !properties.contains(premise)
      return switch attempt.premises {
      case .own: false
      case .related: isLemma && fields(premise).isSubset(of: read)
      case .uncounted: isLemma && !premise.hasCounts
      case .earlier: isLemma && earlier.contains(premise)
      case .lemmas: isLemma
      case .lemmasAndProperties, .all: true
      }
    }
  }

  /// The formula without the quantified conjuncts that an attempt leaves out.
  func weakened(_ formula: Term, for attempt: Attempt) -> Term {
    guard attempt.premises != .all else { return formula }

    func isDropped(_ part: Term) -> Bool {
      safeties.contains(part) || attempt.premises == .own && guards.contains(part)
    }
    return .all(formula.conjuncts.filter { $0.height == 0 || !isDropped($0) })
  }
}
