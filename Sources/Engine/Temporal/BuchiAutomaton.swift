/// A transition-based generalised Büchi automaton, made from a formula of linear temporal logic.
///
/// The construction has five steps:
///
/// 1. The formula is brought into negation normal form and simplified (`FormulaTable`). The rules cover constants,
///    absorption, syntactic implication, and eventual and universal formulas, as in F G F p = G F p. Etessami and
///    Holzmann, "Optimizing Büchi automata", CONCUR 2000; Somenzi and Bloem, "Efficient Büchi automata from LTL
///    formulae", CAV 2000.
/// 2. Each state is a set of formulas that the rest of the word must satisfy (`FormulaExpansion`). Expansion laws turn
///    it into a disjunction of terms, each with a condition on the next letter and formulas that must hold afterwards:
///    f U g = g ∨ (f ∧ X (f U g)), where the second case *promises* g, and f R g = g ∧ (f ∨ X (f R g)). Each g that can
///    be promised has a mark, which is on the transitions that do not promise g. So a run that sees each mark
///    infinitely often postpones nothing forever. Couvreur, "On-the-fly verification of linear temporal logic", FM
///    1999; Duret-Lutz and Poitrenaud, "SPOT: an extensible model checking library using transition-based generalized
///    Büchi automata", MASCOTS 2004. With marks on transitions, G F p has one state; with marks on states it would have
///    two.
/// 3. States that accept nothing are removed, and states with the same transitions are merged. States and transitions
///    that others simulate are merged or removed (`SimulationRelation`), and redundant marks are dropped
///    (`reduceMarks`). A run leaves components only finitely often, so the marks on those transitions are chosen to
///    allow the most merging.
/// 4. An initial state in which runs only begin or wait is removed (`simplifyEntry`). So F (p ∧ G ¬q) has one state,
///    with a ¬q transition to itself, which can be entered at any position where p holds. A search would otherwise pair
///    the initial state with every state of the system for no benefit.
/// 5. Transitions are narrowed to the letters for which there is no better transition (`separateTransitions`). So
///    G F p has one transition for p, with a mark, and one for ¬p, without.
///
/// The result is not necessarily deterministic or minimal. In the worst case, its size is exponential in the formula.
///
/// ```
/// G F p                one state, one mark
/// F G p                one state, entered anywhere
/// F (p ∧ G ¬q)         one state, entered anywhere where p holds
/// p U q                two states, one mark
/// G (p → F q)          two states, one mark
/// ```
package struct BuchiAutomaton: Hashable, Sendable {
  package struct Transition: Hashable, Sendable {
    package var target: Int
    /// The atoms that must be true.
    package var positive: UInt64
    /// The atoms that must be false.
    package var negative: UInt64
    package var marks: UInt64

    package init(target: Int, positive: UInt64, negative: UInt64, marks: UInt64) {
      self.target = target
      self.positive = positive
      self.negative = negative
      self.marks = marks
    }

    @inlinable package func admits(_ letter: UInt64) -> Bool {
      letter & positive == positive && letter & negative == 0
    }
  }

  /// A starting point for runs. A run can begin in `state` if the first letter satisfies the cube.
  ///
  /// The state's own transition has to admit the first letter as well.
  package struct Entry: Hashable, Sendable {
    package var state: Int
    package var positive: UInt64
    package var negative: UInt64

    package init(state: Int, positive: UInt64, negative: UInt64) {
      self.state = state
      self.positive = positive
      self.negative = negative
    }

    @inlinable package func admits(_ letter: UInt64) -> Bool {
      letter & positive == positive && letter & negative == 0
    }
  }

  /// The outgoing transitions of each state.
  package var states: [[Transition]]
  /// The number of marks. A run is accepting if it sees each mark infinitely often. Mark k is bit k of a transition's
  /// `marks`.
  package var markCount: Int
  package var entries: [Entry]
  /// Whether a run can begin at any position of the word, which puts an `eventually` around the automaton's formula.
  package var entersAnywhere = false

  /// The automaton that accepts exactly the words that satisfy the formula.
  ///
  /// The construction takes a second or two at most.
  ///
  /// - Parameter entryAtoms: A bit mask of the atoms that the cubes of entries may test.
  /// - Throws: `AutomatonError` if an atom's number exceeds 63, or if before simplification there are more than 64
  ///   eventualities, 4,096 states, 1,024 transitions from one state, or 20,000 transitions in total.
  package init(_ formula: LTL, entryAtoms: UInt64 = .max) throws(AutomatonError) {
    try self.init(formula, entryAtoms: entryAtoms, maxSimplified: 4096)
  }

  /// - Parameter maxSimplified: An automaton with more transitions than this is not simplified, because simplification
  ///   compares states and transitions pairwise, which takes quadratic time.
  init(_ formula: LTL, entryAtoms: UInt64 = .max, maxSimplified: Int) throws(AutomatonError) {
    var table = FormulaTable()
    let simplified = try table.simplified(formula)
    let expansion = try FormulaExpansion(simplified, in: table)
    states = expansion.states
    markCount = expansion.markCount
    entries = [Entry(state: 0, cube: .all)]
    if states.reduce(0, { $0 + $1.count }) <= maxSimplified { simplify(entryAtoms: entryAtoms) }
  }

  static func mask(_ count: Int) -> UInt64 { ~0 >> UInt64(64 - count) }

  var allMarks: UInt64 { Self.mask(markCount) }
}

extension BuchiAutomaton.Transition {
  init(target: Int, cube: Cube, marks: UInt64) {
    self.init(target: target, positive: cube.positive, negative: cube.negative, marks: marks)
  }

  func leading(to target: Int) -> Self { Self(target: target, cube: cube, marks: marks) }

  var cube: Cube {
    get { Cube(positive: positive, negative: negative) }
    set {
      positive = newValue.positive
      negative = newValue.negative
    }
  }
}

extension BuchiAutomaton.Entry {
  init(state: Int, cube: Cube) {
    self.init(state: state, positive: cube.positive, negative: cube.negative)
  }

  var cube: Cube {
    get { Cube(positive: positive, negative: negative) }
    set {
      positive = newValue.positive
      negative = newValue.negative
    }
  }
}
