internal import CDistCheckEngine
import DistCheckCore
import DistCheckRuntime
import DistCheckSymmetry

/// The one place that expands states for a search: guards and effects, then, block by block, packing, de-duplication,
/// properties and constraint. One for each worker; they share the store and the arena, and nothing else that changes.
///
/// What looks at single states goes through `SuccessorScan` instead, and the check of temporal properties through
/// `NumberedExpansion`.
///
/// Within a block each action is applied to all source states in turn, which keeps its code and its branches warm.
///
/// An evaluation error leaves these functions by a jump. So nothing that changes is in the object itself, where the
/// compiler may keep it in registers: it is behind a pointer, and up to date whenever the specification is called. Work
/// on a block can be left at any call of the specification, and whenever the store is full, and taken up again.
final class Expander<Store: StateStore> {
  let system: TransitionSystem
  let packing: Packing
  let store: Store
  let arena: FrontierArena
  let worker: Int
  let block: SuccessorBlock
  let recent = RecentKeys()
  /// Under symmetry: what makes a successor the representative of its orbit.
  let canonicalizer: Canonicalizer?
  let symmetryCheck: SymmetryCheck?
  /// In a reduced search: what chooses the steps of a state.
  let selection: StepSelection?
  let reductionCheck: ReductionCheck?
  let control: UnsafeMutablePointer<SearchControl>

  let invariants: [PropertyChecks.StateCheck]
  let stepProperties: [PropertyChecks.StepCheck]

  /// Evaluates states again: a sample, or in the self-check all.
  let determinism: DeterminismCheck
  let sums: EvaluationSums?

  /// All that changes, and what looks into the store until that grows.
  let workerState: UnsafeMutablePointer<WorkerState>
  let probe: UnsafeMutablePointer<Store.Probe>

  /// Nothing in it depends on the store, so that an expander with another one can go on with it.
  struct WorkerState {
    var cursor: FrontierCursor
    var findings: Findings
    let coverage: UnsafeMutablePointer<ActionCoverage>
    /// By action: 1, or 0 if a state in which only it is enabled is a deadlock.
    let weights: UnsafeMutablePointer<Int>
    var generatedStates = 0
    var statesOutsideConstraint = 0
    /// States that this worker has inserted, and states whose successors it has generated.
    var storedStates = 0
    var exploredStates = 0
    /// The `sometimes` properties that had no witness when the level began.
    var goals: [PropertyChecks.StateCheck] = []
    var canonicalSamples = 0
    /// States that all workers had stored when the level began.
    var storedBefore = 0

    /// Whether every step so far has led to the next level, or changed nothing; false where nobody wants to know.
    var isAcyclicSoFar = false
    /// How all steps so far have changed bits; nil where nobody wants to know.
    var changes: BitChanges?

    /// Nil until the search has a sieve.
    var sieve: UnsafeMutablePointer<SievedBlock>?
    var leastSieved = 0
    /// Sources that were sieved, and successors that were only counted.
    var sievedStates = 0
    var skippedStates = 0

    /// The keys of the sources that are to be explored by tables, and how many these are.
    let tabledKeys = UnsafeMutablePointer<UInt64>.allocate(capacity: Int(CE_WALK_SOURCES))
    var tabledCount = 0
    /// Sources that were explored by tables, and which of them is compared with the compiled code next.
    var tabledStates = 0
    var nextComparison = 0
    /// What the last walk has wanted to claim.
    var tabledClaim = 0

    /// Nil unless the search is distributed.
    var courier: Courier?

    /// What is evaluated while the site is `flushing`: a part of the specification, as `StateEvaluation` numbers them.
    var part = 0

