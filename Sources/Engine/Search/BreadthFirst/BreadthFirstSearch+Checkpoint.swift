import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

extension BreadthFirstSearch {
  /// Writes a checkpoint in the middle of a level, if one is due.
  ///
  /// No checkpoint is written after a finding that ends the search, because only the rest of the level remains to be
  /// explored.
  func writeCheckpointIfDue() {
    guard let checkpointer, !isAnyWorkerBusy,
      thresholds.rendezvousPerCheckpoint.map({ rendezvousCount % $0 == 0 }) ?? checkpointer.schedule.isDue
    else { return }
    gatherFindings()
    if !hasFinalFinding { writeCheckpoint() }
  }

  /// Does nothing unless checkpoints are enabled. All workers must be idle and have no unfinished block.
  func writeCheckpoint() {
    guard let checkpointer else { return }
    checkpointer.schedule.write { options throws(FileError) in
      try prepareForCheckpoint(in: options.folder)
      func write() throws(FileError) { try checkpointer.write(options) { snapshot } }
      if let tableSupervisor, tableSupervisor.isOn {
        try tableSupervisor.withPlainKeys(for: options, write)
      } else {
        try write()
      }
      stepCacheSupervisor?.trial.skipTime()
    }
  }

  /// Moves the states that the workers have found to `next`.
  ///
  /// - Throws: `FileError` if the disk fails, or if a resumed search would miss some states.
  private func prepareForCheckpoint(in folder: String) throws(FileError) {
    guard spiller?.failure == nil, !isAnyWorkerBusy, workerStates.allSatisfy({ !$0.pointee.hasOmitted }),
      settleNextLevel()
    else {
      throw spiller?.failure ?? FileError(folder, reason: "the search reached a bound while it was expanding a state")
    }
    guard counters.generatedStates >= system.initialStates.count else {
      throw FileError(folder, reason: "some initial states had not been stored yet")
    }
  }

  private var snapshot: SearchSnapshot {
    SearchSnapshot(
      depth: depth, counters: totals, witnesses: findings.properties,
      nextPeriodicCheck: liveness?.nextPeriodicCheck ?? 0, frontier: frontier, next: next, kept: kept)
  }
}

extension BreadthFirstSearch where Store == CompactStore {
  /// The search must not have started, and its store must be empty.
  ///
  /// - Throws: `FileError` if the checkpoint is damaged.
  func readCheckpoint(_ reader: inout CheckpointReader, notes: [String]) throws(FileError) {
    // A search without the step cache still needs it to read the keys.
    let supervisor = stepCacheSupervisor ?? StepCacheSupervisor(self, TableThresholds())
    if reader.format == .stepCache && !supervisor.prepareToLoad() {
      throw FileError(reader.path, reason: "the specification or the memory does not allow its step cache")
    }

    let loader = CheckpointLoader(system, store, arena, spill: spiller?.spill)
    let saved = try loader.load(&reader, hasLiveness: liveness != nil)
    depth = saved.depth
    earlier = saved.counters
    earlier.stopping = StoppingFacts(notes: notes)
    for case (let property, let witness?) in saved.witnesses.enumerated() { findings.note(property: property, witness) }
    liveness?.nextPeriodicCheck = saved.nextPeriodicCheck
    frontier = saved.frontier
    next = saved.next
    kept = saved.kept
    spiller?.copies = loader.copies
    // A checkpoint does not record which bits the earlier steps changed.
    for worker in workers { worker.cycleHints.pointee.changes = nil }
    beginWriting(depth: depth + 1)
    refreshProbes()
    if supervisor.isOn && !supervisor.didLoad(isWanted: stepCacheSupervisor != nil) {
      throw reader.outOfMemory
    }
  }
}
