import DistCheckDriver
import DistCheckMessages
import DistCheckReporting

// `--distributed` runs the searches of a file as one of several ranks.
extension FileCheck {
  func runOnRanks(_ sweeps: [[PlannedRun]]) async throws {
    let models = sweeps.map { $0[0].model }
    var check = self
    let generatedBefore = try check.chooseCheckpoint(models)
    let (searches, requests) = try await check.plan(models)
    guard let program = searches.first?.compiled.program else { return }

    let process = try await RankProcess(program, requests, runner)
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
      for var search in searches where !process.isOver {
        search.rankProcess = process
        _ = try await search.run(Request.Check(), options.sieveUse)
      }
      reporter.entry.skipOpenParts(.anotherRank)
    } else if options.continues, let search = sweeps.first?.first {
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
  private mutating func chooseCheckpoint(_ models: [ModelRunner.Model]) throws -> Int? {
    guard options.continues, let folder = options.checkpoint, let model = models.first else { return nil }
    switch try SavedSearch.fit(in: folder, to: SavedSearch.notes(file, model, options)) {
    case .absent:
      Terminal.inform("\(folder): starting a new search: there is no checkpoint")
      return nil
    case .other(let difference):
      throw CommandError(.usage, "\(folder): \(difference); remove the folder to start a new search")
    case .same(let generatedStates):
      Terminal.inform("\(folder): resuming the search from the checkpoint")
      options.resumeFrom = folder
      return generatedStates
    }
  }

  private func plan(_ models: [ModelRunner.Model]) async throws -> ([ModelSearch], [Request.Search]) {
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

        let search = ModelSearch(compiled: compiled, solver: options.solver)
        searches.append(search)
        var request = try await search.withSieve(options.request(model, of: file), options.sieveUse)
        if options.coverage.isSet { request.coverageCode = try await compiled.code() }
        requests.append(Request.Search(subject: compiled.subject, check: request))
      }
    }
    return (searches, requests)
  }
}
