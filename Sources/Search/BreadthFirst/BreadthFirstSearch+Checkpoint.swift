import DistCheckCore
import DistCheckRuntime

extension BreadthFirstSearch {
  /// Writes a checkpoint in the midst of a level, when it is time for one.
  ///
  /// What ends the search is not checkpointed: the level is explored to its end instead, and then the search is over.
  func writeCheckpointIfDue() {
    guard let checkpointer, checkpointer.isDue(atRendezvous: rendezvousCount),
      workerStates.allSatisfy({ !$0.pointee.isBusy })
    else { return }
    gatherFindings()
    if !findings.endSearch(system) { writeCheckpoint() }
  }

  /// Writes a checkpoint, if the search has checkpoints. No worker is at work, and none has a block.
  func writeCheckpoint() {
    checkpointer?.write(
      prepare: { folder throws(FileError) in try prepareForCheckpoint(in: folder) }, takeSnapshot: { snapshot })
  }

  /// Moves what the workers have found to `next`.
  ///
  /// - Throws: `FileError` when the disk fails, and when states are left over that a resumed search would miss.
  private func prepareForCheckpoint(in folder: String) throws(FileError) {
    guard spiller?.failure == nil, workerStates.allSatisfy({ !$0.pointee.isBusy && !$0.pointee.hasOmitted }),
      settleNextLevel()
    else {
      throw spiller?.failure ?? FileError(folder, reason: "a bound was reached in the midst of a state's successors")
    }
    guard counters.generatedStates >= system.initialStates.count else {
      throw FileError(folder, reason: "some initial states were not stored yet")
    }
  }

  private var snapshot: SearchSnapshot {
    var totals = counters
    totals.storedStates = storedStates
    totals.elapsed = elapsed
    totals.coverage = coverage
    totals.isAcyclicSoFar = isAcyclicSoFar
    return SearchSnapshot(
      depth: depth, counters: totals, witnesses: findings.properties,
      nextPeriodicCheck: liveness?.nextPeriodicCheck ?? 0, frontier: frontier, next: next, kept: kept)
  }
}

extension BreadthFirstSearch where Store: SavedStore {
  /// Takes up what a checkpoint holds. The search has not begun, and its store is empty.
  ///
  /// - Throws: `FileError` where the checkpoint is damaged.
  func readCheckpoint(_ reader: inout CheckpointReader) throws(FileError) {
    let loader = CheckpointLoader(system, packing, store, arena, spill: spiller?.spill)
    let saved = try loader.load(&reader, hasLiveness: liveness != nil)
    depth = saved.depth
    earlier = saved.counters
    findings.properties = saved.witnesses
    liveness?.nextPeriodicCheck = saved.nextPeriodicCheck
    frontier = saved.frontier
    next = saved.next
    kept = saved.kept
    spiller?.copies = loader.copies
    resumeWorkers()
  }

  /// Lets the workers go on with the level that was read from a checkpoint.
  private func resumeWorkers() {
    // A checkpoint does not say how the steps before it have changed bits.
    for workerState in workerStates { workerState.pointee.changes = nil }
    beginWriting(depth: depth + 1)
    refreshProbes()
  }
}
