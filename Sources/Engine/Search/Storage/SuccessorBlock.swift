internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Sources and their successors, side by side: what an expander works on at a time.
///
/// A random probe of a table that does not fit the cache costs a memory latency. So successors are gathered into a
/// block first; then all are packed and hashed and their slots prefetched; then they are probed.
struct SuccessorBlock {
  /// Successors in a block, and states that they may come from, at most.
  static var capacity: Int { SearchThresholds.mostSuccessors }
  static var sourceLimit: Int { SearchThresholds.mostSources }
  let capacity: Int
  private let memory: ScratchMemory = ScratchMemory()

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
  let hasFinalKey: UnsafeMutablePointer<Bool>
  let treeScratch: TreeScratch
  let runs: UnsafeMutablePointer<SuccessorRun>
  /// For each successor, the number of its run.
  let runOf: UnsafeMutablePointer<UInt16>
  /// Where keys tell states apart: the labels of successors that were met lately, or 0.
  let labels: UnsafeMutablePointer<UInt8>
  /// The successors that are looked for in the store, their keys or first lines there, and the labels that are found.
  let unknown: UnsafeMutablePointer<Int>
  let unknownKeys: UnsafeMutablePointer<UInt64>
  let quotientHomes: UnsafeMutablePointer<QuotientSlots.LinePosition>
  let foundLabels: UnsafeMutablePointer<UInt8>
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
    sources = memory.allocate(Self.sourceLimit * stateWords)
    packedSources = memory.allocate(Self.sourceLimit * width)
    memos = memory.allocate(Self.sourceLimit * memoWidth)
    successorCounts = memory.allocate(Self.sourceLimit)
    isSettled = memory.allocate(Self.sourceLimit)
    reachesNextLevel = memory.allocate(Self.sourceLimit)
    // A successor's last word may hold bytes that the specification never writes.
    successors = memory.zeros(capacity * stateWords)
    ordinals = memory.allocate(capacity)
    packed = memory.allocate(capacity * width)
    isExcluded = memory.allocate(capacity)
    isRemote = memory.allocate(capacity)
    keys = memory.zeros(capacity + Self.slotDistance)
    hasFinalKey = memory.allocate(capacity)
    treeScratch = TreeScratch(memoWidth: memoWidth, in: memory)
    runs = memory.allocate(capacity)
    runOf = memory.allocate(capacity + 1)
    labels = memory.allocate(capacity)
    unknown = memory.allocate(capacity + 1)
    unknownKeys = memory.allocate(capacity)
    quotientHomes = memory.allocate(capacity)
    foundLabels = memory.allocate(capacity)
    postponed = memory.allocate(capacity)
    numbers = memory.allocate(capacity)
    repeats = memory.allocate(capacity + 1)
    newStates = memory.allocate(capacity)
    isOutside = memory.allocate(capacity)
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

  func deallocate() { memory.deallocate() }
}
