import DistCheckCore
import DistCheckTables

/// Whether tables of transitions pay in a search.
struct TableUse {
  let thresholds: TableThresholds
  /// Nil until the search has tried them, which it does once.
  var statistics: TableStatistics?
  var isTried = false
  /// What a state took in the last levels without tables.
  private var plainTimes: [Duration] = []
  private var beginning = (time: Duration.zero, states: 0)
  private var lastReview = (time: Duration.zero, states: 0)

  init(_ thresholds: TableThresholds) { self.thresholds = thresholds }

  mutating func noteLevel(states: Int, each time: Duration) {
    if !isTried && 2 * states >= thresholds.leastLevel { plainTimes = plainTimes.suffix(2) + [time] }
  }

  func isDue(storedStates: Int, levelSize: Int) -> Bool {
    !isTried
      && (thresholds.use == .always
        || storedStates >= thresholds.leastStates && levelSize >= thresholds.leastLevel && !plainTimes.isEmpty)
  }

  /// - Parameters:
  ///   - time: For which all workers have been at work so far.
  ///   - states: That they have explored.
  mutating func begin(time: Duration, states: Int) {
    isTried = true
    (beginning, lastReview) = ((time, states), (time, states))
  }

  /// Tables are slowest at first, when every row is new. So they may lose some time, and are given up if they go on losing.
  ///
  /// - Parameter awaitsSieve: Whether the compiled code would get a sieve, which about halves its time in a long search.
  mutating func areSlow(time: Duration, states: Int, awaitsSieve: Bool) -> Bool {
    guard thresholds.use == .auto, let plain = plainTimes.min(),
      time - lastReview.time > max(thresholds.grace / 8, time / 16)
    else { return false }
    defer { lastReview = (time, states) }
    let (recent, recentPlain) = (time - lastReview.time, plain * (states - lastReview.states))
    if awaitsSieve && time > .seconds(4) && recent > recentPlain * 0.8 { return true }
    let loss = time - beginning.time - plain * (states - beginning.states)
    return recent > recentPlain && loss > max(thresholds.grace, time * thresholds.mostLoss)
  }
}

/// When a search takes up tables and gives them up. No worker is at work in any of these functions.
extension BreadthFirstSearch {
  private var compactStore: CompactStore? { Store.self == CompactStore.self ? (store as! CompactStore) : nil }

  var tables: TransitionTables? { compactStore?.shared.pointee.tables }

  /// What the rows may take: less than the states, unless these are few.
  private var rowBytes: Int { min(bounds.memory / 16, max(48 << 20, (compactStore?.table.byteCount ?? 0) / 2)) }

  var tableStatistics: TableStatistics? {
    guard let tables else { return tableUse?.statistics }
    var statistics = TableStatistics()
    statistics.states = workerStates.reduce(0) { $0 + $1.pointee.tabledStates }
    statistics.lookups = tables.workers.reduce(0) { $0 + Int($1.walk.pointee.lookups) }
    (statistics.rows, statistics.values) = (tables.filledRows, tables.valueCount)
    return statistics
  }

  /// Before a level.
  func reviewTables(levelSize: Int) {
    guard let use = tableUse, use.isDue(storedStates: storedStates, levelSize: levelSize), compactStore != nil else {
      return maintainTables()
    }
    // Until then, every state is tested for symmetry, which needs the compiled code.
    if system.isSymmetric && use.thresholds.use == .auto && storedStates < 10_000 { return }
    tableUse?.begin(time: workTime, states: counters.exploredStates)
    // The check of temporal properties has to know which permutation leads to a representative.
    guard !(system.isSymmetric && liveness?.isWanted ?? false),
      let tables = TransitionTables(
        system, goals: goals.map(\.index), workers: pool.count, mostBytes: rowBytes, use.thresholds),
      changeKeys(to: tables)
    else { return }
    // Tables do not tell how a step changes the bits of a packed state.
    for workerState in workerStates { workerState.pointee.changes = nil }
  }

  /// At a rendezvous, and between levels.
  func maintainTables() {
    guard let tables, let store = compactStore else { return }
    store.shared.pointee.largestClaim = workerStates.reduce(SuccessorBlock.capacity) { max($0, $1.pointee.tabledClaim) }
    let awaitsSieve = sieveFile != nil
    let areSlow = tableUse?.areSlow(time: workTime, states: counters.exploredStates, awaitsSieve: awaitsSieve) ?? false
    if tables.isGivenUp || areSlow, tableUse?.statistics == nil {
      // That is tried once. If there is no memory for it, the states keep their keys.
      if giveUpTables(areSlow ? .slow : .unfit) { return }
    }
    tables.maintain(mostBytes: rowBytes)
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
    tableUse?.statistics = statistics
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
