import DistCheckCluster
import DistCheckKernel
import DistCheckRuntime

extension Checker {
  /// Resumes a search from its checkpoint. The final counts are the same as if the search had never been interrupted.
  ///
  /// A checkpoint in format 1 may lack findings, so the search restarts from the initial states. It also restarts if
  /// the checkpoint comes from a release that missed some steps of programs, or some orders of messages.
  ///
  /// - Throws: `FileError` if the checkpoint is incomplete or belongs to another system.
  package func resume(from folder: String) throws(FileError) -> CheckResult {
    guard CheckpointFile.isOurs(CheckpointFile.path(in: folder)) != nil else {
      throw FileError(folder, reason: "there is no checkpoint here")
    }

    // The folder is locked before it is read, so that no other search resumes the same checkpoint.
    let checkpoints = try CheckpointSchedule(options.checkpoint ?? CheckpointOptions(folder: folder), resumes: true)
    defer { withExtendedLifetime(checkpoints) {} }
    var reader = try CheckpointReader(folder: folder)
    let notes = try reader.readNotes()
    if world != nil && !reader.isDistributed {
      throw FileError(
        folder, reason: "the checkpoint was not written with --distributed; resume it without that option",
        isRefusal: true)
    }

    // Drop the same late requests (those whose callers have stopped waiting) as the search that wrote the checkpoint.
    var checker = self
    checker.choosesLateRequests = false

    if reader.isOfFirstFormat {
      try reader.removeSpillOfFirstFormat(in: options.spillFolder)
      return checker.check(taking: checkpoints)
    }
    let stored = StoredCheckpoint(folder: folder, erasureNote: Self.erasureNote(in: notes))
    if try Releases.missedSteps(of: system, in: stored) {
      _ = try reader.readWords()  // the identity of the system, which depends on the layout of that release
      try reader.openSpill(orIn: options.spillFolder)?.remove()
      return checker.check(taking: checkpoints)
    }

    restoreErasure(from: notes)
    if reader.isDistributed {
      let world = world ?? .alone()
      checker.world = world
      checker.options.checkpoint = options.checkpoint ?? CheckpointOptions(folder: folder)
      return checker.runPlan { checker, isFirst in checker.lead(world, resumes: isFirst, taking: checkpoints) }
    }
    return try checker.runPlan { checker, isFirst throws(FileError) in
      // After a refinement, states hold more information, so the states in the checkpoint cannot be reused.
      isFirst ? try checker.continueSearch(&reader, notes: notes, checkpoints) : checker.explore(taking: checkpoints)
    }
  }

  private func continueSearch(_ reader: inout CheckpointReader, notes: [String], _ checkpoints: CheckpointSchedule)
    throws(FileError) -> CheckResult
  {
    let identity = try reader.readWords()
    guard let resumable = Releases.resumable(system, identity: identity) else {
      throw FileError(
        reader.path, reason: "the checkpoint was written for a different specification or different constants")
    }

    var checker = self
    checker.system = resumable

    // The checkpoint decides how states are stored, and the plan has to know that.
    let spill = try reader.openSpill(orIn: options.spillFolder)
    spill?.frontierShare = options.thresholds.itemShare
    checker.options.spillFolder = spill?.folder
    checker.options.storage = .compact

    checkpoints.options.notes = options.checkpoint?.notes ?? []
    let schedule = options.checkpoint == nil ? nil : checkpoints
    return try checker.search(compactStore(isReviewed: false), spill: spill, schedule: schedule) {
      search throws(FileError) in try search.readCheckpoint(&reader, notes: notes)
    }
  }
}
