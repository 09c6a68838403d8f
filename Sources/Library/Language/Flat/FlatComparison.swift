import DistCheckKernel
import DistCheckSystem

/// Tests the fact on which a flat build relies: that the rewritten code has the same results as the user's own.
///
/// After a run, it repeats the counterexamples and the `StepSample` in both versions.
package final class FlatComparison {
  private struct Difference: Error { let part: SpecificationPart }

  /// One version of the model.
  private struct Version {
    let system: TransitionSystem
    let scan: SuccessorScan

    init(_ system: TransitionSystem) {
      self.system = system
      scan = SuccessorScan(system)
    }

    /// The ordinal, the fairness and the successor of each step. Nil after an evaluation error.
    func steps(of action: Int, in state: [UInt64]) -> [[UInt64]]? {
      unlessFailing {
        var steps: [[UInt64]] = []
        scan.forEachSuccessor(of: state, action: action) { choice, successor in
          let isFair = evaluating { system.actions[action].writtenConditions?(state, choice.ordinal) } ?? true
          let target = system.canonical(Array(UnsafeBufferPointer(start: successor, count: state.count)))
          steps.append([choice.ordinal.word, isFair ? 1 : 0] + target)
          return true
        }
        return steps
      }
    }

    func successor(of state: [UInt64], _ choice: Path.Choice) -> [UInt64]? {
      unlessFailing { scan.successor(of: state, choice) }.map(system.canonical)
    }

    /// The predicates with the parts that they belong to.
    var atoms: [(part: SpecificationPart, atom: TemporalProperty.Atom)] {
      [(.constraint, .state(system.isWithinConstraint)), (.mayStop, .state(system.mayStop))]
        + system.properties.enumerated().flatMap { index, property in
          property.predicate.atoms.map { (.property(index), $0) }
        }
    }
  }

  /// The number of sampled states in which all actions are compared. That finds an action that is wrongly disabled, and
  /// so has no firings.
  private static var wholeStates: Int { 48 }

  private let flat: Version
  private let reference: Version
  private let atoms: [(part: SpecificationPart, flat: TemporalProperty.Atom, reference: TemporalProperty.Atom)]
  private let limit: EvaluationLimit

  private init(_ flat: TransitionSystem, _ reference: TransitionSystem, until limit: EvaluationLimit) {
    self.flat = Version(flat)
    self.reference = Version(reference)
    atoms = zip(self.flat.atoms, self.reference.atoms).map { ($0.part, $0.atom, $1.atom) }
    self.limit = limit
  }

  deinit {
    flat.scan.deallocate()
    reference.scan.deallocate()
  }

  /// Returns the name of a part whose results differ, or nil if none does.
  package static func difference(
    of flat: TransitionSystem, to reference: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample?,
    within budget: SideBudget
  ) -> String? {
    var found: String?
    SystemThread.withLargeStack {
      ValueCache.current.whileComparingCopies {
        budget.run(.flatCode, fraction: 0.5) { limit in
          do throws(Difference) { try FlatComparison(flat, reference, until: limit).run(scope, steps) } catch {
            // An evaluation that was cut short by the limit looks like a difference.
            if !limit.isReached { found = error.part.name(in: reference) }
          }
        }
      }
    }
    return found
  }

  private func run(_ scope: HiddenInputs.Scope, _ steps: StepSample?) throws(Difference) {
    switch scope {
    case .traces(let traces): for trace in traces { try compare(along: trace) }
    case .failure(let trace?):
      try compare(along: trace)
      if let (state, _) = trace.lastReachedState(in: flat.system) { try compareAll(in: state) }
    case .failure, .reachable, .searched, .visited, .logged, .nothing: break
    }
    for state in reference.system.initialStates.prefix(4) { try compareAll(in: state) }
    guard let contents = steps?.contents else { return }

    for firing in contents.ofRareActions.joined() where !limit.isReached {
      if let target = try compare(firing) { try compareAll(in: target) }
    }
    let firings = interleaved(contents.ofRareInstances + contents.ofOthers.map { $0.reversed() })
    let interval = max(1, firings.count / Self.wholeStates)
    for (index, firing) in firings.enumerated() where !limit.isReached {
      if let target = try compare(firing), index % interval == 0 { try compareAll(in: target) }
    }
  }

  private func compare(along trace: Trace) throws(Difference) {
    let states = unlessFailing { [flat] in try? trace.path.states(in: trace.system ?? flat.system) } ?? []
    for (index, state) in states.map(flat.system.state(from:)).enumerated() where !limit.isReached {
      if index > 0 { try comparePredicates(from: flat.system.state(from: states[index - 1]), to: state) }
      try compareAll(in: state)
    }
  }

  /// Compares one step, and the predicates on it. Returns its successor.
  private func compare(_ firing: StepSample.Firing) throws(Difference) -> [UInt64]? {
    guard flat.system.actions.indices.contains(firing.choice.action) else { return nil }
    let state = flat.system.state(from: firing.state)
    let target = flat.successor(of: state, firing.choice)
    guard target == reference.successor(of: state, firing.choice) else {
      throw Difference(part: .action(firing.choice.action))
    }
    if let target { try comparePredicates(from: state, to: target) }
    return target
  }

  private func compareAll(in state: [UInt64]) throws(Difference) {
    try comparePredicates(from: state, to: state)
    guard unlessFailing({ [flat] in evaluating { flat.system.isWithinConstraint(state) } }) == true else { return }
    for action in flat.system.actions.indices
    where flat.steps(of: action, in: state) != reference.steps(of: action, in: state) {
      throw Difference(part: .action(action))
    }
  }

  private func comparePredicates(from state: [UInt64], to target: [UInt64]) throws(Difference) {
    func value(of atom: TemporalProperty.Atom) -> Bool? {
      unlessFailing {
        switch atom {
        case .state(let holds): evaluating { holds(target) }
        case .step(let holds): evaluating { holds(state, target) }
        }
      }
    }
    for (part, flat, reference) in atoms where value(of: flat) != value(of: reference) { throw Difference(part: part) }
  }
}
