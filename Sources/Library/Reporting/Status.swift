/// Exit codes, the same for every command. The help and Documentation/Commands.md list them.
package enum Status: Int, Sendable {
  case success = 0
  /// A mutant went unnoticed. Only `distcheck mutate --strict` uses this code.
  case unnoticed = 1
  case assumption = 10
  case deadlock = 11
  case safety = 12
  case liveness = 13
  case inconclusive = 20
  case usage = 64
  case notASpecification = 65
  case internalError = 70
  case evaluationError = 75

  package var exitCode: Int32 { Int32(rawValue) }

  package static func mostSerious(_ statuses: [Status]) -> Status {
    let order: [Status] = [
      .internalError, .notASpecification, .usage, .evaluationError, .safety, .liveness, .deadlock, .assumption,
      .inconclusive, .unnoticed, .success,
    ]
    return order.first { statuses.contains($0) } ?? .success
  }

  /// The exit code of a simulation, which is `success` if the random walks do not contradict the model's expectation.
  package init(of report: SimulationReport) {
    switch (report.verdict, report.violatedProperty?.kind) {
    case (.inconclusive, _) where report.stopReason == .interrupt: self = .inconclusive
    case _ where report.expectation.isMet: self = .success
    case (.violated, .temporal): self = .liveness
    case (.violated, .deadlock): self = .deadlock
    case (.violated, _): self = .safety
    case (.specificationError, _): self = .evaluationError
    case (.inconclusive, _), (.holds, _): self = .inconclusive
    }
  }

  /// - Parameter isStrict: Whether a change that no property notices is a failure.
  package init(of report: MutationReport, isStrict: Bool) {
    self =
      report.count("untried") > 0 || isStrict && report.count("unfinished") > 0 && report.count("unnoticed") == 0
      ? .inconclusive : isStrict && report.count("unnoticed") > 0 ? .unnoticed : .success
  }

  package init(of report: Report) {
    switch (report.verdict, report.violatedProperty?.kind) {
    case _ where report.expectation.isMet: self = .success
    case (.holds, _): self = .assumption
    case (.violated, .deadlock): self = .deadlock
    case (.violated, .temporal): self = .liveness
    case (.violated, nil) where report.violatedQuantity?.question.kind == .almostSurely: self = .liveness
    case (.violated, _): self = .safety
    case (.specificationError, _): self = .evaluationError
    case (.inconclusive, _): self = .inconclusive
    }
  }
}
