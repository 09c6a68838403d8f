import DistCheckDriver
import DistCheckMessages
import DistCheckQuantities
import DistCheckReporting
import Foundation

/// Searches the models of a specification with one mutant after another.
struct MutantTrial {
  private let runner: ModelRunner
  private let program: URL
  private let end: ContinuousClock.Instant
  /// The models, smallest first, each with its report for the unmutated specification.
  private(set) var models: [(model: ModelRunner.Model, report: Report)] = []

  private struct Budget {
    var states: Int?
    var milliseconds: Int?

    /// The budget for models that the user has not named. It has no time limit, so that the machine's load does not
    /// affect which models are used.
    static let unasked = Budget(states: MutantTrial.maxStates)
  }

  static let maxStates = 50_000

  /// - Parameter isChosen: Whether the user has named the models.
  init(
    _ models: [ModelRunner.Model], isChosen: Bool, _ runner: ModelRunner, _ program: URL, limit: Duration
  ) async throws {
    self.runner = runner
    self.program = program
    end = ContinuousClock.now + limit
    for model in models {
      let report = try await search(model, 0, isChosen ? Budget() : .unasked)
      if isOver { throw CommandError(.inconclusive, "\(runner.file.path): stopped before any change was tried") }
      guard let report, report.verdict != .inconclusive || isChosen else { continue }
      guard report.verdict == .holds else {
        throw CommandError(
          Status(of: report),
          "\(runner.file.path): \(model.name): \(report.finding) without any mutation; fix that first")
      }
      self.models.append((model, report))
    }
    self.models.sort { $0.report.generatedStates < $1.report.generatedStates }
  }

  private var isOver: Bool { Interrupts.count > 0 || ContinuousClock.now >= end }

  func outcome(of mutant: Int) async throws -> MutationReport.Outcome {
    var differences: [MutationReport.Difference] = []
    var isUnfinished = false
    for (model, original) in models {
      if isOver { return .untried }
      do {
        let report = try await search(model, mutant, budget(like: original))
        guard let report, report.verdict != .inconclusive else {
          isUnfinished = true
          continue
        }

        if report.verdict != .holds {
          return .noticed(report.fault.map { "\(report.finding): \($0.message)" } ?? report.finding)
        }
        if (report.distinctStates, report.sums) != (original.distinctStates, original.sums)
          || report.quantities != original.quantities
        {
          differences.append(.init(model: model.name, before: original, after: report))
        }
      } catch let error as CommandError where error.status != .internalError {
        return .noticed(error.reason)
      }
    }
    return isOver ? .untried : isUnfinished ? .unfinished : differences.isEmpty ? .same : .unnoticed(differences)
  }

  /// The budget for a mutant, based on the original's report. A mutant with far more states, or infinitely many, is
  /// abandoned.
  private func budget(like report: Report) -> Budget {
    Budget(
      states: min(report.distinctStates, Int.max / 20) * 10 + 1000,
      milliseconds: Int((report.seconds + (report.markov?.seconds ?? 0)) * 10_000) + 2000)
  }

  /// - Returns: Nil if the specification's code did not finish.
  private func search(_ model: ModelRunner.Model, _ mutant: Int, _ budget: Budget) async throws -> Report? {
    let rest = max(1, Int((end - ContinuousClock.now) / .milliseconds(1)))
    var subject = Request.Subject(model: model.index, name: model.name, isChanged: true)
    subject.mutant = mutant
    var request = Request.Check()
    request.extent.maxStates = budget.states
    request.timeoutMilliseconds = min(rest, budget.milliseconds ?? rest)
    request.options.sumsSteps = true  // the checksums reveal any step that differs

    do {
      var solver = QuantitySolver()
      solver.shown = nil
      let found = try await solver.report(on: request) { request in
        try await runner.ask(
          program, .check(subject, request), about: model,
          deadline: .init(limit: .milliseconds(request.timeoutMilliseconds!), grace: .seconds(1))
        ).report
      }
      if found == nil { throw CommandError.noReport }
      return found
    } catch let error as CommandError where error.status == .inconclusive {
      return nil
    }
  }
}
