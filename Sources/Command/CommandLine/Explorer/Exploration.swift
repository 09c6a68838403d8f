import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

/// A model that the user explores by hand. Each request runs in a new process, so nothing is lost if one fails or never
/// finishes.
struct Exploration: Sendable {
  private let chosen: CompiledModel
  private let allModels: [ModelRunner.Model]
  private let choice: ModelChoice

  /// How long a single request may take, in addition to any search that it asks for.
  private static let patience = Duration.seconds(10)

  init(_ choice: ModelChoice, faults: String?, start: String? = nil) async throws {
    self.choice = choice
    (chosen, allModels) = try await choice.compile(for: "explore", faults: faults, start: start)
  }

  /// - Parameter wanted: The model that the replay command names, if it names one.
  func model(of token: String, named wanted: String? = nil) async throws -> String {
    let candidates = allModels.filter { wanted.map($0.isSelected) ?? true }
    guard let name = await chosen.runner.model(of: token, among: candidates, chosen.values) else {
      throw CommandError(
        .usage, "the token belongs to another specification, to other constants, or to an earlier version")
    }
    return name
  }

  var models: JSON {
    let all = allModels.map { model -> JSON in
      let pairs = model.allConstants.map { [$0.key, $0.value.string ?? $0.value.description] }
      let constants = pairs.map { JSON.array($0.map { .string($0) }) }
      return .object(["name": .string(model.name), "constants": .array(constants)])
    }
    return .object(["chosen": .string(chosen.model.name), "models": .array(all)])
  }

  var path: String { chosen.runner.file.path }
  var modelName: String { chosen.model.name }

  func look(_ request: Request.Exploring) async throws -> ExplorationReport {
    let searches = request.property != nil || request.condition != nil
    let limit = searches ? .milliseconds(request.timeoutMilliseconds) + Self.patience : Self.patience
    let events = try await chosen.ask(.explore(chosen.subject, request), deadline: .init(limit: limit, grace: .zero))
    guard case .explored(let report)? = events.last else {
      throw CommandError(.internalError, "the compiled specification returned no answer")
    }
    return report
  }

  /// Checks the model from its initial states, for a minute at most.
  ///
  /// - Returns: The verdict, and the token of the counterexample if there is one.
  func check() async throws -> (lines: [String], token: String?) {
    var request = Request.Check()
    request.timeoutMilliseconds = 60_000
    request.abridgesTraces = true
    let events = try await chosen.ask(.check(chosen.subject, request), deadline: .init(limit: .seconds(60)))
    guard let report = events.report else { throw CommandError.noReport }
    let unsolved =
      report.quantities.isEmpty ? [] : ["quantities are not computed here; run distcheck check to compute them"]
    return (
      [report.headline(.plain), report.counts()] + report.remarks(.plain) + unsolved, report.counterexample?.token
    )
  }

  func explain(_ name: String, at token: String) async throws -> ExplanationReport {
    let explaining = Request.Explaining(code: try await chosen.code(), name: name, token: token)
    let events = try await chosen.built(.optimized).ask(
      .explain(chosen.subject, explaining), deadline: .init(limit: .seconds(30), grace: .zero))
    guard case .explained(let report?)? = events.last else {
      throw CommandError(.usage, "the execution belongs to another model")
    }
    return report
  }

  func replayCommand(_ token: String) -> String {
    chosen.runner.replayCommand(chosen.model, choice.constants.settings, choice.compilation.companions, token)
  }
}
