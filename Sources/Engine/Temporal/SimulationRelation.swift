/// Records which states simulate which. A state is *above* another if it can match every step of that state, letter by
/// letter and with at least the same marks.
///
/// Direct simulation: Etessami, Wilke and Schuller, "Fair simulation relations, parity games, and state space reduction
/// for Büchi automata", 2005; with marks on transitions as in Babiak, Badie, Duret-Lutz, Křetínský and Strejček,
/// "Compositional approach to suspension and other improvements to LTL translation", SPIN 2013.
struct SimulationRelation {
  /// In an automaton with more transitions, each state is above only itself.
  static let maxTransitions = 1000

  private let count: Int
  /// The relation as a matrix with one row for each lower state. Empty if each state is above only itself.
  private var isAbove: [Bool]

  init(_ automaton: BuchiAutomaton) {
    let states = automaton.states
    count = states.count
    let isSmall = states.reduce(0) { $0 + $1.count } <= Self.maxTransitions
    isAbove = [Bool](repeating: true, count: isSmall ? count * count : 0)
    var isStable = !isSmall
    while !isStable {
      isStable = true
      for lower in states.indices {
        for upper in states.indices where lower != upper && isAbove[lower * count + upper] {
          if states[lower].allSatisfy({ isMatched($0, by: states[upper]) }) { continue }
          isAbove[lower * count + upper] = false
          isStable = false
        }
      }
    }
  }

  /// Whether `upper` simulates `lower`, and so accepts every word that `lower` accepts.
  func isAbove(_ upper: Int, _ lower: Int) -> Bool {
    isAbove.isEmpty ? lower == upper : isAbove[lower * count + upper]
  }

  /// Whether, for each letter that a transition admits, one of the other transitions can be taken instead.
  func isMatched(
    _ transition: BuchiAutomaton.Transition, by others: some Sequence<BuchiAutomaton.Transition>,
    ignoringMarks: Bool = false
  ) -> Bool {
    var cubes: [Cube] = []
    for other in others where dominates(other, transition, ignoringMarks) {
      if transition.cube.implies(other.cube) { return true }
      cubes.append(other.cube)
    }
    return cubes.count > 1 && transition.cube.isCovered(by: cubes)
  }

  /// Whether the first transition is at least as good as the second for letters that satisfy both.
  func dominates(
    _ upper: BuchiAutomaton.Transition, _ lower: BuchiAutomaton.Transition, _ ignoringMarks: Bool = false
  ) -> Bool {
    (ignoringMarks || lower.marks & ~upper.marks == 0) && isAbove(upper.target, lower.target)
  }
}
