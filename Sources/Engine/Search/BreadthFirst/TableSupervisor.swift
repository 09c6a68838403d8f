internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

final class TableSupervisor: CacheSupervisor {
  let trial: TableTrial
  private(set) var earlierStatistics: TableStatistics?
  private var nextReview: ContinuousClock.Instant?
  unowned let search: BreadthFirstSearch<CompactStore>

  init(_ search: BreadthFirstSearch<CompactStore>, _ thresholds: TableThresholds) {
    self.search = search
    trial = TableTrial(thresholds, workers: search.pool.count)
  }

  var tables: TransitionTables? { store.encoding.tables }
  var isOn: Bool { tables != nil }

  /// The memory budget for cached transitions. Except in small searches, they may use no more memory than the states.
  private var rowBytes: Int { min(search.bounds.memory / 16, max(48 << 20, store.table.byteCount)) }

  private var lacksMemory: Bool { tables != nil && earlierStatistics?.givenUp == nil && isMemoryScarce }

  func wantsRendezvous(at now: ContinuousClock.Instant) -> Bool {
    lacksMemory || tables != nil && nextReview.map { now > $0 } ?? false
  }

  private func scheduleReview() { nextReview = trial.reviewInterval.map { .now + $0 } }

  var tableStatistics: TableStatistics? {
    guard let tables else { return earlierStatistics }
    var statistics = earlierStatistics ?? TableStatistics()
    statistics.states = search.workers.reduce(0) { $0 + $1.tabled.exploredStates }
    statistics.lookups += tables.workers.reduce(0) { $0 + Int($1.descent.pointee.lookups) }
    statistics.rows += tables.filledRows
    statistics.values = tables.valueCount
    statistics.direct = tables.directNames
    return statistics
  }

  func beginLevel(size: Int) {
    guard isTimeToTry(levelSize: size) else { return maintain() }
    guard mayPay else { return }
    do { try beginTables() } catch {
      if trial.thresholds.use == .always { earlierStatistics = TableStatistics(obstacle: error.text) }
    }
  }

  private func beginTables() throws(TableObstacle) {
    let tables = try TransitionTables.make(
      search.system, goals: search.goals.map(\.index), sample: sampleOfLevel, workers: search.pool.count,
      maxBytes: rowBytes, trial.thresholds)
    guard adopt(tables) else {
      if search.isStopped { throw TableObstacle("the search was stopped before the transition cache was turned on") }
      guard trial.thresholds.use == .auto else { throw .noRoom }
      return endAttempt()
    }
    earlierStatistics?.givenUp = nil
    noteStart()
    scheduleReview()
  }

  private func endAttempt() {
    trial.end(work: workDone, lookups: earlierStatistics?.lookups ?? 0, rows: earlierStatistics?.rows ?? 0)
  }

  /// Computes the `PartComponents`, or returns nil if the transition cache is off. All states must already be stored.
  func findPartComponents() -> PartComponents? {
    guard tables != nil else { return nil }
    return PartComponents(store, search.pool) { worker in
      if worker == 0 { search.pause() }
      return search.isStopped
    }
  }

  private var sampleOfLevel: [[UInt64]] {
    let count = 48
    let level = search.frontier.segment
    let distance = max(1, level.reduce(0) { $0 + $1.count } / count)
    let runs = level.flatMap { run in
      stride(from: 0, to: run.count, by: distance).map {
        FrontierRun(entries: run.entries + $0, count: 1, depth: run.depth)
      }
    }
    var sample: [[UInt64]] = []
    search.forEachState(of: Frontier(runs: Array(runs.prefix(count))), part: 0, of: 1) {
      sample.append(search.packing.unpack(Array(UnsafeBufferPointer(start: $0, count: search.packing.width))))
    }
    return sample
  }

  /// Converts all stored keys to those of the given transition cache. If the states contain list elements that the
  /// cache does not know, tries again with the cache from `replacement()`.
  private func adopt(_ tables: TransitionTables?) -> Bool {
    guard let tables else { return false }
    guard changeKeys(to: tables) else { return tables.isExhausted && adopt(tables.replacement()) }
    tables.keep(goals: search.goals.map(\.index))
    tables.maintain(maxBytes: rowBytes, search.pool)
    return true
  }

