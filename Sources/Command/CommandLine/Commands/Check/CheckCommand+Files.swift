import DistCheckDriver
import DistCheckExports
import DistCheckReporting
import DistCheckSystem

// Checks the files on the command line in order. While one file is searched, the next ones are compiled.
extension CheckCommand {
  /// The number of files to compile ahead. A compiler needs a few hundred megabytes, so a large machine does not run
  /// one per core.
  private static var filesAhead: Int { min(8, Machine.processors) }

  func check(
    _ files: [PlannedFile], _ comparisons: Comparisons, _ ledger: Ledger, _ recorders: [any Recorder]
  ) async throws {
    let job = try CheckJob(self)
    var ahead: [Int: Result<PreparedFile, CommandError>] = [:]
    func prepared(_ index: Int, isAhead: Bool) -> Result<PreparedFile, CommandError> {
      let result =
        ahead[index]
        ?? Result { () throws(CommandError) in
          try PreparedFile(
            files[index].file.get(), files[index].share, job, isAlone: files.count == 1, isAhead: isAhead)
        }
      ahead[index] = result
      return result
    }

    for index in files.indices {
      CompilerWait.restart()
      let reporter = FileReporter(files[index].entry, in: ledger, recorders: recorders)
      if Interrupts.count > 0, case .success = files[index].file {
        reporter.noteInterruption()
      } else {
        let current = prepared(index, isAhead: false)
        for next in files.indices.dropFirst(index + 1).prefix(Self.filesAhead) { _ = prepared(next, isAhead: true) }
        do {
          try await FileCheck(prepared: current.get(), job: job, comparisons: comparisons, reporter: reporter)
            .run()
        } catch let error as CommandError {
          reporter.fail(error)
        }
        reporter.finish()
      }
      if case .success(let done)? = ahead.removeValue(forKey: index) { await done.stop() }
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

  private func requireOne(of files: [SpecificationFile], in path: String) throws(CommandError) {
    let sweep: String? = openEnds.map { _ in "an open range" }
    guard files.count > 1, let option = settings[.checkpoint, .model, .constants, .replay, .distributed] ?? sweep
    else { return }
    throw CommandError(.usage, "\(option): \(path) contains \(files.count) specifications; name one of them")
  }
}

struct PlannedFile {
  let file: Result<SpecificationFile, CommandError>
  let share: FileShare
  let entry: Ledger.Entry
}

/// The searches of a file that a shard runs. Searches are numbered by model, and within a model by combination of
/// constants.
struct FileShare: Sendable {
  /// The shard, and the offset at which the round-robin assignment starts in this file. Nil if the shard runs all
  /// searches.
  fileprivate var turns: (shard: Shard, first: Int)?

  func contains(_ search: Int) -> Bool { turns.map { $0.shard.contains($0.first + search) } ?? true }
}

// Support for `--shard`, which divides the work among several independent runs.
extension CheckCommand {
  /// Returns the files that this shard works on. If there are at least as many files as shards, each shard gets whole
  /// files and compiles no others. Otherwise the searches of each file are dealt to the shards in turn, starting with a
  /// different shard for each file.
  ///
  /// Every file gets an entry in the ledger, including those of other shards.
  func filesOfShard(openedIn ledger: Ledger) -> [PlannedFile] {
    let files = files()
    return files.enumerated().compactMap { index, file in
      let entry = ledger.open(.file, file.path, number: index)
      var share = FileShare()

      if let shard = shard.value, lossy == nil {
        if files.count < shard.count {
          share.turns = (shard, index * shard.count / files.count)
        } else if !shard.contains(index) {
          entry.close(as: .skipped(.anotherShard))
          return nil
        }
      }
      return PlannedFile(file: file.file, share: share, entry: entry)
    }
  }

  var shardedJob: ShardedJob {
    ShardedJob(
      lossy == nil ? .check : .swarm, files: files().map { try? $0.file.get() },
      options: settings.with(.shared))
  }
}
