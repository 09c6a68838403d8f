import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation

// Gets the report of one search, and shows it.
extension FileCheck {
  /// Checks a model with the given constants, in whichever build gets there first.
  ///
  /// - Parameter folder: The checkpoint that `--continue` has decided to resume.
  /// - Returns: The report, and the comparison with an unoptimised build if that may still be running.
  func check(_ model: ModelRunner.Model, _ values: ConstantValues, resuming folder: String? = nil) async throws
    -> (Report, Comparisons.Entry?)
  {
    let result: (report: Report, comparison: Comparisons.Entry?)
    if let (report, printed) = await prepared.early?.nextFinding(about: model) {
      Terminal.passOn(printed)
      result = (report, nil)
    } else {
      result = try await searchAndCompare(runner.configure(model, values), resuming: folder)
    }
    try validateNames(result.report, of: model)
    return result
  }

  private func searchAndCompare(_ compiled: CompiledModel, resuming folder: String?) async throws
    -> (Report, Comparisons.Entry?)
  {
    func search(_ compiled: CompiledModel) async throws -> Report {
      let process: ModelSearch.Process = rankProcess.map { .rank($0) } ?? .foreground
      return try await ModelSearch(job: job, compiled: compiled, process: process, resumedFolder: folder).report()
    }

    if job.comparison == .firstStates && compiled.runner.kind != .unoptimized {
      guard let comparison = comparisons.begin(compiled) else { return (try await search(compiled), nil) }
      var report: Report
      do {
        report = try await comparison.during { try await search(compiled) }
      } catch {
        // A difference between the builds stops the search, possibly before it has started.
        guard case .differs(let difference) = comparison.outcome else { throw error }
        throw CommandError(.evaluationError, "\(compiled.title): \(difference)")
      }

      // JSON output has only one object for each model, so wait for the comparison.
      if job.writesJSON { await comparison.wait() }
      guard case .differs(let difference) = comparison.outcome else { return (report, comparison) }
      report.differ(difference)
      return (report, nil)
    }

    var report = try await search(compiled)
    guard job.comparison == .allStates, report.verdict != .inconclusive else { return (report, nil) }
    let unoptimized = try await search(compiled.built(.unoptimized))
    if let difference = OptimizerCheck.difference(of: report, to: unoptimized) { report.differ(difference) }
    return (report, nil)
  }

  private func validateNames(_ report: Report, of model: ModelRunner.Model) throws {
    for name in job.schedulers where !report.quantities.contains(where: { $0.name == name }) {
      throw CommandError(.usage, "--scheduler: \(model.name) has no quantity \"\(name)\"")
    }
    for name in job.search.witnesses
    where !report.properties.contains(where: { $0.name == name && $0.kind == .sometimes }) {
      throw CommandError(.usage, "--witness: \(model.name) has no Sometimes property \"\(name)\"")
    }
  }

  /// Records the outcome of a search, and shows its report with the commands that replay or resume it.
  ///
  /// - Parameters:
  ///   - comparison: The pending comparison with an unoptimised build, if its result may still invalidate the verdict.
  ///   - settings: The `-D` settings of the search that are not on the command line.
  func show(
    _ found: Report, of search: PlannedRun, isChosen: Bool, awaiting comparison: Comparisons.Entry? = nil,
    replayedWith settings: [String] = []
  ) {
    var report = runner.companions.resolved(found)
    if let reductions = report.facts.size?.suggestions {
      let commands = SuggestedCommands(job, path: file.path, model: search.model, values: search.values)
      report.facts.size?.suggestions = commands.completing(reductions)
    }

    var context = RunEvent.Context(values: search.values, isChosen: isChosen)
    context.traits = search.model.traits
    // Copy this fact into the traits, because a shard's output includes the traits but not `mayStopEverywhere`.
    if report.facts.mayStopEverywhere { context.traits?.mayStop = true }
    context.entry = search.entry
    search.entry.close(with: report, context.traits)

    // A resumed search keeps its bounds, so it would get no further.
    let isAtBound = report.stopReason?.isExtentBound == true
    if let folder = job.checkpoint, report.checkpoint?.isWritten ?? false, report.verdict == .inconclusive,
      !job.continues, !isAtBound
    {
      context.resumeCommand =
        job.isDistributed && !(report.isComplete && report.stopReason == nil)
        ? "mpirun -n \(report.ranks.count) distcheck resume \(folder.shellPath) --distributed"
        : "distcheck resume \(folder.shellPath)"
    }
    context.replayCommand = (report.counterexample ?? report.scenario?.trace).map {
      runner.replayCommand(
        job.constants + settings, job.companions, $0.token, model: report.model)
    }
    context.replayPrefix = runner.replayCommand(
      search.values.map { "\($0.name)=\($0.value)" } + settings, job.companions, "", model: report.model
    )

    reporter.record(.checked(report, context), of: search)
    comparison?.shown = (report, context)
    if job.demandsTables { noteMissingTables(report) }
  }

  private func noteMissingTables(_ report: Report) {
    if report.facts.tables == nil && report.facts.stepCache != nil { return }
    // A search can end in an initial state, before the transition cache is turned on.
    let absence = report.depth > 1 ? "it is not available for scenarios or for computing quantities" : nil
    guard let obstacle = report.facts.tables == nil ? absence : report.facts.tables?.obstacle else { return }
    let extent = report.facts.tables?.states ?? 0 > 0 ? "turned off" : "not used"
    Terminal.complain(
      "\(file.path): \(report.model): despite --tables always, the transition cache was \(extent): \(obstacle)")
  }
}
