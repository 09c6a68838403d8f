import DistCheckDriver
import DistCheckKernel
import DistCheckMessages
import DistCheckReporting
import DistCheckRuntime
import Foundation

/// One specification file: compiled, its models chosen, run and reported.
struct FileCheck {
  let prepared: PreparedFile
  var options: CheckCommand
  let comparisons: Comparisons
  let tally: Tally
  /// In a distributed search, what answers in place of a process for each model.
  var rankProcess: RankProcess?

  var runner: ModelRunner { prepared.runner }
  var file: SpecificationFile { runner.file }

  typealias Findings = AsyncStream<EarlyVerdicts.Finding>.Iterator

  func run() async throws {
    var findings = prepared.early?.findings.makeAsyncIterator()
    let early = try await earlyModels(&findings)
    let all = if let early { early } else { try await runner.models(limit: options.timeout.limit?.duration) }
    if options.list { return try await list(all) }
    let settings = prepared.settings
    let chosen = try options.choose(from: all, runner)
    if options.models.names.isEmpty && settings.isEmpty && prepared.share.contains(0) {
      tally.leftOut += max(0, all.count { $0.isOnlyProved != true } - chosen.count)
    }
    try validateCheckpoint(chosen, settings)
    if options.whyNot != nil || options.explainGuards { return try await explain(chosen) }
    if let token = options.replay {
      return try await replay(token, chosen, early == nil ? runner.kind : .unoptimized)
    }
    if options.distributed.isSet { return try await runOnRanks(chosen) }
    if options.continues, let folder = options.checkpoint, let model = chosen.first {
      return try await continueSearch(of: model, in: folder)
    }
    try await run(chosen, findings)
  }

  func run(_ models: [ModelRunner.Model], _ findings: Findings? = nil) async throws {
    var findings = findings
    defer { ProgressLine.end() }
    for (index, model) in models.enumerated() { try await sweep(model, index: index, of: models.count, &findings) }
  }

  /// The models as the unoptimised build lists them. Nil where that build is not tried, or leaves it to the optimised one.
  private func earlyModels(_ findings: inout Findings?) async throws -> [ModelRunner.Model]? {
    guard findings != nil else { return nil }
    do {
      _ = try await runner.builds.program(Build(.unoptimized))
    } catch let error as CommandError where error.status == .internalError {
      return nil  // the compiler may fail on this build alone
    }
    guard case .models(let models)? = await findings?.next() else { return nil }
    return models
  }

  // MARK: Models

  /// A folder holds the checkpoint of one search.
  private func validateCheckpoint(_ models: [ModelRunner.Model], _ settings: [ConstantSetting]) throws {
    guard let folder = options.checkpoint else { return }
    if models.count > 1 {
      let count =
        options.models.names.isEmpty ? "\(file.path) has \(models.count) models" : "\(models.count) models are named"
      throw CommandError(.usage, "--checkpoint: \(count); name one with --model")
    }
    if settings.contains(where: { $0.values.count > 1 }) {
      throw CommandError(.usage, "--checkpoint and a sweep exclude each other")
    }
    if options.resumeFrom == nil && !options.continues && FileManager.default.fileExists(atPath: "\(folder)/checkpoint")
    {
      guard (try? checkpointNotes(in: folder)) != nil else {
        throw CommandError(.usage, "\(folder)/checkpoint: exists already, and is not a checkpoint of distcheck")
      }
      throw CommandError(
        .usage,
        "\(folder): contains a checkpoint already; continue with: distcheck resume \(folder.shellPath)")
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
    tally.record(.listed(listings, of: file.path))
    guard let failure = models.lazy.compactMap(\.failure).first else { return }
    tally.fail(await runner.error(failure, try await runner.builds.program(Build(runner.kind))))
  }

  // MARK: Sweeps

  /// One model under every combination of constants; without -D there is one, which is empty.
  ///
  /// - Parameter index: Among the chosen models.
  private func sweep(_ model: ModelRunner.Model, index: Int, of count: Int, _ findings: inout Findings?) async throws {
    let combinations = ConstantSetting.combinations(prepared.settings)
    let isChosen = !options.models.names.isEmpty || !prepared.settings.isEmpty
    if combinations.count > 1 {
      tally.record(.beganSweep(of: model.name, in: file.path, over: prepared.settings.map(\.name)))
    }
    for (search, combination) in zip((index * combinations.count)..., combinations) {
      guard prepared.share.contains(search), rankProcess?.isOver != true || Interrupts.count > 0 else { continue }
      tally.place?.search = search
      defer { tally.place?.search = nil }
      if Interrupts.count > 0 {
        tally.noteInterruption(before: model, combination)
        continue
      }
      let failed = tally.failed > 0 ? ", \(tally.failed) failed" : ""
      ProgressLine.begin(
        (prepared.isAlone ? "" : "\(file.path): ") + model.name,
        count: "\(search)/\(count * combinations.count) done\(failed)")
      if case .report(let report, let printed)? = await findings?.next() {
        try validateNames(report, of: model)
        Terminal.passOn(printed)
        show(report, combination, isChosen: isChosen, model: model)
        continue
      }
      findings = nil
      try await tally.attempt(model, combination) {
        let (report, comparison) = try await check(model, combination)
        show(report, combination, isChosen: isChosen, model: model)
        comparison?.shown = report
      }
    }
    if combinations.count > 1 { tally.record(.endedSweep) }
  }
}
