import DistCheckKernel

extension Liveness {
  /// Adds the outcomes of the temporal properties to a result. Each counterexample is first replayed and checked again.
  ///
  /// - Parameter control: The search's control. Once the search is stopped, only a short time is left for building
  ///   traces.
  func add(to result: inout CheckResult, _ system: TransitionSystem, _ control: UnsafeMutablePointer<SearchControl>) {
    for property in properties {
      let outcome = outcomes[property.index] ?? LivenessOutcome(obstacle: isWanted ? .stopped : .unwanted)
      var temporal = CheckResult.Temporal(
        productStates: outcome.productStates,
        isCut: outcome.isCut || property.automaton.automaton.entersAnywhere && result.statesOutsideConstraint > 0,
        isVacuous: outcome.isVacuous, needs: outcome.needs, excludedBy: [], obstacle: nil)
      if outcome.isViolated {
        result.properties[property.index].verdict = .violated
        let lasso = outcome.lasso?.shortened(
          violating: property.automaton.property, of: system, property.conditions, control)
        if let lasso, let check = replay(lasso, property, system, control) {
          let exclusions = check.exclusions
          temporal.excludedBy = exclusions.map(\.text)
          temporal.remedies = exclusions.compactMap(\.remedy)
          result.properties[property.index].trace = try? Trace(check, control: control)
        }
      } else if outcome.obstacle != nil || !result.isComplete {
        result.properties[property.index].verdict = !isWanted && exclusion == nil ? .leftOut : .inconclusive
        temporal.obstacle = exclusion ?? outcome.obstacle?.rawValue
        if let exit = outcome.exit {
          result.facts.beyondConstraint.append(result.properties[property.index].name)
          result.properties[property.index].trace = try? Trace(exit, of: system, control: control)
        }
      }
      result.properties[property.index].temporal = temporal
    }
  }

  /// - Returns: Nil if the search was stopped before the replay finished.
  private func replay(
    _ lasso: Lasso, _ property: Property, _ system: TransitionSystem, _ control: UnsafeMutablePointer<SearchControl>
  ) -> LassoCheck? {
    do {
      let check = try LassoCheck(lasso, of: system, property.conditions, control: control)
      precondition(check.isFair, "a counterexample to \"\(system.properties[property.index].name)\" is not fair")
      precondition(
        check.violates(property.automaton.property),
        "the counterexample does not violate \"\(system.properties[property.index].name)\"")
      return check
    } catch .stopped {
      return nil
    } catch {
      preconditionFailure("a lasso cannot be replayed: \(error)")
    }
  }
}

extension Trace {
  init(_ check: LassoCheck, control: UnsafeMutablePointer<SearchControl>? = nil) throws(ReplayFailure) {
    try self.init(check.lasso.path, of: check.system, control: control)
    loop = check.lasso.loop
    token = ReplayToken(
      check.lasso.path, failing: nil, loop: check.lasso.loop, fingerprint: check.system.fingerprint)
    for (position, texts) in check.satisfied.enumerated() where !check.lasso.stops {
      steps[check.lasso.loop + position + 1].fairness += texts.step
      // The loop starts and ends in the same state. Attach that state's notes to the last step, so that they appear
      // inside the loop.
      steps[position == 0 ? steps.count - 1 : check.lasso.loop + position].fairness += texts.state
    }
    steps[steps.count - 1].fairness += check.neverEnabled
  }
}
