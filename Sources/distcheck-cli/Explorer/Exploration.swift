import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

/// A model that somebody explores by hand. Each question is put to a new process, so that nothing is lost with one that fails or
/// does not come to its end.
struct Exploration: Sendable {
  private let chosen: ChosenModel
  private let choice: ModelChoice

  /// How long a single question may take, beside a search that was asked for.
  private static let patience = Duration.seconds(10)

  init(_ choice: ModelChoice, faults: String?, start: String? = nil) async throws {
    self.choice = choice
    chosen = try await ChosenModel(choice, command: "explore", faults: faults, start: start)
  }

  /// The model that an execution belongs to.
  func model(of token: String) async throws -> String {
    guard let name = try await chosen.model(of: token) else {
      throw CommandError(
        .usage, "the token belongs to another specification, to other constants, or to an earlier version")
    }
    return name
  }

  /// All models of the file with their constants, and the chosen one.
  var models: JSON {
    .object([
      "chosen": .string(chosen.model.name),
      "models": .array(
        chosen.models.map { model in
          .object([
            "name": .string(model.name),
            "constants": .array(
              model.allConstants.map { .array([.string($0.key), .string($0.value.string ?? $0.value.description)]) }),
          ])
        }),
    ])
  }

  var path: String { chosen.runner.file.path }
  var modelName: String { chosen.model.name }

  /// Where an execution has come to, after what the request asks for.
  func look(_ request: Request.Exploring) async throws -> ExplorationReport {
    let searches = request.property != nil || request.condition != nil
    let limit = searches ? .milliseconds(request.timeoutMilliseconds) + Self.patience : Self.patience
    let events = try await chosen.runner.ask(
      chosen.program, .explore(chosen.subject, request), about: chosen.model,
      deadline: .init(limit: limit, grace: .zero))
    guard case .explored(let report)? = events.last else {
      throw CommandError(.internalFault, "the compiled specification gave no answer")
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
    let events = try await chosen.runner.ask(
      chosen.program, .check(chosen.subject, request), about: chosen.model, deadline: .init(limit: .seconds(60)))
    guard let report = events.report else {
      throw CommandError(.internalFault, "the compiled specification gave no report")
    }
    let unsolved = report.quantities.isEmpty ? [] : ["quantities are not computed here; distcheck check computes them"]
    return (
      [report.headline(.plain), report.counts()] + report.remarks(.plain) + unsolved, report.counterexample?.token
    )
  }

  /// Why an action is not enabled, or a property is false, at the end of an execution.
  func explain(_ name: String, at token: String) async throws -> ExplanationReport {
    let (ir, program) = try await chosen.code()
    let explaining = Request.Explaining(code: ir.path, name: name, token: token)
    let events = try await chosen.runner.ask(
      program, .explain(chosen.subject, explaining), about: chosen.model,
      deadline: .init(limit: .seconds(30), grace: .zero))
    guard case .explained(let report?)? = events.last else {
      throw CommandError(.usage, "the execution belongs to another model")
    }
    return report
  }

  /// The command that shows an execution again.
  func replayCommand(_ token: String) -> String {
    chosen.runner.replayCommand(choice.constants.settings, choice.compilation.companions, token)
  }
}