    // The block in work.
    var site = Site.none
    /// The depth of its sources; 0 while the initial states are added.
    var depth = 0
    var sourceCount = 0
    var isSieved = false
    /// Whether the keys of the store are those for which the memos of the sources were written.
    var hasMemos = true
    /// Whether only some steps of the sources are taken as yet.
    var isSelecting = false
    /// Whether steps are to be left out at all, and of how many states some were.
    var isReducing = true
    var reducedStates = 0
    /// What comes next: instances of this action, for this source, from this ordinal on.
    var action = 0
    var source = 0
    var ordinal = 0
    /// Instances of this action taken for this source so far.
    var taken = 0
    /// Successors and runs gathered.
    var count = 0
    var runCount = 0
    /// Successors that are the same as a new state of the block.
    var repeatCount = 0
    /// Whether what is gathered is packed, and its step properties are checked.
    var isPrepared = false
    /// Whether the block says which successors the constraint excludes.
    var knowsExcluded = false
    /// Whether the block says which successors other ranks own; whether its states have come from another rank.
    var isRouted = false
    var isReceived = false
    /// Whether each evaluation has to be guarded by itself, because one of them fails.
    var isCareful = false
    /// Whether the store must grow before this worker can go on.
    var wantsRoom = false
    /// Whether successors were left out because a bound was reached, or the search was stopped: they are not found again.
    var hasOmitted = false
    /// The part of the specification whose evaluation had not ended when the search was stopped, as `StateEvaluation`
    /// numbers them.
    var unfinished: Int?

    /// Whether a block is in work.
    var isBusy: Bool { sourceCount > 0 || count > 0 || tabledCount > 0 }
  }

  /// What a worker is doing.
  enum Site { case none, choosing, expanding, flushing, stopping }

  init(
    _ system: TransitionSystem, _ packing: Packing, _ store: Store, _ arena: FrontierArena, worker: Int,
    control: UnsafeMutablePointer<SearchControl>, checksItself: Bool = false, sumsSteps: Bool = false,
    capacity: Int = SuccessorBlock.capacity
  ) {
    self.system = system
    self.packing = packing
    self.store = store
    self.arena = arena
    self.worker = worker
    self.control = control
    let checks = PropertyChecks(system)
    (invariants, stepProperties) = (checks.invariants, checks.steps)
    let symmetry = system.symmetry
    canonicalizer = symmetry.map { Canonicalizer($0, control: control) }
    symmetryCheck = symmetry.map { SymmetryCheck($0, system) }
    selection = system.relation.map { StepSelection($0) }
    reductionCheck = ReductionCheck(system, selection?.chooser)
    determinism = DeterminismCheck(system, packing)
    sums = checksItself || sumsSteps ? EvaluationSums(system, packing, isThorough: checksItself) : nil
    block = SuccessorBlock(
      stateWords: packing.stateWords, width: packing.width, memoWidth: store.memoWidth, capacity: capacity)
    let coverage = UnsafeMutablePointer<ActionCoverage>.allocate(capacity: system.actions.count)
    coverage.initialize(repeating: ActionCoverage(), count: system.actions.count)
    let weights = UnsafeMutablePointer<Int>.allocate(capacity: system.actions.count)
    weights.initialize(from: system.actions.map { $0.isCrash ? 0 : 1 }, count: system.actions.count)
    workerState = .allocate(capacity: 1)
    workerState.initialize(
      to: WorkerState(
        cursor: FrontierCursor(arena), findings: Findings(propertyCount: system.properties.count), coverage: coverage,
        weights: weights))
    probe = .allocate(capacity: 1)
    probe.initialize(to: store.probe(worker: worker))
  }

  /// Goes on with the block that another expander has in work, in another store.
  ///
  /// Relies on `WorkerState` being the same whatever the store is: it is not copied, so that nothing of it can be forgotten. What
  /// of the block was looked up is looked up once more.
  ///
  /// - Parameter depth: Of the successors.
  init(takingOver other: Expander<CompactStore>, _ store: FullStore, _ arena: FrontierArena, depth: Int)
  where Store == FullStore {
    system = other.system
    packing = other.packing
    self.store = store
    self.arena = arena
    worker = other.worker
    block = other.block
    canonicalizer = other.canonicalizer
    symmetryCheck = other.symmetryCheck
    selection = other.selection
    reductionCheck = other.reductionCheck
    control = other.control
    invariants = other.invariants
    stepProperties = other.stepProperties
    determinism = other.determinism
    sums = other.sums
    precondition(MemoryLayout<WorkerState>.size == MemoryLayout<Expander<CompactStore>.WorkerState>.size)
    workerState = UnsafeMutableRawPointer(other.workerState).bindMemory(to: WorkerState.self, capacity: 1)
    workerState.pointee.cursor = FrontierCursor(arena, depth: depth)
    workerState.pointee.wantsRoom = false
    probe = .allocate(capacity: 1)
    probe.initialize(to: store.probe(worker: other.worker))
    other.probe.deallocate()
    other.recent.deallocate()
  }

