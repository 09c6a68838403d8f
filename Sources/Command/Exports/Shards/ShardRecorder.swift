import DistCheckReporting

/// Prints the JSON of one shard: its results with everything that `distcheck merge` needs, and a closing line.
///
/// The closing line distinguishes a shard that has no results from one that was killed.
package final class ShardRecorder: Recorder {
  package var place = ShardPlace(file: 0)
  private let ledger: Ledger
  private let shard: Shard
  private let job: ShardedJob
  private let write: (JSON) -> Void
  private var isInSweep = false
  private var resultCount = 0

  package init(_ shard: Shard, _ job: ShardedJob, ledger: Ledger, write: @escaping (JSON) -> Void) {
    self.shard = shard
    self.job = job
    self.ledger = ledger
    self.write = write
  }

  package func record(_ event: RunEvent) {
    switch event {
    case .beganSweep: isInSweep = true
    case .endedSweep, .endedOpenSweep: isInSweep = false
    case .checked(let report, let context): write(report.json, context)
    case .simulated(let report, let context): write(report.json, context)
    case .mutated(let report): write(report.json, RunEvent.Context(values: [], isChosen: false))
    case .notChecked(let model): write(model.json, RunEvent.Context(values: model.values, isChosen: false))
    case .ended(_, _, let leftOut):
      // Work that belongs to no model, such as writing an export, has no result line but still affects the exit code.
      let taskStatus = Status.mostSerious(ledger.entries.filter { $0.kind == .task }.map(\.status))
      let plans = ledger.files.compactMap(FilePlan.init)
      write(
        .object([
          "schema": .integer(Report.schema), "kind": "shard", "shard": .object(position),
          "job": (try? JSON(encoding: job)) ?? .null, "results": .integer(resultCount), "leftOut": .integer(leftOut),
          "exitCode": .integer(taskStatus.rawValue), "plans": (try? JSON(encoding: plans)) ?? .null,
        ]))
    case .listed, .verified, .outcomes, .proved, .agreement, .explained, .fallacies, .replayed, .revised: break
    }
  }

  private var position: KeyValuePairs<String, JSON> { ["number": .integer(shard.number), "of": .integer(shard.count)] }

  private func write(_ result: JSON, _ context: RunEvent.Context) {
    resultCount += 1
    let more = JSON.object([
      "file": .integer(place.file), "search": JSON(place.search), "sweep": .boolean(isInSweep),
      "values": .object(context.values.map { JSON.Member(key: $0.name, value: .string($0.value)) }),
      "chosen": .boolean(context.isChosen), "replay": JSON(context.replayCommand),
      "replayPrefix": .string(context.replayPrefix),
      "traits": context.traits.flatMap { try? JSON(encoding: $0) } ?? .null,
    ])
    write(result.with("shard", .object(JSON.object(position).members + more.members)))
  }
}
