internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// A parallel breadth-first search that explores one level at a time. Counterexamples are as short as possible, unless
/// the store is lossy.
///
/// The workers take blocks of the level from a shared counter, use the same store, and wait for each other between
/// levels. A level is explored to its end even after a violation. So the states at each depth, the counts and the
/// reported findings depend only on the specification.
///
/// There are no parent pointers. To build a trace, the search recomputes predecessors level by level. A lossy store is
/// different: if it cannot tell two states apart, it keeps whichever came first, and a log on disk records the path.
final class BreadthFirstSearch<Store: StateStore> {
  let system: TransitionSystem
  let plan: SearchPlan
  let packing: Packing
  let store: Store
  let arena: FrontierArena
  let pool: WorkerPool
  let workers: [SearchWorker]
  let expanders: [Expander<Store>]
  let workerStates: [UnsafeMutablePointer<WorkerState>]
  let control: UnsafeMutablePointer<SearchControl>
  let bounds: Bounds
  /// Nil if the search stops when memory is full.
  let spiller: Spiller?
  let checkpointer: Checkpointer?
  /// Adapts the store to its states. Nil if the store cannot adapt.
  let rebuilder: Rebuilder?
  private let start: ContinuousClock.Instant
  let thresholds: SearchThresholds
  /// The average time spent on one state of the previous level.
  private(set) var workPerState = Duration.zero
  var rendezvousCount = 0
  /// Whether the search was abandoned, in which case it does no further work.
  var isAbandoned = false
  let watchdog: Watchdog
  private let report: ((Progress) -> Void)?
  private var nextReport: ContinuousClock.Instant
  let liveness: Liveness?
  /// Turns the transition cache on and off. Nil unless the plan uses the cache. Only the initialiser sets it.
  private(set) var tableSupervisor: TableSupervisor?
  /// The same for the step cache.
  private(set) var stepCacheSupervisor: StepCacheSupervisor?
  /// Nil unless the plan uses network sets.
  let networkSetSupervisor: NetworkSetSupervisor?
  /// The network sets, once they have ended the search.
  var finishedSets: NetworkSetSearch?
  /// If further checks run after the search, even a complete search needs a checkpoint.
  let isFollowedByChecks: Bool
  /// Nil unless the search is distributed.
  let peers: (any SearchPeers)?

  /// `frontier` holds the states to explore next, and `next` holds the states found for the level after that. `kept`
  /// holds the retained frontier entries of each depth, starting at depth 1.
  var frontier = Frontier()
  var next = Frontier()
  var kept: KeptLevels
  /// Whether `frontier` shares its entries with `kept`. Otherwise `kept` has copies of them, or nothing.
  var isFrontierKept = false
  /// The current depth. Initial states are at depth 1, and the depth is 0 until they are stored.
  var depth = 0
  var findings: Findings
  /// The `sometimes` properties that have no witness yet.
  private(set) var goals: [PropertyChecks.StateCheck] = []
  var earlier = SearchCounters()
  /// The number of states up to each level that this run has found. The last one is the current level.
  private(set) var statesUpToLevels: [Int] = []
  /// Whether every state has been explored. The liveness check runs afterwards, and can still be stopped.
  var isExplored = false
  private var isTakenOver = false
  private var activity: Progress.Activity?

