import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// `--replay`, `--why-not` and `--explain-guards` are answered by the first model that matches.
extension FileCheck {
  func replay(_ token: String, _ models: [ModelRunner.Model], _ kind: Build.Kind) async throws {
    try await recordFirstAnswer(among: models, kind) { compiled in
      let events = try await compiled.ask(.replay(compiled.subject, token: token))
      guard case .replayed(let replay)? = events.last, let trace = replay.trace else { return nil }

      var event = RunEvent.Replay(
        specification: file.path, model: compiled.model.name, trace: trace, violated: replay.violated,
        fault: replay.fault)
      if let message = replay.fault {
        var fault = Report.Fault(message: message, line: nil, frames: replay.frames)
        fault.origin = replay.origin
        fault = await runner.locate(fault, in: compiled.program)
        event.faultLocation = fault.line.map { "\(fault.file ?? file.path):\($0)" }
      }
      return .replayed(event)
    }
  }

  /// Asks each model with each combination of constants, and records the first answer.
  ///
  /// - Parameter ask: Returns nil if the token of `--replay` belongs to another model.
  private func recordFirstAnswer(
    among models: [ModelRunner.Model], _ kind: Build.Kind, _ ask: (CompiledModel) async throws -> RunEvent?
  ) async throws {
    // A token can belong to any model. The others may fail to load, or lack the constants that -D sets.
    let triesAll = job.replayToken != nil && job.modelNames.isEmpty
    var firstError: CommandError?

    // A token in JSON does not say how far the search had enlarged its networks.
    let attempts = runner.possibleCapacities(given: prepared.settings.map(\.name)).flatMap { capacity in
      models.enumerated().map { (capacity, $0.offset, $0.element) }
    }

    for (capacity, index, model) in attempts {
      for combination in ConstantSetting.combinations(prepared.settings) {
        do {
          guard let answer = try await ask(runner.configure(model, combination + capacity, kind)) else { continue }
          reporter.record(answer)
          return reporter.entry.close(as: .checked)
        } catch let error as CommandError where triesAll && Interrupts.count == 0 {
          // As elsewhere, -D applies to the first model unless the token turns out to belong to another.
          if index == 0 || prepared.settings.isEmpty { firstError = firstError ?? error }
        }
      }
    }

    throw firstError
      ?? CommandError(
        .usage, "--replay: the token belongs to another specification, to other constants, or to an earlier version")
  }

  func explain(_ name: String?, at token: String?, _ models: [ModelRunner.Model]) async throws {
    try await recordFirstAnswer(among: models, runner.kind) { compiled in
      let code = runner.file.marksConditions ? nil : try await compiled.code()
      let explaining = Request.Explaining(code: code, name: name, token: token)
      let events = try await compiled.ask(.explain(compiled.subject, explaining))
      let reports = events.compactMap { if case .explained(let report) = $0 { report } else { nil } }
      return reports.isEmpty ? nil : .explained(reports, of: file.path)
    }
  }
}
