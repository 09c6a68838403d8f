import DistCheckFormulas

/// The formulas for several consecutive steps, for k-induction. Assuming that an invariant held in the last k states
/// gives a stronger premise than assuming that it held only in the last state.
///
/// A separate search has to check the first states of each run. (k-induction: Sheeran, Singh, Stålmarck, "Checking
/// Safety Properties Using Induction and a SAT-Solver", 2000.)
struct Unrolling {
  /// The states before the main symbolic state, with the most recent first.
  private(set) var states: [StateVariables] = []
  /// The condition that a step leads from each of these states to the next.
  private(set) var steps: Term

  init(_ translation: TranslatedSystem, length: Int) throws(TranslatedSystem.Gap) {
    let formulas = translation.formulas
    let terms = translation.formulas.terms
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
