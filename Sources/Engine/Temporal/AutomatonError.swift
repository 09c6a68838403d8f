/// The reason why a formula could not be translated into an automaton.
package enum AutomatonError: Error, Hashable, CustomStringConvertible {
  case atom(Int)
  case marks
  case states
  case transitions
  case size

  package var description: String {
    switch self {
    case .atom: "the formula has more than 64 predicates"
    case .marks: "the formula has more than 64 different eventualities"
    case .states: "the formula's automaton has more than \(FormulaExpansion.maxStates) states"
    case .size:
      "the formula's automaton has more than \(FormulaExpansion.maxTransitionsInAll) transitions; "
        + "split the formula into several properties"
    case .transitions:
      "the formula's automaton has a state with more than \(FormulaExpansion.maxTransitions) transitions"
    }
  }
}
