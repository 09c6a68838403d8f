import DistCheckFormulas
import DistCheckKernel
import DistCheckSimulation

/// One attempt to prove the properties of a model.
final class Proof {
  let translation: TranslatedSystem
  let options: Prover.Options
  let isStopped: () -> Bool
  private let runSearch: SearchFunction
  let reached: ReachedStates
  /// The state after a step.
  let next: StateVariables
  let induction: Induction
  private let solving: Solving
  private let ghostSteps: GhostSteps
  /// True in every state in which a ghost field can make a step fail.
  private let ghostMayOverflow: Term
  /// A snapshot of what the system has learnt about erasing ghost fields, taken before the first search. Nil if there
  /// are no ghost fields.
  private let initialKnowledge: [UInt64]?
  /// The invariants and step properties that could be translated. A claim's number is the index of its property.
  private(set) var claims: [Induction.Claim] = []
  /// Keyed by property index.
  var outcomes: [Int: Prover.Outcome] = [:]
  var findings: [Int: Prover.Finding] = [:]
  /// Formulas that are known to be true in all reachable states.
  var invariants: [Term] = []
  var result = Prover.Result()
  /// Whether a search has explored all reachable states without an evaluation error.
  private var isFreeOfErrors: Bool = false

  var system: TransitionSystem { translation.system }
  var formulas: SystemFormulas { translation.formulas }
  var terms: Terms { translation.terms }

  init(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Prover.Options, _ search: @escaping SearchFunction,
    _ isStopped: @escaping () -> Bool
  ) throws(Prover.Stop) {
    guard let solver = Z3(isStopped: isStopped) else { throw .noSolver }
    guard system.properties.contains(where: \.isInductionClaim) else { throw .nothingToProve }
    self.options = options
    self.isStopped = isStopped
    initialKnowledge = system.reductions.erasure?.ghosts.isEmpty == false ? system.knowledge : nil
    if initialKnowledge != nil,
      let misuse = system.reductions.erasure?.learnFromWalks(of: system, checksLiveness: false)
    {
      let line = misuse.action.map { system.actions[$0].location.line }
      throw .untranslatable(part: misuse.place, reason: misuse.fault.message, line: line)
    }

    options.progress("translating")
    var translation = TranslatedSystem(system, program, isStopped: isStopped)
    let actionGaps = translation.gaps.filter { if case .action = $0.part { true } else { false } }
    let claimGaps = translation.gaps.filter {
      if case .property(let index) = $0.part { system.properties[index].isInductionClaim } else { false }
    }
    options.onGaps((actionGaps + claimGaps).map(\.gap), !actionGaps.isEmpty || isStopped())
    options.progress("comparing the formulas with the compiled code")
    do {
      let parts = try options.generality?.onlySuggests == true ? [] : translation.validate(isStopped: isStopped)
      if !parts.isEmpty {
        result.notes.append(
          "Z3 timed out looking for states that reach some branches of \(parts.joined(separator: ", ")); "
            + "the formulas for those branches were not compared with the compiled code")
      }
    } catch {
      switch error {
      case .gap(let gap): throw .untranslatable(gap)
      case .disagreement(let difference): throw .disagreement(difference)
      case .stopped: throw .stopped
      }
    }

    ghostSteps = GhostSteps(translation.formulas)
    do { ghostMayOverflow = try translation.addSteps(of: ghostSteps) } catch {
      throw isStopped() ? .stopped : .untranslatable(error)
    }
    self.translation = translation

    let terms = translation.terms
    let next = translation.formulas.newState(named: "next")
    self.next = next
    runSearch = search
    reached = ReachedStates(system, isStopped: isStopped)
    solving = Solving(terms, solver, milliseconds: options.milliseconds, keepsTranscript: options.keepsQuestions)
    solving.assume(terms.and(translation.formulas.state.isOrdered, translation.constraint))
    let transitions = translation.instances.map {
      Induction.Transition(
        action: $0.action, ordinal: $0.ordinal, isEnabled: $0.step.isEnabled,
        leadsToNext: next.isMeant(by: $0.step.successor))
    }
    induction = Induction(transitions: transitions, solving: solving, isStopped: isStopped)
  }

