import DistCheckKernel
import DistCheckRuntime

/// An exact, single-threaded depth-first search with a bound on the path length. Iterative deepening repeats it with
/// the bounds 1, 2, 3 and so on.
///
/// The search is complete within the bound: it visits every state that a path of at most `bound` states reaches, and
/// expands every state that a shorter path reaches. Each state records the smallest depth at which it was reached, and
/// is explored again if it is later reached at a smaller depth. So when the stack is empty, every state below the bound
/// has been expanded at its recorded depth, and the recorded depths of its successors are at most one greater. By
/// induction along a shortest path, no state's recorded depth exceeds the length of its shortest path. Only the states
/// recorded at the bound itself remain unexpanded. If there are none, everything has been explored.
///
/// If the bound is never reached, nothing needs to be explored twice. So the first pass of a depth-first search does
/// not re-explore states. Only if that pass reaches the bound does the search start again with re-exploration, which
/// can expand a state once for each depth at which it is reached.
///
/// The search ends at the first violation. The reported path is the one that the search took, which is usually not the
/// shortest. With iterative deepening it is the shortest, because all shorter paths were explored under the previous
/// bound. (This holds separately for each property. A deadlock is found only when its state is expanded, which needs a
/// bound of one more than the length of its path.)
final class DepthFirstSearch {
  static let defaultBound = 10_000

  let system: TransitionSystem
  let store: DepthStore
  private let setup: SearchSetup
  private var options: SearchOptions { setup.options }
  private let arena: FrontierArena
  private let pool = WorkerPool(count: 1)
  private let expander: Expander<DepthStore>
  let control: UnsafeMutablePointer<SearchControl>
  let watchdog: Watchdog
  private let bounds: Bounds
  private let start = ContinuousClock.now
  private let report: ((Progress) -> Void)?
  private var nextReport: ContinuousClock.Instant
  private var steps = 0

  /// The unexplored successors of states on the path. The last one is explored next.
  private var stack: [Entry] = []
  /// The path to the state that is being explored, including that state.
  private var path: [UInt64] = []
  /// A cursor at the start of a chunk, before anything has been written.
  private let emptyCursor: FrontierCursor
  /// The properties whose violation ends the search.
  private let violable: [Int]
  /// The `sometimes` properties that have no witness yet. `witnesses` has the paths that were found for the others.
  private var goals: [PropertyChecks.StateCheck] = []
  private var witnesses: [(position: Position, chain: [[UInt64]])] = []

  private struct Entry {
    var number: UInt64
    var depth: UInt32
  }

  init(_ setup: SearchSetup, _ store: DepthStore, _ arena: FrontierArena) {
    self.setup = setup
    self.store = store
    self.arena = arena
    system = setup.system
    bounds = setup.bounds
    report = setup.onProgress
    nextReport = start + .milliseconds(500)

    control = .filled(with: SearchControl())
    watchdog = Watchdog(control, deadline: bounds.timeout.map { [start] in start + $0 })
    pool.identity = watchdog.identity
    let worker = SearchWorker(number: 0, WorkerBlock(setup, store, arena, control), setup)
    expander = Expander(worker, store, arena)

    var cursor = FrontierCursor(arena)
    if !cursor.ensureRoom(arena) { control.pointee.request(.memory) }
    emptyCursor = cursor
    expander.workerState.pointee.cursor = cursor

    let checks = PropertyChecks(system)
    goals = checks.goals
    violable = (checks.invariants.map(\.index) + checks.steps.map(\.index)).sorted()
  }

  deinit {
    watchdog.end()
    expander.deallocate()
    expander.worker.deallocate()
    control.deallocate()
    store.deallocate()
    arena.deallocate()
  }

  // MARK: Passes

