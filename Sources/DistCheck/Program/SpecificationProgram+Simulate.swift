import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Program {
  /// Random walks, as the request says.
  func simulate(_ model: Model, _ system: TransitionSystem, _ request: Request.Simulation) throws(Event.Failure) {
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
    // Estimates get most of the time.
    let timeout = request.timeoutMilliseconds.map { Duration.milliseconds($0) }
    options.timeout = system.quantities.isEmpty ? timeout : timeout.map { $0 / 4 }
    options.threads = request.threads
    options.checksLiveness = request.leavesTemporalOut != true
    // Random walks come by what is wrong in any order. What the model is there to show is worth waiting for.
    options.awaited =
      switch expectation.outcome {
      case .holds: nil
      case .violates(let property): .violation(property: property)
      case .deadlocks: .deadlock
      case .fails: .fault
      }
    let result = DistCheck.simulate(system: system, options) { [channel] walks, steps, elapsed in
      channel.send(
        .walked(
          Event.SimulationProgress(
            walks: walks, steps: steps, seconds: Double(elapsed / .microseconds(1)) / 1e6)))
    }
    var report = SimulationReport(
      result, specification: self.request.path, model: model.name,
      expectation: Report.Expectation(
        outcome: model.expectation.outcome.description, mismatches: expectation.mismatches(result)))
    if result.fault == nil {
      report.quantities = try estimates(of: system, model, request, timeout: timeout.map { $0 * 2 / 3 })
    }
    for quantity in report.quantities where (quantity.verdict == .violated) != (quantity.name == refuted) {
      let found = quantity.name == refuted ? "does not contradict" : "contradicts"
      report.expectation.mismatches.append("the estimate \(found) what is claimed of \"\(quantity.name)\"")
    }
    if report.verdict == .inconclusive && options.checksLiveness {
      let claims = report.quantities.filter { $0.value == nil && !$0.question.claims.isEmpty }.map(\.name)
      let properties = system.properties.filter { $0.kind == .possible || $0.isTemporal && !result.checksLiveness }
      for name in claims + properties.map(\.name) {
        report.expectation.mismatches.append("\"\(name)\" was not checked; --safety leaves it out")
      }
    }
    channel.send(.simulationReport(report))
  }
}

extension Expectation {
  /// In what way a random search contradicts what is expected; empty when it does not.
  ///
  /// Nothing found does not contradict `holds`, and does not prove it.
  func mismatches(_ result: SimulationResult) -> [String] {
    let found: Outcome
    switch result.verdict {
    case .specificationError: found = .fails
    case .violated:
      let violated = result.properties.first { $0.verdict == .violated }
      found = violated?.kind == .deadlock ? .deadlocks : .violates(violated?.name ?? "")
    case .holds, .inconclusive: return outcome == .holds ? [] : ["expected \(outcome), but no walk came by it"]
    }
    return found == outcome ? [] : ["expected \(outcome), but it \(found)"]
  }
}
