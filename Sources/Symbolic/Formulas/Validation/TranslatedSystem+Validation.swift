import DistCheckKernel

/// The checks that formulas must pass before a proof or a reduced search relies on them.
extension TranslatedSystem {
  package enum Flaw: Error {
    case gap(Gap)
    case disagreement(String)
    case stopped
  }

  /// Throws if the formulas and the compiled code disagree.
  ///
  /// - Returns: The names of the parts whose branches could not all be compared with the compiled code.
  package func validate(isStopped: () -> Bool) throws(Flaw) -> [String] {
    var gap = gaps.first { if case .action = $0.part { true } else { false } }?.gap
    if gap == nil { gap = changeOfTransport() }
    if isStopped() { throw .stopped }
    if let gap { throw .gap(gap) }
    let reached = NativeCode(system).reachedStates(atMost: 2_000, isStopped: isStopped)
    let sample = reached.count <= 200 ? reached : Array(reached.prefix(100)) + reached.suffix(100)
    let agreement = Agreement(self, sample, randomStates: 100, isStopped: isStopped)
    if isStopped() { throw .stopped }
    if let difference = agreement.differences.first {
      // If an out-of-bounds access is possible, report that as the cause of the mismatch, since the formulas do not
      // model such accesses.
      throw strayAccess(where: terms.isTrue).map { .gap($0) } ?? .disagreement(difference)
    }
    return agreement.incompleteParts
  }

  /// Finds an action that can access invalid memory in a state that satisfies a premise.
  ///
  /// - Parameter isStrict: Whether to also report an action if the solver cannot decide whether the access is possible.
  package func strayAccess(where premise: Term, isStrict: Bool = false) -> Gap? {
    let premise = terms.and(premise, formulas.state.isOrdered)
    for action in system.actions.indices {
      let strays = instances.filter { $0.action == action }.flatMap(\.step.strays)
      var location = strays.first?.location
      switch formulas.solver.check(terms.and(premise, terms.any(strays.map(\.condition))), milliseconds: 20_000) {
      case .impossible: continue
      case .unknown: if !isStrict { continue }
      case .possible(let values):
        var evaluation = Evaluation(of: strays.map(\.condition), terms)
        evaluation.run(values)
        location = strays.first { evaluation[$0.condition] == 1 }?.location
      }
      return gap(.action(action), Untranslatable(Reason.stray, at: location))
    }
    return nil
  }

  /// Checks that no network changes its transport. The formulas describe only states in which each network has the same
  /// transport as in the first initial state. They would ignore a step to any other state, and so miss its violations.
  private func changeOfTransport() -> Gap? {
    for state in system.initialStates {
      let bytes = (0..<system.layout.size).map { index in
        let word: UInt64 = state[index / 8]
        let shift: Int = index % 8 * 8
        return terms.constant(word >> shift & 0xFF, 8)
      }
      if formulas.state.canBeMeant(by: bytes, terms) != terms.isTrue {
        return Gap(name: "an initial state", reason: Reason.transport)
      }
    }
    for instance in instances {
      let isOther = terms.not(formulas.state.canBeMeant(by: instance.step.successor, terms))
      if formulas.solver.check(terms.and(instance.step.isEnabled, isOther)).isImpossible { continue }
      let action = system.actions[instance.action]
      return Gap(name: "the state after \(action.name)", reason: Reason.transport, line: action.location.line)
    }
    return nil
  }
}
