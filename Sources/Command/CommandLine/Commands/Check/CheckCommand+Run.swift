import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckReporting

extension CheckCommand {
  func run() async throws {
    let start = ContinuousClock.now
    var command = self
    if replay == nil, let path = paths.first {
      command.models.names = try await self.start.models(models.names, of: path, constants, compilation)
    }
    let status = try await command.check().status
    if !Product.isOptimized && Terminal.showsProgress && ContinuousClock.now - start > .seconds(20) {
      Terminal.complain("was built without optimisation; ./install builds it to search several times as fast")
    }
    try status.exitUnlessSuccess()
  }

  /// Checks all models and shows what comes of them.
  func check() async throws -> (run: Run, status: Status) {
    let comparisons = Comparisons()
    let collector = RunRecorder()
    let shards = json.isSet ? shard.value.map { ShardRecorder($0, job) { Terminal.print($0) } } : nil
    let files = filesOfShard()
    let wantsDetails = settings.with(.detailed).contains(where: \.isGiven)
    let printers =
      shards.map { [$0] }
      ?? Terminal.recorders(writesJSON: json.isSet, textOptions, summarizing: wantsDetails ? nil : files.map(\.path))
    let recorders = [collector] + (exports.takesOutput ? [] : printers)
    let tallies = try await check(files, comparisons, recorders)
    var statuses = tallies.flatMap(\.statuses)
    let late = await finish(comparisons, Status.mostSerious(statuses), recorders)
    statuses += late.statuses
    shards?.otherStatus = Status.mostSerious(late.statuses)
    let passed = tallies.reduce(-late.failed) { $0 + $1.passed }
    let failed = tallies.reduce(late.failed) { $0 + $1.failed }
    let leftOut = tallies.reduce(0) { $0 + $1.leftOut }
    recorders.record(.ended(passed: passed, failed: failed, leftOut: leftOut))
    if statuses.isEmpty && shard.value == nil && leftOut > 0 && textOptions.countsModels && Membership.isFirst {
      Terminal.complain("nothing was checked: all models are nightly ones, which --nightly adds, or only for prove")
      statuses.append(.inconclusive)
    }
    if Membership.isFirst { statuses += exports.write(collector.run) }
    return (collector.run, Status.mostSerious(statuses))
  }

  /// Whether the first states are compared with those of an unoptimised build. A resumed search does that too, since the
  /// first run may have been stopped before. The thorough self-check compares all of them.
  var comparesBuilds: Bool {
    !noSelfCheck && !selfCheck && !list && replay == nil
  }

  /// Only a plain breadth-first search uses a sieve.
  var sieveUse: SieveUse {
    selfCheck || strategy ?? .breadthFirst != .breadthFirst ? .never : sieve ?? .auto
  }

  var demandsTables: Bool { tables == .always || tableRows != nil }

  /// The models that are to be checked.
  func choose(from all: [ModelRunner.Model], _ runner: ModelRunner) throws -> [ModelRunner.Model] {
    // A token can be of any model, also with -D.
    if replay != nil && models.names.isEmpty { return all }
    if !models.names.isEmpty || !constants.settings.isEmpty {
      return try runner.choose(from: all, named: models.names, setsConstants: !constants.settings.isEmpty)
    }
    return all.filter { nightly ? $0.isOnlyProved != true : !$0.isNightly }
  }

  var solver: QuantitySolver {
    quantities.solver(isChosen: !models.names.isEmpty || !constants.settings.isEmpty || json.isSet)
  }

  private var textOptions: TextRecorder.Options {
    var options = exports.textOptions(isFull: full.isSet, showsCoverage: coverage.isSet)
    options.witnesses = witness
    options.countsModels = !list && replay == nil && whyNot == nil && !explainGuards
    return options
  }

  /// Waits for the comparisons with unoptimised builds where the exit code would be 0, and tells what they have found out.
  private func finish(
    _ comparisons: Comparisons, _ status: Status, _ recorders: [any Recorder]
  ) async -> (statuses: [Status], failed: Int) {
    if status == .success { await comparisons.finish() } else { await comparisons.stop() }
    var statuses: [Status] = []
    var failed = 0
    for entry in comparisons.entries {
      switch entry.outcome {
      case .differs(let difference):
        guard var report = entry.shown else { continue }
        if report.expectation.isMet { failed += 1 }
        report.differ(difference)
        recorders.record(.revised(report))
        statuses.append(.evaluationError)
      case .failed(let error) where status == .success && Interrupts.count == 0:
        if !statuses.contains(error.status) {
          Terminal.complain(error.message)
          Terminal.complain("so verdicts were not compared with an unoptimized build; --no-self-check leaves that out")
        }
        statuses.append(error.status)
      case .agreed, .failed, nil: break
      }
    }
    if status == .success && Interrupts.count > 0 && comparisons.entries.contains(where: { !$0.isDone }) {
      Terminal.complain("interrupted before the comparison with an unoptimized build was done")
      statuses.append(.inconclusive)
    }
    return (statuses, failed)
  }
}