  /// - Parameter connect: In a distributed search, connects the workers with the other ranks.
  init(
    _ setup: SearchSetup, _ store: Store, _ arena: FrontierArena, spill: Spill?, schedule: CheckpointSchedule?,
    connect: (([SearchWorker]) -> any SearchPeers)?
  ) {
    self.store = store
    self.arena = arena
    system = setup.system
    plan = setup.plan
    packing = system.packing
    bounds = setup.bounds
    thresholds = setup.options.searchThresholds
    isFollowedByChecks = setup.isFollowedByChecks

    spiller = Spiller(store, spill, arena, memory: bounds.memory)
    checkpointer = Checkpointer(store, spill, schedule, system)
    rebuilder = Rebuilder(store, spill: spill)

    report = setup.onProgress
    start = ContinuousClock.now
    nextReport = start + .milliseconds(500)
    let control = UnsafeMutablePointer<SearchControl>.filled(with: SearchControl())
    // In a distributed search the bound is for all ranks together, and is checked between levels.
    if let most = bounds.maxStates, connect == nil { control.pointee.maxStates = UInt64(most) }
    self.control = control
    watchdog = Watchdog(
      control, deadline: bounds.timeout.map { [start] in start + $0 }, maySpeculate: setup.plan.isOn(.networkSets))

    pool = WorkerPool(count: setup.workerCount)
    pool.identity = watchdog.identity
    workers = (0..<setup.workerCount).map { number in
      let workspace = WorkerBlock(setup, store, arena, control, capacity: setup.options.searchThresholds.successors)
      return SearchWorker(number: number, workspace, setup)
    }
    expanders = workers.map { Expander($0, store, arena) }
    workerStates = expanders.map(\.workerState)
    peers = connect?(workers)
    liveness = Liveness(setup)
    networkSetSupervisor = plan.isOn(.networkSets) ? NetworkSetSupervisor(setup, liveness, control, watchdog) : nil

    kept = KeptLevels([Frontier()], entryWords: arena.entryWords)
    findings = Findings(propertyCount: system.properties.count)
    if let compact = self as? BreadthFirstSearch<CompactStore> {
      if plan.isOn(.tables) { tableSupervisor = TableSupervisor(compact, setup.options.tables) }
      if plan.isOn(.stepCache) && setup.system.suitsStepCache {
        stepCacheSupervisor = StepCacheSupervisor(compact, setup.options.tables)
      }
    }

    // Only the liveness check of a single process uses hints about cycles.
    guard let liveness, liveness.isWanted, peers == nil else { return }
    for worker in workers {
      let changes = liveness.entersCycles ? BitChanges(width: packing.width) : nil
      worker.cycleHints.pointee = CycleHints(isAcyclicSoFar: true, changes: changes)
    }
  }

  /// Continues another search in the middle of a level, with the same workers but a different store.
  init(
    takingOver other: BreadthFirstSearch<CompactStore>, _ store: FullStore, _ arena: FrontierArena, kept: KeptLevels,
    frontier: Frontier, next: Frontier
  ) where Store == FullStore {
    system = other.system
    plan = other.plan
    packing = other.packing
    self.store = store
    self.arena = arena
    bounds = other.bounds
    spiller = nil
    checkpointer = nil
    rebuilder = nil

    thresholds = other.thresholds
    rendezvousCount = other.rendezvousCount
    watchdog = other.watchdog
    report = other.report
    start = other.start
    nextReport = other.nextReport
    control = other.control
    pool = other.pool
    workers = other.workers
    expanders = workers.map { Expander($0, store, arena) }
    workerStates = expanders.map(\.workerState)
    liveness = other.liveness
    peers = other.peers
    networkSetSupervisor = other.networkSetSupervisor
    isFollowedByChecks = other.isFollowedByChecks

    self.kept = kept
    isFrontierKept = true
    self.frontier = frontier
    self.next = next
    depth = other.depth
    findings = other.findings
    earlier = other.earlier
    statesUpToLevels = other.statesUpToLevels
    sums = other.sums

    other.isTakenOver = true
    for workerState in workerStates {
      workerState.pointee.cursor = FrontierCursor(arena, depth: depth + 1)
      workerState.pointee.wantsRoom = false
    }
  }

  deinit {
    if !isTakenOver {
      watchdog.end()
      for worker in workers { worker.deallocate() }
      control.deallocate()
    }
    for expander in expanders { expander.deallocate() }
    store.deallocate()
    arena.deallocate()
  }

  /// Whether every step so far has led to the next level, or changed nothing.
  var isAcyclicSoFar: Bool { earlier.isAcyclicSoFar && workers.allSatisfy { $0.cycleHints.pointee.isAcyclicSoFar } }

  /// Whether no behaviour returns to a state that it has left.
  var isAcyclic: Bool {
    // Depth labels wrap around after `DepthLabel.exact`, so they cannot show that a deeper graph is acyclic.
    isExplored && isAcyclicSoFar && counters.statesOutsideConstraint == 0 && depth < DepthLabel.exact
  }

  // MARK: Levels

  func begin() {
    storeInitialStates()
    endLevel()
  }

  func storeInitialStates() {
    setGoals()
    workers[0].samples.checkInitialSymmetry()
    var first = 0
    while first < system.initialStates.count && !isStopped {
      first += expanders[0].beginInitial(from: first)
      repeat { expanders[0].advanceGuarded() } while rendezvous()
    }
  }

