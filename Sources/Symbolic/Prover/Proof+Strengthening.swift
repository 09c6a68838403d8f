import DistCheckFormulas
import DistCheckKernel

/// Handles properties that are not inductive: either a run violates them, or an invariant is missing.
extension Proof {
  func strengthenOrRefute() {
    if options.looksForInvariants, !goals.isEmpty { search(maxStates: 200_000, seconds: 3) }
    if options.looksForInvariants, !goals.isEmpty {
      sample()
      for index in undecided {
        if let path = reached.violation(of: system.properties[index]) { refute(index, by: path) }
      }

      let start = ContinuousClock.now
      inferLemmas(for: goals, until: start + options.patience * 2 / 3)
      askForReachability(until: start + options.patience)

      if !goals.isEmpty, !isStopped() {
        var note = "distcheck could not infer the missing invariants"
        if ContinuousClock.now >= start + options.patience {
          note += " in \(options.patience.components.seconds) s; use --timeout to give it more time"
        }
        result.notes.append(note)
      }
    }
    search(maxStates: 1_000_000, seconds: 5)
  }

  func sample() {
    options.progress("sampling reachable states")
    reached.explore(atMost: 30_000)
    reached.walk(steps: 50_000)
  }

  /// Properties that are neither proved nor known to be violated.
  private var undecided: [Int] {
    outcomes.filter { !$0.value.isProved && findings[$0.key]?.isViolated != true }.keys.sorted()
  }

  /// The undecided properties that are not lemmas, and for which the solver has found a counterexample to induction.
  private var goals: [Induction.Claim] {
    claims.filter { claim in
      guard case .fails? = outcomes[claim.number] else { return false }
      return findings[claim.number]?.isViolated != true && !system.properties[claim.number].isStrengthening
    }
  }

  private func search(maxStates: Int, seconds: Int) {
    for index in undecided where findings[index] == nil && !isStopped() {
      search(for: index, maxStates: maxStates, seconds: seconds)
    }
  }

  /// Creates a solver for the transition relation, restricted to states in which the proved invariants hold.
  private func relation(until deadline: ContinuousClock.Instant, where conditions: [Term] = []) -> TransitionRelation? {
    let step = induction.isTaken(induction.transitions)
    let axioms = terms.all(invariants + conditions + [formulas.state.isOrdered, translation.constraint, step])
    let isStopped = { [isStopped] in isStopped() || ContinuousClock.now > deadline }
    guard !isStopped(), let solver = IncrementalSolver(terms, axioms: axioms, isStopped: isStopped) else { return nil }
    if let error = solver.error {
      let note = "invariants cannot be inferred: \(error.message)"
      if !isStopped(), !result.notes.contains(note) { result.notes.append(note) }
      return nil
    }
    return TransitionRelation(
      terms: terms, state: formulas.state, next: next, solver: solver, isStopped: isStopped, progress: options.progress)
  }

  /// Confirms suggested invariants. Wherever they came from, they count only if they hold initially and the proof's own
  /// queries show them to be inductive.
  private func confirm(_ suggested: [(value: Term, next: Term)], for wanted: [Induction.Claim]) -> Bool {
    let all = terms.all(suggested.map(\.value))
    guard Samples.states(violating: all, among: system.initialStates.map(formulas.values), terms).isEmpty else {
      return false
    }
    options.progress("proving")
    let helpers = suggested.enumerated().map { Induction.Claim(number: -1 - $0, value: $1.value, next: $1.next) }
    let open = Set(undecided)
    let proof = induction.run(claims.filter { open.contains($0.number) } + helpers, given: invariants, preferred: [])
    let kept = Set(proof.kept.map(\.number))
    guard proof.shownSteps == nil, (wanted + helpers).allSatisfy({ kept.contains($0.number) }) else { return false }
    invariants += proof.kept.map(\.value)
    for number in kept where number >= 0 { outcomes[number] = .proved }
    return true
  }

  // MARK: Lemmas

  func inferLemmas(for goals: [Induction.Claim], until deadline: ContinuousClock.Instant) {
    var wanted = goals
    guard !wanted.isEmpty else { return }

    let source = SourceText(source: options.source, sizes: options.sizes, specification: options.specification)
    let samples = Samples(reached.states.map { Array(formulas.values(of: $0)[formulas.state.variables]) }, terms)
    let phrases = Phrases(system.layout, source, terms, options.generality)

    // Start with a limit on the messages in flight. Z3 is slow on full networks, and most counterexamples need only a
    // few messages.
    var limits = [2, 4].map { phrases.haveMessages(atMost: $0, in: formulas.state.bytes) }.filter {
      $0 != terms.isTrue
    }[...]

    var known = options.knownLemmas
    while !wanted.isEmpty, let relation = relation(until: deadline, where: Array(limits.prefix(1))) {
      let outcome = Inference(relation, phrases, samples, goals: wanted).run(from: known)
      result.questions += relation.solver.queryCount
      switch outcome {
      case .found(let lemmas):
        known = lemmas.map(\.text)
        if options.generality?.onlySuggests == true, limits.count <= 1 || !Set(known).isSubset(of: options.knownLemmas)
        {
          return result.found = known
        }
        if limits.popFirst() != nil { continue }
        if confirm(lemmas.map { ($0.value, $0.next) }, for: wanted) { result.found = known }
        return
      // Drop this goal. The other goals may be provable without it.
      case .stuck(let goal): wanted.removeAll { $0.number == goal }
      case .stopped: return
      }
    }
  }

  // MARK: Property-directed reachability

  private func askForReachability(until deadline: ContinuousClock.Instant) {
    let initial = system.initialStates.map(formulas.values)
    for (position, goal) in goals.enumerated() where goals.contains(where: { $0.number == goal.number }) {
      // Each goal gets its share of the time that is left.
      let share = (deadline - .now) / max(1, goals.count - position)
      guard let relation = relation(until: .now + share) else { return }
      let outcome = Reachability(relation, initial: initial, goal: goal).run()
      result.questions += relation.solver.queryCount
      switch outcome {
      case .invariant(let value, let next, let clauses):
        guard confirm([(value, next)], for: [goal]) else { continue }
        result.notes.append(
          "\"\(system.properties[goal.number].name)\" relies on an inferred invariant of \(clauses) "
            + "\(clauses == 1 ? "clause" : "clauses"), which distcheck cannot print as a quantified lemma")
      case .run(let states):
        if let path = replay(through: states.map(formulas.words), breaking: goal.number) {
          refute(goal.number, by: path)
        }
      case .stopped: break
      }
    }
  }

  /// The run through the given states, followed by a step that violates a property. Nil if the compiled code has no
  /// such run.
  private func replay(through states: [[UInt64]], breaking property: Int) -> Path? {
    guard let initial = system.initialStates.firstIndex(of: states[0]) else { return nil }
    let code = NativeCode(system)
    var choices = zip(states, states.dropFirst()).map { state, next in
      code.successors(of: state).first { $0.state == next }?.choice
    }
    choices.append(code.step(from: states[states.count - 1], breaking: system.properties[property]))
    return choices.contains(nil) ? nil : Path(initial: initial, choices: choices.compactMap { $0 })
  }
}
