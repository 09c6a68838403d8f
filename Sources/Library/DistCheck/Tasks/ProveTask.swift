import DistCheckFormulas
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckProver
import DistCheckReporting
import DistCheckRuntime
import DistCheckSearch

/// Proves invariants of a model for any number of steps, or compares its formulas with its code.
struct ProveTask: ModelTask {
  let target: Target
  let request: Request.Proving

  func run() throws(Event.Failure) {
    var strengthened = target.unlimited
    strengthened.model = strengthened.model.withStrengthenings()
    let whole = try strengthened.system()
    try requireConverted(whole)
    try whole.translatable(for: "prove")
    if request.comparedStates == nil {
      try target.requireFaultsOfTransports(in: whole)
      // A proof for all sizes refuses every `.fifo` network, and says so.
      if !request.onlySamples { try target.requireCertainLinks(in: whole) }
    }

    let isStopped = channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds)
    let start = ContinuousClock.now
    func seconds() -> Double { (.now - start) / .seconds(1) }
    let notes = try notes + target.refuseHiddenInputs(in: whole, .reachable)

    if request.onlySamples {
      return SampleTask(
        target: target, system: try chosen(whole), notes: notes, declared: declaredNames(whole),
        searchSeconds: request.searchSeconds
      )
      .run(isStopped)
    }

    guard let program = programCode(at: request.code) else {
      throw .internalError("prove: the compiled specification cannot read its own executable")
    }
    if let count = request.comparedStates {
      let agreement = Agreement.compare(
        whole, program, reachedStates: count, randomStates: count, isStopped: isStopped)
      let gaps = agreement.gaps.map { "\($0.part)\($0.line.map { " (line \($0))" } ?? ""): \($0.reason)" }
      var report = AgreementReport(
        specification: specification, model: model.name, reachedStates: agreement.reachedStates,
        randomStates: agreement.randomStates, comparisons: agreement.comparisons, differences: agreement.differences,
        gaps: gaps, seconds: seconds())
      report.chosenStates = agreement.chosenStates
      report.incompleteParts = agreement.incompleteParts
      report.stopReason = isStopped() ? Self.stopReason : nil
      try refuseAfterCrash()
      return channel.send(.agreement(report))
    }

    let system = try chosen(whole)
    // Assumptions about constants need no proof, because the translation into formulas rejects a model in which an
    // assumption is false.
    if !system.assumptions.isEmpty, !system.properties.contains(where: \.isProvable) {
      var report = ProofReport(
        specification: specification, model: model.name, properties: [], idleActions: [], steps: 0, questions: 0,
        seconds: seconds())
      report.assumptions = system.assumptions
      report.listPropertiesLeftOut(among: declaredNames(whole))
      return channel.send(.proved(report))
    }

    let result = try prove(system, program, isStopped)

    if let file = request.questions, let transcript = result.transcript {
      do { try WholeFile.write(transcript, to: file) } catch {
        throw .internalError("cannot write \(file): \(error.reason)")
      }
    }

