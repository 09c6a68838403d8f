/// A formula of linear temporal logic over numbered atoms.
///
/// Pnueli, "The temporal logic of programs", FOCS 1977; `release` is the dual of `until`.
@usableFromInline
package indirect enum LTL: Hashable, Sendable {
  case constant(Bool)
  case atom(Int)
  case not(LTL)
  case and(LTL, LTL)
  case or(LTL, LTL)
  /// The formula holds of the word without its first letter.
  case next(LTL)
  /// The second formula holds now or later, and the first holds until then.
  case until(LTL, LTL)
  /// The second formula holds up to and including the first position where the first holds, or forever if there is
  /// none.
  case release(LTL, LTL)
}

extension LTL {
  @usableFromInline
  package static func always(_ formula: LTL) -> LTL { .release(.constant(false), formula) }

  @usableFromInline
  package static func eventually(_ formula: LTL) -> LTL { .until(.constant(true), formula) }

  package static func implies(_ premise: LTL, _ conclusion: LTL) -> LTL { .or(.not(premise), conclusion) }

  package static func iff(_ left: LTL, _ right: LTL) -> LTL {
    .or(.and(left, right), .and(.not(left), .not(right)))
  }

  /// Whenever the first holds, the second holds then or later.
  package static func leadsTo(_ premise: LTL, _ conclusion: LTL) -> LTL {
    .always(.implies(premise, .eventually(conclusion)))
  }

  /// Like `until`, but also true if the first formula holds forever.
  @usableFromInline
  package static func weakUntil(_ left: LTL, _ right: LTL) -> LTL { .release(right, .or(left, right)) }

  /// The negation in negation normal form, in which `not` is applied only to atoms.
  package var negated: LTL { normalForm(negating: true) }

  /// Whether no temporal operator occurs, so that the first letter decides.
  package var isPropositional: Bool {
    switch self {
    case .constant, .atom: true
    case .not(let formula): formula.isPropositional
    case .and(let left, let right), .or(let left, let right): left.isPropositional && right.isPropositional
    case .next, .until, .release: false
    }
  }

  /// A bit mask of the atoms in the formula. There are at most 64.
  @usableFromInline package var atoms: UInt64 {
    switch self {
    case .constant: 0
    case .atom(let atom): 1 << UInt64(atom)
    case .not(let formula), .next(let formula): formula.atoms
    case .and(let left, let right), .or(let left, let right), .until(let left, let right),
      .release(let left, let right):
      left.atoms | right.atoms
    }
  }

  private func normalForm(negating: Bool) -> LTL {
    func normal(_ formula: LTL) -> LTL { formula.normalForm(negating: negating) }
    switch self {
    case .constant(let value): return .constant(value != negating)
    case .atom: return negating ? .not(self) : self
    case .not(let formula): return formula.normalForm(negating: !negating)
    case .next(let formula): return .next(normal(formula))
    case .and(let left, let right): return (negating ? LTL.or : LTL.and)(normal(left), normal(right))
    case .or(let left, let right): return (negating ? LTL.and : LTL.or)(normal(left), normal(right))
    case .until(let left, let right): return (negating ? LTL.release : LTL.until)(normal(left), normal(right))
    case .release(let left, let right): return (negating ? LTL.until : LTL.release)(normal(left), normal(right))
    }
  }
}
