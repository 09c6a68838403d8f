import ArgumentParser
import DistCheckDriver
import DistCheckExports
import DistCheckKernel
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
      Terminal.complain(
        "this is a debug build; run ./install for an optimised one, which searches several times faster")
    }
    try status.exitUnlessSuccess()
  }

  func check() async throws -> (run: Run, status: Status) {
    // A run with a checkpoint has to get further than the last one, and all ranks need the same time limit.
    CompilerWait.setLimit(
      distributed.isSet ? nil : timeout.limit?.duration, cancelling: checkpoint == nil ? .afterLeastTime : .never)
    let ledger = Ledger()
    let files = filesOfShard(openedIn: ledger)

    let collector = RunRecorder(ledger: ledger)
    let shards =
      json.isSet ? shard.value.map { ShardRecorder($0, shardedJob, ledger: ledger) { Terminal.print($0) } } : nil
    let wantsDetails = settings.with(.detailed).contains(where: \.isGiven) || openEnds != nil
    let summarized = wantsDetails ? nil : files.map(\.entry.name)
    let printers =
      shards.map { [$0] }
      ?? Terminal.recorders(writesJSON: json.isSet, textOptions, summarizing: summarized, ledger: ledger)
    let recorders = [collector] + (exports.takesOutput ? [] : printers)

    let comparisons = Comparisons()
    try await check(files, comparisons, ledger, recorders)
    await finish(comparisons, ledger, recorders)

    ledger.endOutput(recorders)
    let isPlainCheck = !wantsDetails && !json.isSet && !symmetry && !list && models.names.isEmpty
    if isPlainCheck, files.count == 1, !ledger.models.isEmpty, case .success(let file) = files[0].file,
      let hint = SourceHints.unusedSymmetry(in: file)
    {
      Terminal.inform(hint)
    }

    if Membership.isFirst { ledger.write(collector.run, to: exports) }
    return (collector.run, ledger.status)
  }

  private var textOptions: TextRecorder.Options {
    var options = exports.textOptions(isFull: full.isSet, showsCoverage: coverage.isSet)
    options.witnesses = witness
    options.showsPlan = verbose.isSet
    options.countsModels = !list && replay == nil && whyNot == nil && !explainGuards
    return options
  }

  /// Records the outcomes of the comparisons with unoptimised builds. It waits for them only if the exit code would
  /// otherwise be 0.
  private func finish(_ comparisons: Comparisons, _ ledger: Ledger, _ recorders: [any Recorder]) async {
    let isPassing = ledger.status == .success
    if isPassing { await comparisons.finish() } else { await comparisons.stop() }

    var reported: Set<Status> = []
    for comparison in comparisons.entries {
      let task = ledger.open(.task, "the comparison with an unoptimised build")
      switch comparison.outcome {
      case .agreed: task.close(as: .checked)
      case .differs(let difference):
        // If the difference was known before the model was shown, its report already includes it.
        task.close(as: .checked)
        guard let (shown, context) = comparison.shown else { continue }
        var report = shown
        report.differ(difference)
        context.entry?.close(with: report, context.traits)
        recorders.record(.revised(report))
      case .failed(let error) where isPassing && Interrupts.count == 0:
        task.close(as: .failed(error.status))
        guard reported.insert(error.status).inserted else { continue }
        Terminal.complain(error.message)
        Terminal.complain(
          "the verdicts were not compared with an unoptimised build; pass --no-self-check to skip this comparison")
      case .failed, nil: task.close(as: .skipped(isPassing ? .interrupted : .afterFailure))
      }
    }

    if isPassing && Interrupts.count > 0 && comparisons.entries.contains(where: { !$0.isDone }) {
      Terminal.complain("interrupted before the comparison with an unoptimised build had finished")
    }
  }
}
