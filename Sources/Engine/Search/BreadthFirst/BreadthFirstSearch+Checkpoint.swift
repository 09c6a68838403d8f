import DistCheckKernel
import DistCheckRuntime

extension BreadthFirstSearch {
  /// Writes a checkpoint in the midst of a level, when it is time for one.
  ///
  /// None is written after a finding that ends the search: only the rest of the level is explored then.
  func writeCheckpointIfDue() {
    guard let checkpointer, !isAnyWorkerBusy,
      thresholds.rendezvousPerCheckpoint.map({ rendezvousCount % $0 == 0 }) ?? checkpointer.schedule.isDue
    else { return }
    gatherFindings()
    if !hasFinalFinding { writeCheckpoint() }
  }

  /// Writes a checkpoint, if the search has checkpoints. No worker is at work, and none has a block.
  func writeCheckpoint() {
    guard let checkpointer else { return }
    checkpointer.schedule.write { options throws(FileError) in
      try prepareForCheckpoint(in: options.folder)
      func write() throws(FileError) { try checkpointer.write(options) { snapshot } }
      if let tableSupervisor { try tableSupervisor.withPlainKeys(for: options, write) } else { try write() }
    }
  }

  /// Moves what the workers have found to `next`.
  ///
  /// - Throws: `FileError` when the disk fails, and when states are left over that a resumed search would miss.
  private func prepareForCheckpoint(in folder: String) throws(FileError) {
    guard spiller?.failure == nil, !isAnyWorkerBusy, workerStates.allSatisfy({ !$0.pointee.hasOmitted }),
      settleNextLevel()
    else {
      throw spiller?.failure ?? FileError(folder, reason: "a bound was reached in the midst of a state's successors")
    }
    guard counters.generatedStates >= system.initialStates.count else {
      throw FileError(folder, reason: "some initial states were not stored yet")
    }
  }

  private var snapshot: SearchSnapshot {
    SearchSnapshot(
      depth: depth, counters: totals, witnesses: findings.properties,
      nextPeriodicCheck: liveness?.nextPeriodicCheck ?? 0, frontier: frontier, next: next, kept: kept)
  }
}

extension BreadthFirstSearch where Store: SavedStore {
  /// Takes up what a checkpoint holds. The search has not begun, and its store is empty.
  ///
  /// - Throws: `FileError` where the checkpoint is damaged.
  func readCheckpoint(_ reader: inout CheckpointReader, notes: [String]) throws(FileError) {
    let loader = CheckpointLoader(system, store, arena, spill: spiller?.spill)
    let saved = try loader.load(&reader, hasLiveness: liveness != nil)
    depth = saved.depth
    earlier = saved.counters
    earlier.stopping = StoppingFacts(notes: notes, of: system)
    findings.properties = saved.witnesses
    liveness?.nextPeriodicCheck = saved.nextPeriodicCheck
    frontier = saved.frontier
    next = saved.next
    kept = saved.kept
    spiller?.copies = loader.copies
    // A checkpoint does not say how the steps before it have changed bits.
    for worker in workers { worker.cycleHints.pointee.changes = nil }
    beginWriting(depth: depth + 1)
    refreshProbes()
  }
}