  /// Continues the search of a single process from the current frontier. Returns early if the store has to be replaced.
  func exploreLevels() {
    setGoals()
    control.pointee.takenStates = UInt64(storedStates)
    // An empty frontier does not mean that the search is done. After a stop at the very end of a level, `next` still
    // has states. After a migration at that point, workers may still have unfinished blocks.
    while !isOver && !(frontier.isEmpty && next.isEmpty && !isAnyWorkerBusy) {
      if let bound = bounds.extent.exceededBound(depth: depth + 1) {
        control.pointee.request(bound)
        break
      }
      tryNetworkSets()
      if finishedSets != nil { return }
      passNarrowLevels()
      if !needsMigration { exploreLevel() }
      if needsMigration { return }
      if isStopped { break }
      endLevel()
      checkLivenessPeriodically()
    }

    if isAbandoned { return }
    checkSamplesAtEnd()
    isExplored = !isStopped
    if isStopped { endEarly() }

    // Skip liveness after a safety violation. Do check it after reaching a bound, because the stored states may contain
    // a lasso.
    if hasFinalFinding || liveness?.isViolated ?? false || stopReason == .disk { return }
    checkLiveness(isFinal: isExplored)
    guard isExplored, checkpointer != nil, !(liveness?.isViolated ?? false) else { return }
    if liveness?.outcomes.values.contains(where: { $0.obstacle == .memory }) ?? false {
      control.pointee.request(.memory)
    }
    if isStopped || isFollowedByChecks { writeCheckpoint() }
  }

  /// Keeps tree compression, because there is not enough memory to convert the store to uncompressed states.
  func cancelMigration() where Store == CompactStore {
    rebuilder?.needsMigration = false
    store.endReview()
    if wantsRoom { control.pointee.request(.memory) }
  }

  /// Gathers the findings of a stopped search, and writes its checkpoint.
  private func endEarly() {
    if stopReason != .disk && spiller?.failure == nil { _ = settleNextLevel() }
    gatherFindings()
    if hasFinalFinding { return }
    writeCheckpoint()
    if !next.isEmpty { depth += 1 }
  }

  func gatherFindings() {
    for workerState in workerStates where !workerState.pointee.findings.isEmpty {
      findings.merge(workerState.pointee.findings)
    }
  }

  var isOver: Bool { isStopped || hasFinalFinding || liveness?.isViolated ?? false }
  var hasFinalFinding: Bool { findings.endSearch(system) }
  var isAnyWorkerBusy: Bool { expanders.contains { $0.isBusy } }
  var wantsRoom: Bool { workerStates.contains { $0.pointee.wantsRoom } }
  /// The entries of the next level that the workers have written, and that are not in `next` yet.
  var writtenRuns: [FrontierRun] { workerStates.flatMap { $0.pointee.cursor.runs } }
  private var tables: TransitionTables? { tableSupervisor?.tables }
  var activeCache: (any CacheSupervisor)? {
    if let tableSupervisor, tableSupervisor.isOn { return tableSupervisor }
    return stepCacheSupervisor?.isOn == true ? stepCacheSupervisor : nil
  }
  var isStopped: Bool { control.pointee.isStopped }
  var stopReason: StopReason? { control.pointee.stopReason }
  var needsMigration: Bool { rebuilder?.needsMigration ?? false }

  func exploreLevel() {
    while let segment = loadSegment(), !isStopped {
      let size = segment.reduce(0) { $0 + $1.count }
      // The step cache is only tried while the transition cache is off, which is faster where it works.
      if stepCacheSupervisor?.isOn != true { tableSupervisor?.beginLevel(size: size) }
      if tables == nil { stepCacheSupervisor?.beginLevel(size: size) }
      let blocks = FrontierBlocks(segment, workers: pool.count, maxEntries: blockSize)

      control.pointee.nextBlock = 0
      let isSmall = isForOneWorker(blocks)
      let before = workTime
      repeat {
        pool.run(alone: isSmall) { worker in work(expanders[worker], blocks) }
        // A checkpoint has to hold the blocks that no worker has taken yet.
        frontier.segment = blocks.rest(after: Int(control.pointee.nextBlock), entryWords: arena.entryWords)
      } while rendezvous()

      workPerState = (workTime - before) / max(1, blocks.states)
      tableSupervisor?.endLevel()
      stepCacheSupervisor?.endLevel()
      if needsMigration {
        frontier.runs = frontier.segment + frontier.runs
        frontier.segment = []
      }
      if isStopped || needsMigration { return }
      if !isFrontierKept { arena.recycle(segment) }
      frontier.segment = []
    }
  }

  private var blockSize: Int {
    tables == nil ? thresholds.sources : min(4 * thresholds.sources, Int(CE_DESCENT_SOURCES))
  }

  /// Returns the next segment of the level, with as many states as fit in memory.
  private func loadSegment() -> [FrontierRun]? {
    let found = next.runs + writtenRuns
    defer { spiller?.noteNextLevel(found) }
    // After a migration to another store, workers may still hold the last blocks of the level.
    if !frontier.runs.isEmpty || isAnyWorkerBusy {
      frontier.segment = frontier.runs
      frontier.runs = []
      return frontier.segment
    }
    guard let spiller, !frontier.spilled.isEmpty else { return nil }
    do throws(FileError) {
      let segment = try spiller.loadSegment(of: &frontier.spilled, depth: depth)
      frontier.segment = segment
    } catch {
      giveUp(error)
      return nil
    }
    return frontier.segment
  }

