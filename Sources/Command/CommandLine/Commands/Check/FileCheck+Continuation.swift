import DistCheckDriver
import DistCheckKernel
import DistCheckReporting
import DistCheckRuntime
import Foundation

// `--continue` lets one command line both start a long search and resume it in later runs.
extension FileCheck {
  func continueSearch(_ search: PlannedRun, in folder: String) async throws {
    let model = search.model
    try await reporter.attempt(search) {
      let reason: String
      switch try SavedSearch.fit(in: folder, to: SavedSearch.notes(file, model, job)) {
      case .absent: reason = "there is no checkpoint"
      case .other(let difference):
        reason = difference
        try job.discardCheckpoint(in: folder)
      case .same(let generatedStates):
        do {
          Terminal.complain("\(folder): resuming the search from the checkpoint")
          return finish(try await check(model, search.values, resuming: folder), search, before: generatedStates)
        } catch let error as CommandError where error.isAboutCheckpoint {
          reason = "the checkpoint cannot be read: \(error.message)"
          try job.discardCheckpoint(in: folder)
        }
      }

      Terminal.complain("\(folder): starting a new search: \(reason)")
      finish(try await check(model, search.values), search, before: nil)
    }
  }

  /// The number of generated states in the checkpoint on disk. If the last write failed, this is an earlier checkpoint
  /// of this run.
  private var savedStates: Int { job.checkpoint.flatMap { try? CheckpointHead(folder: $0) }?.generatedStates ?? 0 }

  /// Shows the result. Exit code 20 tells a script that the next run will get further, so a search that cannot get
  /// further is reported as a failure.
  ///
  /// - Parameter generatedStates: The number of generated states in the checkpoint that was resumed, if any.
  func finish(_ result: Checked, _ search: PlannedRun, before generatedStates: Int?) {
    let report = result.report
    show(result, of: search, isChosen: true)
    guard report.verdict == .inconclusive else { return }

    let obstacle: String? =
      switch report.stopReason {
      case .memory:
        "the search ran out of memory; raise the limit with --memory\(job.search.options.spillFolder == nil ? ", or use --spill" : "")"
      case .disk: "there was a disk error"
      case let reason? where reason.isExtentBound: "it would stop at the same --max-depth or --max-states limit"
      case .interrupt: nil
      case _ where report.checkpoint?.failure != nil && savedStates <= generatedStates ?? 0:
        "no checkpoint could be written"
      case _ where !FileManager.default.fileExists(atPath: checkpointPath(in: job.checkpoint ?? "")):
        """
        it would start from the beginning, because liveness checking needs all states in memory; pass --safety to skip \
        liveness
        """
      case _
      where report.isComplete && report.quantities.contains { $0.verdict == .inconclusive }
        && (report.stopReason == nil || report.generatedStates == generatedStates):
        "quantities must be computed in a single run on one machine; pass --safety to skip them"
      // A distributed search saves only whole levels.
      case .timeout where report.generatedStates == generatedStates || savedStates == generatedStates:
        "this run saved no progress; use a longer --timeout"
      default: nil
      }

    guard let obstacle else { return }
    Terminal.complain("the next run would get no further: \(obstacle)")
    reporter.entry.open(.task, "a checkpoint for the next run").close(as: .failed(.internalError))
  }
}

extension CheckJob {
  func discardCheckpoint(in folder: String) throws(CommandError) {
    do { try CheckpointFile.discard(in: folder, spillFolder: search.options.spillFolder) } catch {
      throw CommandError(error.isRefusal ? .usage : .internalError, "\(error)")
    }
  }
}