  func run() {
    expander.workerState.pointee.goals = goals
    expander.worker.samples.checkInitialSymmetry()
    let most = min(max(1, bounds.maxDepth ?? Self.defaultBound), DepthStore.greatestDepth)
    if options.strategy == .iterativeDeepening {
      var bound = 0
      repeat {
        bound += 1
        explore(bound: bound, reexplores: true)
      } while !isOver && store.cutOffCount > 0 && bound < most
    } else {
      explore(bound: most, reexplores: false)
      if !isOver && store.cutOffCount > 0 { explore(bound: most, reexplores: true) }
    }
    expander.worker.samples.checkDeterminismAgain()
    if !isOver && store.cutOffCount > 0 { control.pointee.request(.maxDepth) }
  }

  var isOver: Bool { isStopped || isFound }
  private var isStopped: Bool { control.pointee.isStopped }

  private var isFound: Bool {
    let workerState = expander.workerState
    if workerState.pointee.findings.deadlock != nil || workerState.pointee.findings.evaluationError != nil {
      return true
    }
    if workerState.pointee.findings.flaw != nil { return true }
    for index in violable where workerState.pointee.findings.properties[index] != nil { return true }
    return false
  }

  /// One pass over all paths of at most `bound` states.
  ///
  /// - Parameter reexplores: Whether to explore a state again if it is reached at a smaller depth than before. If
  ///   false, the pass ends as soon as a state is reached at the bound.
  private func explore(bound: Int, reexplores: Bool) {
    store.begin(bound: bound, reexplores: reexplores)
    stack.removeAll(keepingCapacity: true)
    path.removeAll(keepingCapacity: true)
    store.setCurrentDepth(1)

    var first = 0
    while first < system.initialStates.count && !isStopped {
      first += expander.beginInitial(from: first)
      advance()
      push(depth: 1, bound: bound)
    }

    while !isOver, reexplores || store.cutOffCount == 0, let next = stack.popLast() {
      pause()
      // Skip a state that has since been reached at a smaller depth, and explored there.
      if isStopped || store.depth(of: next.number) < next.depth { continue }
      expand(next)
      push(depth: next.depth + 1, bound: bound)
    }
  }

  private func expand(_ entry: Entry) {
    // Everything deeper than this entry has been explored, so backtrack to its depth.
    let depth = Int(entry.depth)
    path.removeSubrange((depth - 1)...)
    path.append(entry.number)
    store.noteExpanded(entry.number)
    store.setCurrentDepth(entry.depth + 1)
    withUnsafePointer(to: entry.number) { expander.begin($0, count: 1, depth: depth) }
    expander.workerState.pointee.storedBefore = expander.workerState.pointee.storedStates
    expander.worker.samples.checkSymmetry()
    expander.worker.samples.checkDeterminism()
    advance()
    // A path can be built only to the state that was expanded last, so only first firings are tested.
    expander.worker.samples.check(expander.worker.samples.takeFirstFirings())
  }

  private func advance() {
    while expander.isBusy && !isStopped {
      expander.advanceGuarded()
      guard expander.workerState.pointee.wantsRoom else { continue }
      do {
        try store.grow(
          frontierRuns: [],
          StoreWork(pool: pool, maxBytes: Int.max, elapsed: elapsed) { [self] in
            pause(atOnce: true)
            return isStopped
          })
      } catch {
        control.pointee.request(.memory)
      }
      expander.workerState.pointee.wantsRoom = false
      expander.probe.pointee = store.probe(worker: 0)
    }
    if store.isFull { control.pointee.request(.maxStates) }
    if !goals.isEmpty { keepWitnesses() }
  }

  /// Pushes the newly found states onto the stack, with the first one on top. States at the bound are not pushed.
  private func push(depth: UInt32, bound: Int) {
    let first = emptyCursor.address
    let count = expander.workerState.pointee.cursor.address - first
    if count == 0 { return }
    if 0 < count && count < arena.entriesPerChunk {
      if depth < bound { push(first, count, depth) }
    } else {
      let runs = expander.workerState.pointee.cursor.runs
      if depth < bound { for run in runs.reversed() { push(run.entries, run.count, depth) } }
      arena.recycle(Array(runs.dropFirst()))
    }
    expander.workerState.pointee.cursor = emptyCursor
  }