  func work(_ expander: Expander<Store>, _ blocks: FrontierBlocks) {
    while true {
      if expander.isBusy {
        expander.advanceGuarded()
        if expander.workerState.pointee.wantsRoom {
          ce_store(&control.pointee.rendezvous, 1)
          return
        }
      }
      if control.pointee.wantsRendezvous || control.pointee.isStopped { return }
      if let peers, peers.receive(expander.worker, depth: depth, pause: { pause() }) { continue }
      let number = Int(ce_add(&control.pointee.nextBlock, 1))
      guard let block = blocks[number, arena.entryWords] else { return }
      expander.startBlock(block.entries, count: block.count, depth: depth)
      if expander.worker.number == 0 { pause() }
    }
  }

  private func endLevel() {
    if !settleNextLevel() { return }
    beginWriting(depth: depth + 2)
    noteSums()
    checkSamplesOfLevel()

    frontier = next
    next = Frontier()
    if !frontier.isEmpty { depth += 1 }
    if depth <= DepthLabel.exact { statesUpToLevels.append(storedStates) }
    checkInvariants()
    keepFrontier()
    gatherFindings()
    if rebuilder?.isDue ?? false { rebuild() }
    reviewReduction()
    setGoals()
  }

  /// Turns off partial-order reduction if it has skipped steps in only a few states.
  private func reviewReduction() {
    guard plan.isOn(.partialOrder), counters.exploredStates > thresholds.reductionTrial else { return }
    let statuses = workers.compactMap { $0.selection?.status }
    guard statuses.reduce(0, { $0 + $1.pointee.reducedStates }) * 32 < counters.exploredStates else { return }
    for status in statuses { status.pointee.isReducing = false }
  }

  /// Runs long work on the store at a rendezvous. Progress is still reported, and the search can still be stopped.
  ///
  /// - Parameter mayGiveUp: Whether the work may be abandoned when the search is stopped.
  func during<Result, Failure>(
    _ activity: Progress.Activity, mayGiveUp: Bool = true, _ body: (StoreWork) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    self.activity = activity
    defer { self.activity = nil }
    return try body(
      StoreWork(
        pool: pool, maxBytes: bounds.memory - system.poolBytes - (spiller?.frontierMemory ?? arena.byteCount),
        elapsed: elapsed,
        shouldAbort: { [self] in
          pause()
          return isStopped && mayGiveUp
        }))
  }

  func beginWriting(depth: Int) {
    for workerState in workerStates {
      workerState.pointee.cursor = FrontierCursor(
        after: workerState.pointee.cursor, depth: depth, sharesChunks: keeps(depth - 1) && spiller == nil)
    }
  }

  func checkLivenessPeriodically() {
    guard let liveness, storedStates >= liveness.nextPeriodicCheck, !isOver, !frontier.isEmpty,
      !system.hasFairnessWithinOrbits
    else { return }
    liveness.notePeriodicCheck(at: storedStates)
    checkLiveness(isFinal: false, maxVisits: storedStates / 32)
  }

  func checkLiveness(isFinal: Bool, maxVisits: Int? = nil) {
    guard let liveness, liveness.isWanted else { return }
    // Switch on the concrete store type, so that the compiler specialises the whole check for each.
    switch self {
    case let search as BreadthFirstSearch<CompactStore>: LivenessRound.check(search, liveness, isFinal, maxVisits)
    case let search as BreadthFirstSearch<FullStore>: LivenessRound.check(search, liveness, isFinal, maxVisits)
    default: preconditionFailure("temporal properties need a store that numbers its states")
    }
  }

  /// Returns whether the liveness check should give up, because it has been interrupted or is out of time or memory.
  ///
  /// - Parameter reports: Whether to report progress. Only the first worker does.
  func livenessPause(_ bytes: Int, reports: Bool) -> Bool {
    if reports { pause() }
    if byteCount + bytes > bounds.memory { return true }
    return stopReason == .interrupt || stopReason == .timeout
  }

  func setGoals() {
    // Keep a goal until its witness's level is finished, because that level may still contain a smaller witness.
    goals = PropertyChecks(system).goals.filter { findings.properties[$0.index].map { $0.length > depth } ?? true }
    tables?.keep(goals: goals.map(\.index))
    let storedStates = peers?.totalStoredStates ?? storedStates
    let stopping = stoppingFacts
    for workerState in workerStates {
      workerState.pointee.goals = goals
      workerState.pointee.stopping = stopping
      workerState.pointee.storedBefore = storedStates
    }
  }

