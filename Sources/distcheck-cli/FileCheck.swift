import DistCheckRuntime
import DistCheckMessages
import DistCheckReporting
import Foundation

/// One specification file: compiled, its models chosen, run and reported.
struct FileCheck {
  var file: SpecificationFile
  var options: CheckCommand
  let comparisons: Comparisons
  let tally: Tally
  var runner: ModelRunner {
    ModelRunner(file: file, faults: options.environment.faults, shownValues: options.show.isEmpty ? nil : options.show)
  }

  /// The time that each model has.
  var limit: TimeLimit? { options.timeout.flatMap { TimeLimit($0) } }

  func run() async throws {
    let settings = try ConstantSetting.all(options.constants)
    let compiler = try SpecificationCompiler()
    let program: URL
    var shown: [Report] = []
    if comparesBuilds && settings.isEmpty && !compiler.isCompiled(file) {
      // Both builds at the same time. What is wrong with the file, the optimised one tells.
      let other = comparisons.begin { [file] in
        try? await compiler.program(for: file, build: .unoptimizedInBackground)
      }
      (program, shown) = try await compile(compiler, beside: other)
    } else {
      program = try await compiler.program(for: file)
    }
    let all = try await runner.listModels(program, limit: limit?.duration)
    if options.list { return await list(all, program) }
    let chosen = try choose(from: all, setsConstants: !settings.isEmpty)
    if options.models.isEmpty && settings.isEmpty { tally.leftOut += all.count - chosen.count }
    try validateCheckpoint(chosen, settings)
    if options.whyNot != nil || options.explainGuards { return try await explain(chosen, settings, compiler) }
    if let token = options.replay { return try await replay(token, chosen, settings, compiler) }
    for (model, report) in zip(chosen, shown) {
      let (program, subject) = try await runner.configure(model, [], compiler)
      let comparison = BuildComparison(
        runner: runner, model: model, values: [], compiler: compiler, program: program, subject: subject)
      comparisons.begin(comparison)?.shown = report
    }
    for model in chosen.dropFirst(shown.count) {
      if Interrupts.count > 0 {
        tally.noteInterruption(before: model)
        continue
      }
      if !settings.isEmpty {
        try await sweep(model, settings, compiler)
        continue
      }
      try await tally.attempt(model, []) {
        let (report, comparison) = try await check(model, [], compiler)
        show(report, isChosen: !options.models.isEmpty)
        comparison?.shown = report
      }
    }
  }

  // MARK: Models

  /// The models that are to be checked.
  func choose(from all: [ModelRunner.Model], setsConstants: Bool = false) throws -> [ModelRunner.Model] {
    if !options.models.isEmpty || setsConstants {
      return try runner.choose(from: all, named: options.models, setsConstants: setsConstants)
    }
    // A token can be of any model.
    return options.nightly || options.replay != nil ? all : all.filter { !$0.isNightly }
  }

  /// A folder holds the checkpoint of one search.
  private func validateCheckpoint(_ models: [ModelRunner.Model], _ settings: [ConstantSetting]) throws {
    guard let folder = options.checkpoint else { return }
    if models.count > 1 {
      let count =
        options.models.isEmpty ? "\(file.path) has \(models.count) models" : "\(models.count) models are named"
      throw CommandError(.usage, "--checkpoint: \(count); name one with --model")
    }
    if settings.contains(where: { $0.values.count > 1 }) {
      throw CommandError(.usage, "--checkpoint and a sweep exclude each other")
    }
    if options.resumeFrom == nil && FileManager.default.fileExists(atPath: "\(folder)/checkpoint") {
      guard (try? checkpointNotes(in: folder)) != nil else {
        throw CommandError(.usage, "\(folder)/checkpoint: exists already, and is not a checkpoint of distcheck")
      }
      throw CommandError(
        .usage,
        "\(folder): contains a checkpoint already; continue with: distcheck resume \(ModelRunner.quoted(folder))")
    }
  }

  private func list(_ models: [ModelRunner.Model], _ program: URL) async {
    let listings = models.map {
      RunEvent.Listing(
        model: $0.name, constants: $0.allConstants, expectation: $0.expectation, isSymmetric: $0.isSymmetric,
        isNightly: $0.isNightly)
    }
    tally.record(.listed(listings, of: file.path))
    guard let failure = models.lazy.compactMap(\.failure).first else { return }
    tally.fail(await runner.error(failure, program))
  }

  // MARK: Sweeps

  /// One model under every combination of constants.
  private func sweep(
    _ model: ModelRunner.Model, _ settings: [ConstantSetting], _ compiler: SpecificationCompiler
  ) async throws {
    let combinations = ConstantSetting.combinations(settings)
    if combinations.count > 1 {
      tally.record(.beganSweep(of: model.name, in: file.path, over: settings.map(\.name)))
    }
    for combination in combinations {
      if Interrupts.count > 0 {
        tally.noteInterruption(before: model, combination)
        continue
      }
      try await tally.attempt(model, combination) {
        let (report, comparison) = try await check(model, combination, compiler)
        show(report, combination, isChosen: true)
        comparison?.shown = report
      }
    }
    if combinations.count > 1 { tally.record(.endedSweep) }
  }
}
