import DistCheckCluster
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import DistCheckSearch

struct CheckTask: ModelTask {
  let target: Target
  private let request: Request.Check
  /// Nil unless the search is distributed.
  private let world: Communicator?
  /// The system without symmetry and reductions.
  private let plain: TransitionSystem
  /// The options that do not apply, because the model has `.anyMessages()`.
  private var ignoredOptions: [String] = []

  init(_ given: Target, _ request: Request.Check, in world: Communicator?) throws(Event.Failure) {
    var request = request
    // Do not switch to the `.anyMessages()` search if `sumsSteps` is set. That option compares two versions of a
    // specification step by step, which needs an ordinary search.
    if given.model.hasAnyMessages && given.model.script == nil && !request.options.sumsSteps {
      ignoredOptions = request.switchToAnyMessages(isDistributed: world != nil)
    }

    // `--fewest-faults` replaces the model's fault budget. Build the original system first, so that unknown fault kinds
    // in that budget are still rejected.
    if request.fewestFaults != nil && !request.allowsUnknownFaults { _ = try given.system() }
    var target = request.fewestFaults == nil ? given : given.unlimited
    target.witnesses = request.witnesses
    self.target = target
    self.request = request
    self.world = world
    plain = try target.judgedSystem()
  }

  func run() throws(Event.Failure) {
    if let script = model.script, target.subject.start == nil {
      // A scenario needs no search, so rank 0 runs it alone.
      guard let world, world.rank > 0 else {
        return try ScenarioTask(target: target, script: script, system: plain).run()
      }
      return Checker.decline(world, because: "has a scenario in place of this model")
    }

    if request.options.anyMessages, let world, world.rank > 0 {
      return Checker.decline(world, because: "checks this model with any number of messages")
    }

    // A checkpoint must still open, so a resumed search learns about a missing fault only from the audit at its end.
    if request.resumeFolder == nil && !request.options.anyMessages && !request.allowsUnknownFaults {
      try target.requireFaultsOfTransports(in: plain)
    }
    let unreduced = request.usesSymmetry ? try symmetric() : plain
    try refuseConflicts(in: unreduced)
    let (system, shortfalls) = try reduced(unreduced)
    let quantities = MarkovTask(target: target, system: system, request: request)
    if let schedules = request.schedules { return quantities.show(schedules) }

    var checker = checker(of: system)
    let plan = checker.plan
    if reducesCalls && !plan.isOn(.mergedCalls) { throw .retry(.cannotMergeCalls) }

    let markovFile = plan.isOn(.quantities) ? request.markovFile : nil
    try begin(&checker, sharesTime: markovFile != nil)
    if let world, world.rank > 0 { return checker.follow(world) }
    adviseIfSlow(&checker)

    let early = try markovFile.flatMap { file throws(Event.Failure) in
      try quantities.writeMarkovModelFirst(to: file, plan)
    }
    // `fallacies` changes transports by itself, and reports which kinds of faults have occurred.
    var result = try checker.auditingNetworks(
      budget: request.allowsUnknownFaults ? .none : target.budget ?? model.faultBudget,
      isWatched: world == nil && request.resumeFolder == nil && early?.result == nil
    ) { () throws(Event.Failure) in
      if let known = early?.result { known } else { try search(checker) }
    }
    let test = target.hiddenInputs(in: plain) { [channel, result] in channel.showLastTests(after: result, areLong: $0) }
    result.check(test, within: .current)
    try target.requireFlatCodeToHold(after: result.fault)
    if target.flatCode != nil { result.facts.rewriting = .used }
    if result.isEngineFault, let message = result.fault?.fault.message {
      throw .specification(.internalError, message, model: model)
    }
    if plan.isOn(.anyMessages) { result.remarks += remarksOnAnyMessages(plan).map { (model.location, $0) } }
    if !plan.isOn(.anyMessages) && request.advisesAfterStop || request.analyzesSize {
      analyzeSize(of: &result, checker)
    }
    if result.holds && !plan.isOn(.anyMessages) && !result.facts.hasServedRequestsEarly {
      let budget = request.fewestFaults == nil ? model.faultBudget : target.budget ?? .unlimited
      let unused = UnusedBudget(budget: budget, system: system, result: result, isResumed: request.resumeFolder != nil)
      result.remarks += unused.remarks(on: model.name).map { (model.location, $0) }
    }

    result.facts.unfinishedWork = SideBudget.current.unfinished
    result.facts.sideSeconds = SideBudget.current.secondsIfLong

    var markov = result.fault == nil ? early?.markov : nil
    if let markovFile, markov == nil { markov = try quantities.writeMarkovModel(to: markovFile, &result) }
    let notes = SearchFeature.reductions.compactMap(plan.note(on:)) + shortfalls + result.facts.callNotes
    channel.send(.report(try report(on: result, of: plan.restricting(system), markov, reductionNotes: notes)))
  }

  private func remarksOnAnyMessages(_ plan: SearchPlan) -> [String] {
    ignoredOptions.map { "\($0) does not apply to a model with .anyMessages()" }
      + [plan.note(on: .view)].compactMap { $0 }
  }

