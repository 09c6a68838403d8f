import DistCheckDriver
import DistCheckReporting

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
      options: [
        "--model": models.names, "-D": constants.settings, "--faults": environment.faults, "--from": start.name,
        "--nightly": nightly, "--safety": safety, "--symmetry": symmetry, "--reduce": reduce, "--strategy": strategy,
        "--lossy": lossy?.text, "--max-depth": maxDepth, "--max-states": maxStates.count,
        "--fewest-faults": fewestFaults,
      ])
  }
}
