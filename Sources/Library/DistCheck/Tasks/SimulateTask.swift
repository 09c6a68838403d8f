import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSimulation

struct SimulateTask: ModelTask {
  let target: Target
  let request: Request.Simulation
  private let system: TransitionSystem

  init(_ target: Target, _ request: Request.Simulation) throws(Event.Failure) {
    self.target = target
    self.request = request
    system = try target.judgedSystem()
    try target.requireFaultsOfTransports(in: system)
  }

  func run() throws(Event.Failure) {
    if model.script != nil && target.subject.start == nil {
      throw .specification(
        .usage, "a scenario cannot be simulated; run it with distcheck check, or start from its end with --from",
        model: model)
    }

    var expectation = model.expectation
    let refuted = system.quantities.map(\.question.name).first { expectation.outcome == .violates($0) }
    if refuted != nil { expectation.outcome = .holds }
    channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds)

    var options = SimulationOptions()
    options.strategy =
      switch request.strategy {
      case .uniform: .uniform
      case .priorities(let changePoints): .priorities(changePoints: changePoints)
      case .swarm: .swarm
      }
    options.seed = request.seed
    options.depth = request.depth
    options.walks = request.walks
    // Reserve most of the time limit for estimating quantities.
    let timeout = request.timeoutMilliseconds.map { Duration.milliseconds($0) }
    let walked = target.sampling(system)
    let walkingTime = system.quantities.isEmpty ? timeout : timeout.map { $0 / 4 }
    let testingTime = walked.sample == nil ? nil : walkingTime.map { $0 / 11 }
    options.timeout = walkingTime.map { $0 - (testingTime ?? .zero) }
    options.threads = request.threads
    options.checksLiveness = request.checksLiveness ?? true
    options.restarts = request.restarts ?? true
    // Random walks may find another violation first, so keep going until they find the expected one.
    options.awaited =
      switch expectation.outcome {
      case .holds: nil
      case .violates(let property): .violation(property: property)
      case .deadlocks: .deadlock
      case .fails: .fault
      }

    var result = DistCheck.simulate(system: walked, options, maxPoolBytes: 16 << 20) {
      [channel] walks, steps, elapsed in
      channel.send(
        .walked(
          Event.SimulationProgress(
            walks: walks, steps: steps, seconds: Double(elapsed / .microseconds(1)) / 1e6)))
    }
    if result.stopReason == .timeout { SideBudget.current.allow(max(testingTime ?? .zero, .milliseconds(400))) }
    result.check(target.hiddenInputs(in: system), on: walked.sample, within: .current)
    try target.requireFlatCodeToHold(after: result.fault)
    if result.fault == nil { try target.refuse(result.hiddenInputs) }

    var report = SimulationReport(
      result, specification: specification, model: model.name,
      expectation: Report.Expectation(
        outcome: model.expectation.outcome.description, mismatches: expectation.mismatches(result)))
    report.fixedInputs = system.fixedInputs
    if target.flatCode != nil { report.rewriting = .used }
    report.links = system.presentation.links
    if result.fault == nil {
      report.quantities = try estimates(timeout: timeout.map { $0 * 2 / 3 })
    }

    for quantity in report.quantities where (quantity.verdict == .violated) != (quantity.name == refuted) {
      let found = quantity.name == refuted ? "does not contradict" : "contradicts"
      report.expectation.mismatches.append("the estimate \(found) the expected value of \"\(quantity.name)\"")
    }
    if report.verdict == .inconclusive {
      let missing = SideBudget.current.unfinished.filter { $0.reason == .unavailable }.map(\.note)
      report.notes.removeAll(where: missing.contains)
      report.expectation.mismatches += missing
    }
    if report.verdict == .inconclusive && options.checksLiveness {
      let claims = report.quantities.filter { $0.value == nil && !$0.question.claims.isEmpty }.map(\.name)
      let properties = system.properties.filter { $0.kind == .possible || $0.isTemporal && !result.checksLiveness }
      for name in claims + properties.map(\.name) {
        report.expectation.mismatches.append("\"\(name)\" was not checked; add --safety to skip it")
      }
    }

    channel.send(.simulationReport(report))
  }

  private func estimates(timeout: Duration?) throws(Event.Failure) -> [Quantity] {
    var choosesUniformly = false
    if case .uniform = request.strategy { choosesUniformly = true }
    let estimation = Estimation(
      system,
      Estimation.Options(
        seed: request.seed, threads: request.threads, depth: request.runDepth, runs: request.walks, timeout: timeout,
        choosesUniformly: choosesUniformly))

    return try system.quantities.map { table throws(Event.Failure) in
      var quantity = Quantity(table.question)
      quantity.verdict = .inconclusive
      do throws(Estimation.Obstacle) {
        quantity.estimate(
          from: try estimation.samples(of: table), depth: estimation.depth(of: table), system.isInContinuousTime)
      } catch {
        switch error {
        case .choice(let between):
          quantity.hasChoices = true
          quantity.runs = 0
          quantity.notes = [
            "there is a choice between \(between); --strategy uniform makes each choice at random"
          ]
        case .fault(let fault):
          throw .specification(
            .evaluationError, "a run that estimates \"\(quantity.name)\" failed: \(fault.message)", model: model)
        case .mixture(let rated, let plain):
          throw .specification(
            .evaluationError, "\(plain) has no rate, but is enabled in the same state as \(rated), which has a rate",
            model: model)
        }
      }
      quantity.notes += system.rateNotes
      return quantity
    }
  }
}

extension Expectation {
  /// Finding nothing is consistent with `holds`, but does not prove it.
  func mismatches(_ result: SimulationResult) -> [String] {
    let expected = Report.Expectation.phrase(for: outcome.description)
    let found: Outcome
    switch result.verdict {
    case .specificationError: found = .fails
    case .violated:
      let violated = result.properties.first { $0.verdict == .violated }
      found = violated?.kind == .deadlock ? .deadlocks : .violates(violated?.name ?? "")
    case .holds, .inconclusive: return outcome == .holds ? [] : ["\(expected), but no walk did"]
    }
    return found == outcome ? [] : ["\(expected), but it \(found)"]
  }
}
