/// The reason why a formula could not be translated into an automaton.
public enum AutomatonError: Error, Hashable, CustomStringConvertible {
  case atom(Int)
  case marks
  case states
  case transitions
  case size

  public var description: String {
    switch self {
    case .atom: "the formula has more than 64 predicates"
    case .marks: "the formula has more than 64 different eventualities"
    case .states: "the automaton of the formula has more than \(FormulaExpansion.mostStates) states"
    case .size:
      "the automaton of the formula has more than \(FormulaExpansion.mostTransitionsInAll) transitions; "
        + "check its parts as properties of their own"
    case .transitions:
      "the automaton of the formula has a state with more than \(FormulaExpansion.mostTransitions) transitions"
    }
  }
}
