import DistCheckDriver
import DistCheckExports
import DistCheckReporting

/// Records the results of one file for the exit code, and sends them to each output format.
///
/// An error in one model does not keep the other models from being checked.
final class FileReporter {
  let entry: Ledger.Entry
  private let ledger: Ledger
  private let recorders: [any Recorder]
  /// Each distinct error, with the models that it has affected. Only the first of these models prints the error.
  private var errors: [(reason: String, models: [String])] = []
  private var hasReportedInterruption: Bool = false

  init(_ entry: Ledger.Entry, in ledger: Ledger, recorders: [any Recorder]) {
    self.entry = entry
    self.ledger = ledger
    self.recorders = recorders
  }

  // MARK: Listing the work

  /// - Parameter number: Identifies the run among those of the file, so that shards can be merged.
  func plan(_ model: ModelRunner.Model, _ values: ConstantValues, faults: ConstantValues = [], number: Int)
    -> PlannedRun
  {
    let name = ([model.name] + (values + faults).map { "\($0.name)=\($0.value)" }).joined(separator: ", ")
    let opened = specification(of: model).open(.model, name, number: number)
    return PlannedRun(model: model, values: values, faults: faults, entry: opened)
  }

  func skip(_ model: ModelRunner.Model, because reason: Ledger.Reason) {
    specification(of: model).open(.model, model.name).close(as: .skipped(reason))
  }

  private func specification(of model: ModelRunner.Model) -> Ledger.Entry {
    entry.part(.specification, model.traits?.specification ?? model.specification)
  }

  // MARK: Results

  /// - Parameter run: Nil for an event about the whole file.
  func record(_ event: RunEvent, of run: PlannedRun? = nil) {
    for case let shards as ShardRecorder in recorders {
      shards.place = ShardPlace(file: entry.number ?? 0, search: run?.entry.number)
    }
    recorders.record(event)
  }

  /// Does the work of one run. An error fails only this run, unless it is a usage error.
  func attempt(_ run: PlannedRun, _ body: () async throws -> Void) async throws {
    defer { CompilerWait.restart() }
    do {
      try await body()
    } catch let error as CommandError where error.status != .usage {
      fail(error, run)
    }
  }

  func fail(_ error: CommandError, _ run: PlannedRun? = nil) {
    let name = run?.model.name
    if let known = errors.firstIndex(where: { $0.reason == error.reason }) {
      if let name, errors[known].models.last != name { errors[known].models.append(name) }
    } else {
      errors.append((error.reason, name.map { [$0] } ?? []))
      Terminal.complain(error.message)
    }

    (run?.entry ?? entry).close(as: .failed(error.status), skippingRest: .afterFailure)
    record(notChecked(error, run), of: run)
  }

  /// Records a run, or the whole file, that was not started because of a signal.
  func noteInterruption(before run: PlannedRun? = nil) {
    let error = CommandError(.inconclusive, "\(entry.name)\(run.map { ": \($0.model.name)" } ?? ""): interrupted")
    if !hasReportedInterruption {
      // If the signal stopped a search, that search has already reported the interruption.
      let isKnown = (ledger.files + ledger.models).contains { $0.closing?.status == .inconclusive }
      if !isKnown { Terminal.complain(error.message) }
      hasReportedInterruption = true
    }

    (run?.entry ?? entry).close(as: .skipped(.interrupted), skippingRest: .interrupted)
    record(notChecked(error, run), of: run)
  }

  func finish() {
    for case let summary as SummaryRecorder in recorders { summary.endFile() }
    for (_, models) in errors where models.count > 1 {
      let names = models.dropFirst().map { "\"\($0)\"" }.joined(separator: ", ")
      Terminal.complain("\(entry.name): the same error occurs in \(models.count == 2 ? "model" : "models") \(names)")
    }
  }

  private func notChecked(_ error: CommandError, _ run: PlannedRun?) -> RunEvent {
    .notChecked(
      error.notChecked(
        entry.name, model: run?.model.name, constants: run?.model.allConstants ?? [], values: run?.values ?? []))
  }
}

struct PlannedRun {
  let model: ModelRunner.Model
  let values: ConstantValues
  /// The limits of the fault budget that an open sweep varies.
  var faults: ConstantValues = []
  let entry: Ledger.Entry
}

extension ModelRunner.Model {
  var allConstants: [JSON.Member] { sizes.members + constants.members }
}
