import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSymbolic

extension Program {
  /// Proves invariants of a model for any number of steps, or compares its formulas with its code.
  func prove(_ system: TransitionSystem, _ model: Model, _ options: Request.Proving) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: options.timeoutMilliseconds)
    let start = ContinuousClock.now
    let deadline = options.timeoutMilliseconds.map { start + .milliseconds($0) }
    let isStopped = { ce_interrupted() || deadline.map { ContinuousClock.now > $0 } ?? false }
    func seconds() -> Double {
      let duration = (ContinuousClock.now - start).components
      return Double(duration.seconds) + Double(duration.attoseconds) / 1e18
    }
    guard let program = ProgramCode(path: options.code, specification: request.path) else {
      throw Event.Failure(status: .internalFault, message: "prove: the compiled specification cannot read its own file")
    }
    if let count = options.comparedStates {
      let agreement = Agreement.compare(
        system, program, reachedStates: count, randomStates: count, isStopped: isStopped)
      let gaps = agreement.gaps.map { "\($0.part)\($0.line.map { " (line \($0))" } ?? ""): \($0.reason)" }
      var report = AgreementReport(
        specification: request.path, model: model.name, reachedStates: agreement.reachedStates,
        randomStates: agreement.randomStates, comparisons: agreement.comparisons, differences: agreement.differences,
        gaps: gaps, seconds: seconds())
      (report.chosenStates, report.incompleteParts) = (agreement.chosenStates, agreement.incompleteParts)
      report.stopReason = isStopped() ? Self.stopReason : nil
      try refuseAfterCrash()
      return channel.send(.agreement(report))
    }
    let system = try chosen(system, options, model)
    // What is said of constants is true or false of their values: a model in which it is false is refused before.
    if !system.assumptions.isEmpty, !system.properties.contains(where: \.isProvable) {
      var report = ProofReport(
        specification: request.path, model: model.name, properties: [], idleActions: [], steps: 0, questions: 0,
        seconds: seconds())
      report.assumptions = system.assumptions
      return channel.send(.proved(report))
    }
    let result: Prover.Result
    do throws(Prover.Stop) {
      result = try Prover.prove(system, program, proverOptions(options, system, model), isStopped: isStopped)
    } catch {
      try refuseAfterCrash()
      throw failure(error, model)
    }
    if let file = options.questions, let transcript = result.transcript {
      do { try WholeFile.write(transcript, to: file) } catch {
        throw Event.Failure(status: .internalFault, message: "cannot write \(file): \(error.reason)")
      }
    }
    try refuseAfterCrash()
    var report = ProofReport(
      specification: request.path, model: model.name,
      properties: zip(result.properties, result.findings).map { property($0, $1, system) },
      idleActions: result.idleActions, steps: result.steps, questions: result.questions, seconds: seconds())
    (report.found, report.notes) = (result.found, result.notes)
    if model.faultBudget != .unlimited {
      report.notes.append(
        "a proof lets faults happen any number of times; a search of this model runs \(model.faultBudget.phrase)")
    }
    report.assumptions = system.assumptions
    report.stopReason = result.isStopped ? Self.stopReason : nil
    report.failures = result.failures.map { "\($0.action): \($0.message)\($0.line.map { " (line \($0))" } ?? "")" }
    channel.send(.proved(report))
  }

  /// The system with the one property that is asked about, and those that support it.
  private func chosen(
    _ system: TransitionSystem, _ options: Request.Proving, _ model: Model
  ) throws(Event.Failure) -> TransitionSystem {
    guard let name = options.property else { return system }
    var chosen = system
    chosen.properties.removeAll { $0.name != name && !$0.isStrengthening }
    // A lemma that is asked about has to be proved for its own sake.
    if let index = chosen.properties.firstIndex(where: { $0.name == name }) {
      chosen.properties[index].isStrengthening = false
    }
    chosen.assumptions.removeAll { $0 != name }
    if !chosen.assumptions.isEmpty { return chosen }
    guard chosen.properties.contains(where: { $0.name == name }) else {
      let names = (system.properties.map(\.name) + system.assumptions).map { "\"\($0)\"" }.joined(separator: ", ")
      throw .specification(.usage, "there is no property \"\(name)\"; there are \(names)", model: model)
    }
    return chosen
  }

  private func refuseAfterCrash() throws(Event.Failure) {
    guard Prover.hasSolverCrashed else { return }
    throw Event.Failure(
      status: .internalFault,
      message:
        "Z3 \(SolverLibrary.version ?? "") has crashed, so nothing is proved; DISTCHECK_Z3 can name another copy of it")
  }

  private func proverOptions(_ options: Request.Proving, _ system: TransitionSystem, _ model: Model) -> Prover.Options {
    var result = Prover.Options()
    result.specification = String("\(model.type)".prefix { $0 != "<" })
    result.bound = options.bound
    result.keepsQuestions = options.questions != nil
    (result.looksForInvariants, result.knownLemmas) = (options.infers, options.knownLemmas)
    if let milliseconds = options.timeoutMilliseconds { result.patience = .milliseconds(milliseconds) }
    result.source = String(decoding: WholeFile.read(request.path) ?? [], as: UTF8.self)
    for case (let name, .integer(let value)) in system.constants { result.sizes[name] = value }
    let start = ContinuousClock.now
    var shown = start
    result.progress = { [channel] activity in
      // Some of the work tells of itself a thousand times a second.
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
    property.counterexample = finding.counterexample.map { Report.Trace($0) }
    switch result.outcome {
    case .proved: break
    case .isFalseInitially:
      property.verdict = .falseInitially
      property.reason = "it is false in an initial state"
    case .unanswered(let action):
      property.verdict = .unanswered
      property.reason = "Z3 gave no answer in time, for the action \(action)"
    case .untranslatable(let reason, let line):
      property.verdict = .untranslatable
      property.reason = "it has no translation: \(reason)\(line.map { " (line \($0))" } ?? "")"
    case .fails(let state, let action, let ordinal):
      property.verdict = .notInductive
      property.step = system.trace(from: state, action: action, ordinal: ordinal).map { trace in
        property.image = system.properties.first { $0.name == result.name }?.refinement?
          .image(of: trace.lastState, after: state).map { Report.Image($0) }
        var trace = Report.Trace(trace)
        trace.steps[0].title = "Any state in which all of them are true"
        return trace
      }
    case .open(let shownSteps):
      property.verdict = .open
      property.shownSteps = shownSteps
    }
    return property
  }

  private func failure(_ stop: Prover.Stop, _ model: Model) -> Event.Failure {
    switch stop {
    case .noSolver:
      Event.Failure(
        status: .internalFault,
        message: SolverLibrary.problem ?? "proofs need the library of Z3; install the package libz3-4, or libz3-dev")
    case .nothingToProve: .specification(.usage, "there is nothing to prove: no Always and no Step", model: model)
    case .untranslatable(let part, let reason, let line):
      Event.Failure(
        status: .inconclusive,
        message: "\(request.path)\(line.map { ":\($0)" } ?? ""): \(part) has no translation: \(reason)")
    case .disagreement(let difference):
      Event.Failure(
        status: .internalFault,
        message: "the formulas are not what the compiled code does, so nothing is proved: \(difference)")
    case .stopped:
      Event.Failure(
        status: .inconclusive,
        message: "\(Self.stopReason) while the specification was translated; nothing was asked yet")
    }
  }

  private static var stopReason: String { ce_interrupted() ? "interrupted" : "stopped by --timeout" }
}

extension PropertyTable {
  /// Whether it is claimed for its own sake, and of all states or steps.
  fileprivate var isProvable: Bool {
    switch predicate {
    case .always, .step: !isStrengthening
    case .sometimes, .possible, .temporal: false
    }
  }
}
