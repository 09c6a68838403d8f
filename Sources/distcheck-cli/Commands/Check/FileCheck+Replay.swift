import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// An execution, shown again from its token.
extension FileCheck {
  func replay(_ token: String, _ models: [ModelRunner.Model], _ kind: Build.Kind) async throws {
    try await recordFirstAnswer(among: models) { model, combination in
      let (program, subject) = try await runner.configure(model, combination, kind)
      let events = try await runner.ask(program, .replay(subject, token: token), about: model)
      guard case .replayed(let replay)? = events.last, let trace = replay.trace else { return nil }
      return .replayed(
        RunEvent.Replay(
          specification: file.path, model: model.name, trace: trace, violated: replay.violated, fault: replay.fault))
    }
  }

  /// Asks each model with each combination of constants, and records the first answer.
  ///
  /// - Parameter ask: Returns nil where the token of `--replay` belongs to another model.
  func recordFirstAnswer(
    among models: [ModelRunner.Model],
    _ ask: (ModelRunner.Model, [(name: String, value: String)]) async throws -> RunEvent?
  ) async throws {
    // The printed command names no model. So -D may be meant for any of them, and need not suit the others.
    let triesConstants = options.replay != nil && options.models.names.isEmpty && !prepared.settings.isEmpty
    var firstError: CommandError?
    for (index, model) in models.enumerated() {
      for combination in ConstantSetting.combinations(prepared.settings) {
        do {
          if let answer = try await ask(model, combination) { return tally.record(answer) }
        } catch let error as CommandError where triesConstants && Interrupts.count == 0 {
          // As everywhere, -D is about the first model unless another one proves to be meant.
          if index == 0 { firstError = firstError ?? error }
        }
      }
    }
    throw firstError
      ?? CommandError(
        .usage, "--replay: the token belongs to another specification, to other constants, or to an earlier version")
  }
}