  func run() throws(Prover.Stop) -> Prover.Result {
    if options.generality?.onlySuggests == true {
      sample()
      let claims = system.properties.indices.filter {
        system.properties[$0].isInductionClaim && reached.violation(of: system.properties[$0]) == nil
      }
      inferLemmas(for: claims.compactMap { try? claim($0) }, until: .now + options.patience * 2 / 3)
      return result
    }

    try proveByInduction()
    if !isStopped() { strengthenOrRefute() }
    try checkMemory()
    checkActions()
    settleFailures()
    if translation.constraint != terms.isTrue, outcomes.values.contains(where: \.isProved) {
      result.notes.append("the proof, like a search, does not follow a run beyond the state constraint")
    }

    for (index, outcome) in outcomes.sorted(by: { $0.key < $1.key }) {
      let property = system.properties[index]
      result.properties.append((property.name, property.isStrengthening, outcome))
      result.findings.append(outcome.isProved ? Prover.Finding() : findings[index] ?? Prover.Finding())
    }
    result.steps = induction.transitions.count
    result.questions += solving.queryCount
    result.transcript = solving.transcript
    result.isStopped = isStopped()
    return result
  }

  // MARK: Induction

  private func proveByInduction() throws(Prover.Stop) {
    let past = try past()
    // Check the base case by exploring the first states of each run. Step properties need one extra step.
    let isCovered = reached.explore(steps: options.bound == 1 ? 0 : options.bound, atMost: 1_000_000)
    if isStopped() { throw .stopped }
    guard isCovered else {
      let reason = "more than 1,000,000 states are reachable within \(options.bound) steps; use a smaller --bound"
      throw .untranslatable(part: "the base case of the induction", reason: reason, line: nil)
    }
    try refuseGhostOverflowInBase()

    var assumed: [Induction.Claim] = []
    for (index, property) in system.properties.enumerated() where property.isInductionClaim {
      if let path = reached.violation(of: property) {
        refute(index, by: path)
        continue
      }
      // A short search is quicker than the solver, and does not depend on the formulas.
      if search(for: index, maxStates: 30_000, seconds: 2) { continue }
      do throws(TranslatedSystem.Gap) {
        var claim = try claim(index)
        claims.append(claim)
        claim.value = try holds(index, in: past?.states ?? [], and: claim.value)
        assumed.append(claim)
      } catch {
        outcomes[index] = isStopped() ? .open(shownSteps: 0) : .untranslatable(reason: error.reason, line: error.line)
      }
    }
    if isStopped() { throw .stopped }

    // Step properties cannot serve as premises, so they are proved after the invariants.
    options.progress("proving")
    var given = [past?.steps ?? terms.isTrue]
    for isStepProperty in [false, true] {
      let wanted = assumed.filter { system.properties[$0.number].isStepProperty == isStepProperty }
      let proof = induction.run(wanted, given: given, preferred: initialValues())
      for failure in proof.failures { outcomes[failure.claim] = outcome(of: failure) }
      for claim in proof.kept { outcomes[claim.number] = proof.shownSteps.map { .open(shownSteps: $0) } ?? .proved }
      if proof.shownSteps == nil { given += proof.kept.map(\.value) }
    }

    invariants = claims.filter { outcomes[$0.number]!.isProved }.map(\.value)
  }

  /// Throws if a ghost field can overflow in the base case of a k-induction. The base case is explored without erasing
  /// ghosts, so it would miss those steps.
  private func refuseGhostOverflowInBase() throws(Prover.Stop) {
    guard options.bound > 1, ghostMayOverflow != terms.isFalse else { return }

    let condition = terms.and(translation.constraint, ghostMayOverflow)
    var evaluation = Evaluation(of: [condition], terms)
    for state in reached.states {
      evaluation.run(formulas.values(of: state))
      guard evaluation[condition] == 1 else { continue }
      let reason = "a ghost field may overflow in the first steps of a run; use a smaller --bound, or a larger type"
      throw .untranslatable(part: "the base case of the induction", reason: reason, line: nil)
    }
  }

  /// The preceding states in which k-induction also assumes the invariants. Nil for ordinary induction.
  private func past() throws(Prover.Stop) -> Unrolling? {
    guard options.bound > 1 else { return nil }
    do { return try Unrolling(translation, length: options.bound - 1) } catch {
      throw isStopped() ? .stopped : .untranslatable(error)
    }
  }

  private func claim(_ index: Int) throws(TranslatedSystem.Gap) -> Induction.Claim {
    if let gap = translation.gaps.first(where: { $0.part == .property(index) }) { throw gap.gap }
    let property = system.properties[index]
    guard case .step(let holds) = property.predicate else {
      let value = translation.predicate(.property(index))!.term
      return Induction.Claim(number: index, value: value, next: try self.holds(index, in: [next], and: terms.isTrue))
    }

    do throws(Untranslatable) {
      guard let refinement = property.refinement else {
        return Induction.Claim(number: index, value: terms.isTrue, next: try isKept(holds, property.writtenPredicate))
      }
      let step = try RefinementFormulas(refinement, formulas, from: formulas.state.bytes, to: next.bytes)
      let states = NativeCode(system).reachedStates(atMost: 2_000, isStopped: isStopped)
      let sample = Array(states.prefix(30)) + states.suffix(30)
      if let difference = step.difference(in: sample, translation, next, isStopped: isStopped) {
        throw Untranslatable("its formulas disagree with the compiled code, in which \(difference)")
      }
      return Induction.Claim(number: index, value: terms.isTrue, next: terms.not(step.isBroken))
    } catch { throw translation.gap(.property(index), error) }
  }

