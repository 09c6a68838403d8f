/// Prints one line of JSON for each model, whatever its outcome, and for each file whose models are unknown.
package final class JSONRecorder: Recorder {
  private let write: (JSON) -> Void

  package init(write: @escaping (JSON) -> Void) { self.write = write }

  package func record(_ event: RunEvent) {
    switch event {
    case .listed(let models, let file):
      for model in models { write(model.json(in: file)) }
    case .checked(let report, _): write(report.published)
    case .simulated(let report, _): write(report.published)
    case .verified(let report, _): write(report.json)
    case .outcomes(let report, _): write(report.published)
    case .proved(let report): write(report.published)
    case .agreement(let report): write(report.json)
    case .explained(let reports, _): for report in reports { write(report.json) }
    case .fallacies(let report): write(report.json)
    case .mutated(let report): write(report.json)
    case .replayed(let replay): write(replay.json)
    case .notChecked(let model): write(model.json)
    case .endedOpenSweep(let report): write(report.json)
    case .beganSweep, .endedSweep, .revised, .ended: break
    }
  }
}

extension ProofReport {
  fileprivate var published: JSON {
    var copy = self
    copy.capacityRemarks = []
    copy.errorNotes = []
    for (index, property) in properties.enumerated() {
      copy.properties[index].step = property.step?.withoutPresentation
      copy.properties[index].counterexample = property.counterexample?.withoutPresentation
    }
    return copy.json
  }
}

extension RunEvent.Listing {
  fileprivate func json(in file: String) -> JSON {
    .object([
      "schema": .integer(Report.schema), "spec": .string(file), "model": .string(model),
      "constants": .object(constants), "expectation": .string(expectation), "nightly": .boolean(isNightly),
    ])
  }
}

extension RunEvent.Replay {
  fileprivate var json: JSON {
    .object([
      "schema": .integer(Report.schema), "spec": .string(specification), "model": .string(model),
      "trace": trace.published.json, "violated": violated.json,
      "error": JSON(fault),
    ])
  }
}

extension RunEvent.NotChecked {
  package var json: JSON {
    var error = JSON.object(["message": .string(message)])
    if let line { error = error.with("line", .integer(line)) }
    if !compileErrors.isEmpty { error = error.with("compileErrors", .array(compileErrors.map(\.json))) }
    return .object([
      "schema": .integer(Report.schema), "spec": .string(specification),
      "model": JSON(model), "constants": .object(constants.map { changed($0) }),
      "verdict": "not-checked", "exitCode": .integer(exitCode), "error": error,
    ])
  }

  private func changed(_ member: JSON.Member) -> JSON.Member {
    guard let value = values.first(where: { $0.name == member.key })?.value else { return member }
    return JSON.Member(
      key: member.key,
      value: Int(value).map { .integer($0) } ?? member.value.boolean.flatMap { _ in Bool(value).map { .boolean($0) } }
        ?? .string(value))
  }
}
