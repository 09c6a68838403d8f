import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation

// Gets the report of one search, and shows it.
extension FileCheck {
  struct Checked {
    var report: Report
    /// The pending comparison with an unoptimised build, if its result may still invalidate the verdict.
    var comparison: Comparisons.Entry?
    /// The attempt that the report comes from.
    var attempt: Attempt
  }

  /// Checks a model with the given constants, in as many attempts as that takes.
  ///
  /// - Parameter folder: The checkpoint that `--continue` has decided to resume.
  func check(_ model: ModelRunner.Model, _ values: ConstantValues, resuming folder: String? = nil) async throws
    -> Checked
  {
    let plan = AttemptPlan(
      hasTrial: prepared.early != nil, firstReduction: job.firstReduction,
      networkCapacities: job.mayRepeatSearches ? runner.networkCapacities(for: values) : [],
      mayRepeatSearch: job.mayRepeatSearches)
    // Attempts that differ only in their reduction run the same program, and share its comparison.
    var compared: (program: URL, entry: Comparisons.Entry?)?

    let (report, last) = try await plan.run("\(file.path): \(model.name)") { attempt -> Attempt.Outcome<Report> in
      if attempt.build == .trial, let early = prepared.early {
        return await CompilerWait.counting { await early.nextOutcome(about: model) }
      }

      let compiled = try await runner.runner(for: attempt).configure(model, values + attempt.constants)
      let process: ModelSearch.Process = rankProcess.map { .rank($0) } ?? .foreground
      let search = ModelSearch(job: job, compiled: compiled, process: process, resumedFolder: folder)
      if job.comparison == .allStates { return try await runInBothBuilds(attempt, search) }

      if job.comparison == .firstStates, runner.kind != .unoptimized, compared?.program != compiled.program {
        compared = (compiled.program, comparisons.begin(compiled))
      }
      guard let comparison = compared?.entry else { return try await search.run(attempt) }
      if compiled.runner.runsFlatCode { return try await runFlatCode(attempt, search, during: comparison) }
      let (outcome, differs) = try await run(attempt, search, during: comparison)
      // The report already says how the builds differ.
      if differs { compared = nil }
      return outcome
    }

    try validateNames(report, of: model)
    return Checked(report: report, comparison: compared?.entry, attempt: last)
  }

  /// Runs an attempt while the first states of its program are compared with those of an unoptimised build.
  private func run(_ attempt: Attempt, _ search: ModelSearch, during comparison: Comparisons.Entry) async throws -> (
    Attempt.Outcome<Report>, differs: Bool
  ) {
    func throwIfBuildsDiffer() throws(CommandError) {
      guard case .differs(let difference) = comparison.outcome else { return }
      throw CommandError(.evaluationError, "\(search.compiled.title): \(difference)")
    }

    let outcome: Attempt.Outcome<Report>
    do { outcome = try await comparison.during { try await search.run(attempt) } } catch {
      // A difference between the builds stops the search, possibly before it has started.
      try throwIfBuildsDiffer()
      throw error
    }
    guard var report = outcome.result else {
      try throwIfBuildsDiffer()
      return (outcome, false)
    }

    // JSON output has only one object for each model, so wait for the comparison.
    if job.writesJSON { await comparison.wait() }
    guard case .differs(let difference) = comparison.outcome else { return (outcome, false) }
    report.differ(difference)
    return (.report(report), true)
  }

  /// Like `run(_:_:during:)`, but a difference only means that the next attempt needs Swift's own collections.
  private func runFlatCode(_ attempt: Attempt, _ search: ModelSearch, during comparison: Comparisons.Entry) async throws
    -> Attempt.Outcome<Report>
  {
    let outcome: Result<Attempt.Outcome<Report>, any Error>
    do { outcome = .success(try await comparison.during { try await search.run(attempt) }) } catch {
      outcome = .failure(error)
    }
    if Interrupts.count == 0 { await comparison.wait() }
    guard case .differs(let difference) = comparison.outcome else { return try outcome.get() }

    comparisons.forget(comparison)
    if case .success(.retry(.flatCodeHasFailed, _)) = outcome { return try outcome.get() }
    return .retry(.flatCodeHasFailed(because: difference, hasSearched: true))
  }

  /// Runs an attempt, and then the whole search again in the unoptimised build, with the same capacities.
  private func runInBothBuilds(_ attempt: Attempt, _ search: ModelSearch) async throws -> Attempt.Outcome<Report> {
    let outcome = try await search.run(attempt)
    guard var report = outcome.result, report.verdict != .inconclusive else { return outcome }

    var other = search
    other.compiled = try await search.compiled.built(.unoptimized)
    let unoptimized = try await AttemptPlan(firstReduction: job.firstReduction).run(other.compiled.title, other.run)
    guard let difference = OptimizerCheck.difference(of: report, to: unoptimized.result) else { return outcome }
    report.differ(difference + (search.compiled.runner.runsFlatCode ? "; try again with --no-rewrite" : ""))
    return .report(report)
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
  func show(_ checked: Checked, of search: PlannedRun, isChosen: Bool) {
    var report = runner.companions.resolved(checked.report)
    if let reductions = report.facts.size?.suggestions {
      let commands = SuggestedCommands(job, path: file.path, model: search.model, values: search.values)
      report.facts.size?.suggestions = commands.completing(reductions)
    }

    var context = RunEvent.Context(values: search.values + search.faults, isChosen: isChosen)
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
    let settings = checked.attempt.settings
    context.replayCommand = (report.counterexample ?? report.scenario?.trace).map {
      runner.replayCommand(search.model, job.constants + settings, job.companions, $0.token)
    }
    context.replayPrefix = runner.replayCommand(
      search.model, search.values.map { "\($0.name)=\($0.value)" } + settings, job.companions, "")

    reporter.record(.checked(report, context), of: search)
    checked.comparison?.shown = (report, context)
    if job.demandsTables { noteMissingTables(report) }
    if job.search.options.networkSets.use == .always, let reason = report.reasonAgainstNetworkSets {
      Terminal.complain(
        "\(file.path): \(report.model): despite --network-sets always, the search was explicit, because \(reason)")
    }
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
