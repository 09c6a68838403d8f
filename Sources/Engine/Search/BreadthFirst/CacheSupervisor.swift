internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Decides when a search turns one kind of cache on and off. A cache brings its own `KeyEncoding`, so such changes
/// convert all stored states, and happen while all workers are idle.
protocol CacheSupervisor: AnyObject {
  var search: BreadthFirstSearch<CompactStore> { get }
  var trial: TableTrial { get }
  var isOn: Bool { get }

  func wantsRendezvous(at now: ContinuousClock.Instant) -> Bool

  /// The search calls this at a rendezvous.
  func maintain()

  func shrink()

  /// Frees memory after the store has failed to grow, and tries again.
  func makeRoom() -> Bool

  /// Calls the body with the states in a part of a level that may lead to a target. Each worker takes one part.
  func forEachCandidate(before targets: [[UInt64]], depth: Int, part: Int, _ body: (UnsafePointer<UInt64>) -> Void)
}

extension CacheSupervisor {
  var store: CompactStore { search.store }

  // MARK: The trial

  /// The work of the search so far, in the unit of `TableTrial`.
  var workDone: Int { search.counters.exploredStates + search.counters.generatedStates }

  /// Whether the search uses more than a third of its memory limit. A cache must never make a search run out of memory,
  /// and turning it off needs room for the states both before and after their conversion.
  var isMemoryScarce: Bool { search.byteCount > search.bounds.memory / 3 }

  /// Starts the trial's clock for a level, and returns whether the cache should be turned on now.
  func isTimeToTry(levelSize: Int) -> Bool {
    // Early timings are misleading with symmetry, because each of the first states gets an expensive symmetry test.
    let isTypical = !search.system.isSymmetric || search.storedStates >= 10_000
    return trial.beginLevel(size: levelSize, storedStates: search.storedStates, work: workDone, isTypical: isTypical)
  }

  var mayPay: Bool {
    // A search for cycles is faster without a cache. It visits states in such an order that few of the cached
    // transitions stay in the processor's cache, and it can use `BitChanges`.
    let seeksCycles = search.liveness.map { $0.isWanted && $0.entersCycles } ?? false && !search.isAcyclicSoFar
    return trial.thresholds.use != .auto || !seeksCycles && !isMemoryScarce
  }

  func noteStart() {
    trial.skipTime()
    // A cache does not report which bits a step changes.
    for worker in search.workers { worker.cycleHints.pointee.changes = nil }
  }

  func endLevel() {
    excludeSamplingTime()
    trial.note(work: workDone)
  }

  func hasLostTrial(_ statistics: TableStatistics) -> Bool {
    excludeSamplingTime()
    return trial.isLost(work: workDone, lookups: statistics.lookups, rows: statistics.rows)
  }

  private func excludeSamplingTime() {
    for tabled in search.workers.map(\.tabled) { trial.exclude(exchange(&tabled.samplingTime, with: .zero)) }
  }

  // MARK: The workers

  func handOverBlocks() {
    for expander in search.expanders { expander.worker.tabled.handOver(to: expander) }
  }

  func noteLargestClaim() {
    let claims = search.workers.map(\.tabled.wantedClaim)
    store.shared.pointee.largestClaim = claims.reduce(SuccessorBlock.capacity) { max($0, $1) }
  }

  // MARK: Keys

  /// Whether the store's table can list the keys of a level.
  func hasKeys(atDepth depth: Int) -> Bool { !search.keeps(depth) && store.shared.pointee.unmoved == nil }

  func forEachBlock(atDepth depth: Int, part: Int, _ body: ([UInt64]) -> Void) {
    let table = store.table
    let stripe = 1 << 14
    let most = Int(CE_DESCENT_SOURCES)

    for start in stride(from: part * stripe, to: table.count, by: search.pool.count * stripe) {
      let level = table.keys(in: start..<min(start + stripe, table.count), label: DepthLabel.label(depth: depth))
      for first in stride(from: 0, to: level.count, by: most) where !search.control.pointee.isLeft {
        body(Array(level[first...].prefix(most)))
      }
    }
  }

  /// Converts all stored keys. Returns false, with nothing changed, if that is impossible or `shouldAbort` returns true.
  func changeKeys(to encoding: KeyEncoding, shouldAbort: @escaping () -> Bool) -> Bool {
    let runs = search.neededRuns + search.writtenRuns
    // A stopped search may need new keys to finish its blocks, and it cannot write a checkpoint until they are
    // finished.
    let isChanged = search.during(.choosingTrees, mayGiveUp: search.checkpointer == nil || !isOn) { work in
      let watched = StoreWork(pool: work.pool, maxBytes: work.maxBytes, elapsed: work.elapsed) {
        work.shouldAbort() || shouldAbort()
      }
      return store.changeKeys(to: encoding, frontierRuns: runs, watched)
    }
    guard isChanged else { return false }
    for workerState in search.workerStates { workerState.pointee.hasMemos = false }
    search.refreshProbes()
    return true
  }
}
