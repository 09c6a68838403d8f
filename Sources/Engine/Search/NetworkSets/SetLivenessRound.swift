import DistCheckKernel
import DistCheckTables

/// Checks all temporal and `possible` properties once, on the states that the network sets have explored. It is the
/// counterpart of `LivenessRound`, and confirms every counterexample on the real specification.
final class SetLivenessRound {
  enum Possibility {
    case holds
    case violated(Path)
    /// The last step leaves the state constraint.
    case leavesConstraint(Path)
  }

  /// The properties that the round has decided, by their indices.
  private(set) var outcomes: [Int: LivenessOutcome] = [:]
  private(set) var possibilities: [Int: Possibility] = [:]
  private(set) var hasUsedFixpoint: Bool = false
  /// The property that is being checked.
  private(set) var current: Int?

  private let system: TransitionSystem
  private let liveness: Liveness?
  private let conditions: FairnessConditions
  private let options: NetworkSetOptions

  /// - Parameters:
  ///   - liveness: Nil unless the temporal properties are checked.
  ///   - conditions: The numbering with which the sets have labelled their steps.
  init(
    _ system: TransitionSystem, _ liveness: Liveness?, _ conditions: FairnessConditions, _ options: NetworkSetOptions
  ) {
    self.system = system
    self.liveness = liveness
    self.conditions = conditions
    self.options = options
  }

  var isViolated: Bool { outcomes.values.contains(where: \.isViolated) }

  /// Until the search is complete, the round only looks for lassos.
  ///
  /// - Parameter maxWork: The work that finding the verdicts may take.
  func run(on search: NetworkSetSearch, maxWork: Int, onProgress: @escaping (_ visits: Int) -> Void) throws(SetHalt) {
    let possible = search.isComplete ? system.properties.indices.filter { system.properties[$0].kind == .possible } : []
    guard let first = liveness?.properties.first?.index ?? possible.first else { return }
    current = first
    let sets = try SetLiveness(search, maxWork: maxWork, onProgress: onProgress)
    let isFinal = search.isComplete && liveness?.seeksLassosOnly == false
    let hasExits = search.excludedCount > 0

    do throws(SetHalt) {
      for property in liveness?.properties ?? [] {
        current = property.index
        try check(property, sets, isFinal: isFinal, hasExits: hasExits)
      }
      if isFinal && hasExits { try retractIfNoFairBehaviour(sets) }
    } catch {
      // With a state constraint, no property holds until some fair behaviour is known to stay within it.
      if hasExits { outcomes = outcomes.filter { $0.value.isViolated || $0.value.obstacle != nil } }
      throw error
    }
    for index in possible {
      current = index
      let trustsExits = !hasExits || system.checksLivenessWithinConstraint
      possibilities[index] = try confirmed(try sets.outcome(ofPossibility: index, trustsExits: trustsExits), sets)
    }
  }

  private func strengths(_ assumptions: [Fairness.Strength?]? = nil) -> [Fairness.Strength?] {
    let assumed: [Fairness.Strength?] = assumptions ?? conditions.assumptions.map(\.strength)
    return conditions.owners.map { assumed[$0] }
  }

  private func path(through states: [[UInt64]], _ sets: SetLiveness) throws(SetHalt) -> Path {
    let path = unlessFailing { [system] in Path(through: states.map(system.packing.pack), of: system) }
    guard let path else { throw sets.failedTest("one of their paths is not an execution") }
    return path
  }

  // MARK: Temporal properties

  private func check(_ property: Liveness.Property, _ sets: SetLiveness, isFinal: Bool, hasExits: Bool) throws(SetHalt)
  {
    let behaviours = try sets.behaviours(acceptedBy: property.automaton.automaton, of: property.index)
    var outcome = LivenessOutcome(productStates: behaviours.stateCount, isCut: !isFinal || hasExits)
    let workBefore = sets.work
    outcome.isViolated = try behaviours.hasViolation(assuming: strengths())
    let workOfCheck = sets.work - workBefore
    let needsFixpoint = behaviours.hasUsedFixpoint

    if outcome.isViolated {
      // If the search is stopped now, the violation is reported without its lasso.
      outcomes[property.index] = outcome
      let remainingWork = exchange(&sets.remainingWork, with: .max)
      outcomes[property.index]?.lasso = try confirmed(try behaviours.lasso(), violating: property, sets)
      return sets.remainingWork = remainingWork
    }
    guard isFinal else { return outcomes[property.index] = outcome }

    if LassoSample(system, conditions).hasViolation(of: property.automaton.property) {
      throw sets.failedTest("a random walk violates a temporal property for which they have found no lasso")
    }
    if hasExits {
      let obligations = Obligations(property.automaton)
      let isExcused = system.checksLivenessWithinConstraint
      if !isExcused, let path = obligations.startOutside(in: system) {
        return outcomes[property.index] = LivenessOutcome(leavingBy: path)
      }
      switch try behaviours.exits(owes: isExcused ? nil : obligations.answers(for:)) {
      case .none: outcome.isCut = false
      case .withoutObligation: break
      case .withObligation(let states, let state):
        guard let exit = obligations.extending(try path(through: states, sets), in: state, of: system) else {
          throw sets.failedTest("one of their paths does not leave the state constraint")
        }
        return outcomes[property.index] = LivenessOutcome(leavingBy: exit)
      }
    }

    if needsFixpoint { hasUsedFixpoint = true }
    let temporal = property.automaton.property
    if temporal.canBeVacuous { outcome.isVacuous = try !behaviours.isSometimesTrue(temporal.triggers) }
    outcomes[property.index] = outcome
    outcomes[property.index]?.needs = try needs(of: outcome, behaviours, sets, workOfCheck: workOfCheck)
  }

