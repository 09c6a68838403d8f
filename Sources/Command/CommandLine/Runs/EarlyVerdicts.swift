import DistCheckDriver
import DistCheckMessages
import DistCheckReporting
import Foundation
import Synchronization

/// The verdicts that can be had before the optimised build of a file is there.
///
/// Optimising takes most of the time after an edit. The unoptimised build is ready after a fifth of it, and finishes small
/// models at once. Those need no optimised build, and no comparison with one. The searches are tried in their order; the
/// first that does not finish is left to the optimised build, with all that follow.
final class EarlyVerdicts: Sendable {
  typealias Search = (model: ModelRunner.Model, values: ConstantValues, request: Request.Check)

  /// How long the unoptimised build may search.
  enum Patience: Sendable {
    /// Until the optimised build is ready, which is begun at once on another core.
    ///
    /// If the builds are to be compared, the time that is left goes into the unoptimised build's share of that.
    case untilOptimized(comparesBuilds: Bool)
    /// This long in all, where the other cores have better things to do.
    case limited(Duration)
  }

  enum Finding: Sendable {
    /// Comes first, if anything does.
    case models([ModelRunner.Model])
    /// - Parameter printed: What the specification has printed.
    case report(Report, printed: String)
  }

  private let runner: ModelRunner
  private let patience: Patience
  private let manner: Builds.Manner
  private let solver: QuantitySolver
  private let sender: AsyncStream<Finding>.Continuation
  let findings: AsyncStream<Finding>
  private let isOvertaken = Atomic(false)
  /// How long the unoptimised build has run.
  private let spent = Mutex(Duration.zero)

  /// A search that has taken this long by the time that Swift has done its part seldom ends before LLVM has done the rest.
  private static let hopelessTime = Duration.milliseconds(2_500)

  init(_ runner: ModelRunner, patience: Patience, manner: Builds.Manner, solver: QuantitySolver) {
    (self.runner, self.solver) = (runner, solver)
    self.patience = patience
    self.manner = manner
    (findings, sender) = AsyncStream.makeStream()
  }

  /// Fills `findings`, and then makes the optimised build if a search is left for it. Cancel it when the file is done.
  ///
  /// - Parameter plan: The searches that are wanted, given the models of the file.
  func run(_ plan: ([ModelRunner.Model]) -> [Search]) async {
    await withDiscardingTaskGroup { group in
      if case .untilOptimized = patience {
        group.addTask { [self] in
          _ = try? await runner.builds.program(Build(runner.kind), manner)
          isOvertaken.store(true, ordering: .relaxed)
        }
      }
      let left = await search(plan)
      sender.finish()
      if case .untilOptimized(comparesBuilds: true) = patience {
        for search in left where !isOvertaken.load(ordering: .relaxed) {
          try? await OptimizerCheck.prepare(search.model, runner)
        }
      }
      if let first = left.first { _ = try? await runner.configure(first.model, first.values, runner.kind, manner) }
    }
  }

  /// - Returns: The searches that the unoptimised build has not finished.
  private func search(_ plan: ([ModelRunner.Model]) -> [Search]) async -> ArraySlice<Search> {
    guard let program = try? await runner.builds.program(Build(.unoptimized), manner),
      let models = await models(of: program)
    else { return [] }
    sender.yield(.models(models))
    var searches = plan(models)[...]
    while let search = searches.first,
      let compiled = try? await runner.configure(search.model, search.values, .unoptimized, manner),
      await finish(search.request, compiled)
    {
      searches.removeFirst()
    }
    return searches
  }

  private func models(of program: URL) async -> [ModelRunner.Model]? {
    let models = await ModelRunner.models(of: program) {
      guard let answer = await answer(of: program, to: .list), answer.printed.isEmpty else { return [] }
      return answer.events
    }
    return ModelRunner.isFlawless(models) ? models : nil
  }

  /// - Returns: False where the search has not finished, or has something else to report than the verdicts on properties.
  private func finish(_ given: Request.Check, _ compiled: CompiledModel) async -> Bool {
    var printed: String?
    let found = try? await solver.report(on: given) { request in
      let answer = await answer(of: compiled.program, to: .check(compiled.subject, request))
      printed = printed ?? answer?.printed
      guard let report = answer?.events.report else { throw CancellationError() }
      guard request.schedules == nil else { return report }
      guard report.fault == nil, ![.timeout, .interrupt].contains(report.markov?.stopReason ?? report.stopReason),
        report.verdict != .inconclusive || report.stopReason == .maxStates || report.stopReason == .maxDepth
      else { return nil }
      return report
    }
    guard var report = found else { return false }
    report.allocations = []  // without the optimiser everything allocates
    sender.yield(.report(report, printed: printed ?? ""))
    return true
  }

  /// Nil where anything goes wrong: the optimised build will tell.
  private func answer(of program: URL, to task: Request.Task) async -> SpecificationProcess.Answer? {
    let start = ContinuousClock.now
    defer { spent.withLock { $0 += .now - start } }
    let role: ChildProcess.Role = if case .limited = patience { .disposable } else { .background }
    let process = SpecificationProcess(program: program, subject: "", role: role)
    let answer = await cancelling(once: { [self] in isOver(after: .now - start) }) { [runner] in
      try? await process.run(runner.file.path, task)
    }
    return answer?.ending == .done ? answer : nil
  }

  private func isOver(after time: Duration) -> Bool {
    switch patience {
    case .limited(let limit): spent.withLock { $0 } + time > limit
    case .untilOptimized: isOvertaken.load(ordering: .relaxed) || time > Self.hopelessTime && runner.builds.hasIR
    }
  }
}
