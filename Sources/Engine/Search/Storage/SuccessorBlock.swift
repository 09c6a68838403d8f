internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The unit of work of an expander: a batch of source states and their successors, in parallel arrays.
///
/// A random probe of a table that does not fit the cache costs a memory latency. So successors are gathered into a
/// block first; then all are packed and hashed and their slots prefetched; then they are probed.
struct SuccessorBlock {
  /// The maximum numbers of successors and of source states in a block.
  static var capacity: Int { SearchThresholds.maxSuccessors }
  static var sourceLimit: Int { SearchThresholds.maxSources }
  let capacity: Int
  private let memory: ScratchMemory = ScratchMemory()

  /// The source states, unpacked and packed, and the data that the store caches to encode their successors.
  let sources: UnsafeMutablePointer<UInt64>
  let packedSources: UnsafeMutablePointer<UInt64>
  let memos: UnsafeMutablePointer<UInt32>
  let successorCounts: UnsafeMutablePointer<Int>
  /// For each source state in a reduced search, whether it needs no further successors, and whether one of its steps
  /// has led to the next level.
  let isSettled: UnsafeMutablePointer<Bool>
  let reachesNextLevel: UnsafeMutablePointer<Bool>
  let successors: UnsafeMutablePointer<UInt64>
  /// The ordinals are followed by as many tags; see `SuccessorBuffer`.
  let ordinals: UnsafeMutablePointer<UInt32>
  var tags: UnsafeMutablePointer<UInt32> { ordinals + capacity }
  let packed: UnsafeMutablePointer<UInt64>
  /// Whether the state constraint excludes each successor, if the constraint is evaluated before the lookup.
  let isExcluded: UnsafeMutablePointer<Bool>
  /// In a distributed search, whether another rank owns each successor. Remote successors also count as excluded.
  let isRemote: UnsafeMutablePointer<Bool>
  let keys: UnsafeMutablePointer<UInt64>
  let hasFinalKey: UnsafeMutablePointer<Bool>
  let treeScratch: TreeScratch
  let runs: UnsafeMutablePointer<SuccessorRun>
  /// For each successor, the index of the `SuccessorRun` that contains it.
  let runOf: UnsafeMutablePointer<UInt16>
  /// For each successor, its depth label if `RecentKeys` has it, and otherwise 0. Used only if keys identify states
  /// exactly.
  let labels: UnsafeMutablePointer<UInt8>
  /// The successors to look up in the store, their keys or home lines, and the labels that the lookup finds.
  let unknown: UnsafeMutablePointer<Int>
  let unknownKeys: UnsafeMutablePointer<UInt64>
  let quotientHomes: UnsafeMutablePointer<QuotientSlots.LinePosition>
  let foundLabels: UnsafeMutablePointer<UInt8>
  /// The lookups that need to probe more than one cache line.
  let postponed: UnsafeMutablePointer<Int>
  /// For each successor that is looked up and turns out to be new, its index among the new states.
  let numbers: UnsafeMutablePointer<Int32>
  let repeats: UnsafeMutablePointer<ce_repeat>
  /// The successors that were not in the store, and whether the constraint excludes them.
  let newStates: UnsafeMutablePointer<Int>
  let isOutside: UnsafeMutablePointer<Bool>

  /// The prefetch distance. Keys past the end of the block are prefetched too, which is cheaper than a bounds check.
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

    // Zero the buffer, because the specification may never write the trailing bytes of a state's last word.
    successors = memory.zeros(capacity * stateWords)
    ordinals = memory.zeros(2 * capacity)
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

  func hasRuns(_ runCount: Int, successors count: Int) -> Bool {
    var run = 0
    var end = 0
    while run < runCount && runs[run].end > end {
      end = runs[run].end
      run += 1
    }
    return run == runCount && end == count && count <= capacity
  }

  /// This uses a running sum instead of an inner loop for each run, because runs are short and the exit from such a
  /// loop would usually be mispredicted.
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
