import DistCheckRuntime

/// The set of visited states, each with the depth at which it was first reached.
///
/// All workers share the store. The table is lock-free: an insertion is one compare-and-exchange, and the loser of a
/// race finds the winner's entry. The table can grow only while no worker is running. So a worker first claims room for
/// a block of states, and requests a rendezvous if there is none.
///
/// `FullStore` keeps whole packed states. `CompactStore` keeps a 56-bit key from which the state can be restored.
/// `HashStore` and `BitStore` keep so little that they can mistake one state for another, which makes the search lossy.
/// Optional capabilities have their own protocols, in `StateStore+Capabilities.swift`. Expanders are specialised for
/// each store, so the protocol costs nothing in the inner loop.
protocol StateStore {
  associatedtype Probe: StateProbe

  /// Whether this is a `LossyStore`. As a static requirement, it is a constant in the specialised inner loop.
  static var isLossy: Bool { get }

  /// The number of words in a *frontier entry*, which is what a frontier holds for each unexplored state.
  var frontierEntryWords: Int { get }
  /// The number of 32-bit values that a probe records for each source state, to encode its successors faster.
  var memoWidth: Int { get }

  /// The probe is valid until the store grows.
  func probe(worker: Int) -> Probe

  /// Returns false if the store has to grow first.
  func claim(_ states: Int) -> Bool
  /// Gives back the unused part of a worker's claim.
  func settle(_ claimed: Int, inserted: Int, worker: Int)

  /// Makes room for all workers to claim a block each. No worker may be running.
  ///
  /// - Parameter frontierRuns: The frontier entries of all states that were inserted, if the store `keepsFrontiers`.
  /// - Throws: `OutOfMemory` if the store has reached its memory limit or the operating system refuses memory. The
  ///   store is then unchanged. Growth that is abandoned because the search has to stop also throws. In that case
  ///   states can still be restored, but no longer looked up.
  func grow(frontierRuns: [FrontierRun], _ work: StoreWork) throws(OutOfMemory)

  var byteCount: Int { get }
  /// Whether the frontier entries of all levels are kept, because the states themselves are in them.
  var keepsFrontiers: Bool { get }

  /// Asserts that the store holds exactly `states` states, and has the frontier's states at the right depth. No worker
  /// may be running.
  func checkInvariants(states: Int, frontier: [FrontierRun])

  func deallocate()
}

extension StateStore {
  static var isLossy: Bool { false }
  func checkInvariants(states: Int, frontier: [FrontierRun]) {}
}

/// Looks up and inserts states, for one worker.
protocol StateProbe {
  /// Whether each key identifies a single state for as long as the probe is valid. `findUnknown` requires this.
  static var hasExactKeys: Bool { get }
  /// Looks up the keys that a block lists as unknown, and writes the results to its `foundLabels`.
  func findUnknown(_ block: SuccessorBlock, count: Int)

  /// Nil unless the store uses the keys of the transition cache.
  var partKeys: PartKeys? { get }
  /// Nil unless the store uses the keys of the step cache.
  var contentKeys: ContentKeys? { get }

  func load(
    _ frontierEntry: UnsafePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>,
    memo: UnsafeMutablePointer<UInt32>)