    try refuseAfterCrash()
    var report = ProofReport(
      specification: specification, model: model.name,
      properties: zip(result.properties, result.findings).map { property($0, $1, system) },
      idleActions: result.idleActions, steps: result.steps, questions: result.questions, seconds: seconds())
    report.listPropertiesLeftOut(among: declaredNames(whole))
    report.found = result.found
    report.notes = result.notes + notes + system.presentation.links.map(\.text)
    report.assumptions = system.assumptions
    report.stopReason = result.isStopped ? Self.stopReason : nil
    report.failures = result.failures.map { "\($0.action): \($0.message)\($0.line.map { " (line \($0))" } ?? "")" }
    report.capacityRemarks = result.capacityNotes + result.capacityFailures.map { report.failures[$0] }
    report.errorNotes = result.errorNotes
    report.acceptsEvaluationErrors = model.acceptsEvaluationErrors
    report.reachedError = result.reachedError.map {
      ProofReport.ReachedError(message: $0.message, token: $0.trace.map { Report.Trace($0).token })
    }
    channel.send(.proved(report))
  }

  /// Reports all code that cannot be translated at once, before the solver runs.
  private func prove(_ system: TransitionSystem, _ program: ProgramCode, _ isStopped: @escaping () -> Bool)
    throws(Event.Failure) -> Prover.Result
  {
    var gaps: [String] = []
    var first: TranslatedSystem.Gap?
    var options = proverOptions(system)
    options.onGaps = { found, isFatal in
      first = found.first
      gaps = found.map { text(ofUntranslatable: $0.name, $0.reason, line: $0.line) }
      guard !isFatal, request.rejectedLemmas == nil else { return }
      for gap in gaps {
        var event = Event.SearchProgress(
          distinctStates: 0, generatedStates: 0, depth: 0, queued: 0, seconds: 0, memory: 0, property: nil,
          activity: "translating")
        event.warning = gap
        channel.send(.searched(event))
      }
      gaps = []
    }

    do throws(Prover.Stop) {
      return try Prover.prove(system, program, options, search: Checker.search, isStopped: isStopped)
    } catch {
      try refuseAfterCrash()
      var refusal = failure(error)
      if case .untranslatable = error { refusal.details = gaps.filter { $0 != refusal.message } }
      if case .stopped = error, let first {
        refusal.details = [
          "it had got as far as \(first.name)\(first.line.map { " (line \($0))" } ?? ""); "
            + "code that builds, sorts or returns arrays is slow to translate, so loop over the state's own containers"
        ]
      }
      throw refusal
    }
  }

  private func text(ofUntranslatable part: String, _ reason: String, line: Int?) -> String {
    "\(specification)\(line.map { ":\($0)" } ?? ""): \(part) cannot be translated into a formula: \(reason)"
  }

  private var notes: [String] {
    model.faultBudget == .unlimited
      ? [] : ["the proof allows any number of faults, whereas a search of this model runs \(model.faultBudget.phrase)"]
  }

  private func declaredNames(_ system: TransitionSystem) -> [String] {
    system.properties.map(\.name) + system.unselected
  }

  /// The system with only the requested property and those that support it.
  private func chosen(_ system: TransitionSystem) throws(Event.Failure) -> TransitionSystem {
    guard let name = request.property else { return system }
    var chosen = system
    for (index, property) in system.properties.enumerated()
    where request.onlySamples && property.kind == .always && system.lemmas.contains(property.name) {
      chosen.properties[index].isStrengthening = true
    }
    chosen.properties.removeAll { $0.name != name && !$0.isStrengthening }
    // If the requested property is a lemma, it becomes a goal of the proof.
    if let index = chosen.properties.firstIndex(where: { $0.name == name }) {
      chosen.properties[index].isStrengthening = false
    }
    chosen.assumptions.removeAll { $0 != name }
    if !chosen.assumptions.isEmpty { return chosen }
    guard chosen.properties.contains(where: { $0.name == name }) else {
      let names = (system.properties.map(\.name) + system.assumptions).map { "\"\($0)\"" }.joined(separator: ", ")
      throw .specification(.usage, "there is no property \"\(name)\"; choose from \(names)", model: model)
    }
    return chosen
  }

  private func refuseAfterCrash() throws(Event.Failure) {
    guard SolverLibrary.hasCrashed else { return }
    throw .internalError(
      "Z3 \(SolverLibrary.version ?? "") crashed, so nothing is proved; set DISTCHECK_Z3 to use another copy of Z3")
  }

  private func proverOptions(_ system: TransitionSystem) -> Prover.Options {
    var result = Prover.Options()
    result.specification = target.specificationName
    result.bound = request.bound
    result.keepsQuestions = request.questions != nil
    result.looksForInvariants = request.infers
    result.knownLemmas = request.knownLemmas
    result.searchesForErrors = !model.acceptsEvaluationErrors && request.rejectedLemmas == nil
    result.generality = request.rejectedLemmas.map { Generality(rejected: $0, hasRing: request.hasRing) }
    result.generality?.onlySuggests = request.onlySuggests
    if let milliseconds = request.timeoutMilliseconds { result.patience = .milliseconds(milliseconds) }
    result.source = String(decoding: WholeFile.read(specification) ?? [], as: UTF8.self)
    for case (let name, .integer(let value)) in system.constants { result.sizes[name] = value }

    let start = ContinuousClock.now
    var shown = start
    result.progress = { [channel] activity in
      // Activities with a count are reported a thousand times a second, so limit their rate.
      guard !activity.contains(where: \.isNumber) || ContinuousClock.now > shown + .milliseconds(200) else { return }
      shown = .now
      let progress = Event.SearchProgress(
        distinctStates: 0, generatedStates: 0, depth: 0, queued: 0, seconds: (shown - start) / .seconds(1), memory: 0,
        property: nil, activity: activity)
      channel.send(.searched(progress))
    }
    return result
  }

  private func property(
    _ result: (name: String, isStrengthening: Bool, outcome: Prover.Outcome), _ finding: Prover.Finding,
    _ system: TransitionSystem
  ) -> ProofReport.Property {
    var property = ProofReport.Property(
      name: result.name, isStrengthening: result.isStrengthening, verdict: .proved)
    property.isViolated = finding.isViolated
    property.counterexample = finding.counterexample.map { Report.Trace(counterexample: $0) }

    switch result.outcome {
    case .proved: break
    case .isFalseInitially:
      property.verdict = .falseInitially
      property.reason = "it is false in an initial state"
    case .unanswered(let action):
      property.verdict = .unanswered
      property.reason = "Z3 timed out on the action \(action)"
    case .untranslatable(let reason, let line):
      property.verdict = .untranslatable
      property.reason = "it cannot be translated into a formula: \(reason)\(line.map { " (line \($0))" } ?? "")"
    case .fails(let state, let action, let ordinal):
      property.verdict = .notInductive
      // The compiled code keeps the ghost fields, so it traps if this step overflows one of them.
      let step = unlessFailing { system.trace(from: state, action: action, ordinal: ordinal) }
      if step == nil, system.reductions.erasure?.ghosts.isEmpty == false {
        property.reason =
          "\(system.actions[action].name) can make it false in a step that overflows a ghost field; "
          + "give the ghost a larger type, or add an invariant that rules out the overflow"
      }
      property.step = step.map { trace in
        property.image = system.properties.first { $0.name == result.name }?.refinement?
          .image(of: trace.lastState, after: state).map { Report.Image($0) }
        var trace = Report.Trace(trace)
        trace.steps[0].title = "Any state in which all the invariants are true"
        return trace
      }
      if finding.overflowsGhost { property.step = nil }
    case .open(let shownSteps):
      property.verdict = .open
      property.shownSteps = shownSteps
    }
    return property
  }

  private func failure(_ stop: Prover.Stop) -> Event.Failure {
    switch stop {
    case .noSolver:
      .internalError(SolverLibrary.absence)
    case .nothingToProve:
      .specification(.usage, "there is nothing to prove: the model has no Always or Step property", model: model)
    case .untranslatable(let part, let reason, let line):
      .inconclusive(text(ofUntranslatable: part, reason, line: line))
    case .disagreement(let difference):
      .internalError("the formulas disagree with the compiled code, so nothing is proved: \(difference)")
    case .stopped:
      .inconclusive("\(Self.stopReason) while translating the specification, before the first SMT query")
    }
  }

  private static var stopReason: String { Event.Failure.stopped.message }
}

extension PropertyTable {
  fileprivate var isProvable: Bool {
    switch predicate {
    case .always, .step: !isStrengthening
    case .sometimes, .possible, .temporal: false
    }
  }
}
