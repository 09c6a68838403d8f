import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// Why an action is not enabled, or a property is false.
extension FileCheck {
  func explain(_ models: [ModelRunner.Model]) async throws {
    try await recordFirstAnswer(among: models) { model, combination in
      let (program, subject) = try await runner.configure(model, combination)
      let code = try await runner.configure(model, combination, .ir).program
      let explaining = Request.Explaining(code: code.path, name: options.whyNot, token: options.replay)
      let events = try await runner.ask(program, .explain(subject, explaining), about: model)
      let reports = events.compactMap { if case .explained(let report) = $0 { report } else { nil } }
      return reports.isEmpty ? nil : .explained(reports, of: file.path)
    }
  }
}
