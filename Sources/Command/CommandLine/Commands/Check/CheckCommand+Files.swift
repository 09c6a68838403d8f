import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import DistCheckSystem

// The files of a command line, one after the other. While one is searched, the next ones are compiled.
extension CheckCommand {
  /// A compiler takes some hundred megabytes, so not every core of a large machine gets one.
  private static var filesAhead: Int { min(8, Machine.processors) }

  func check(
    _ files: [(path: String, file: Result<SpecificationFile, CommandError>, share: FileShare)],
    _ comparisons: Comparisons, _ recorders: [any Recorder]
  ) async throws -> [Tally] {
    let optimization = try optimization
    var ahead: [Int: Result<PreparedFile, CommandError>] = [:]
    func prepared(_ index: Int, isAhead: Bool) -> Result<PreparedFile, CommandError> {
      let result =
        ahead[index]
        ?? Result { () throws(CommandError) in
          try PreparedFile(
            files[index].file.get(), files[index].share, self, optimization, isAlone: files.count == 1, isAhead: isAhead
          )
        }
      ahead[index] = result
      return result
    }
    var tallies: [Tally] = []
    for index in files.indices {
      let tally = Tally(path: files[index].path, recorders: recorders)
      tally.place = ShardPlace(file: files[index].share.file)
      defer { tallies.append(tally) }
      if Interrupts.count > 0, case .success = files[index].file {
        tally.noteInterruption(isSaid: tallies.contains { $0.statuses.contains(.inconclusive) })
      } else {
        let current = prepared(index, isAhead: false)
        for next in files.indices.dropFirst(index + 1).prefix(Self.filesAhead) { _ = prepared(next, isAhead: true) }
        do {
          try await FileCheck(prepared: current.get(), options: self, comparisons: comparisons, tally: tally).run()
        } catch let error as CommandError {
          tally.fail(error)
        }
        tally.finish()
      }
      if case .success(let done)? = ahead.removeValue(forKey: index) { await done.stop() }
    }
    return tallies
  }

  /// Options that read the compiled code, or compare two builds, need the optimised build.
  private var optimization: Optimization {
    get throws {
      let asked = try compilation.optimization.value
      return reduce || coverage.isSet || whyNot != nil || explainGuards || selfCheck || sieve == .always
        || demandsTables
        ? .always : asked
    }
  }

  func files() -> [(path: String, file: Result<SpecificationFile, CommandError>)] {
    paths.flatMap { path -> [(path: String, file: Result<SpecificationFile, CommandError>)] in
      do throws(CommandError) {
        let files = try SpecificationFile.files(at: path, with: compilation.companions)
        try requireOne(of: files, in: path)
        return files.map { ($0.path, .success($0)) }
      } catch { return [(path, .failure(error))] }
    }
  }

  /// Some options are about one specification, and a folder can hold several.
  private func requireOne(of files: [SpecificationFile], in path: String) throws(CommandError) {
    guard files.count > 1, let option = settings[.checkpoint, .model, .constants, .replay, .distributed]
    else { return }
    throw CommandError(.usage, "\(option): \(path) holds \(files.count) specifications; name one of them")
  }
}

/// Which searches of a file a shard runs. They are numbered by model, and within a model by combination of constants.
struct FileShare: Sendable {
  /// Its index among all files of the command line.
  var file: Int
  /// Nil for all of them.
  fileprivate var turns: (shard: Shard, first: Int)?

  func contains(_ search: Int) -> Bool { turns.map { $0.shard.contains($0.first + search) } ?? true }
}

// `--shard`: one of several independent runs.
extension CheckCommand {
  /// With at least as many files as shards, a shard gets whole files, and compiles no others. Otherwise the searches of each
  /// file go to the shards in turn, beginning with another shard for each file.
  func filesOfShard() -> [(path: String, file: Result<SpecificationFile, CommandError>, share: FileShare)] {
    let files = files()
    return files.enumerated().compactMap { index, file in
      var share = FileShare(file: index)
      guard let shard = shard.value, lossy == nil else { return (file.path, file.file, share) }
      if files.count < shard.count { share.turns = (shard, index * shard.count / files.count) }
      return share.turns != nil || shard.contains(index) ? (file.path, file.file, share) : nil
    }
  }

  var job: ShardedJob {
    ShardedJob(
      lossy == nil ? .check : .swarm, files: files().map { try? $0.file.get() },
      options: settings.with(.shared))
  }
}
