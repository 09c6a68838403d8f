extension BuchiAutomaton {
  /// For each state of an automaton of violations, whether the property waits for something while a run is there.
  ///
  /// That is so in every state, except where a run can stay forever without ever being accepting. Such a run only waits
  /// for a violation to begin.
  package var statesWithObligations: [Bool] {
    let components = AutomatonComponents(states)
    return components.of.map { !components.isCyclic[$0] || components.isAccepting($0, allMarks) }
  }
}