  private func symmetric() throws(Event.Failure) -> TransitionSystem {
    if plain.interchangeable.isEmpty {
      throw .usage("--symmetry: \(target.entry.name) declares no interchangeable types")
    }
    do { return try plain.symmetric() } catch { throw target.failure(error) }
  }

  private var reducesCalls: Bool { request.options.mergesCalls }
  private var wantsReduction: Bool { request.reductionCode != nil || request.reductionFile != nil }

  /// This runs before any time is spent on an analysis.
  private func refuseConflicts(in system: TransitionSystem) throws(Event.Failure) {
    var requestedFeatures = checker(of: system).requestedFeatures
    for reduction in SearchFeature.reductions {
      requestedFeatures.demand(reduction, if: wantsReduction || reducesCalls)
    }
    guard let refusal = SearchPlan(requestedFeatures).refusal else { return }

    if refusal.cause == .pooledValues { try system.requireBoundedTypes(for: refusal.feature.option ?? "") }
    throw .usage(refusal.message(naming: modifier))
  }

  /// The modifier with which the model asks for a feature, unless the command line does.
  private func modifier(for feature: SearchFeature) -> String? {
    switch feature {
    case .symmetry where !request.usesSymmetry: "the model's .symmetric()"
    case .anyMessages where model.hasAnyMessages: "the model's .anyMessages()"
    case .faultBudget where target.subject.faults == nil: "the model's .faults(…)"
    default: nil
    }
  }

  private func reduced(_ system: TransitionSystem) throws(Event.Failure) -> (TransitionSystem, notes: [String]) {
    guard let code = request.reductionCode else { return (system, []) }
    return try ReductionTask(target: target, code: code, timeoutMilliseconds: request.timeoutMilliseconds).reduced(
      system, request)
  }

  private func checker(of system: TransitionSystem) -> Checker {
    var options = request.options
    // Checking liveness during the search can end it early, which would hide an expected violation of another kind.
    options.looksAtLivenessOnTheWay =
      switch model.expectation.outcome {
      case .holds: true
      case .deadlocks, .fails: false
      case .violates(let name): system.properties.contains { $0.name == name && $0.isTemporal }
      }

    if model.expectation.depth != nil && !target.subject.isChanged { options.networkSets.depthPass = .always }

    let bounds = Bounds(request.extent, memory: request.memory)
    var checker = Checker(system, bounds: bounds, options: options)
    checker.wantedWitnesses = Set(request.witnesses)
    checker.onProgress = channel.show
    checker.leavesCheckpoint = !system.quantities.isEmpty && options.checksLiveness
    checker.world = options.anyMessages ? nil : world
    checker.seeksFewestFaults = request.fewestFaults != nil

    let expectsCounts = model.expectation != model.expectation.withoutCounts && !target.subject.isChanged
    if expectsCounts && !reducesCalls || model.expectation.outcome == .fails {
      checker.circumstances.insert(.exactExpectation)
    }
    if model.expectation.outcome == .fails { checker.circumstances.insert(.expectedError) }
    if wantsReduction { checker.circumstances.insert(.reductionRequested) }
    return checker
  }

