import DistCheckCore

/// Proves invariants of a specification for any number of steps.
public struct Prover {
  public struct Options {
    /// What one query to the solver may take.
    public var milliseconds = 10_000
    /// Over how many states in a row the invariants are assumed, see ``Unrolling``.
    public var bound = 1
    /// Whether to look for invariants that are missing.
    public var looksForInvariants = true
    /// Whether to keep the queries, for another solver.
    public var keepsQuestions = false

    public init() {}
  }

  /// What has become of one property.
  public enum Outcome {
    case proved
    /// An action leads from a state in which everything that was to be proved is true to one in which this is false.
    case fails(state: [UInt64], action: Int, ordinal: Int)
    case isFalseInitially
    /// The solver gave no answer in time, for this action.
    case unanswered(action: String)
    case untranslatable(reason: String, line: Int?)
    /// The time was over first. So many steps had been shown not to make it false where everything else is true that was not given
    /// up.
    case open(shownSteps: Int)

    var isProved: Bool { if case .proved = self { true } else { false } }
  }

  public struct Result {
    public var properties: [(name: String, isStrengthening: Bool, outcome: Outcome)] = []
    /// Invariants that the proof needs and that the specification does not have, as it would write them.
    public var found: [String] = []
    /// What can fail in a state in which all that was proved is true.
    public var failures: [(action: String, message: String, line: Int?)] = []
    /// Actions that are enabled in no state in which all that was proved is true.
    public var idleActions: [String] = []
    /// How many steps there are: instances of actions.
    public var steps = 0
    public var questions = 0
    /// The queries in SMT-LIB, if they were to be kept.
    public var transcript: String?
    /// Whether it was stopped before it came to its end.
    public var isStopped = false
  }

  public enum Stop: Error {
    case noSolver
    case nothingToProve
    /// What a whole action does has no translation, so nothing can be said of any property.
    case untranslatable(part: String, reason: String, line: Int?)
    /// The formulas are not what the compiled code does.
    case disagreement(String)
    /// Before the first query.
    case stopped
  }

  private let system: TransitionSystem
  private let search: SearchFunction
  private let isStopped: () -> Bool
  private let options: Options
  private let translation: Translation
  private let reached: [[UInt64]]
  private let solving: Solving
  private let next: StateVariables
  private var result = Result()

  private var formulas: SystemFormulas { translation.formulas }
  private var terms: Terms { formulas.terms }

  /// - Parameters:
  ///   - search: Explores the first states of each run, which induction does not cover.
  ///   - isStopped: Asked all the time.
  package static func prove(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options, search: @escaping SearchFunction,
    isStopped: @escaping () -> Bool
  ) throws(Stop) -> Result {
    var prover = try Prover(system, program, options, search, isStopped)
    try prover.run()
    return prover.result
  }

  private init(
    _ system: TransitionSystem, _ program: ProgramCode, _ options: Options, _ search: @escaping SearchFunction,
    _ isStopped: @escaping () -> Bool
  ) throws(Stop) {
    (self.system, self.options, self.search, self.isStopped) = (system, options, search, isStopped)
    guard let solver = Z3(isStopped: isStopped) else { throw .noSolver }
    translation = Translation(system, program, isStopped: isStopped)
    if isStopped() { throw .stopped }
    let actions = Set(system.actions.map { "the action \($0.name)" })
    if let gap = translation.gaps.first(where: { actions.contains($0.part) }) {
      throw .untranslatable(part: gap.part, reason: gap.reason, line: gap.line)
    }
    reached = NativeCode(system).reachedStates(atMost: 2_000, isStopped: isStopped)
    next = StateVariables(system.layout, named: "next", like: system.initialStates[0], translation.formulas.terms)
    solving = Solving(
      translation.formulas.terms, solver, milliseconds: options.milliseconds, keepsTranscript: options.keepsQuestions)
    solving.assume(terms.and(formulas.state.isOrdered, translation.constraint))
    try checkWhatIsHidden()
    // A translation that is wrong would prove anything, so it is tried before each proof.
    let sample = Array(reached.prefix(100)) + reached.suffix(100)
    let agreement = Agreement(translation, sample, randomStates: 100, isStopped: isStopped)
    if let difference = agreement.differences.first { throw .disagreement(difference) }
  }

