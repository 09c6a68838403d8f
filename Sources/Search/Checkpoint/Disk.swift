/// What a search has on disk, and the store, which can be there.
struct Disk {
  let store: any SpillableStore & SavedStore
  /// Where to go when memory is full; nil to stop then.
  let spill: Spill?
  /// Checkpoints the search periodically.
  let checkpoints: CheckpointSchedule?
}