  private func push(_ entries: UnsafePointer<UInt64>, _ count: Int, _ depth: UInt32) {
    var k = count
    while k > 0 {
      k &-= 1
      stack.append(Entry(number: entries[k], depth: depth))
    }
  }

  private func keepWitnesses() {
    let workerState = expander.workerState
    for goal in goals {
      guard let position = workerState.pointee.findings.properties[goal.index] else { continue }
      witnesses.append((position, chain(to: position)))
    }
    if goals.contains(where: { workerState.pointee.findings.properties[$0.index] != nil }) {
      goals.removeAll { workerState.pointee.findings.properties[$0.index] != nil }
      workerState.pointee.goals = goals
    }
  }

  /// Checks the memory limit and reports progress if a report is due. Unless `atOnce` is true, only every 64th call
  /// does so.
  private func pause(atOnce: Bool = false) {
    steps &+= 1
    if steps & 63 != 1 && !atOnce { return }
    let now = ContinuousClock.now
    if byteCount > bounds.memory { control.pointee.request(.memory) }
    if now >= nextReport, let report {
      nextReport = now + .milliseconds(500)
      report(
        Progress(
          distinctStates: store.count, generatedStates: expander.workerState.pointee.generatedStates,
          depth: store.deepest, queued: stack.count, elapsed: now - start, memory: MachineMemory.peak))
    }
  }

  // MARK: Paths

  /// Returns a path to each position. Witnesses use their saved paths, and other findings use the path on which the
  /// search ended.
  func paths(to positions: [Position]) -> [Path?] {
    positions.map { position in
      let chain = witnesses.first { $0.position == position }?.chain ?? chain(to: position)
      return Path(through: chain, of: system)?.extended(to: position)
    }
  }

  /// The packed states from an initial state to a position. The position must have been found while expanding the last
  /// state of `path`.
  private func chain(to position: Position) -> [[UInt64]] {
    switch position {
    case .state(let state, let depth, _), .transition(let state, let depth, _, _):
      path.prefix(depth - 1).map { store.packed($0) } + [state]
    }
  }

  // MARK: The result

  var elapsed: Duration { ContinuousClock.now - start }
  var byteCount: Int {
    store.byteCount + arena.byteCount + stack.capacity * MemoryLayout<Entry>.stride + path.capacity * 8
      + system.poolBytes
  }

  /// Every counterexample is replayed. The state counts come from the last pass. The other counts include repeated
  /// work.
  func result(wantedWitnesses: Set<String>) -> CheckResult {
    let counted = expander.workerState.pointee
    var result = CheckResult(system, system.actions.indices.map { counted.coverage[$0] })
    result.strategy = options.strategy
    control.pointee.beginPhase()
    result.elapsed = elapsed
    result.unfinished = counted.unfinished

    result.distinctStates = store.count
    result.generatedStates = counted.generatedStates
    result.depth = options.strategy == .iterativeDeepening ? store.greatestDepthNow : store.deepest
    result.unexploredStates = store.count - store.expandedCount
    result.statesOutsideConstraint = counted.statesOutsideConstraint
    result.stateBits = system.packing.bits
    result.searchMemory = byteCount

    result.isComplete = !isOver
    result.stopReason = counted.findings.endSearch(system) ? nil : control.pointee.stopReason
    result.noteWhetherAnythingWasChecked()
    if result.isComplete { for k in result.properties.indices { result.properties[k].verdict = .holds } }
    Liveness(setup)?.add(to: &result, system, control)

    let report = FindingsReport(
      system: system, findings: counted.findings, wantedWitnesses: wantedWitnesses, control: control, paths: paths(to:))
    report.add(to: &result)
    counted.stopping.add(to: &result, system)
    result.peakMemory = MachineMemory.peak
    return result
  }
}
