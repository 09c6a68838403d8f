import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Searches on several ranks.
///
/// Rank 0 runs the checker as one machine does, and orders the other ranks to take part in each of its searches. There
/// can be several, since a search begins again when it has read an erased value.
extension Checker {
  /// On rank 0.
  ///
  /// - Parameters:
  ///   - resumes: Whether to go on from the checkpoint in the folder of the schedule.
  ///   - taken: The schedule, if the folder is taken already.
  func lead(_ world: Communicator, resumes: Bool, taking taken: CheckpointSchedule?) -> CheckResult {
    world.broadcast([resumes ? 1 : 0] + system.knowledge)
    return search(in: world, resumes: resumes, taking: taken)
  }

  /// On the other ranks: takes part in the searches of rank 0, until that calls `dismiss`.
  package func follow(_ world: Communicator) {
    SystemThread.withLargeStack {
      var follower = self
      follower.world = world
      let planned = follower.following(follower.plan)
      while case let order = world.broadcast([]), let resumes = order.first {
        _ = planned.abstracted(knowing: Array(order.dropFirst())).search(in: world, resumes: resumes != 0, taking: nil)
      }
    }
  }

  /// In place of `follow`, on a rank that has no system to search.
  package static func decline(_ world: Communicator, because reason: String) {
    while !world.broadcast([]).isEmpty {
      try? world.together { () throws(FileError) in
        throw FileError("rank \(world.rank)", reason: reason, isRefusal: true)
      }
    }
  }

  /// On rank 0, after its checker has returned.
  package static func dismiss(_ world: Communicator) { world.broadcast([]) }

  private func search(in world: Communicator, resumes: Bool, taking taken: CheckpointSchedule?) -> CheckResult {
    var checker = self
    // Ranks on one machine share its processors and its memory.
    let own = mix(mix(0, world.host), Machine.affinity)
    let peers = world.allGather([own]).count { $0 == [own] }
    checker.options.threads =
      options.threads ?? Machine.allocation.threads(among: world.neighbours, withAffinity: peers)
    if bounds == Bounds(maxDepth: bounds.maxDepth, maxStates: bounds.maxStates, timeout: bounds.timeout) {
      checker.bounds.memory /= world.neighbours
    }
    let workers = checker.workers
    checker.bounds.memory -= checker.options.searchThresholds.fitBatches(
      into: checker.bounds.memory / 8, workers: workers, ranks: world.size, width: system.packing.width)
    checker.onProgress = { [onProgress] progress in
      let total = progress.summed(over: world)
      if world.rank == 0 { onProgress?(total) }
    }
    let spillFolder = options.spillFolder.map { "\($0)/rank-\(world.rank)" }
    defer { if let spillFolder { rmdir(spillFolder) } }
    do {
      return try checker.search(in: world, checker.files(world, spillFolder, resumes: resumes, taking: taken))
    } catch {
      return CheckResult(system, stoppedBy: .disk, error)
    }
  }

  private struct Files {
    var spill: Spill?
    var checkpoints: DistributedCheckpointer?
    var restoration: CheckpointRestoration?
  }

  /// A collective.
  private func files(
    _ world: Communicator, _ spillFolder: String?, resumes: Bool, taking taken: CheckpointSchedule?
  ) throws(FileError) -> Files {
    var files = Files()
    var schedule = taken
    try world.together { () throws(FileError) in
      // A checkpoint has all states, so spilled ones need not outlive the process.
      if let spillFolder { files.spill = try Spill(folder: spillFolder, isNameless: true) }
      files.spill?.frontierShare = options.thresholds.itemShare
      guard let checkpoint = options.checkpoint, world.rank == 0 else { return }
      if schedule == nil { schedule = try CheckpointSchedule(checkpoint, resumes: false) }
      schedule?.options.notes = checkpoint.notes
    }
    let identities = world.allGather(system.checkpointIdentity)
    if let other = identities.firstIndex(where: { $0 != identities[0] }) {
      throw FileError("rank \(other)", reason: "has other constants or initial states than rank 0", isRefusal: true)
    }
    guard let folder = options.checkpoint?.folder else { return files }
    try world.together { () throws(FileError) in
      guard resumes else { return }
      do throws(FileError) {
        files.restoration = try CheckpointRestoration(
          folder: folder, system, Ownership(rank: world.rank, size: world.size))
      } catch { throw FileError(error.path, reason: error.reason, isRefusal: true) }
    }
    files.checkpoints = try DistributedCheckpointer(
      world, folder: folder, schedule, system, resumed: files.restoration?.manifest)
    return files
  }

  private func search(in world: Communicator, _ files: Files) -> CheckResult {
    func run<Store: StateStore>(_ made: (store: Store, arena: FrontierArena)?) -> CheckResult {
      guard world.sum(made == nil ? 1 : 0) == 0 else { return CheckResult(system, stoppedBy: .memory) }
      let connect = { (workers: [SearchWorker]) -> any SearchPeers in
        Rank(world, workers, options.searchThresholds, checkpoints: files.checkpoints, restoration: files.restoration)
      }
      return search(made, spill: files.spill, connect: connect) { ($0.peers as? Rank)?.begin($0) }
    }

    if plan.isOn(.fullStorage) { return run(fullStore()) }
    // Trees that were asked for give way to uncompressed states only when the numbers of their nodes run out.
    var checker = self
    if options.storage == .compact { checker.options.thresholds.firstReview = .max }
    return run(checker.compactStore(isReviewed: files.spill == nil))
  }
}