  /// Whether an action is enabled in some state, be it reachable or not; nil where that is not known.
  public static func canHappen(
    _ action: ActionTable, of system: TransitionSystem, _ program: ProgramCode, isStopped: @escaping () -> Bool
  ) -> Bool? {
    guard let solver = Z3(isStopped: isStopped) else { return nil }
    let formulas = SystemFormulas(system, program.code, program.symbols)
    formulas.executor.isStopped = isStopped
    var isEnabled = formulas.terms.isFalse
    do throws(Untranslatable) {
      for ordinal in 0..<(try formulas.instanceLimit(of: action)) {
        isEnabled = formulas.terms.or(isEnabled, try formulas.step(action, ordinal).isEnabled)
      }
    } catch { return nil }
    let solving = Solving(formulas.terms, solver, milliseconds: 10_000, keepsTranscript: false)
    switch solving.canHold([formulas.state.isOrdered, isEnabled], "can \(action.name) happen?") {
    case .possible: return true
    case .impossible: return false
    case .unknown: return nil
    }
  }

  // MARK: Steps of a proof

  private mutating func run() throws(Stop) {
    let past = try past()
    let invariants = invariants(past)
    let steps = system.properties.filter { if case .step = $0.predicate { true } else { false } }
    if result.properties.isEmpty && steps.isEmpty { throw .nothingToProve }
    let transitions = translation.instances.map {
      Induction.Transition(
        action: $0.action, ordinal: $0.ordinal, isEnabled: $0.step.isEnabled,
        leadsToNext: next.isMeant(by: $0.step.successor))
    }
    result.steps = transitions.count
    solving.assume(past?.steps ?? terms.isTrue)
    defer {
      result.questions = solving.queryCount
      result.transcript = solving.transcript
      result.isStopped = isStopped()
    }
    let induction = Induction(transitions: transitions, solving: solving, isStopped: isStopped)
    var proof = induction.run(invariants, preferred: initialValues())
    if let shownSteps = proof.shownSteps {
      for invariant in proof.kept { set(.open(shownSteps: shownSteps), of: invariant.name) }
      for failure in proof.failures { set(outcome(of: failure), of: failure.invariant) }
      return result.properties += steps.map { ($0.name, false, .open(shownSteps: 0)) }
    }
    let open = proof.failures.map(\.invariant).filter { !isStrengthening($0) }
    // Nothing helps where a run violates the property.
    if options.looksForInvariants, !open.isEmpty,
      !open.contains(where: { system.isViolated($0, maxStates: 200_000, timeout: .seconds(3), search: search) == true })
    {
      let helped = withCandidates(invariants, induction)
      if helped.count > proof.kept.count {
        proof = Induction.Result(kept: helped, failures: proof.failures.filter { fails($0, helped) })
      }
    }
    for failure in proof.failures { set(outcome(of: failure), of: failure.invariant) }
    let proved = proof.kept.map(\.value)
    for property in steps { try prove(property, proved, induction) }
    try checkAgainstSearch()
    // Where a past is assumed, nothing is said of the first states.
    if past == nil { checkActions(proved) }
  }

  /// Formulas speak only of states in which each network treats its messages as in the first initial state. A step to any other
  /// state would be no step to them, and whatever it breaks would be proved.
  private func checkWhatIsHidden() throws(Stop) {
    let reason = "it has a network with another transport than the first initial state has"
    for state in system.initialStates {
      let bytes = (0..<system.layout.size).map { terms.constant(state[$0 / 8] >> UInt64($0 % 8 * 8) & 0xFF, 8) }
      if formulas.state.canBeMeant(by: bytes, terms) != terms.isTrue {
        throw .untranslatable(part: "an initial state", reason: reason, line: nil)
      }
    }
    for instance in translation.instances {
      let isOther = terms.not(next.canBeMeant(by: instance.step.successor, terms))
      let name = system.actions[instance.action].name
      let query = [instance.step.isEnabled, isOther]
      if case .impossible = solving.canHold(query, "can \(name) change a transport?") { continue }
      if isStopped() { return }
      throw .untranslatable(part: "the state after \(name)", reason: reason, line: nil)
    }
  }

  /// A short search has no part in common with a proof: what it finds violated is not proved, whatever the formulas say.
  private func checkAgainstSearch() throws(Stop) {
    for property in result.properties where property.outcome.isProved && !isStopped() {
      if system.isViolated(property.name, maxStates: 10_000, timeout: .seconds(1), search: search) == true {
        throw .disagreement("a run violates \"\(property.name)\"")
      }
    }
  }

  /// Formulas for what is to be true always; what is false in the beginning is not.
  private mutating func invariants(_ past: Unrolling?) -> [Induction.Invariant] {
    var invariants: [Induction.Invariant] = []
    for property in system.properties {
      guard case .always(let holds) = property.predicate else { continue }
      var outcome = Outcome.proved
      if !holdsInTheBeginning(property) {
        outcome = .isFalseInitially
      } else if let gap = translation.gaps.first(where: { $0.part == "\"\(property.name)\"" }) {
        outcome = .untranslatable(reason: gap.reason, line: gap.line)
      } else if var value = translation.invariants.first(where: { $0.name == property.name })?.term {
        do throws(Untranslatable) {
          let next = try formulas.holds(holds, in: next.bytes)
          for state in past?.states ?? [] { value = terms.and(value, try formulas.holds(holds, in: state.bytes)) }
          invariants.append(Induction.Invariant(name: property.name, value: value, next: next))
        } catch {
          let gap = translation.gap(property.name, error)
          outcome = .untranslatable(reason: gap.reason, line: gap.line)
        }
      }
      // What was cut short has said nothing.
      if !outcome.isProved, isStopped() { outcome = .open(shownSteps: 0) }
      result.properties.append((property.name, property.isStrengthening, outcome))
    }
    return invariants
  }

