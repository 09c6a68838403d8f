import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// `--distributed` runs the searches of a file as one of several ranks.
extension FileCheck {
  func runOnRanks(_ sweeps: [[PlannedRun]]) async throws {
    let models = sweeps.map { $0[0].model }
    let generatedBefore = try chooseCheckpoint(models)
    let (searches, requests) = try await plan(models, resuming: generatedBefore == nil ? nil : job.checkpoint)
    guard let program = searches.first?.compiled.program else { return }

    let process = try await RankProcess(program, requests, runner)
    var check = self
    check.rankProcess = process
    do {
      try await check.takePart(process, sweeps, searches, generatedBefore: generatedBefore)
    } catch  where searches.count == 1 {
      // The search is over, but wait for MPI to end. A rank that exits earlier makes the launcher kill the others.
      try? await process.finish()
      throw error
    }
    try await process.finish()
  }

  private func takePart(
    _ process: RankProcess, _ sweeps: [[PlannedRun]], _ searches: [ModelSearch], generatedBefore: Int?
  ) async throws {
    if process.rank > 0 {
      for search in searches where !process.isOver { try await search.follow(as: process) }
      reporter.entry.skipOpenParts(.anotherRank)
    } else if job.continues, let search = sweeps.first?.first {
      try await reporter.attempt(search) {
        finish(try await check(search.model, search.values), search, before: generatedBefore)
      }
    } else {
      try await run(sweeps)
    }
  }

  /// Decides whether `--continue` resumes the checkpoint. All ranks read it at the same time, so none may remove a
  /// checkpoint that does not match.
  ///
  /// - Returns: The number of generated states in the checkpoint to resume, or nil to start from the beginning.
  private func chooseCheckpoint(_ models: [ModelRunner.Model]) throws -> Int? {
    guard job.continues, let folder = job.checkpoint, let model = models.first else { return nil }
    switch try SavedSearch.fit(in: folder, to: SavedSearch.notes(file, model, job)) {
    case .absent:
      Terminal.inform("\(folder): starting a new search: there is no checkpoint")
      return nil
    case .other(let difference):
      throw CommandError(.usage, "\(folder): \(difference); remove the folder to start a new search")
    case .same(let generatedStates):
      Terminal.inform("\(folder): resuming the search from the checkpoint")
      return generatedStates
    }
  }

  private func plan(_ models: [ModelRunner.Model], resuming folder: String?) async throws -> (
    [ModelSearch], [Request.Search]
  ) {
    var searches: [ModelSearch] = []
    var requests: [Request.Search] = []
    for model in models {
      for values in ConstantSetting.combinations(prepared.settings) {
        let compiled = try await runner.configure(model, values)
        if let first = searches.first, first.compiled.program != compiled.program {
          throw CommandError(
            .usage,
            "--distributed and a sweep over sizes cannot be used together: each size is compiled to a separate program")
        }

        let search = ModelSearch(job: job, compiled: compiled, process: .foreground, resumedFolder: folder)
        searches.append(search)
        let request = try await search.request()
        requests.append(Request.Search(subject: compiled.subject, check: request))
      }
    }
    return (searches, requests)
  }
}