  func deallocate() {
    workerState.pointee.coverage.deallocate()
    workerState.pointee.weights.deallocate()
    workerState.pointee.tabledKeys.deallocate()
    workerState.pointee.sieve?.pointee.deallocate()
    workerState.pointee.sieve?.deallocate()
    workerState.deinitialize(count: 1)
    workerState.deallocate()
    probe.deallocate()
    block.deallocate()
    recent.deallocate()
    canonicalizer?.deallocate()
    symmetryCheck?.deallocate()
    selection?.deallocate()
    sums?.deallocate()
  }

  // MARK: A block

  /// Takes up a block of a level, for the tables if the store has any, and tests the specification on a sample.
  func takeUp(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int) {
    if probe.pointee.partKeys != nil { return beginByTables(entries, count: count, depth: depth) }
    begin(entries, count: count, depth: depth)
    checkSymmetry()
    checkReduction()
    checkDeterminism()
  }

  /// Takes up states that lie side by side in the frontier, `sourceLimit` at most.
  func begin(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int) {
    let probe = probe.pointee
    for k in 0..<count {
      if k & 31 == 0 {
        probe.prefetch(
          frontierEntries: entries + k &* store.frontierEntryWords, count: min(32, count &- k),
          memos: block.memos + k &* store.memoWidth)
      }
      probe.load(
        entries + k &* store.frontierEntryWords, into: block.packedSources + k &* packing.width,
        memo: block.memos + k &* store.memoWidth)
      block.successorCounts[k] = 0
      block.isSettled[k] = false
      block.reachesNextLevel[k] = false
    }
    packing.unpack(block.packedSources, into: block.sources, count: count)
    workerState.pointee.isSelecting = selection != nil && workerState.pointee.isReducing
    workerState.pointee.depth = depth
    workerState.pointee.sourceCount = count
    workerState.pointee.action = 0
    workerState.pointee.source = 0
    workerState.pointee.ordinal = 0
    workerState.pointee.taken = 0
    workerState.pointee.hasMemos = true
    sieveSources()
  }

  /// Whether a block is in work.
  var isBusy: Bool { workerState.pointee.isBusy }

  /// Works on the block until it is done, or until the store has to grow.
  func advance() {
    if workerState.pointee.isSelecting, let selection, !advanceSelection(selection) { return }
    let words = packing.stateWords
    let sourceCount = workerState.pointee.sourceCount
    let actionCount = system.actions.count
    while workerState.pointee.action < actionCount && sourceCount > 0 {
      let action = workerState.pointee.action
      let expand = system.actions[action].expand
      let sieved = sieved.flatMap { $0.pointee.isSieved(action) ? $0 : nil }
      while true {
        if let sieved {
          workerState.pointee.source = sieved.pointee.source(for: action, from: workerState.pointee.source)
        }
        let source = workerState.pointee.source
        guard source < sourceCount else { break }
        if block.isSettled[source] {
          workerState.pointee.source &+= 1
          continue
        }
        if control.pointee.isLeft { return leaveBlock() }
        if workerState.pointee.count == block.capacity {
          flush()
          if workerState.pointee.wantsRoom { return }
        }
        let count = workerState.pointee.count
        workerState.pointee.site = .expanding
        var buffer = SuccessorBuffer(
          next: UnsafeMutableRawPointer(block.successors + count &* words), room: block.capacity &- count,
          stride: words &* 8, ordinals: block.ordinals + count)
        let (state, first) = (block.sources + source &* words, workerState.pointee.ordinal)
        var next = -1
        ce_enter()
        if let sieved {
          var run = sieved.pointee.instances(of: action, in: source, from: first)
          while !run.isEmpty && next < 0 {
            next = expand(state, &buffer, run.lowerBound, run.upperBound)
            run = sieved.pointee.instances(of: action, in: source, from: run.upperBound)
          }
        } else {
          next = expand(state, &buffer, first, Int.max)
        }
        ce_leave()
        keep(block.capacity &- buffer.room &- count, of: source)
        if next >= 0 {
          workerState.pointee.ordinal = next
          flush()
          if workerState.pointee.wantsRoom { return }
        } else {
          finishSource()
        }
      }
      workerState.pointee.action += 1
      workerState.pointee.source = 0
    }
    if workerState.pointee.count > 0 {
      flush()
      if workerState.pointee.wantsRoom { return }
    }
    workerState.pointee.site = .stopping
    while workerState.pointee.source < sourceCount {
      let source = workerState.pointee.source
      if block.successorCounts[source] == 0 && !skipsStep(of: source) {
        ce_enter()
        let mayStop = system.mayStop(block.sources + source &* words)
        ce_leave()
        if !mayStop { workerState.pointee.findings.note(deadlock: position(ofSource: source)) }
      }
      workerState.pointee.source += 1
    }
    workerState.pointee.site = .none
    countSkips()
    workerState.pointee.exploredStates += sourceCount
    workerState.pointee.sourceCount = 0
  }