  /// The condition that a step property allows the step to `next`. With counters, the property refers to the successor
  /// before it is renumbered.
  private func isKept(
    _ holds: @escaping (UnsafeRawPointer, UnsafeRawPointer) -> Bool, _ written: PropertyTable.Predicate?
  ) throws(Untranslatable) -> Term {
    let before = formulas.state.bytes
    guard case .step(let written)? = written else { return try formulas.holds(holds, from: before, to: next.bytes) }
    var isKept = terms.isTrue
    for instance in translation.instances {
      var action = system.actions[instance.action]
      // Avoid `??` here, because it would wrap the closure in a thunk that cannot be translated into formulas.
      if let unnumbered = action.unnumbered { action.expand = unnumbered }
      let isAllowed = try formulas.holds(written, from: before, to: ghostSteps.step(action, instance.ordinal).successor)
      let isTaken = terms.and(instance.step.isEnabled, next.isMeant(by: instance.step.successor))
      isKept = terms.and(isKept, terms.any([terms.not(isTaken), isAllowed]))
    }
    return isKept
  }

  private func holds(_ index: Int, in states: [StateVariables], and term: Term) throws(TranslatedSystem.Gap) -> Term {
    guard case .always(let holds) = system.properties[index].predicate else { return term }
    var all = term
    for state in states {
      do { all = terms.and(all, try formulas.holds(holds, in: state.bytes)) } catch {
        throw translation.gap(.property(index), error)
      }
    }
    return all
  }

  /// The values of the first initial state. Counterexamples are made to resemble this state as far as possible.
  private func initialValues() -> [(term: Term, value: UInt64)] {
    let values = formulas.values(of: system.initialStates[0])
    return formulas.state.variables.map { (terms.variables[$0].term, values[$0]) }
  }

  private func outcome(of failure: Induction.Failure) -> Prover.Outcome {
    let transition = failure.transition
    guard let values = failure.state else { return .unanswered(action: system.actions[transition.action].name) }
    return .fails(state: formulas.words(of: values), action: transition.action, ordinal: transition.ordinal)
  }

  /// Searches for a violation using the compiled code instead of formulas. Returns whether it found one.
  @discardableResult
  func search(for index: Int, maxStates: Int, seconds: Int) -> Bool {
    options.progress("searching for a run that violates \"\(system.properties[index].name)\"")
    // Erase the ghost fields again. A ghost that an earlier search needed could overflow, and end this search before it
    // finds the violation.
    if let initialKnowledge { system.knowledge = initialKnowledge }

    var single = system
    single.properties = [system.properties[index]]
    single.mayStop = { _ in true }
    let checked = runSearch(single, Bounds(maxStates: maxStates, timeout: .seconds(seconds)), nil)

    if let found = checked.properties.first, found.verdict == .violated, let trace = found.trace {
      refute(index, by: trace.path, replayed: trace)
      return true
    }

    if let fault = checked.fault, !fault.fault.isEndless {
      let error = "\(fault.place): \(fault.fault.message)"
      let exception =
        initialKnowledge == nil
        ? ""
        : "; however, the step is still covered if the error occurs only while a ghost field is being changed, "
          + "either in place or in its `update`"
      let note =
        "a run reaches an evaluation error, and the proof treats the failing step as disabled: \(error)\(exception)"
      if !result.notes.contains(note) { result.notes.append(note) }
      result.errorNotes.append(note)
      // An error in a lemma only makes that lemma unusable.
      if !system.properties[index].isStrengthening, result.reachedError == nil {
        result.reachedError = (error, fault.trace)
      }
      if fault.fault.capacityError?.container.isUnlimitedInProofs ?? false { result.capacityNotes.append(note) }
    }
    if checked.isComplete && checked.fault == nil {
      findings[index] = Prover.Finding(isViolated: false)
      isFreeOfErrors = true
    }
    return false
  }