  /// Where the invariants are assumed over several states in a row: those before.
  private func past() throws(Stop) -> Unrolling? {
    guard options.bound > 1 else { return nil }
    do throws(Untranslatable) { return try Unrolling(translation, length: options.bound - 1) } catch {
      if isStopped() { throw .stopped }
      let gap = translation.gap("a step", error)
      throw .untranslatable(part: gap.part, reason: gap.reason, line: gap.line)
    }
  }

  /// Whether a property holds as far as induction does not reach: in the first states of each run.
  private func holdsInTheBeginning(_ property: PropertyTable, threads: Int? = nil) -> Bool {
    if options.bound == 1, case .always(let holds) = property.predicate {
      return system.initialStates.allSatisfy { state in state.withUnsafeBytes { holds($0.baseAddress!) } }
    }
    var first = system
    first.properties = [property]
    first.mayStop = { _ in true }
    let result = search(first, Bounds(maxDepth: options.bound + 1), threads)
    return result.verdict != .violated && result.fault == nil
      && (result.isComplete || result.stopReason == .maxDepth)
  }

  /// The first initial state: a state that is asked for looks like it where it can.
  private func initialValues() -> [(term: Term, value: UInt64)] {
    var values = [UInt64](repeating: 0, count: terms.variables.count)
    formulas.state.read(system.initialStates[0], into: &values)
    return formulas.state.variables.map { (terms.variables[$0].term, values[$0]) }
  }

  private func outcome(of failure: Induction.Failure) -> Outcome {
    guard let values = failure.state else { return .unanswered(action: system.actions[failure.transition.action].name) }
    var evaluation = Evaluation(of: formulas.state.bytes, terms)
    evaluation.run(values)
    var state = [UInt64](repeating: 0, count: system.layout.words)
    for (index, byte) in formulas.state.bytes.enumerated() {
      state[index / 8] |= evaluation[byte] << UInt64(index % 8 * 8)
    }
    return .fails(state: state, action: failure.transition.action, ordinal: failure.transition.ordinal)
  }

  private func isStrengthening(_ name: String) -> Bool {
    result.properties.first { $0.name == name }?.isStrengthening ?? true
  }

  private func fails(_ failure: Induction.Failure, _ kept: [Induction.Invariant]) -> Bool {
    !kept.contains { $0.name == failure.invariant }
  }

  private mutating func set(_ outcome: Outcome, of name: String) {
    guard let index = result.properties.firstIndex(where: { $0.name == name }) else { return }
    result.properties[index].outcome = outcome
  }

  // MARK: Invariants that are missing

  /// The invariants that hold with the help of others that were found; none where these do not help.
  private mutating func withCandidates(
    _ invariants: [Induction.Invariant], _ induction: Induction
  ) -> [Induction.Invariant] {
    let candidates = Candidates(system.layout, terms).all()
    let found = candidates.enumerated().map { index, candidate in
      Induction.Invariant(
        name: "found \(index)", value: candidate.term(formulas.state.bytes), next: candidate.term(next.bytes),
        candidate: index)
    }
    var possible = refuted(refuted(found, by: reached), by: system.initialStates)
    // What is true of all states helps nobody.
    var random = RandomStates(formulas)
    let others = (0..<500).map { _ in random.next(from: reached) }
    let meaningful = refuted(possible, by: others)
    possible.removeAll { invariant in meaningful.contains { $0.name == invariant.name } }
    let proof = induction.run(invariants + possible, preferred: [])
    if proof.shownSteps != nil { return [] }
    var kept = proof.kept
    let wanted = invariants.filter { !isStrengthening($0.name) }.map(\.name)
    func proves(_ kept: [Induction.Invariant]) -> Bool {
      wanted.allSatisfy { name in kept.contains { $0.name == name } }
    }
    guard proves(kept) else { return [] }
    // Those that can be left out are.
    for candidate in kept.compactMap(\.candidate) {
      let fewer = kept.filter { $0.candidate != candidate }
      let rest = induction.run(fewer, preferred: [])
      if rest.shownSteps != nil { break }
      if proves(rest.kept) { kept = rest.kept }
    }
    let needed = kept.filter { $0.candidate != nil }
    guard needed.allSatisfy(holdsInTheBeginning) else { return [] }
    result.found = needed.map { candidates[$0.candidate!].text }
    return kept
  }

