import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

final class StepCacheSupervisor: CacheSupervisor {
  /// If the cache's numbers take more than this many bytes for each state, trees would probably take less.
  private static var maxBytesPerState: Int { 64 }

  unowned let search: BreadthFirstSearch<CompactStore>
  let trial: TableTrial
  private var earlier: TableStatistics?
  private var nextReview: ContinuousClock.Instant?
  /// Whether turning the cache off has failed for lack of memory. The search does not try that again.
  private var isIrreversible: Bool = false

  init(_ search: BreadthFirstSearch<CompactStore>, _ thresholds: TableThresholds) {
    self.search = search
    trial = TableTrial(thresholds, workers: search.pool.count)
  }

  private var cache: StepCache? { store.encoding.stepCache }
  var isOn: Bool { cache != nil }

  var statistics: TableStatistics? {
    guard var statistics = cache?.statistics else { return earlier }
    statistics.states += earlier?.states ?? 0
    statistics.lookups += earlier?.lookups ?? 0
    statistics.rows += earlier?.rows ?? 0
    return statistics
  }

  var hardlyRunsCode: Bool { cache?.hardlyRunsCode ?? false }

  private var lacksMemory: Bool {
    guard let cache, !isIrreversible, isMemoryScarce else { return false }
    return cache.bytesOfNumbers > Self.maxBytesPerState * search.storedStates
  }

  func wantsRendezvous(at now: ContinuousClock.Instant) -> Bool { lacksMemory || nextReview.map { now > $0 } ?? false }

  private func scheduleReview() { nextReview = trial.reviewInterval.map { .now + $0 } }

  /// With symmetry, every successor has to be written out and numbered again. That takes longer than a step on bounded
  /// types.
  private var isSlowerThanCode: Bool {
    trial.thresholds.use == .auto && search.system.isSymmetric && !search.system.hasPooledValues
  }

  func beginLevel(size: Int) {
    guard isTimeToTry(levelSize: size) else { return maintain() }
    guard mayPay, !isSlowerThanCode else { return }

    guard let made = makeCache(), changeKeys(to: .contents(made), shouldAbort: { false }) else { return }
    noteStart()
    scheduleReview()
  }

  private func makeCache() -> StepCache? {
    try? StepCache(search.system, workers: search.pool.count, maxBytes: search.bounds.memory / 8, trial.thresholds)
  }

  /// Gives the empty store a cache, into which a checkpoint can be loaded.
  func prepareToLoad() -> Bool {
    guard search.system.hasSealableNetworks, let made = makeCache() else { return false }
    store.adopt(made)
    return true
  }

  /// Keeps the loaded cache if it is wanted, and has passed its trial before the checkpoint. Returns false if there is
  /// no memory for the plain keys.
  func didLoad(isWanted: Bool) -> Bool {
    isWanted && trial.resume(storedStates: search.storedStates) || changeKeys(to: .plain, shouldAbort: { false })
      || search.isStopped
  }

  func maintain() {
    guard let cache, let statistics else { return }
    noteLargestClaim()
    let isLost = hasLostTrial(statistics)
    scheduleReview()
    if !isIrreversible && (isLost || cache.isExhausted || lacksMemory) { _ = giveUp(isLost ? .slow : .unfit) }
  }

  func shrink() {
    for worker in cache?.workers ?? [] { worker.forgetSteps() }
  }

  func makeRoom() -> Bool {
    guard isOn, !search.isStopped else { return false }
    shrink()
    handOverBlocks()
    store.shared.pointee.largestClaim = SuccessorBlock.capacity
    return search.makeRoom() || !isIrreversible && giveUp(.unfit) && search.makeRoom()
  }

  private func giveUp(_ reason: TableStatistics.Reason) -> Bool {
    guard var statistics else { return false }
    handOverBlocks()
    shrink()
    isIrreversible = !changeKeys(to: .plain, shouldAbort: { false })
    if isIrreversible { return false }

    statistics.givenUp = reason
    earlier = statistics
    store.shared.pointee.largestClaim = SuccessorBlock.capacity
    if reason == .slow { trial.end(work: workDone, lookups: statistics.lookups, rows: statistics.rows) }
    return true
  }

  func forEachCandidate(before targets: [[UInt64]], depth: Int, part: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    guard let worker = cache?.workers[part], hasKeys(atDepth: depth),
      case let keys = targets.compactMap({ worker.key(of: $0) }), keys.count == targets.count
    else { return search.forEachState(depth: depth, part: part, of: search.pool.count, body) }

    let canonicalizer = search.workers[part].workspace.canonicalizer
    var packed = [UInt64](repeating: 0, count: search.packing.width)
    forEachBlock(atDepth: depth, part: part) { block in
      let isExplored = unlessFailing { worker.explore(block, count: block.count, canonicalizer) } ?? false
      for source in isExplored ? worker.sources(leadingTo: keys) : Array(block.indices) {
        worker.restore(block[source], into: &packed)
        body(packed)
      }
    }
  }
}
