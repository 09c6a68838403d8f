import DistCheckKernel
import DistCheckRuntime

/// Writes the checkpoints of a breadth-first search. `CheckpointLoader` reads them.
final class Checkpointer {
  let schedule: CheckpointSchedule
  private let system: TransitionSystem
  private let store: any SavedStore
  private let spill: Spill?

  /// Returns nil if there is no schedule, or the store cannot be saved.
  init?(_ store: some StateStore, _ spill: Spill?, _ schedule: CheckpointSchedule?, _ system: TransitionSystem) {
    guard let schedule, let store = store as? any SavedStore else { return nil }
    self.schedule = schedule
    self.system = system
    self.store = store
    self.spill = spill
  }

  /// - Parameter takeSnapshot: Called after the spill is synchronised, so that the elapsed time includes that wait.
  func write(_ options: CheckpointOptions, takeSnapshot: () -> SearchSnapshot) throws(FileError) {
    let spilled = try spill?.noted()
    let snapshot = takeSnapshot()
    let notes = options.notes + [snapshot.counters.stopping.note]
    var writer = try CheckpointWriter(folder: options.folder, format: store.checkpointFormat)
    try writer.put(notes: notes, identity: system.checkpointIdentity, spilled)

    let depth = snapshot.depth
    let counters = snapshot.counters
    let kept = snapshot.kept
    try writer.put(depth)
    try writer.put(counters, witnesses: snapshot.witnesses)
    try writer.put(snapshot.nextPeriodicCheck)
    try writer.put(counters.isAcyclicSoFar ? 1 : 0)

    if system.hasPooledValues { try PooledContent.saveAll(to: &writer) }
    try store.save(to: &writer)
    try put(snapshot.frontier, to: &writer)
    try put(snapshot.next, to: &writer)
    let deep = kept.indices.filter { !kept[$0].isEmpty && $0 != depth }
    try writer.put(deep.count)
    for depth in deep {
      try writer.put(depth)
      try put(kept[depth], to: &writer)
    }
    // Also write the complete current level, including the part that has been explored.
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

  mutating func put(notes: [String], identity: [UInt64], _ spill: Spill.Note?) throws(FileError) {
    try put(notes.count)
    for note in notes { try put(note) }
    try put(identity)
    try put(spill?.folder ?? "")
    try put(spill?.header.search ?? 0)
    for file in [spill?.states, spill?.frontier] {
      try put(file?.count ?? 0)
      try put(file?.checksum ?? 0)
    }
  }
}