  /// Loads adjacent frontier entries as the source states of a block. Returns false if the caller has to `load` them
  /// one by one.
  func loadTogether(_ frontierEntries: UnsafePointer<UInt64>, count: Int, into block: SuccessorBlock) -> Bool

  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>)

  /// Computes the keys of new states for which `encode` produced no key. This is optional, and only saves `insert` some
  /// work. The caller must have claimed room.
  func completeKeys(of newCount: Int, in block: SuccessorBlock, _ encoding: EncodingBlock)

  /// Fetches the slot where a key will be looked for. Called for a whole block before it is probed, so that the
  /// latencies of memory overlap.
  func prefetch(key: UInt64)
  /// Prefetches the state that a key's first entry points to, if this store has such pointers.
  func prefetchState(key: UInt64)

  /// The `DepthLabel` of a state, or 0 if the state is absent.
  func find(key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64

  /// Inserts a state that `find` did not find, and writes its frontier entry. The caller must have claimed room.
  ///
  /// - Returns: 0, or the state's label if it has been inserted in the meantime. In that case the frontier entry is
  ///   meaningless.
  func insert(
    key: UInt64, _ packed: UnsafePointer<UInt64>, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>
  ) -> UInt64

  // The following methods are called for each new state, but do nothing unless the store is lossy.

  /// Accounts for the risk that a new state, which is not being inserted, might have been mistaken for a visited one.
  func weigh(key: UInt64)
  /// Returns false if the log cannot be written.
  func ensureLogRoom() -> Bool
  /// Logs how the state that was inserted last was reached, and links its frontier entry to the log.
  func record(_ entry: LogEntry, in frontierEntry: UnsafeMutablePointer<UInt64>)
}

/// Defaults for exact stores, which have no risk of omissions and no log.
///
/// These methods do not have a protocol of their own because the innermost loop calls them. Only a requirement of
/// `StateProbe` is dispatched statically there.
extension StateProbe {
  static var hasExactKeys: Bool { false }
  var partKeys: PartKeys? { nil }
  var contentKeys: ContentKeys? { nil }
  func findUnknown(_ block: SuccessorBlock, count: Int) {
    preconditionFailure("findUnknown requires a store with exact keys")
  }

  @inline(__always)
  func loadTogether(_ frontierEntries: UnsafePointer<UInt64>, count: Int, into block: SuccessorBlock) -> Bool { false }
  @inline(__always)
  func completeKeys(of newCount: Int, in block: SuccessorBlock, _ encoding: EncodingBlock) {}
  @inline(__always)
  func prefetchState(key: UInt64) {}
  @inline(__always)
  func weigh(key: UInt64) {}
  @inline(__always)
  func ensureLogRoom() -> Bool { true }
  @inline(__always)
  func record(_ entry: LogEntry, in frontierEntry: UnsafeMutablePointer<UInt64>) {}
}

/// Packed successors and their source states, with which they share most of their words.
struct EncodingBlock {
  var count: Int
  var packed: UnsafePointer<UInt64>
  var sources: UnsafePointer<UInt64>
  var memos: UnsafePointer<UInt32>
  var runs: UnsafePointer<SuccessorRun>
  /// Marks the states whose keys are not needed. Nil if all keys are needed.
  var excluded: UnsafePointer<Bool>?
  var scratch: TreeScratch
  /// Whether the cached encodings of the source states are still valid. They become invalid when the store's keys
  /// change.
  var hasMemos = true

  /// Computes the keys for stores whose keys are hashes.
  @inline(__always)
  func hashStates(width: Int, into keys: UnsafeMutablePointer<UInt64>) {
    for k in 0..<count { keys[k] = hash(packed + k &* width, width: width) }
  }
}

/// Adjacent successors in a block that share a source and an action. Both are -1 for initial states.
struct SuccessorRun {
  var end: Int
  var source: Int
  var action: Int
  /// The number of these successors that belong to the next level.
  var deeper = 0
}

/// A depth as a nonzero 8-bit label. Labels are exact up to depth 127, and then repeat every 127 levels.
enum DepthLabel {
  static let exact = 127
  /// The label of a state that is both in the table and on disk.
  static let duplicate: UInt64 = 255

  static func label(depth: Int) -> UInt64 {
    UInt64(depth <= exact ? depth : 128 + depth % 127)
  }
}

/// The workers and the limits for a long operation of a store, such as growth.
struct StoreWork {
  let pool: WorkerPool
  let maxBytes: Int
  let elapsed: Duration
  /// Returns true if the operation should be abandoned. The first worker calls it at short intervals.
  let shouldAbort: () -> Bool
}
