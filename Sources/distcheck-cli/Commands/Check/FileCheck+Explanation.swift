import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// Why an action is not enabled, or a property is false.
extension FileCheck {
  func explain(
    _ models: [ModelRunner.Model], _ settings: [ConstantSetting]
  ) async throws {
    for model in models {
      for combination in ConstantSetting.combinations(settings) {
        let (program, subject) = try await runner.configure(model, combination)
        let code = try await runner.configure(model, combination, .ir).program
        let explaining = Request.Explaining(code: code.path, name: options.whyNot, token: options.replay)
        let events = try await runner.ask(program, .explain(subject, explaining), about: model)
        let reports = events.compactMap { if case .explained(let report) = $0 { report } else { nil } }
        if reports.isEmpty { continue }
        return tally.record(.explained(reports, of: file.path))
      }
    }
    throw CommandError(
      .usage, "--replay: the token belongs to another specification, to other constants, or to an earlier version")
  }
}
