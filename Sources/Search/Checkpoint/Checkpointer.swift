import DistCheckCore
import DistCheckRuntime

/// Writes the checkpoints of a breadth-first search. `CheckpointLoader` reads them.
final class Checkpointer {
  let schedule: CheckpointSchedule
  private let system: TransitionSystem
  private let packing: Packing
  private let store: any SavedStore
  private let spill: Spill?
  /// Replaces the clock of the schedule, in tests.
  private let rendezvousPerCheckpoint: Int?

  /// Nil where the disk is for spilling only.
  init?(_ disk: Disk, _ system: TransitionSystem, _ packing: Packing, _ thresholds: SearchThresholds) {
    guard let schedule = disk.checkpoints else { return nil }
    self.schedule = schedule
    self.system = system
    self.packing = packing
    store = disk.store
    spill = disk.spill
    rendezvousPerCheckpoint = thresholds.rendezvousPerCheckpoint
  }

  func isDue(atRendezvous number: Int) -> Bool { rendezvousPerCheckpoint.map { number % $0 == 0 } ?? schedule.isDue }

  /// Writes a checkpoint; the schedule notes whether that has failed.
  ///
  /// - Parameters:
  ///   - prepare: Makes the search ready, or throws why it cannot be checkpointed in the folder that is passed.
  ///   - takeSnapshot: Called after the spill is synchronised, so that the elapsed time includes that wait.
  func write(prepare: (_ folder: String) throws(FileError) -> Void, takeSnapshot: () -> SearchSnapshot) {
    schedule.write { options throws(FileError) in
      try prepare(options.folder)
      try writeFile(options, takeSnapshot)
    }
  }

  private func writeFile(_ options: CheckpointOptions, _ takeSnapshot: () -> SearchSnapshot) throws(FileError) {
    let spilled = try spill?.noted()
    var writer = try CheckpointWriter(folder: options.folder)
    try writer.put(options.notes.count)
    for note in options.notes { try writer.put(note) }
    try writer.put(CheckpointIdentity(system, packing).words)
    try writer.put(spilled)

    let snapshot = takeSnapshot()
    let (depth, counters, kept) = (snapshot.depth, snapshot.counters, snapshot.kept)
    try writer.put(depth)
    try writer.put(counters, witnesses: snapshot.witnesses)
    try writer.put(snapshot.nextPeriodicCheck)
    try writer.put(counters.isAcyclicSoFar ? 1 : 0)

    try store.save(to: &writer)
    try put(snapshot.frontier, to: &writer)
    try put(snapshot.next, to: &writer)
    let deep = kept.indices.filter { !kept[$0].isEmpty && $0 != depth }
    try writer.put(deep.count)
    for depth in deep {
      try writer.put(depth)
      try put(kept[depth], to: &writer)
    }
    // The level that is being explored is kept as a whole, too.
    try put(kept[depth], to: &writer)
    try writer.finish { () throws(FileError) in try spill?.claim() }
  }

  private func put(_ frontier: Frontier, to writer: inout CheckpointWriter) throws(FileError) {
    let runs = frontier.segment + frontier.runs
    try writer.put(runs.reduce(0) { $0 + $1.count })
    for run in runs { for k in 0..<run.count { try writer.put(run.entries[k]) } }
    try writer.put(frontier.spilled.count)
    for run in frontier.spilled {
      try writer.put(run.first)
      try writer.put(run.count)
    }
  }
}

extension CheckpointWriter {
  mutating func put(_ counters: SearchCounters, witnesses: [Position?]) throws(FileError) {
    for number in [
      counters.storedStates, counters.exploredStates, counters.generatedStates, counters.statesOutsideConstraint,
      Int(counters.elapsed / .microseconds(1)),
    ] { try put(number) }
    for action in counters.coverage {
      for number in [action.taken, action.enabled, action.newStates] { try put(number) }
    }
    for position in witnesses {
      guard case .state(let state, let depth, _) = position else {
        try put([])
        continue
      }
      try put(state)
      try put(depth)
    }
  }

  mutating func put(_ spill: Spill.Note?) throws(FileError) {
    try put(spill?.folder ?? "")
    try put(spill?.header.search ?? 0)
    for file in [spill?.states, spill?.frontier] {
      try put(file?.count ?? 0)
      try put(file?.checksum ?? 0)
    }
  }
}