  /// Creates the search's spill and checkpoint folders, and starts the clock for its time limit.
  ///
  /// - Parameter sharesTime: Whether two thirds of the time are kept for writing a Markov model and for solving it.
  private func begin(_ checker: inout Checker, sharesTime: Bool) throws(Event.Failure) {
    for case let folder? in [checker.options.spillFolder, checker.options.checkpoint?.folder]
    where world?.rank ?? 0 == 0 {
      do { try Folder.make(folder) } catch { throw .internalError("\(error)") }
    }
    channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds, memory: request.memory)
    checker.bounds.timeout = request.timeoutMilliseconds.map { Duration.milliseconds($0) / (sharesTime ? 3 : 1) }
  }

  private func search(_ checker: Checker) throws(Event.Failure) -> CheckResult {
    let result: CheckResult
    if let folder = request.resumeFolder {
      do { result = try checker.resume(from: folder) } catch {
        var failure = Event.Failure.usage("\(error)")
        failure.isAboutCheckpoint = !error.isRefusal
        throw failure
      }
    } else {
      let budget = target.budget ?? .unlimited
      result =
        request.fewestFaults.map { checker.checkWithFewestFaults(limit: $0, within: budget) } ?? checker.check()
    }
    if let failure = result.diskFailure, failure.isRefusal {
      throw .usage("\(failure)")
    }
    if result.isRefused, let fault = result.fault {
      let context = "\(fault.place) cannot be checked with any number of messages"
      var failure = Event.Failure.evaluation(fault.fault, in: context, model: model, status: .usage)
      let location = fault.action.map { result.actions[$0].location } ?? model.location
      failure.line = location.line
      failure.file = location.companion(of: channel.request.path)
      throw failure
    }
    return result
  }

  private func analyzeSize(of result: inout CheckResult, _ checker: Checker) {
    // The trial comes first, because the other analyses may use all the time that is left.
    let trial = tryNetworkSets(after: result, checker)

    // After a signal or a timeout the user is waiting, so the analysis gets little time. After any other bound it gets
    // its whole share, so that its result is reproducible.
    let isWaitedFor = [.timeout, .interrupt].contains(result.stopReason)
    if isWaitedFor { SideBudget.current.allow(.milliseconds(800)) }

    if request.analyzesSize, result.fault == nil {
      result.facts.size = checker.analyzeSize(states: min(result.distinctStates, 2_000_000), within: .seconds(60))
      if !result.isComplete { addGrowth(to: &result, within: .seconds(10)) }
    } else if let reason = result.stopReason, reason.isExtentBound || [.timeout, .interrupt, .memory].contains(reason),
      result.verdict == .inconclusive, !result.isComplete, result.unfinished == nil, result.distinctStates >= 1_000
    {
      result.facts.size = checker.analyzeSize(
        states: min(result.distinctStates, isWaitedFor ? 20_000 : 5_000),
        within: .milliseconds(isWaitedFor ? 400 : 5_000), as: .size)
      addGrowth(to: &result, within: .seconds(10))
    }
    guard result.facts.size != nil else { return }
    if isWaitedFor { SideBudget.current.allow(.milliseconds(400)) }
    addAdviceOnSymmetry(to: &result, checker, within: .milliseconds(isWaitedFor ? 300 : 2_000))
    result.facts.size?.suggestions = suggestions(for: checker)
    if let trial { addAdvice(on: trial, to: &result) }
  }

  /// Makes a long search send two things along with its progress, each once: a warning about a field that grows
  /// forever, and its suggestions.
  private func adviseIfSlow(_ checker: inout Checker) {
    guard let delay = request.adviceDelay else { return }

    var hasAdvised = false
    var hasProbed = false
    checker.onProgress = { [channel, checker] progress in
      let isDue = !hasAdvised && progress.elapsed >= .seconds(delay)
      if isDue { hasAdvised = true }
      // A search that checks a temporal property has either finished exploring, or will soon continue.
      let probes = !hasProbed && progress.elapsed >= .seconds(2) && progress.property == nil && progress.activity == nil
      if probes { hasProbed = true }
      channel.show(
        progress, suggesting: isDue ? suggestions(for: checker) : nil,
        warning: probes ? growth(within: .milliseconds(target.flatCode == nil ? 500 : 100))?.remark : nil)
    }
  }

  private func report(
    on result: CheckResult, of system: TransitionSystem, _ markov: MarkovSummary?, reductionNotes: [String]
  ) throws(Event.Failure) -> Report {
    let isChanged = target.subject.isChanged
    let keepsCounts =
      !isChanged && request.fewestFaults == nil && (!request.usesSymmetry || model.isSymmetric)
      && request.reductionCode == nil && model.hasAnyMessages == (result.facts.coreCount != nil) && !reducesCalls
    var expectation = keepsCounts ? model.expectation : model.expectation.withoutCounts
    // Overriding a constant removes the expected values of quantities, so the model can no longer be expected to
    // violate one.
    if isChanged, let refuted = system.quantities.first(where: { expectation.outcome == .violates($0.question.name) }),
      refuted.question.claims.isEmpty
    {
      expectation.outcome = .holds
    }

    // A depth-first search takes longer paths, and counts a state each time that it explores it.
    if request.options.strategy != .breadthFirst {
      expectation.generatedStates = nil
      expectation.depth = nil
    }

    // Finding allocations and measuring condition coverage take extra evaluations, so skip both after a signal or a
    // timeout.
    let isOver = result.isComplete || result.stopReason?.isExtentBound == true
    var report = Report(
      result, specification: specification, model: model.name,
      allocations: isOver && result.fault == nil ? system.allocations() : [],
      expectation: Report.Expectation(
        outcome: expectation.outcome.description, mismatches: expectation.mismatches(result)),
      abridgesTraces: request.abridgesTraces)

    if request.fewestFaults != nil && result.verdict != .inconclusive && result.stopReason != nil
      && report.expectation.isMet
    {
      throw .specification(
        .inconclusive, "the search stopped before it had found all minimal combinations of faults", model: model)
    }
    if system.reductions.lateRequests != nil && !report.expectation.isMet
      && expectation.withoutCounts.mismatches(result).isEmpty
    {
      report.expectation.mismatches.append("to reproduce the expected counts, you may need --keep-late-requests")
    }

    if model.hasAnyMessages && report.verdict == .holds && report.isOpen {
      let phrase = Report.Expectation.phrase(for: report.expectation.outcome)
      report.expectation.mismatches.append("\(phrase), but .anyMessages() cannot check that")
    }

    report.declaredProperties = plain.properties.map(\.name) + plain.quantities.map(\.question.name)
    report.markov = markov
    for index in report.quantities.indices where markov != nil { report.quantities[index].notes = system.rateNotes }
    report.reductionNotes = reductionNotes
    report.unvalidatedParts =
      system.reductions.relation?.unvalidatedParts ?? system.reductions.deadFields.unvalidatedParts
    if let code = request.coverageCode, system.isTranslatable, isOver, result.fault == nil, result.verdict != .violated
    {
      report.conditions = conditionCoverage(system, code: code)
    }
    return report
  }
}
