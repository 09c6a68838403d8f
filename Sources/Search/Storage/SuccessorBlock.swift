internal import CDistCheckEngine
import DistCheckCore

/// Sources and their successors, side by side: what an expander works on at a time.
///
/// A random probe of a table that does not fit the cache costs a memory latency. So successors are gathered into a block
/// first; then all are packed and hashed and their slots prefetched; then they are probed.
struct SuccessorBlock {
  /// Successors in a block, and states that they may come from, at most.
  static var capacity: Int { SearchThresholds.mostSuccessors }
  static var sourceLimit: Int { SearchThresholds.mostSources }
  let capacity: Int

  /// The sources: unpacked, packed, and what the store noted of them.
  let sources: UnsafeMutablePointer<UInt64>
  let packedSources: UnsafeMutablePointer<UInt64>
  let memos: UnsafeMutablePointer<UInt32>
  let successorCounts: UnsafeMutablePointer<Int>
  /// In a reduced search: whether enough steps of a source were taken, and whether one led to the next level.
  let isSettled: UnsafeMutablePointer<Bool>
  let reachesNextLevel: UnsafeMutablePointer<Bool>
  /// The successors.
  let successors: UnsafeMutablePointer<UInt64>
  let ordinals: UnsafeMutablePointer<UInt32>
  let packed: UnsafeMutablePointer<UInt64>
  /// Whether the constraint excludes them, where it was asked before the store.
  let isExcluded: UnsafeMutablePointer<Bool>
  /// In a distributed search: whether another rank owns them. Those count as excluded, too.
  let isRemote: UnsafeMutablePointer<Bool>
  let keys: UnsafeMutablePointer<UInt64>
  let treeScratch: TreeScratch
  let runs: UnsafeMutablePointer<SuccessorRun>
  /// For each successor, the number of its run.
  let runOf: UnsafeMutablePointer<UInt16>
  /// Where keys tell states apart: the labels of successors that were met lately, or 0.
  let labels: UnsafeMutablePointer<UInt8>
  /// The successors that are looked for in the store, their first slots or lines there, and what is found.
  let unknown: UnsafeMutablePointer<Int>
  let homes: UnsafeMutablePointer<Int>
  let quotientHomes: UnsafeMutablePointer<QuotientSlots.LinePosition>
  let entries: UnsafeMutablePointer<UInt64>
  /// Those of them that are not decided by their first line.
  let postponed: UnsafeMutablePointer<Int>
  /// For each that is looked for, its number among the new states, if it is one.
  let numbers: UnsafeMutablePointer<Int32>
  /// Successors that are the same as an earlier one.
  let repeats: UnsafeMutablePointer<ce_repeat>
  /// The successors that were not in the store, and whether the constraint excludes them.
  let newStates: UnsafeMutablePointer<Int>
  let isOutside: UnsafeMutablePointer<Bool>

  /// Keys beyond the block are read and prefetched for nothing; that is cheaper than to ask.
  static let slotDistance = 32

  init(stateWords: Int, width: Int, memoWidth: Int, capacity: Int = Self.capacity) {
    precondition(1...Self.capacity ~= capacity)
    self.capacity = capacity
    sources = .allocate(capacity: Self.sourceLimit * stateWords)
    packedSources = .allocate(capacity: Self.sourceLimit * width)
    memos = .allocate(capacity: max(1, Self.sourceLimit * memoWidth))
    successorCounts = .allocate(capacity: Self.sourceLimit)
    isSettled = .allocate(capacity: Self.sourceLimit)
    reachesNextLevel = .allocate(capacity: Self.sourceLimit)
    successors = .allocate(capacity: capacity * stateWords)
    // A successor's last word may hold bytes that the specification never writes.
    successors.initialize(repeating: 0, count: capacity * stateWords)
    ordinals = .allocate(capacity: capacity)
    packed = .allocate(capacity: capacity * width)
    isExcluded = .allocate(capacity: capacity)
    isRemote = .allocate(capacity: capacity)
    keys = .allocate(capacity: capacity + Self.slotDistance)
    keys.initialize(repeating: 0, count: capacity + Self.slotDistance)
    treeScratch = TreeScratch(memoWidth: memoWidth)
    runs = .allocate(capacity: capacity)
    runOf = .allocate(capacity: capacity + 1)
    labels = .allocate(capacity: capacity)
    unknown = .allocate(capacity: capacity + 1)
    homes = .allocate(capacity: capacity)
    quotientHomes = .allocate(capacity: capacity)
    entries = .allocate(capacity: capacity)
    postponed = .allocate(capacity: capacity)
    numbers = .allocate(capacity: capacity)
    repeats = .allocate(capacity: capacity + 1)
    newStates = .allocate(capacity: capacity)
    isOutside = .allocate(capacity: capacity)
  }

  /// Whether the runs are not empty, and cover the successors exactly.
  func hasRuns(_ runCount: Int, successors count: Int) -> Bool {
    var (run, end) = (0, 0)
    while run < runCount && runs[run].end > end {
      end = runs[run].end
      run += 1
    }
    return run == runCount && end == count && count <= capacity
  }

  /// Fills `runOf`. Runs are short, so the end of a loop over each of them would mostly be foretold wrongly.
  @inline(__always)
  func noteRuns(_ runCount: Int, successors count: Int) {
    runOf.update(repeating: 0, count: count)
    for run in 0..<runCount { runOf[runs[run].end] = 1 }
    var run: UInt16 = 0
    for k in 0..<count {
      run &+= runOf[k]
      runOf[k] = run
    }
  }

  func deallocate() {
    sources.deallocate()
    packedSources.deallocate()
    memos.deallocate()
    successorCounts.deallocate()
    isSettled.deallocate()
    reachesNextLevel.deallocate()
    successors.deallocate()
    ordinals.deallocate()
    packed.deallocate()
    isExcluded.deallocate()
    isRemote.deallocate()
    keys.deallocate()
    treeScratch.deallocate()
    runs.deallocate()
    runOf.deallocate()
    labels.deallocate()
    unknown.deallocate()
    homes.deallocate()
    quotientHomes.deallocate()
    entries.deallocate()
    postponed.deallocate()
    numbers.deallocate()
    repeats.deallocate()
    newStates.deallocate()
    isOutside.deallocate()
  }
}