  func refreshProbes() {
    for (worker, expander) in expanders.enumerated() {
      expander.probe.pointee = store.probe(worker: worker)
      expander.recent.clear()
    }
  }

  // MARK: Bounds and progress

  /// Checks the bounds, requests a rendezvous if one is due, and reports progress. The first worker calls this
  /// regularly.
  func pause() {
    let now = ContinuousClock.now
    spiller?.values.makeRoom(poolBytes: system.poolBytes, at: now)
    // With spilling, the store and the frontier keep to their shares, and only the pool's table goes on growing.
    if (spiller == nil ? byteCount : 2 * system.poolBytes) > bounds.memory { control.pointee.request(.memory) }
    if spiller?.isNextLevelTooLarge ?? false || checkpointer?.schedule.isDue ?? false
      || thresholds.rendezvousPerCheckpoint != nil || rebuilder?.wantsRendezvous ?? false
      || activeCache?.wantsRendezvous(at: now) ?? false
    {
      ce_store(&control.pointee.rendezvous, 1)
    }
    reportProgress()
  }

  /// Reports the progress if that is due.
  func reportProgress(adjusting adjust: (inout Progress) -> Void = { _ in }) {
    guard let report, case let now = ContinuousClock.now, now >= nextReport else { return }
    nextReport = now + .milliseconds(500)
    var progress = Progress(
      distinctStates: storedStates, generatedStates: counters.generatedStates, depth: depth,
      queued: storedStates - counters.exploredStates, elapsed: elapsed,
      property: liveness?.current.map { system.properties[$0].name }, activity: activity, memory: MachineMemory.peak)
    progress.visits = liveness?.visitCount() ?? 0
    progress.hardlyRunsCode = liveness?.isWanted != true && stepCacheSupervisor?.hardlyRunsCode == true
    adjust(&progress)
    report(progress)
  }

  var byteCount: Int { store.byteCount + arena.byteCount + system.poolBytes }

  // MARK: Counters

  var elapsed: Duration { earlier.elapsed + (ContinuousClock.now - start) }

  var workTime: Duration { ContinuousClock.now - start + pool.gainedTime }

  /// Measures how long the workers waited for each other. Nil if there is only one worker.
  var contention: Contention? {
    guard pool.count > 1 else { return nil }
    let idle = (ContinuousClock.now - start) * pool.count - workTime
    return Contention(
      meetings: pool.rendezvousCount, idleSeconds: max(.zero, idle) / .seconds(1),
      serialSeconds: (.now - start - pool.parallelTime) / .seconds(1), lostExchanges: pool.lostExchanges)
  }

  var storedStates: Int { counters.storedStates - (spiller?.duplicates ?? 0) }

  var counters: SearchCounters {
    var counters = earlier
    for workerState in workerStates {
      // Read only these fields, because the workers may be changing the others while the first worker reads.
      counters.storedStates += workerState.pointee.storedStates
      counters.exploredStates += workerState.pointee.exploredStates
      counters.generatedStates += workerState.pointee.generatedStates
      counters.statesOutsideConstraint += workerState.pointee.statesOutsideConstraint
    }
    return counters
  }

  private var stoppingFacts: StoppingFacts {
    var facts = earlier.stopping
    if let peers { facts.add(peers.countersOfOthers.stopping) }
    for workerState in workerStates { facts.add(workerState.pointee.stopping) }
    return facts
  }

  /// The counters, including coverage and time, and excluding duplicates found on disk. All workers must be idle.
  var totals: SearchCounters {
    var totals = counters
    totals.storedStates = storedStates
    totals.elapsed = elapsed
    totals.isAcyclicSoFar = isAcyclicSoFar
    totals.stopping = stoppingFacts
    totals.coverage = system.actions.indices.map { action in
      workerStates.reduce(into: earlier.coverage.isEmpty ? ActionCoverage() : earlier.coverage[action]) {
        $0 += $1.pointee.coverage[action]
      }
    }
    return totals
  }

  /// For each explored depth, the checksums of all evaluations up to that depth. They are computed only in the
  /// self-check, or with `sumsSteps`.
  private(set) var sums: [[UInt64]] = []

  private func noteSums() {
    guard let first = workers[0].samples.sums else { return }
    sums.append((0..<first.sumCount).map { part in workers.reduce(0) { $0 &+ $1.samples.sums!.sums[part] } })
  }
}