  /// Records a run at the end of which a property is false, or fails to evaluate.
  ///
  /// - Parameter replayed: The trace of the run, if a search has already built one.
  func refute(_ index: Int, by found: Path, replayed: Trace? = nil) {
    // Runs that come from random walks or from IC3 contain unnecessary steps.
    let path = replayed == nil ? found.shortened(violating: index, of: system) ?? found : found
    func replay(in system: TransitionSystem) -> [[UInt64]]? { unlessFailing { try? path.states(in: system) } }

    // A search with erased ghosts can take steps in which a ghost would overflow. Such steps can be replayed only in
    // `trace.system`.
    let wholeStates = replay(in: system)
    guard let trace = replayed ?? unlessFailing({ [system] in try? Trace(path, of: system) }),
      let states = wholeStates ?? trace.system.flatMap(replay)
    else {
      outcomes[index] = .untranslatable(
        reason:
          "a run violates the property, but the violation cannot be replayed; make actions depend only on the state",
        line: system.properties[index].location.line)
      return
    }

    findings[index] = Prover.Finding(isViolated: true, counterexample: trace, overflowsGhost: wholeStates == nil)
    outcomes[index] =
      path.choices.last.map {
        .fails(state: states[states.count - 2], action: $0.action, ordinal: $0.ordinal)
      } ?? .isFalseInitially
  }

  // MARK: Checking the proof's assumptions

  /// Checks that no action accesses invalid memory, since the formulas are exact only in that case. This check may
  /// assume the proved invariants.
  private func checkMemory() throws(Prover.Stop) {
    guard outcomes.values.contains(where: \.isProved) else { return }
    let premise = terms.all(invariants + [translation.constraint])
    guard let gap = translation.strayAccess(where: premise, isStrict: true) else { return }
    guard isStopped() else { throw .untranslatable(gap) }
    for (index, outcome) in outcomes where outcome.isProved {
      outcomes[index] = .open(shownSteps: induction.transitions.count)
    }
  }

  /// Finds the actions that are never enabled, and the evaluation errors that remain possible.
  private func checkActions() {
    for (index, action) in system.actions.enumerated() where !isStopped() {
      let instances = translation.instances.filter { $0.action == index }
      // An instance that fails also counts as enabled.
      let isEnabled = terms.any(instances.flatMap { [$0.step.isEnabled] + $0.step.failures.map(\.condition) })
      if solving.canHold(invariants + [isEnabled], "can an action happen?").isImpossible {
        result.idleActions.append(action.name)
      }
      note(instances.flatMap(\.step.failures), of: action.name) {
        solving.canHold(invariants + [$0], "can an action fail?")
      }
    }
    // Check the state constraint for evaluation errors separately. The other queries assume that it holds, which hides
    // such errors.
    note(translation.predicate(.constraint)?.failures ?? [], of: translation.name(of: .constraint)) {
      formulas.solver.check(terms.all(invariants + [formulas.state.isOrdered, $0]))
    }
  }

  /// Decides by a search whether a run reaches one of the errors that the invariants do not exclude.
  private func settleFailures() {
    let goals: [Int] = outcomes.keys.sorted().filter { !system.properties[$0].isStrengthening }
    guard options.searchesForErrors, !result.failures.isEmpty, result.reachedError == nil, let goal = goals.first,
      goals.allSatisfy({ outcomes[$0]!.isProved })
    else { return }

    if !isFreeOfErrors, !isStopped() { search(for: goal, maxStates: 1_000_000, seconds: 5) }
    guard isFreeOfErrors, result.reachedError == nil else { return }
    result.failures = []
    result.capacityFailures = []
    result.notes.append("a complete search shows that no step has an evaluation error")
  }

  private func note(_ failures: [Failure], of part: String, ask: (Term) -> SolverAnswer) {
    var conditions: [(message: String, line: Int?, term: Term, isAboutCapacity: Bool)] = []
    for failure in failures {
      let message = failure.message ?? "arithmetic overflow, index out of range or failed precondition"
      let line = formulas.line(of: failure.location)
      if let known = conditions.firstIndex(where: { $0.message == message && $0.line == line }) {
        conditions[known].term = terms.or(conditions[known].term, failure.condition)
      } else {
        conditions.append((message, line, failure.condition, failure.fullContainer?.isUnlimitedInProofs ?? false))
      }
    }
    for (message, line, term, isAboutCapacity) in conditions where !ask(term).isImpossible && !isStopped() {
      if isAboutCapacity { result.capacityFailures.append(result.failures.count) }
      result.failures.append((part, message, line))
    }
  }
}

extension PropertyTable {
  var isInductionClaim: Bool { if case .always = predicate { true } else { isStepProperty } }

  var isStepProperty: Bool { if case .step = predicate { true } else { false } }
}

extension Prover.Stop {
  static func untranslatable(_ gap: TranslatedSystem.Gap) -> Self {
    .untranslatable(part: gap.name, reason: gap.reason, line: gap.line)
  }
}
