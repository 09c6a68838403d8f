internal import CDistCheckEngine
import DistCheckCore
import DistCheckTables

/// When a search takes up tables and gives them up. No worker is at work in any of these functions.
extension BreadthFirstSearch {
  private var compactStore: CompactStore? { Store.self == CompactStore.self ? (store as! CompactStore) : nil }

  var tables: TransitionTables? { compactStore?.shared.pointee.tables }

  /// What the rows may take: no more than the states, unless these are few.
  private var rowBytes: Int { min(bounds.memory / 16, max(48 << 20, compactStore?.table.byteCount ?? 0)) }

  /// Tables must not be why a search runs out of memory. To give them up, it needs room for the states in both forms.
  var lacksMemoryForTables: Bool {
    tables != nil && tableTrial?.statistics?.givenUp == nil && byteCount > bounds.memory / 3
  }

  /// As `TableTrial` counts it.
  var workDone: Int { counters.exploredStates + counters.generatedStates }

  var tableStatistics: TableStatistics? {
    guard let tables else { return tableTrial?.statistics }
    var statistics = tableTrial?.statistics ?? TableStatistics()
    statistics.states = workerStates.reduce(0) { $0 + $1.pointee.tabledStates }
    statistics.lookups += tables.workers.reduce(0) { $0 + Int($1.walk.pointee.lookups) }
    statistics.rows += tables.filledRows
    statistics.values = tables.valueCount
    return statistics
  }

  /// Before a level.
  func reviewTables(levelSize: Int) {
    guard let trial = tableTrial, compactStore != nil else { return }
    // At first, every state is tested for symmetry.
    let isTypical = !system.isSymmetric || storedStates >= 10_000
    guard trial.beginLevel(size: levelSize, storedStates: storedStates, work: workDone, isTypical: isTypical) else {
      return maintainTables()
    }
    // The check of temporal properties has to know which permutation leads to a representative. And a search for cycles
    // visits states in an order in which few rows are in the processor's cache, so it is faster without tables.
    let seeksCycles = trial.thresholds.use == .auto && workerStates[0].pointee.changes != nil && !isAcyclicSoFar
    guard !(system.isSymmetric && liveness?.isWanted ?? false), !seeksCycles,
      adopt(
        TransitionTables(
          system, goals: goals.map(\.index), sample: sampleOfLevel, workers: pool.count, mostBytes: rowBytes,
          trial.thresholds))
    else { return tableTrial = nil }
    // Tables do not tell how a step changes the bits of a packed state. `PartComponents` takes their place.
    for workerState in workerStates { workerState.pointee.changes = nil }
  }

  /// Once all states are stored.
  func findPartComponents() -> PartComponents? {
    var asked = 0
    return compactStore?.probe(worker: 0).partKeys.flatMap { keys in
      PartComponents(keys) {
        asked += 1
        if asked % 4096 == 0 { pause() }
        return control.pointee.isStopped
      }
    }
  }

  private var sampleOfLevel: [[UInt64]] {
    let (count, level) = (48, frontier.segment)
    let distance = max(1, level.reduce(0) { $0 + $1.count } / count)
    let runs = level.flatMap { run in
      stride(from: 0, to: run.count, by: distance).map {
        FrontierRun(entries: run.entries + $0, count: 1, depth: run.depth)
      }
    }
    var sample: [[UInt64]] = []
    forEachState(of: Frontier(runs: Array(runs.prefix(count))), part: 0, of: 1) {
      sample.append(packing.unpack(Array(UnsafeBufferPointer(start: $0, count: packing.width))))
    }
    return sample
  }

  /// Numbers all states by some tables, or by their replacement if the states have elements that they do not know.
  private func adopt(_ tables: TransitionTables?) -> Bool {
    guard let tables else { return false }
    guard changeKeys(to: tables) else { return tables.isExhausted && adopt(tables.replacement()) }
    tables.keep(goals: goals.map(\.index))
    tables.maintain(mostBytes: rowBytes)
    return true
  }

  /// At a rendezvous, and between levels.
  func maintainTables() {
    guard let tables, let store = compactStore, let trial = tableTrial else { return }
    store.shared.pointee.largestClaim = workerStates.reduce(SuccessorBlock.capacity) { max($0, $1.pointee.tabledClaim) }
    let isLost = trial.isLost(work: workDone)
    // That is tried once. If there is no memory for it, the states keep their keys.
    if tables.isGivenUp || isLost || lacksMemoryForTables, trial.statistics?.givenUp == nil {
      let statistics = tableStatistics
      for expander in expanders { expander.handOverTabledBlock() }
      if tables.isGivenUp && !isLost && adopt(tables.replacement()) { return trial.statistics = statistics }
      if giveUpTables(isLost ? .slow : .unfit) { return }
    }
    tables.maintain(mostBytes: rowBytes)
  }

  /// Calls the body with the states in a part of a level that may lead to one of some states. Each worker takes one part.
  func forEachCandidate(before targets: [[UInt64]], depth: Int, part: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    guard let store = compactStore, let keys = store.probe(worker: part).partKeys, !keeps(depth),
      store.shared.pointee.unmoved == nil
    else { return forEachState(depth: depth, part: part, of: pool.count, body) }
    // A target that is not stored lies outside the constraint, or a bound has kept it out.
    let numbered = targets.compactMap { keys.worker.numbers(of: $0) }
    let storedCount = numbered.count { keys.table.find(keys.key(of: $0, adds: false)).label != 0 }
    var packed = [UInt64](repeating: 0, count: packing.width)
    let (stripe, most) = (1 << 14, Int(CE_WALK_SOURCES))
    for start in stride(from: part * stripe, to: keys.table.count, by: pool.count * stripe) {
      let slots = start..<min(start + stripe, keys.table.count)
      let level = keys.table.keys(in: slots, label: DepthLabel.label(depth: depth))
      for first in stride(from: 0, to: level.count, by: most) where !control.pointee.isLeft {
        let block = Array(level[first...].prefix(most))
        keys.load(block, count: block.count)
        let found = keys.worker.sources(leadingTo: numbered, areOutside: storedCount < targets.count)
        for source in found ?? Set(block.indices) {
          keys.restore(block[source], into: &packed)
          body(packed)
        }
      }
    }
  }

  /// Where the store could not grow.
  func makeRoomWithoutTables() -> Bool {
    guard let tables, !isStopped else { return false }
    tables.shrink()
    for expander in expanders { expander.handOverTabledBlock() }
    compactStore?.shared.pointee.largestClaim = SuccessorBlock.capacity
    return makeRoom() || giveUpTables(.unfit) && makeRoom()
  }

  private func giveUpTables(_ reason: TableStatistics.Reason) -> Bool {
    var statistics = tableStatistics
    statistics?.givenUp = reason
    tableTrial?.statistics = statistics
    for expander in expanders { expander.handOverTabledBlock() }
    tables?.shrink()
    guard changeKeys(to: nil) else { return false }
    compactStore?.shared.pointee.largestClaim = SuccessorBlock.capacity
    return true
  }

  private func changeKeys(to tables: TransitionTables?) -> Bool {
    let runs = neededRuns + workerStates.flatMap { $0.pointee.cursor.runs }
    guard let store = compactStore, during(.choosingTrees, { store.changeKeys(to: tables, frontierRuns: runs, $0) })
    else { return false }
    for workerState in workerStates { workerState.pointee.hasMemos = false }
    refreshProbes()
    return true
  }
}