  /// The search calls this at a rendezvous, and between levels.
  func maintain() {
    guard let tables else { return }
    noteLargestClaim()
    let statistics = tableStatistics ?? TableStatistics()
    let isLost =
      hasLostTrial(statistics)
      && !trial.restart(after: tables.dropWastefulActions)
    scheduleReview()
    // The search tries only once to turn off the cache. If the conversion runs out of memory, the states keep their
    // keys.
    if tables.isGivenUp || isLost || lacksMemory, earlierStatistics?.givenUp == nil {
      handOverBlocks()
      if tables.isGivenUp && !isLost && adopt(tables.replacement()) { return earlierStatistics = statistics }
      if giveUpTables(isLost ? .slow : .unfit) { return }
    }
    tables.maintain(maxBytes: rowBytes, search.pool)
  }

  func forEachCandidate(before targets: [[UInt64]], depth: Int, part: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    guard let keys = store.probe(worker: part).partKeys, hasKeys(atDepth: depth) else {
      return search.forEachState(depth: depth, part: part, of: search.pool.count, body)
    }
    // Some targets may be missing from the store, because of the state constraint or a search limit.
    let numbered = targets.compactMap { keys.worker.numbers(of: $0) }
    let storedCount = numbered.count { keys.table.find(keys.key(of: $0, adds: false)).label != 0 }

    var packed = [UInt64](repeating: 0, count: search.packing.width)
    forEachBlock(atDepth: depth, part: part) { block in
      keys.load(block, count: block.count)
      let found = keys.worker.sources(leadingTo: numbered, areOutside: storedCount < targets.count)
      for source in found ?? Set(block.indices) {
        keys.restore(block[source], into: &packed)
        body(packed)
      }
    }
  }

  /// Shrinks the transition cache, and turns it off if that is not enough.
  func makeRoom() -> Bool {
    guard let tables, !search.isStopped else { return false }
    tables.shrink()
    handOverBlocks()
    store.shared.pointee.largestClaim = SuccessorBlock.capacity
    return search.makeRoom() || giveUpTables(.unfit) && search.makeRoom()
  }

  private func giveUpTables(_ reason: TableStatistics.Reason) -> Bool {
    var statistics = tableStatistics
    statistics?.givenUp = reason
    statistics?.obstacle = reason == .unfit ? tables?.obstacle.text : nil
    earlierStatistics = statistics
    handOverBlocks()
    tables?.shrink()
    guard changeKeys(to: nil) else { return false }
    store.shared.pointee.largestClaim = SuccessorBlock.capacity
    if reason == .slow { endAttempt() }
    return true
  }

  func shrink() { tables?.shrink() }

  /// Converts the states to their plain keys while the body runs, because a checkpoint does not include the cache.
  func withPlainKeys(for checkpoint: CheckpointOptions, _ body: () throws(FileError) -> Void) throws(FileError) {
    defer { trial.skipTime() }
    trial.note(work: workDone)

    let start = ContinuousClock.now
    let conversion = search.during(.choosingTrees, mayGiveUp: false) { work in
      if let conversion = store.convertKeys(to: .plain, frontierRuns: search.neededRuns, work) {
        return Optional(conversion)
      }
      shrink()
      return store.convertKeys(to: .plain, frontierRuns: search.neededRuns, work)
    }
    guard let conversion else {
      throw FileError(
        checkpoint.folder,
        reason: "there is not enough memory to convert the states for a checkpoint; "
          + "raise --memory, or use --tables never")
    }

    trial.noteConversion(taking: .now - start, every: checkpoint.interval)
    conversion.exchange()
    defer {
      conversion.exchange()
      conversion.release()
    }
    try body()
  }

  private func changeKeys(to tables: TransitionTables?) -> Bool {
    let states = search.storedStates
    return changeKeys(to: tables.map(KeyEncoding.parts) ?? .plain) { [trial] in
      trial.areTooMany(values: tables?.valueCount ?? 0, states: states)
    }
  }
}
