/// What a search has on disk, and the store, which can be there.
struct Disk {
  let store: any SpillableStore & SavedStore
  /// Where to go when memory is full; nil to stop then.
  let spill: Spill?
  /// Writes the search down, now and then.
  let checkpoints: CheckpointSchedule?
}
