internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Breadth-first search, level by level, by all workers at once: every counterexample is as short as any, unless the
/// store is lossy.
///
/// The workers take blocks of the level from a common counter and share the store; between levels they wait for each
/// other. A level is explored to its end even when something is wrong in it. So which states there are at which depth,
/// what is counted, and what is reported depend on the specification alone.
///
/// Nothing is stored to find the path back to a state; its predecessors are recomputed, level by level, when a trace is
/// asked for. With a lossy store, which of two states that it cannot tell apart is kept depends on which came first,
/// and a log on disk records the path.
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
  /// Nil where the search stops when memory is full.
  let spiller: Spiller?
  /// Nil where no checkpoints are written.
  let checkpointer: Checkpointer?
  /// Nil where the store does not adapt to its states.
  let rebuilder: Rebuilder?
  private let start: ContinuousClock.Instant
  let thresholds: SearchThresholds
  /// The time that a state of the last level took.
  private(set) var workPerState = Duration.zero
  /// How many rendezvous there have been.
  var rendezvousCount = 0
  /// Whether the search was given up, and nothing is to be done any more.
  var isAbandoned = false
  /// Says when a signal or the limit of time ends the search.
  let watchdog: Watchdog
  private let report: ((Progress) -> Void)?
  private var nextReport: ContinuousClock.Instant
  /// The temporal properties, if there are any.
  let liveness: Liveness?
  /// Where to look for a sieve; nil once there is one, or if none is wanted.
  var sieveFile: (path: String, behaviour: () -> UInt64)?
  /// Nil unless the plan has tables. Only the initialiser sets it.
  private(set) var tableSupervisor: TableSupervisor?
  /// Whether verdicts follow the search, so that a complete one needs a checkpoint too.
  let isFollowedByChecks: Bool
  /// Nil unless the search is distributed.
  let peers: (any SearchPeers)?

  /// The states to explore next, those found for the level after, and for each depth, from 1 on, the frontier entries
  /// that are kept.
  var frontier = Frontier()
  var next = Frontier()
  var kept: KeptLevels
  /// Whether the entries of `frontier` are those in `kept`. Otherwise `kept` has copies of them, or nothing.
  var isFrontierKept = false
  /// States on the longest shortest path, the initial state being 1; 0 before there is any state.
  var depth = 0
  var findings: Findings
  /// The `sometimes` properties that have no witness yet.
  private(set) var goals: [PropertyChecks.StateCheck] = []
  /// The counters of the checkpoint that the search was resumed from.
  var earlier = SearchCounters()
  /// Whether every state was explored. Temporal properties are checked after that, and that can be stopped by itself.
  var isExplored = false
  /// Whether another search goes on with the workers of this one.
  private var isTakenOver = false
  /// The work of the current rendezvous, for progress reports.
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
    if plan.isOn(.sieve), let path = setup.options.sieveFile { sieveFile = (path, setup.sieveBehaviour) }

    report = setup.onProgress
    start = ContinuousClock.now
    nextReport = start + .milliseconds(500)
    let control = UnsafeMutablePointer<SearchControl>.filled(with: SearchControl())
    // In a distributed search the bound is for all ranks together, and is checked between levels.
    if let most = bounds.maxStates, connect == nil { control.pointee.maxStates = UInt64(most) }
    self.control = control
    watchdog = Watchdog(control, deadline: bounds.timeout.map { [start] in start + $0 })

    pool = WorkerPool(count: setup.workerCount)
    pool.identity = watchdog.identity
    workers = (0..<setup.workerCount).map { number in
      let workspace = WorkerBlock(setup, store, arena, control, capacity: setup.options.searchThresholds.successors)
      return SearchWorker(number: number, workspace, setup)
    }
    expanders = workers.map { Expander($0, store, arena) }
    workerStates = expanders.map(\.workerState)
    peers = connect?(workers)

    kept = KeptLevels([Frontier()], entryWords: arena.entryWords)
    findings = Findings(propertyCount: system.properties.count)
    liveness = Liveness(setup)
    if plan.isOn(.tables), let compact = self as? BreadthFirstSearch<CompactStore> {
      tableSupervisor = TableSupervisor(compact, setup.options.tables)
    }

    // Only the liveness check of a single process uses hints about cycles.
    guard let liveness, liveness.isWanted, peers == nil else { return }
    for worker in workers {
      let changes = liveness.entersCycles ? BitChanges(width: packing.width) : nil
      worker.cycleHints.pointee = CycleHints(isAcyclicSoFar: true, changes: changes)
    }
  }

  /// Continues another search in the midst of a level, with its workers and in another store.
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
    sieveFile = other.sieveFile
    peers = other.peers
    isFollowedByChecks = other.isFollowedByChecks
    self.kept = kept
    isFrontierKept = true
    self.frontier = frontier
    self.next = next
    depth = other.depth
    findings = other.findings
    earlier = other.earlier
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

  /// Whether no behaviour comes to a state twice.
  var isAcyclic: Bool {
    // Beyond that depth, a label stands for several levels.
    isExplored && isAcyclicSoFar && counters.statesOutsideConstraint == 0 && depth < DepthLabel.exact
  }

  // MARK: Levels

  /// Stores the initial states, and makes them the frontier.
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
    // A search that was stopped at the very end of a level has only the next one left; one that was taken over there
    // may have nothing but the last blocks of its workers.
    while !isOver && !(frontier.isEmpty && next.isEmpty && !isAnyWorkerBusy) {
      if depth >= bounds.maxDepth ?? Int.max {
        control.pointee.request(.maxDepth)
        break
      }
      passNarrowLevels()
      if !needsMigration { exploreLevel() }
      if needsMigration { return }
      if isStopped { break }
      endLevel()
      checkLivenessPeriodically()
    }
    if isAbandoned { return }
    checkDeterminismAgain()
    isExplored = !isStopped
    if isStopped { endEarly() }
    // Safety comes first. Liveness is checked under a bound too, since the stored states may hold a lasso.
    if hasFinalFinding || liveness?.isViolated ?? false || stopReason == .disk { return }
    checkLiveness(isFinal: isExplored)
    guard isExplored, checkpointer != nil, !(liveness?.isViolated ?? false) else { return }
    if liveness?.outcomes.values.contains(where: { $0.obstacle == .memory }) ?? false {
      control.pointee.request(.memory)
    }
    if isStopped || isFollowedByChecks { writeCheckpoint() }
  }

  /// Cancels a migration, because there is no memory to hold uncompressed states beside the trees.
  func stayWithTrees() where Store == CompactStore {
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

  /// Merges the findings of the workers into `findings`.
  func gatherFindings() {
    for workerState in workerStates where !workerState.pointee.findings.isEmpty {
      findings.merge(workerState.pointee.findings)
    }
  }

  /// Whether the search was stopped, or has found a violation or an error.
  var isOver: Bool { isStopped || hasFinalFinding || liveness?.isViolated ?? false }
  /// Whether a finding ends the search.
  var hasFinalFinding: Bool { findings.endSearch(system) }
  var isAnyWorkerBusy: Bool { expanders.contains { $0.isBusy } }
  var wantsRoom: Bool { workerStates.contains { $0.pointee.wantsRoom } }
  /// The entries of the next level that the workers have written, and that are not in `next` yet.
  var writtenRuns: [FrontierRun] { workerStates.flatMap { $0.pointee.cursor.runs } }
  private var tables: TransitionTables? { tableSupervisor?.tables }
  var isStopped: Bool { control.pointee.isStopped }
  var stopReason: StopReason? { control.pointee.stopReason }
  /// Whether a store of uncompressed states is to replace this one, see `BreadthFirstSearch+Migration`.
  var needsMigration: Bool { rebuilder?.needsMigration ?? false }

  func exploreLevel() {
    while let segment = loadSegment(), !isStopped {
      let size = segment.reduce(0) { $0 + $1.count }
      tableSupervisor?.beginLevel(size: size)
      let most = tables == nil ? lookForSieve(levelSize: size) : min(4 * thresholds.sources, Int(CE_DESCENT_SOURCES))
      let blocks = FrontierBlocks(segment, workers: pool.count, most: most)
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
      if needsMigration { (frontier.runs, frontier.segment) = (frontier.segment + frontier.runs, []) }
      if isStopped || needsMigration { return }
      if !isFrontierKept { arena.recycle(segment) }
      frontier.segment = []
    }
  }

  /// The next states of the level, as many as there is memory for.
  private func loadSegment() -> [FrontierRun]? {
    let found = next.runs + writtenRuns
    defer { spiller?.noteNextLevel(found) }
    // Workers that were taken over may have the last blocks of the level.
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

  /// Has a worker explore blocks of a level, until none is left or a rendezvous is due.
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
      expander.takeUp(block.entries, count: block.count, depth: depth)
      if expander.worker.number == 0 { pause() }
    }
  }

  private func endLevel() {
    if !settleNextLevel() { return }
    beginWriting(depth: depth + 2)
    noteSums()
    if depth & (depth - 1) == 0 { checkDeterminismAgain() }
    frontier = next
    next = Frontier()
    if !frontier.isEmpty { depth += 1 }
    checkInvariants()
    keepFrontier()
    gatherFindings()
    if rebuilder?.isDue ?? false { rebuild() }
    reviewReduction()
    setGoals()
  }

  /// Ends the reduction if it has left out steps of only a few states.
  private func reviewReduction() {
    guard plan.isOn(.partialOrder), counters.exploredStates > thresholds.reductionTrial else { return }
    let statuses = workers.compactMap { $0.selection?.status }
    guard statuses.reduce(0, { $0 + $1.pointee.reducedStates }) * 32 < counters.exploredStates else { return }
    for status in statuses { status.pointee.isReducing = false }
  }

  /// Runs long work on the store at a rendezvous. Progress is still reported, and the search can still be stopped.
  ///
  /// - Parameter mayGiveUp: Whether it is to be given up when the search is to end.
  func during<Result, Failure>(
    _ activity: Progress.Activity, mayGiveUp: Bool = true, _ body: (StoreWork) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    self.activity = activity
    defer { self.activity = nil }
    return try body(
      StoreWork(
        pool: pool, mostBytes: bounds.memory - (spiller?.frontierMemory ?? arena.byteCount), elapsed: elapsed,
        isToStop: { [self] in
          pause()
          return isStopped && mayGiveUp
        }))
  }

  /// From now on, the workers write frontier entries of the given depth.
  func beginWriting(depth: Int) {
    for workerState in workerStates {
      workerState.pointee.cursor = FrontierCursor(
        after: workerState.pointee.cursor, depth: depth, sharesChunks: keeps(depth - 1) && spiller == nil)
    }
  }

  /// Runs the periodic liveness check between two levels, if one is due.
  func checkLivenessPeriodically() {
    guard let liveness, storedStates >= liveness.nextPeriodicCheck, !isOver, !frontier.isEmpty,
      !system.hasFairnessWithinOrbits
    else { return }
    liveness.notePeriodicCheck(at: storedStates)
    checkLiveness(isFinal: false, mostVisits: storedStates / 32)
  }

  /// Checks the temporal properties on the stored states.
  func checkLiveness(isFinal: Bool, mostVisits: Int? = nil) {
    guard let liveness, liveness.isWanted else { return }
    // The stores are named so that the whole check is specialised for each.
    switch self {
    case let search as BreadthFirstSearch<CompactStore>: LivenessRound.check(search, liveness, isFinal, mostVisits)
    case let search as BreadthFirstSearch<FullStore>: LivenessRound.check(search, liveness, isFinal, mostVisits)
    default: preconditionFailure("the plan has temporal properties checked in a store that does not number its states")
    }
  }

  /// While temporal properties are checked: whether to give that up, for lack of time or memory.
  ///
  /// - Parameter reports: Of the first worker only.
  func livenessPause(_ bytes: Int, reports: Bool) -> Bool {
    if reports { pause() }
    if byteCount + bytes > bounds.memory { return true }
    return stopReason == .interrupt || stopReason == .timeout
  }

  func checkDeterminismAgain() {
    for expander in expanders {
      expander.worker.samples.checkDeterminismAgain()
      if let (flaw, position) = expander.workerState.pointee.findings.flaw { findings.note(flaw, at: position) }
    }
  }

  func setGoals() {
    // In the level that a witness was found in, one that comes first by content may still be found.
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

  /// Now and then, by the first worker: has a bound been reached, is it time to report?
  func pause() {
    let now = ContinuousClock.now
    if spiller == nil && byteCount > bounds.memory { control.pointee.request(.memory) }
    if spiller?.isNextLevelTooLarge ?? false || checkpointer?.schedule.isDue ?? false
      || thresholds.rendezvousPerCheckpoint != nil || rebuilder?.wantsRendezvous ?? false
      || tableSupervisor?.wantsRendezvous(at: now) ?? false
    {
      ce_store(&control.pointee.rendezvous, 1)
    }
    if now >= nextReport, let report {
      nextReport = now + .milliseconds(500)
      var progress = Progress(
        distinctStates: storedStates, generatedStates: counters.generatedStates, depth: depth,
        queued: storedStates - counters.exploredStates, elapsed: elapsed,
        property: liveness?.current.map { system.properties[$0].name }, activity: activity, memory: MachineMemory.peak)
      progress.usesTables = tables != nil
      report(progress)
    }
  }

  var byteCount: Int { store.byteCount + arena.byteCount }

  // MARK: Counters

  var elapsed: Duration { earlier.elapsed + (ContinuousClock.now - start) }

  /// How long the workers of this process have been at work, all added up.
  var workTime: Duration { ContinuousClock.now - start + pool.gainedTime }

  /// Nil with one worker.
  var contention: Contention? {
    guard pool.count > 1 else { return nil }
    let idle = (ContinuousClock.now - start) * pool.count - workTime
    return Contention(
      meetings: pool.rendezvousCount, idleSeconds: max(.zero, idle) / .seconds(1),
      serialSeconds: (.now - start - pool.parallelTime) / .seconds(1), lostExchanges: pool.lostExchanges)
  }

  var storedStates: Int { counters.storedStates - (spiller?.duplicates ?? 0) }

  /// All that was counted, before a resumption and since.
  var counters: SearchCounters {
    var counters = earlier
    for workerState in workerStates {
      // Field by field: the others change while the first worker looks.
      counters.storedStates += workerState.pointee.storedStates
      counters.exploredStates += workerState.pointee.exploredStates
      counters.generatedStates += workerState.pointee.generatedStates
      counters.statesOutsideConstraint += workerState.pointee.statesOutsideConstraint
    }
    return counters
  }

  /// What all workers and ranks have learned about `mayStop`. No worker may be at work.
  private var stoppingFacts: StoppingFacts {
    var facts = earlier.stopping
    if let peers { facts.add(peers.countersOfOthers.stopping) }
    for workerState in workerStates { facts.add(workerState.pointee.stopping) }
    return facts
  }

  /// The counters without duplicates on disk, and with coverage and time. No worker is at work.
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

  /// In the self-check, or where steps are summed: for each depth that was explored the sums over it and all before it.
  private(set) var sums: [[UInt64]] = []

  private func noteSums() {
    guard let first = workers[0].samples.sums else { return }
    sums.append((0..<first.sumCount).map { part in workers.reduce(0) { $0 &+ $1.samples.sums!.sums[part] } })
  }

  // MARK: States of a level

  /// Whether the frontier entries of a level are needed after it is explored: as the states, or for traces.
  func keeps(_ depth: Int) -> Bool {
    store.keepsFrontiers || depth > DepthLabel.exact && !Store.isLossy
  }

  /// Adds the level that is explored next to `kept`.
  func keepFrontier() {
    isFrontierKept = keeps(depth) && spiller == nil
    guard keeps(depth), let spiller else { return kept.append(isFrontierKept ? frontier : Frontier()) }
    do throws(FileError) {
      try spiller.keep(frontier, depth: depth, in: &kept)
    } catch {
      giveUp(error)
      kept.append(frontier)  // for traces; it is not explored any more
    }
  }

  /// Calls the body with the packed form of every state of a level, or of one part of it; with none where the store is
  /// lossy, which has forgotten them.
  func forEachState(depth: Int, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    if !keeps(depth), let store = store as? any RestorableStore {
      let label = DepthLabel.label(depth: depth)
      store.forEachState(label: label, part: part, of: parts, body)
      spiller?.forEachState(label: label, part: part, of: parts, body)
      return
    }
    if depth < kept.count { forEachState(of: kept[depth], part: part, of: parts, body) }
  }

  /// The same for the frontier entries of a level.
  func forEachState(of level: Frontier, part: Int, of parts: Int, _ body: (UnsafePointer<UInt64>) -> Void) {
    let probe = store.probe(worker: part)
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: packing.width) { packed in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: store.memoWidth + 1) { memo in
        func visit(_ frontierEntry: UnsafePointer<UInt64>) {
          probe.load(frontierEntry, into: packed.baseAddress!, memo: memo.baseAddress!)
          body(packed.baseAddress!)
        }
        for (number, run) in level.runs.enumerated() where number % parts == part {
          for k in 0..<run.count { visit(run.entries + k * store.frontierEntryWords) }
        }
        for run in level.spilled where part == 0 { spiller!.forEachFrontierEntry(in: run, visit) }
      }
    }
  }
}