  private func confirmed(_ found: SetBehaviours.Lasso, violating property: Liveness.Property, _ sets: SetLiveness)
    throws(SetHalt) -> Lasso
  {
    let lasso = Lasso(path: try path(through: found.states, sets), loop: found.loop)
    guard LassoCheck.confirms(lasso, violating: property.automaton.property, of: system, conditions) else {
      throw sets.failedTest("the specification does not confirm one of their lassos")
    }
    return lasso
  }

  /// Nil if finding the needed assumptions would add more than an eighth to the work, and nobody has asked for them.
  private func needs(of outcome: LivenessOutcome, _ behaviours: SetBehaviours, _ sets: SetLiveness, workOfCheck: Int)
    throws(SetHalt) -> [String]?
  {
    let isOwed = liveness?.explains == true || outcome.isCheapToExplain(assumptions: conditions.assumptions.count)
    let allowed = isOwed ? .max : max(options.leastExplanationWork, sets.work / 8)
    // An assumption that is not needed costs as much as the check, and one that is needed far less.
    guard workOfCheck / 2 * conditions.assumptions.count < allowed else { return nil }

    let remainingWork = exchange(&sets.remainingWork, with: allowed)
    defer { sets.remainingWork = remainingWork }
    do throws(SetHalt) {
      return try conditions.needs { weaker, _ throws(SetHalt) in
        try behaviours.hasViolation(assuming: strengths(weaker))
      }
    } catch {
      guard error == .workLimit else { throw error }
      return nil
    }
  }

  /// If every fair behaviour leaves the state constraint, the properties hold only vacuously.
  private func retractIfNoFairBehaviour(_ sets: SetLiveness) throws(SetHalt) {
    let passing = outcomes.filter { $0.value.obstacle == nil }
    guard !isViolated, !passing.isEmpty, let automaton = try? TemporalProperty.never.automatonOfViolations() else {
      return
    }

    guard try !sets.behaviours(acceptedBy: automaton, of: nil).hasViolation(assuming: strengths()) else { return }
    for index in passing.keys { outcomes[index] = LivenessOutcome(obstacle: .noBehaviour) }
  }

  // MARK: Possibilities

  private func confirmed(_ outcome: SetPossibility.Outcome, _ sets: SetLiveness) throws(SetHalt) -> Possibility {
    switch outcome {
    case .holds: return .holds
    case .violated(let states): return .violated(try path(through: states, sets))
    case .leavesConstraint(let states):
      let scan = SuccessorScan(system)
      defer { scan.deallocate() }
      let exit = scan.steps(from: states[states.count - 1]).first { step in
        !evaluating { system.isWithinConstraint(step.target) }
      }
      guard let exit else { throw sets.failedTest("one of their paths does not leave the state constraint") }
      return .leavesConstraint(try path(through: states, sets).appending(exit.choice))
    }
  }

  /// Adds the verdicts of the `possible` properties. One that the round has not decided is inconclusive.
  func addPossibilities(to result: inout CheckResult) {
    for index in system.properties.indices where system.properties[index].kind == .possible {
      switch possibilities[index] {
      case nil: result.properties[index].verdict = .inconclusive
      case .holds: result.properties[index].verdict = .holds
      case .violated(let path):
        result.properties[index].verdict = .violated
        result.properties[index].trace = try? Trace(path, of: system)
      case .leavesConstraint(let path):
        result.properties[index].verdict = .inconclusive
        result.properties[index].trace = try? Trace(path, of: system)
        result.facts.beyondConstraint.append(system.properties[index].name)
      }
    }
  }
}
