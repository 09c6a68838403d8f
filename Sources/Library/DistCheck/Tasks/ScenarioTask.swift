import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckScenarios

struct ScenarioTask: ModelTask {
  let target: Target
  let script: Script
  let system: TransitionSystem

  func run() throws(Event.Failure) {
    channel.beginSearch()
    var result = leavingEndlessEvaluations(after: .seconds(60)) { ScriptRun(script, in: system).result }
    result.check(target.hiddenInputs(in: system), within: .current)
    if result.holds && script.lacksChecks {
      throw .specification(
        .inconclusive, "the scenario's steps are possible, but its checks cannot run after its sizes are changed",
        model: model)
    }
    if model.expectation != model.expectation.withoutCounts || !model.claims.isEmpty {
      throw .specification(
        .inconclusive, "a scenario cannot expect counts or quantities; use a Model for that", model: model)
    }

    let unchecked =
      system.quantities.map(\.question.name) + system.properties.filter { $0.kind == .possible }.map(\.name)
    if result.holds, let name = unchecked.first(where: model.checked.contains) {
      throw .specification(.inconclusive, "a scenario cannot check \"\(name)\"; check it in a Model", model: model)
    }

    let expectation = model.expectation
    var mismatches = expectation.mismatches(result)
    if case .violates = expectation.outcome, mismatches.isEmpty, result.holds {
      mismatches = ["a scenario checks only invariants and step properties"]
    }
    let report = Report(
      result, specification: specification, model: model.name,
      expectation: Report.Expectation(outcome: expectation.outcome.description, mismatches: mismatches))
    channel.send(.report(report))
  }
}
