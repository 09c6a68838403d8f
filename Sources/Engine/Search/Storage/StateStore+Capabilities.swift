import DistCheckRuntime

/// A store that numbers its states. The liveness check refers to states by these numbers.
protocol NumberedStore: StateStore where Probe: NumberedProbe {
  /// An exclusive upper bound on the numbers of states. It is valid until the store grows.
  var numberLimit: Int { get }
  /// Calls the body with the number of every state in one of `slices` slices of the store, until it returns false.
  ///
  /// - Parameter frontierRuns: The frontier entries of all states that were inserted, if the store `keepsFrontiers`.
  func forEachNumber(frontierRuns: [FrontierRun], slice: Int, of slices: Int, _ body: (Int) -> Bool)
}

extension NumberedStore {
  static var numberSlices: Int { 1024 }

  func forEachNumber(frontierRuns: [FrontierRun], _ body: (Int) -> Bool) {
    forEachNumber(frontierRuns: frontierRuns, slice: 0, of: 1, body)
  }
}

protocol NumberedProbe: StateProbe {
  /// Returns -1 if the state is absent.
  func number(key: UInt64, _ packed: UnsafePointer<UInt64>) -> Int
  /// Prefetches the memory that `restore` reads first.
  func prefetch(number: Int)
  func restore(_ number: Int, into packed: UnsafeMutablePointer<UInt64>, memo: UnsafeMutablePointer<UInt32>)
}

extension NumberedProbe {
  @inline(__always)
  func prefetch(number: Int) {}
}

/// A store from which states can be restored, so that the frontier entries of a level need not be kept.
protocol RestorableStore: StateStore {
  /// Restores the packed form of every state in memory that was first reached at a depth, in no particular order.
  ///
  /// - Parameter part: Which of the `parts` parts of the table to visit. It is also the number of the calling worker.
  func forEachState(label: UInt64, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void)
}

/// A store that adapts its representation to the states that it holds.
protocol AdaptableStore: StateStore {
  var wantsRebuild: Bool { get }
  /// Adapts the representation to the stored states. No worker may be running or holding a block.
  ///
  /// The store stays unchanged if rebuilding would take too much memory or time, or if the system refuses memory.
  ///
  /// - Parameter frontierRuns: All frontier entries that are still needed; they may be rewritten. None is on disk.
  func rebuild(frontierRuns: [FrontierRun], _ work: StoreWork)
  /// Whether a store of uncompressed states would take less memory than this one, and should replace it.
  ///
  /// - Parameter frontierBytes: The memory that frontier entries take in addition to the store.
  func needsMigration(frontierBytes: Int) -> Bool
  var mayNeedMigration: Bool { get }
}

protocol SpillableStore: RestorableStore {
  /// Marks the states in the table that seemed new at a depth but are on disk, and returns their number.
  func markDuplicates(_ spill: Spill, label: UInt64, _ work: StoreWork) throws(FileError) -> Int
  func withoutDuplicates(_ run: FrontierRun) -> FrontierRun
  /// Writes every state to disk that is not there yet, and empties the table.
  func moveStates(to spill: Spill, _ work: StoreWork) throws(FileError)
  /// Like `forEachState(label:part:of:_:)`, but for the states on disk.
  func forEachState(
    label: UInt64, part: Int, of parts: Int, in spill: Spill, _ body: (UnsafePointer<UInt64>) -> Void
  ) throws(FileError)
}

/// A store that can be saved in a checkpoint. Each frontier entry is one word: the state's key, whose top eight bits
/// are 0.
protocol SavedStore: StateStore {
  var checkpointFormat: CheckpointFile.Format { get }
  func save(to writer: inout CheckpointWriter) throws(FileError)
  /// This store must be empty.
  func restore(from reader: inout CheckpointReader) throws(FileError)
  /// The number of states that are in memory and not also on disk.
  var newEntryCount: Int { get }
}