  /// Gives the block up, because the search was stopped and is not to wait for it.
  func leaveBlock(unfinished part: Int? = nil) {
    workerState.pointee.site = .none
    workerState.pointee.hasOmitted = true
    workerState.pointee.unfinished = workerState.pointee.unfinished ?? part
    workerState.pointee.sourceCount = 0
    clearSuccessors()
    workerState.pointee.isSelecting = false
    workerState.pointee.isSieved = false
  }

  @inline(__always)
  private func clearSuccessors() {
    workerState.pointee.count = 0
    workerState.pointee.runCount = 0
    workerState.pointee.isPrepared = false
    workerState.pointee.knowsExcluded = false
    workerState.pointee.isRouted = false
    workerState.pointee.isReceived = false
    workerState.pointee.isCareful = false
  }

  /// Takes note of successors that were just written behind the others.
  @inline(__always)
  func keep(_ added: Int, of source: Int) {
    if added == 0 { return }
    workerState.pointee.count &+= added
    block.runs[workerState.pointee.runCount] = SuccessorRun(
      end: workerState.pointee.count, source: source, action: workerState.pointee.action)
    workerState.pointee.runCount &+= 1
    workerState.pointee.taken &+= added
  }

  /// Every instance of the action was tried for the source.
  @inline(__always)
  func finishSource() {
    let taken = workerState.pointee.taken
    if taken > 0 {
      let coverage = workerState.pointee.coverage + workerState.pointee.action
      block.successorCounts[workerState.pointee.source] &+= workerState.pointee.weights[workerState.pointee.action]
      coverage.pointee.enabled &+= 1
      coverage.pointee.taken &+= taken
      workerState.pointee.generatedStates &+= taken
      workerState.pointee.taken = 0
    }
    workerState.pointee.ordinal = 0
    workerState.pointee.source &+= 1
  }

  /// Puts initial states into the block, as many as fit, and says how many there were; `advance` then adds them.
  func beginInitial(from first: Int) -> Int {
    let states = system.initialStates[first...].prefix(block.capacity)
    for (k, state) in states.enumerated() {
      for word in 0..<packing.stateWords { block.successors[k * packing.stateWords + word] = state[word] }
      block.ordinals[k] = UInt32(first + k)
    }
    block.runs[0] = SuccessorRun(end: states.count, source: -1, action: -1)
    workerState.pointee.runCount = 1
    workerState.pointee.count = states.count
    workerState.pointee.generatedStates += states.count
    workerState.pointee.depth = 0
    workerState.pointee.sourceCount = 0
    return states.count
  }

  // MARK: Looking successors up

