import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Program {
  /// Follows a scenario, and reports on it as on a model.
  func follow(_ script: Script, _ model: Model, _ system: TransitionSystem) throws(Event.Failure) {
    channel.beginSearch(timeoutMilliseconds: nil)
    let result = leavingEndlessEvaluations(after: .seconds(60)) { ScriptRun(script, in: system).result }
    if result.holds && script.lacksChecks {
      throw .specification(
        .inconclusive, "its steps happen, but its checks are compiled only for its own sizes", model: model)
    }
    if model.expectation != model.expectation.withoutCounts || !model.claims.isEmpty {
      throw .specification(
        .inconclusive, "a scenario has no counts and no quantities; expect them of a Model", model: model)
    }
    let unchecked =
      system.quantities.map(\.question.name) + system.properties.filter { $0.kind == .possible }.map(\.name)
    if result.holds, let name = unchecked.first(where: model.checked.contains) {
      throw .specification(.inconclusive, "a scenario cannot check \"\(name)\"; give that to a Model", model: model)
    }
    let expectation = model.expectation
    var mismatches = expectation.mismatches(result)
    if case .violates = expectation.outcome, mismatches.isEmpty, result.holds {
      mismatches = ["a scenario checks only invariants and step properties"]
    }
    let report = Report(
      result, specification: request.path, model: model.name,
      expectation: Report.Expectation(outcome: expectation.outcome.description, mismatches: mismatches))
    channel.send(.report(report))
  }

  /// The system that begins where `--from` says. What was possible before that may not be any more, so `Sometimes`
  /// properties are left out, unless a witness is wanted.
  func started(_ system: TransitionSystem, of model: Model) throws(Event.Failure) -> TransitionSystem {
    guard let execution = try start(in: system, of: model) else { return system }
    var started = system
    (started.initialStates, started.start) = ([system.canonical(execution.state)], request.task.subject?.start)
    ignoringFaults {
      started.earlierSteps = (try? Trace(execution.path, of: system))?.steps.dropFirst().map(\.title) ?? []
    }
    let witnesses = if case .check(_, let options) = request.task { options.witnesses } else { [String]() }
    started.properties.removeAll { $0.kind == .sometimes && !witnesses.contains($0.name) }
    return started
  }

  /// The execution that `--from` names, if it is given.
  func start(in system: TransitionSystem, of model: Model) throws(Event.Failure) -> GuidedExecution? {
    guard let name = request.task.subject?.start else { return nil }
    func refusal(_ reason: String) -> Event.Failure {
      Event.Failure(status: .usage, message: "--from \(name): \(reason)")
    }
    let scenarios = [model] + (try models()).map(\.model)
    if let scenario = scenarios.first(where: { $0.name == name && $0.script != nil }), let script = scenario.script {
      let run = ScriptRun(scenario.type == model.type ? script : script.withoutChecks, in: system)
      guard let end = run.end else { throw refusal("in the model \"\(model.name)\", \(run.failure)") }
      if run.endCount > 1 && !system.quantities.isEmpty {
        throw refusal(
          "it can end in \(run.endCount) states, and quantities need one; give its steps their arguments and draws")
      }
      return end
    }
    guard let token = ReplayToken(name) else { throw refusal("neither a scenario nor a token") }
    guard system.accepts(token) else { throw refusal("neither a scenario nor a token of the model \"\(model.name)\"") }
    var trace: Trace?
    ignoringFaults { trace = try? Trace(token.path, of: system) }
    guard let trace else { throw refusal("the model \"\(model.name)\" cannot take all of its steps") }
    return GuidedExecution(of: system, trace)
  }
}