  /// Whether a candidate holds as far as induction does not reach.
  private func holdsInTheBeginning(_ candidate: Induction.Invariant) -> Bool {
    // The initial states have been asked.
    if options.bound == 1 { return true }
    var evaluation = Evaluation(of: [candidate.value], terms)
    var values = [UInt64](repeating: 0, count: terms.variables.count)
    let words = system.layout.words
    let property = PropertyTable(
      name: candidate.name, location: SourceLocation(file: "", line: 0),
      predicate: .always { state in
        let state = Array(UnsafeBufferPointer(start: state.assumingMemoryBound(to: UInt64.self), count: words))
        formulas.state.read(state, into: &values)
        evaluation.run(values)
        return evaluation[candidate.value] == 1
      })
    // One evaluation serves all states.
    return holdsInTheBeginning(property, threads: 1)
  }

  /// Those that are true of all of some states.
  private func refuted(_ invariants: [Induction.Invariant], by states: [[UInt64]]) -> [Induction.Invariant] {
    var evaluation = Evaluation(of: invariants.map(\.value), terms)
    var rest = invariants
    var values = [UInt64](repeating: 0, count: terms.variables.count)
    for state in states where !rest.isEmpty {
      formulas.state.read(state, into: &values)
      evaluation.run(values)
      rest.removeAll { evaluation[$0.value] == 0 }
    }
    return rest
  }

  // MARK: Steps

  /// A property of steps holds if no step from a state in which everything is true breaks it.
  private mutating func prove(_ property: PropertyTable, _ proved: [Term], _ induction: Induction) throws(Stop) {
    guard case .step(let holds) = property.predicate else { return }
    guard options.bound == 1 || holdsInTheBeginning(property) else {
      result.properties.append((property.name, false, isStopped() ? .open(shownSteps: 0) : .isFalseInitially))
      return
    }
    var outcome = Outcome.proved
    do throws(Untranslatable) {
      let isBroken: Term
      if let refinement = property.refinement {
        let step = try RefinementFormulas(refinement, formulas, from: formulas.state.bytes, to: next.bytes)
        let sample = Array(reached.prefix(30)) + reached.suffix(30)
        if let difference = step.difference(in: sample, translation, next, isStopped: isStopped) {
          throw Untranslatable("its formulas are not what the compiled code does: \(difference)")
        }
        isBroken = step.isBroken
      } else {
        isBroken = terms.not(try formulas.holds(holds, from: formulas.state.bytes, to: next.bytes))
      }
      for (number, transition) in induction.transitions.enumerated() {
        let query = proved + [transition.isEnabled, transition.leadsToNext, isBroken]
        let answer = solving.canHold(query, "can a step break \(property.name)?", preferred: initialValues())
        if case .impossible = answer { continue }
        if case .unknown = answer, isStopped() {
          outcome = .open(shownSteps: number)
          break
        }
        var failure = Induction.Failure(invariant: property.name, transition: transition)
        if case .possible(let values) = answer { failure.state = values }
        outcome = self.outcome(of: failure)
        break
      }
    } catch {
      let gap = translation.gap(property.name, error)
      outcome = isStopped() ? .open(shownSteps: 0) : .untranslatable(reason: gap.reason, line: gap.line)
    }
    result.properties.append((property.name, false, outcome))
  }

  /// Which actions can never happen, and which can fail.
  private mutating func checkActions(_ proved: [Term]) {
    for (index, action) in system.actions.enumerated() where !isStopped() {
      let instances = translation.instances.filter { $0.action == index }
      let isEnabled = instances.reduce(terms.isFalse) { terms.or($0, $1.step.isEnabled) }
      if case .impossible = solving.canHold(proved + [isEnabled], "can \(action.name) happen?") {
        result.idleActions.append(action.name)
      }
      var conditions: [(message: String, line: Int?, term: Term)] = []
      for failure in instances.flatMap(\.step.failures) {
        let message = failure.message ?? "arithmetic overflow, index out of range or failed precondition"
        let line = failure.location.flatMap { formulas.executor.code.position(of: $0)?.line }
        if let known = conditions.firstIndex(where: { $0.message == message && $0.line == line }) {
          conditions[known].term = terms.or(conditions[known].term, failure.condition)
        } else {
          conditions.append((message, line, failure.condition))
        }
      }
      for (message, line, term) in conditions {
        if case .impossible = solving.canHold(proved + [term], "can \(action.name) fail: \(message)?") { continue }
        if isStopped() { return }
        result.failures.append((action.name, message, line))
      }
    }
  }
}