  /// Looks at the successors that are gathered: which are new, and whether the properties hold.
  ///
  /// Nothing is counted before everything is evaluated, so that it can be left and done once more.
  func flush() {
    workerState.pointee.site = .flushing
    workerState.pointee.repeatCount = 0
    let count = workerState.pointee.count
    let keys = block.keys
    if !workerState.pointee.isPrepared { prepare() }
    if control.pointee.isLeft { return leaveBlock() }
    let probe = probe.pointee
    let excluded = workerState.pointee.knowsExcluded ? block.isExcluded : nil
    probe.encode(
      EncodingBlock(
        count: count, packed: block.packed, sources: block.packedSources, memos: block.memos, runs: block.runs,
        runCount: workerState.pointee.runCount, excluded: excluded, scratch: block.treeScratch,
        hasMemos: workerState.pointee.hasMemos), into: keys)
    let label = DepthLabel.label(depth: workerState.pointee.depth &+ 1)
    let newCount = Store.Probe.hasExactKeys ? lookUpKeys(label) : lookUpStates(excluded, label)
    if workerState.pointee.isReceived { unpackNewStates(newCount) }
    let outside = workerState.pointee.isCareful ? checkCarefully(newCount) : check(newCount)
    if workerState.pointee.isSelecting { noteNextLevel(newCount) }
    if newCount > outside {
      guard store.claim(newCount - outside) else {
        workerState.pointee.wantsRoom = true
        return
      }
      insert(newCount, claimed: newCount - outside, label: label)
    }
    if Store.isLossy && outside > 0 {
      for index in 0..<newCount where block.isOutside[index] { probe.weigh(key: keys[block.newStates[index]]) }
    }
    workerState.pointee.statesOutsideConstraint &+= outside &+ settleRepeats()
    if workerState.pointee.isAcyclicSoFar { checkLevels() }
    for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
      workerState.pointee.coverage[block.runs[run].action].newStates &+= block.runs[run].deeper
    }
    clearSuccessors()
    workerState.pointee.site = .none
  }

  /// Inserts the new states that the constraint admits.
  private func insert(_ newCount: Int, claimed: Int, label: UInt64) {
    let (width, packed, keys) = (packing.width, block.packed, block.keys)
    let probe = probe.pointee
    let isBounded = control.pointee.maxStates != UInt64.max
    var inserted = 0
    for index in 0..<newCount where !block.isOutside[index] {
      let k = block.newStates[index]
      let run = Int(block.runOf[k])
      // A lossy store remembers no depths: there, a state of the next level counts once only.
      if !Store.isLossy { block.runs[run].deeper &+= 1 }
      guard workerState.pointee.cursor.ensureRoom(arena) else {
        control.pointee.request(.memory)
        workerState.pointee.hasOmitted = true
        break
      }
      if Store.isLossy && !probe.ensureLogRoom() {
        control.pointee.request(.disk)
        break
      }
      if isBounded && !takeOne() {
        workerState.pointee.hasOmitted = true
        break
      }
      // Two successors in the block can be the same state, and another worker can have been faster.
      let found = probe.insert(
        key: keys[k], packed + k &* width, label: label, frontierEntry: workerState.pointee.cursor.address)
      if found == 0 {
        if Store.isLossy {
          block.runs[run].deeper &+= 1
          let entry = LogEntry(
            source: logEntry(ofSource: block.runs[run].source),
            action: UInt32(truncatingIfNeeded: block.runs[run].action), ordinal: block.ordinals[k])
          probe.record(entry, in: workerState.pointee.cursor.address)
        }
        // A state with nodes that were not numbered had no key before.
        if Store.Probe.hasExactKeys { recent.remember(workerState.pointee.cursor.address[0], label: label) }
        workerState.pointee.cursor.commit()
        inserted &+= 1
      } else if isBounded {
        _ = ce_add(&control.pointee.takenStates, UInt64.max)
      }
    }
    workerState.pointee.storedStates &+= inserted
    store.settle(claimed, inserted: inserted, worker: worker)
  }

  /// Counts one state against the bound. False when that is reached.
  func takeOne() -> Bool {
    if ce_add(&control.pointee.takenStates, 1) < control.pointee.maxStates { return true }
    _ = ce_add(&control.pointee.takenStates, UInt64.max)
    control.pointee.request(.maxStates)
    return false
  }

  private func prepare() {
    assert(block.hasRuns(workerState.pointee.runCount, successors: workerState.pointee.count), "runs with a gap")
    block.noteRuns(workerState.pointee.runCount, successors: workerState.pointee.count)
    if !stepProperties.isEmpty { if workerState.pointee.isCareful { checkStepsCarefully() } else { checkSteps() } }
    packing.clearUnusedPayloads(block.successors, count: workerState.pointee.count)
    let skipped = workerState.pointee.skippedStates
    let excludesMany = SearchCounters.excludesMany(
      workerState.pointee.statesOutsideConstraint - skipped, of: workerState.pointee.generatedStates - skipped)
    let router = workerState.pointee.courier?.router
    if workerState.pointee.isCareful {
      if router != nil { findExcludedCarefully() }
    } else if !Store.isLossy && excludesMany || router != nil {
      findExcluded()
    }
    let omitted = workerState.pointee.knowsExcluded && sums == nil ? block.isExcluded : nil
    if let canonicalizer {
      canonicalizer.pack(
        block.successors, into: block.packed, count: workerState.pointee.count, omitted: omitted, packing)
    } else if packing.packsDifferences {
      packDifferences(omitted: omitted)
    } else {
      packing.pack(block.successors, into: block.packed, count: workerState.pointee.count, omitted: omitted)
    }
    if workerState.pointee.depth > 0 {
      workerState.pointee.changes?.note(block, count: workerState.pointee.count, omitted: omitted)
    }
    workerState.pointee.isPrepared = true
    sums?.add(block, runCount: workerState.pointee.runCount)
    router?.route(
      block, count: workerState.pointee.count, depth: workerState.pointee.depth, coverage: workerState.pointee.coverage)
    workerState.pointee.isRouted = router != nil
  }

  private func packDifferences(omitted: UnsafeMutablePointer<Bool>?) {
    let (words, width) = (packing.stateWords, packing.width)
    var k = 0
    for run in 0..<workerState.pointee.runCount {
      let (source, count) = (block.runs[run].source, block.runs[run].end &- k)
      let (states, packed) = (block.successors + k &* words, block.packed + k &* width)
      if source < 0 {
        packing.pack(states, into: packed, count: count)
      } else {
        packing.pack(
          states, into: packed, count: count, successorsOf: block.sources + source &* words,
          packed: block.packedSources + source &* width, omitted: omitted.map { UnsafePointer($0 + k) })
      }
      k = block.runs[run].end
    }
  }

  /// Asks the constraint first, where it excludes many successors: these need not be packed and looked up.
  private func findExcluded() {
    let words = packing.stateWords
    let isWithinConstraint = system.isWithinConstraint
    workerState.pointee.part = determinism.constraintPart
    ce_enter()
    for k in 0..<workerState.pointee.count {
      block.isExcluded[k] = !isWithinConstraint(block.successors + k &* words)
      ce_go_on()
    }
    ce_leave()
    workerState.pointee.knowsExcluded = true
  }

  // MARK: Positions

  func position(ofSource source: Int) -> Position {
    .state(packedSource(source), depth: workerState.pointee.depth, parent(ofSource: source))
  }

  private func packedSource(_ source: Int) -> [UInt64] {
    Array(UnsafeBufferPointer(start: block.packedSources + source * packing.width, count: packing.width))
  }

  func position(ofSuccessor k: Int) -> Position {
    var state = Array(UnsafeBufferPointer(start: block.successors + k * packing.stateWords, count: packing.stateWords))
    // One that the constraint excludes may be no representative yet.
    canonicalizer?.canonicalize(&state)
    return .state(packing.pack(state), depth: workerState.pointee.depth + 1, parent(ofSuccessor: k))
  }

  func transition(_ k: Int, in run: SuccessorRun) -> Position {
    .transition(
      from: packedSource(run.source), depth: workerState.pointee.depth,
      Path.Choice(action: run.action, ordinal: Int(block.ordinals[k])), parent(ofSource: run.source))
  }

  func transition(ordinal: Int) -> Position {
    .transition(
      from: packedSource(workerState.pointee.source), depth: workerState.pointee.depth,
      Path.Choice(action: workerState.pointee.action, ordinal: ordinal), parent(ofSource: workerState.pointee.source))
  }

  // Where the log of a lossy search tells how a state was reached.

  /// The lossy stores leave the number of a source's entry in its memo.
  private func logEntry(ofSource source: Int) -> UInt64 {
    if source < 0 { return LogEntry.origin }
    let memo = block.memos + source &* store.memoWidth
    return UInt64(memo[0]) | UInt64(memo[1]) &<< 32
  }

  private func parent(ofSource source: Int) -> ParentPointer? {
    Store.isLossy ? ParentPointer(entry: logEntry(ofSource: source)) : nil
  }

  private func parent(ofSuccessor k: Int) -> ParentPointer? {
    guard Store.isLossy else { return nil }
    let run = Int(block.runOf[k])
    return ParentPointer(
      entry: logEntry(ofSource: block.runs[run].source),
      choice: Path.Choice(action: block.runs[run].action, ordinal: Int(block.ordinals[k])))
  }

  // MARK: Properties

  /// Checks the new states of the block, property by property, and notes which lie outside the constraint.
  ///
  /// - Returns: How many lie outside.
  private func check(_ newCount: Int) -> Int {
    let words = packing.stateWords
    for property in invariants {
      let holds = property.holds
      workerState.pointee.part = system.actions.count &+ property.index
      ce_enter()
      for index in 0..<newCount {
        if !holds(block.successors + block.newStates[index] &* words) {
          ce_leave()
          workerState.pointee.findings.note(property: property.index, position(ofSuccessor: block.newStates[index]))
          ce_enter()
        }
        ce_go_on()
      }
      ce_leave()
    }
    for goal in workerState.pointee.goals {
      let isReached = goal.holds
      workerState.pointee.part = system.actions.count &+ goal.index
      ce_enter()
      for index in 0..<newCount {
        if isReached(block.successors + block.newStates[index] &* words) {
          ce_leave()
          workerState.pointee.findings.note(property: goal.index, position(ofSuccessor: block.newStates[index]))
          ce_enter()
        }
        ce_go_on()
      }
      ce_leave()
    }
    let isWithinConstraint = system.isWithinConstraint
    var outside = 0
    workerState.pointee.part = determinism.constraintPart
    for index in 0..<newCount {
      let isOutside: Bool
      if workerState.pointee.knowsExcluded {
        isOutside = block.isExcluded[block.newStates[index]]
      } else {
        ce_enter()
        isOutside = !isWithinConstraint(block.successors + block.newStates[index] &* words)
        ce_leave()
      }
      block.isOutside[index] = isOutside
      if isOutside { outside &+= 1 } else { sampleCanonical(block.newStates[index]) }
    }
    return outside
  }

  private func checkSteps() {
    let words = packing.stateWords
    for property in stepProperties {
      let holds = property.holds
      workerState.pointee.part = system.actions.count &+ property.index
      ce_enter()
      var k = 0
      for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
        let before = block.sources + block.runs[run].source &* words
        while k < block.runs[run].end {
          if !holds(before, block.successors + k &* words) {
            ce_leave()
            workerState.pointee.findings.note(property: property.index, transition(k, in: block.runs[run]))
            ce_enter()
          }
          ce_go_on()
          k &+= 1
        }
      }
      ce_leave()
    }
  }

  /// States are compared with what they are when they are restored, and with what Swift's runtime says of their bytes: the
  /// first ones, and about one in a thousand.
  @inline(__always)
  private func sampleCanonical(_ k: Int) {
    let words = block.packed + k &* packing.width
    if workerState.pointee.canonicalSamples < 256 || sums != nil || hash(words, width: packing.width) & 1023 == 0 {
      checkCanonical(k)
    }
  }

  @inline(never)
  private func checkCanonical(_ k: Int) {
    checkCanonical(block.successors + k * packing.stateWords, at: position(ofSuccessor: k))
  }

  func checkCanonical(_ words: UnsafePointer<UInt64>, at position: @autoclosure () -> Position) {
    workerState.pointee.canonicalSamples += 1
    let state = Array(UnsafeBufferPointer(start: words, count: packing.stateWords))
    if let flaw = system.layout.flaw(of: state, packing) ?? system.flawOfView?(state) {
      workerState.pointee.findings.note(flaw, at: position())
    }
  }
}
