import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation

struct FileCheck {
  var prepared: PreparedFile
  var job: CheckJob
  let comparisons: Comparisons
  let reporter: FileReporter
  /// In a distributed search, the single process that runs all searches, instead of one process for each model.
  var rankProcess: RankProcess?

  var runner: ModelRunner { prepared.runner }
  var file: SpecificationFile { runner.file }

  func run() async throws {
    if let ends = job.openEnds { return try await OpenSweep(ends, self).run() }

    let early = try await earlyModels()
    let all = if let early { early } else { try await runner.models(limit: job.deadline?.limit) }
    if job.goal == .list { return try await list(all) }

    let chosen = try job.choose(from: all, runner)
    try validateCheckpoint(chosen, prepared.settings)
    if case .explain(let name, let token) = job.goal { return try await explain(name, at: token, chosen) }
    if case .replay(let token) = job.goal {
      return try await replay(token, chosen, early == nil ? runner.kind : .unoptimized)
    }

    let sweeps = plan(chosen, among: all)
    if job.isDistributed { return try await runOnRanks(sweeps) }
    if job.continues, let folder = job.checkpoint, let search = sweeps.first?.first {
      return try await continueSearch(search, in: folder)
    }
    try await run(sweeps)
  }

  func run(_ sweeps: [[PlannedRun]]) async throws {
    defer { ProgressLine.end() }
    for searches in sweeps { try await sweep(searches, of: sweeps.count * searches.count) }
  }

  /// - Returns: For each chosen model, a search for each combination of constants. Without `-D` there is one.
  private func plan(_ chosen: [ModelRunner.Model], among all: [ModelRunner.Model]) -> [[PlannedRun]] {
    let combinations = ConstantSetting.combinations(prepared.settings)
    var sweeps: [[PlannedRun]] = []

    for model in all {
      guard chosen.contains(where: { $0.index == model.index }) else {
        // Models that the whole job skips are reported by only one shard, so that they are counted once.
        reporter.skip(model, because: prepared.share.contains(0) ? job.reasonForSkipping(model) : .anotherShard)
        continue
      }

      let searches = zip((sweeps.count * combinations.count)..., combinations).map { number, values in
        let search = reporter.plan(model, values, number: number)
        if prepared.share.contains(number) {
          for name in model.traits?.checkedNames ?? [] { search.entry.part(.property, name) }
        } else {
          search.entry.close(as: .skipped(.anotherShard))
        }
        return search
      }
      sweeps.append(searches)
    }

    if prepared.share.contains(0) && job.modelNames.isEmpty { skipSpecifications(missingFrom: all) }
    return sweeps
  }

  /// Records the specifications that have no models as skipped. A file with a refinement is exempt, because the
  /// abstract specification needs no model.
  private func skipSpecifications(missingFrom models: [ModelRunner.Model]) {
    let used = Set(models.flatMap { [$0.specification, $0.traits?.specification ?? $0.specification] })
    let unused = file.specifications.map(\.name).filter { !used.contains($0) }
    guard !unused.isEmpty, !file.hasRefinement else { return }

    for name in unused { reporter.entry.part(.specification, name).close(as: .skipped(.noModels)) }
  }

  /// The models as the unoptimised build lists them. Nil if that build is not tried, or if it fails to list them.
  private func earlyModels() async throws -> [ModelRunner.Model]? {
    guard let early = prepared.early else { return nil }
    do {
      _ = try await runner.builds.program(Build(.unoptimized))
    } catch let error as CommandError where error.status == .internalError {
      return nil  // only the unoptimised build may be broken, so let the optimised one try
    }
    return await early.models()
  }

  // MARK: Models

  /// A folder holds the checkpoint of only one search.
  private func validateCheckpoint(_ models: [ModelRunner.Model], _ settings: [ConstantSetting]) throws {
    guard let folder = job.checkpoint else { return }
    if models.count > 1 {
      let count =
        job.modelNames.isEmpty ? "\(file.path) has \(models.count) models" : "you named \(models.count) models"
      throw CommandError(.usage, "--checkpoint: \(count); name one with --model")
    }

    if settings.contains(where: { $0.values.count > 1 }) {
      throw CommandError(
        .usage, "--checkpoint and a sweep cannot be used together; give each -D constant a single value")
    }

    if job.search.resumeFolder == nil && !job.continues
      && FileManager.default.fileExists(atPath: "\(folder)/checkpoint")
    {
      guard (try? checkpointNotes(in: folder)) != nil else {
        throw CommandError(
          .usage, "\(folder)/checkpoint: already exists and is not a distcheck checkpoint; choose another folder")
      }
      throw CommandError(
        .usage,
        "\(folder): already contains a checkpoint; continue with: distcheck resume \(folder.shellPath)")
    }
  }

  private func list(_ models: [ModelRunner.Model]) async throws {
    let listings = models.map {
      var listing = RunEvent.Listing(
        model: $0.name, constants: $0.allConstants, expectation: $0.expectation, isSymmetric: $0.isSymmetric,
        isNightly: $0.isNightly)
      listing.isOnlyProved = $0.isOnlyProved == true
      return listing
    }
    reporter.record(.listed(listings, of: file.path))
    reporter.entry.close(as: .checked)
    guard let failure = models.lazy.compactMap(\.failure).first else { return }
    reporter.fail(await runner.error(failure, try await runner.builds.program(runner.firstBuild)))
  }

  // MARK: Sweeps

  /// - Parameter total: The number of searches in the file.
  private func sweep(_ searches: [PlannedRun], of total: Int) async throws {
    if searches.count > 1 {
      reporter.record(.beganSweep(of: searches[0].model.name, in: file.path, over: prepared.settings.map(\.name)))
    }

    for search in searches where search.entry.closing == nil {
      if Interrupts.count > 0 {
        reporter.noteInterruption(before: search)
        continue
      }
      if rankProcess?.isOver == true {
        skipAfterRanksEnded(search)
        continue
      }
      showProgress(of: search, total: total)

      try await reporter.attempt(search) {
        show(try await check(search.model, search.values), of: search, isChosen: job.choosesModels)
      }
    }
    if searches.count > 1 { reporter.record(.endedSweep) }
  }

  /// Skips a search because the ranks have already exited. They exit early after a failure, which is then in the
  /// ledger, or when another rank has received a signal.
  private func skipAfterRanksEnded(_ search: PlannedRun) {
    let hasFailed = reporter.entry.models.contains { model in
      if case .failed = model.outcome { true } else { false }
    }
    guard hasFailed else { return reporter.noteInterruption(before: search) }
    search.entry.close(as: .skipped(.afterFailure), skippingRest: .afterFailure)
  }

  private func showProgress(of search: PlannedRun, total: Int) {
    // Count the failures only if the progress line is shown, because counting is slow in a long sweep.
    let failed = Terminal.showsProgress ? Ledger.Counts(of: [reporter.entry]).failed : 0
    ProgressLine.begin(
      (prepared.isAlone ? "" : "\(file.path): ") + search.model.name,
      count: "\(search.entry.number ?? 0)/\(total) done\(failed > 0 ? ", \(failed) failed" : "")")
  }
}
