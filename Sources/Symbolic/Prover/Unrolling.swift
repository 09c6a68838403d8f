import DistCheckFormulas

/// Several steps in a row: what has been true for k states is more than what is true of one.
///
/// (k-induction: Sheeran, Singh, Stålmarck, "Checking Safety Properties Using Induction and a SAT-Solver", 2000.) That
/// the first states of each run are as they should be is for a search to find out.
struct Unrolling {
  /// The states before the one that all formulas speak of, the last one first.
  private(set) var states: [StateVariables] = []
  /// True if steps lead from each of them to the next.
  private(set) var steps: Term

  init(_ translation: TranslatedSystem, length: Int) throws(TranslatedSystem.Gap) {
    let (formulas, terms) = (translation.formulas, translation.formulas.terms)
    steps = terms.isTrue
    for number in 0..<length {
      let after = states.last ?? formulas.state
      let state = formulas.newState(named: "before\(number)")
      let ghostSteps = GhostSteps(formulas)
      var step = terms.isFalse
      for instance in translation.instances {
        do {
          let one = try ghostSteps.step(formulas.system.actions[instance.action], instance.ordinal, from: state.bytes)
          step = terms.or(step, terms.and(one.isEnabled, after.isMeant(by: one.successor)))
        } catch { throw translation.gap(.action(instance.action), error) }
      }
      steps = terms.and(steps, terms.and(state.isOrdered, step))
      states.append(state)
    }
  }
}
