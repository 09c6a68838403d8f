internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// Expands states for a search. It runs guards and effects, and then packs the successors, removes duplicates, and
/// checks the properties and the state constraint, one block at a time. Each worker has its own expander. The store and
/// the arena are the only mutable data that expanders share.
///
/// Code that looks at single states uses `SuccessorScan` instead, and the liveness check uses `NumberedExpansion`.
///
/// Within a block, each action is applied to all source states in turn, which keeps the instruction cache and the
/// branch predictor warm.
///
/// An evaluation error jumps out of these functions. Mutable state is therefore never kept in the object itself, where
/// the compiler might hold it in registers. It is stored behind a pointer, and is up to date whenever the specification
/// is called. Work on a block can be suspended at any call of the specification, or when the store is full, and resumed
/// later.
final class Expander<Store: StateStore> {
  let worker: SearchWorker
  let store: Store
  let arena: FrontierArena
  /// This worker's access to the store. It is valid until the store grows.
  let probe: UnsafeMutablePointer<Store.Probe>
  let recent = RecentKeys()
  private let workspace: WorkerBlock
  // Copies of workspace fields, which save an indirection in the inner loops.
  let system: TransitionSystem
  let packing: Packing
  let block: SuccessorBlock
  let control: UnsafeMutablePointer<SearchControl>
  let workerState: UnsafeMutablePointer<WorkerState>

  /// The worker may still have an unfinished block from another store. That block's successors are then looked up
  /// again.
  init(_ worker: SearchWorker, _ store: Store, _ arena: FrontierArena) {
    self.worker = worker
    self.store = store
    self.arena = arena
    probe = .filled(with: store.probe(worker: worker.number))
    workspace = worker.workspace
    system = workspace.system
    packing = workspace.packing
    block = workspace.block
    control = workspace.control
    workerState = workspace.workerState
  }

  func deallocate() {
    probe.deallocate()
    recent.deallocate()
  }

  // MARK: A block

  /// Starts work on a block of the current level, using a cache if one is on, and runs the self-checks on a sample.
  func startBlock(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int) {
    if probe.pointee.partKeys != nil || probe.pointee.contentKeys != nil {
      return worker.tabled.startBlock(entries, count: count, depth: depth, self)
    }
    begin(entries, count: count, depth: depth)
    worker.samples.checkSymmetry()
    worker.samples.checkReduction()
    worker.samples.checkDeterminism()
  }

  func begin(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int) {
    assert(count >= 0 && count <= SuccessorBlock.sourceLimit)
    let probe = probe.pointee
    if !probe.loadTogether(entries, count: count, into: block) {
      for k in 0..<count {
        probe.load(
          entries + k &* store.frontierEntryWords, into: block.packedSources + k &* packing.width,
          memo: block.memos + k &* store.memoWidth)
      }
    }

    workerState.pointee.depth = depth
    worker.stepScreen?.forgetSources(count)
    worker.sampler.forgetSources(count)
    worker.stopping.beginBlock(sourceCount: count)
    for k in 0..<count {
      block.successorCounts[k] = 0
      block.isSettled[k] = false
      block.reachesNextLevel[k] = false
    }

    packing.unpack(block.packedSources, into: block.sources, count: count)
    workspace.drafts?.prefetch(block.sources, count: count, words: packing.stateWords)
    if let status = worker.selection?.status { status.pointee.isSelecting = status.pointee.isReducing }
    workerState.pointee.sourceCount = count
    workerState.pointee.action = 0
    workerState.pointee.source = 0
    workerState.pointee.ordinal = 0
    workerState.pointee.taken = 0
    workerState.pointee.hasMemos = true
    skipCoveredSources(count: count, depth: depth)
  }

  /// Marks the source states that need no successors, because a state of an earlier level covers them.
  private func skipCoveredSources(count: Int, depth: Int) {
    guard let check = worker.coverCheck else { return }

    for source in 0..<count where check.isCovered(block.sources + source &* packing.stateWords, depth: depth) {
      block.isSettled[source] = true
      // Count one successor, so that the skipped state is not reported as a deadlock. `CallReducing` checks the
      // covering state for deadlock instead.
      block.successorCounts[source] = 1
      worker.stopping.ignore(source)
    }
  }

  var isBusy: Bool {
    workerState.pointee.sourceCount > 0 || workerState.pointee.count > 0 || worker.tabled.sourceCount > 0
  }
  private var isSelecting: Bool { worker.selection?.status.pointee.isSelecting ?? false }

  func advanceGuarded() {
    if worker.tabled.sourceCount > 0 { worker.tabled.advance(self) }
    Drafts.using(workspace.drafts) {
      while isBusy && !workerState.pointee.wantsRoom {
        do throws(EvaluationError) {
          try catchingEvaluationErrors { self.advance() }
        } catch {
          worker.recovery.recover(error)
        }
      }
    }
  }

  func advance() {
    if isSelecting, let selection = worker.selection {
      let isDone = selection.advance {
        flush()
        return !workerState.pointee.wantsRoom && workerState.pointee.sourceCount > 0
      }
      if !isDone { return }
    }

    let words = packing.stateWords
    let sourceCount = workerState.pointee.sourceCount
    let actionCount = system.actions.count
    while workerState.pointee.action < actionCount && sourceCount > 0 {
      let action = workerState.pointee.action
      let expand = system.actions[action].expand
      while workerState.pointee.source < sourceCount {
        let source = workerState.pointee.source
        if block.isSettled[source] {
          workerState.pointee.source &+= 1
          continue
        }

        if control.pointee.isLeft { return workspace.abandonBlock() }
        if workerState.pointee.count == block.capacity {
          flush()
          if workerState.pointee.wantsRoom { return }
        }

        let count = workerState.pointee.count
        workerState.pointee.site = .expanding
        var buffer = SuccessorBuffer(
          next: UnsafeMutableRawPointer(block.successors + count &* words), room: block.capacity &- count,
          stride: words &* 8, ordinals: block.ordinals + count)
        buffer.tagDistance = block.capacity
        let state = block.sources + source &* words
        ce_enter()
        let next = expand(state, &buffer, workerState.pointee.ordinal, Int.max)
        ce_leave()

        workerState.pointee.keep(block.capacity &- buffer.room &- count, of: source, in: block)
        if next >= 0 {
          workerState.pointee.ordinal = next
          flush()
          if workerState.pointee.wantsRoom { return }
        } else {
          workerState.pointee.finishSource(in: block)
        }
      }
      workerState.pointee.action += 1
      workerState.pointee.source = 0
    }

    if workerState.pointee.count > 0 {
      flush()
      if workerState.pointee.wantsRoom { return }
    }

    checkStopping(sourceCount: sourceCount)
    workerState.pointee.exploredStates += sourceCount
    workerState.pointee.sourceCount = 0
  }

  /// Checks the block's source states for deadlocks, and gathers the `StoppingFacts`. All their successors must have
  /// been generated.
  private func checkStopping(sourceCount: Int) {
    while workerState.pointee.source < sourceCount {
      let source = workerState.pointee.source
      let isIdle = block.successorCounts[source] == 0 || worker.stopping.mayBeStall(source)
      if isIdle || !workerState.pointee.stopping.isRestricted { evaluateMayStop(in: source, isIdle: isIdle) }
      workerState.pointee.source &+= 1
    }
    workerState.pointee.site = .none
  }

  /// - Parameter isIdle: Whether no enabled step appears to change the source state.
  private func evaluateMayStop(in source: Int, isIdle: Bool) {
    let isStuck = isIdle && block.successorCounts[source] == 0
    workerState.pointee.site = isStuck ? .stopping : .surveying
    ce_enter()
    let mayStop = system.mayStop(block.sources + source &* packing.stateWords)
    ce_leave()
    if mayStop { return }

    workerState.pointee.stopping.isRestricted = true
    if isStuck {
      workerState.pointee.findings.note(deadlock: workspace.position(ofSource: source))
    } else if isIdle {
      worker.stopping.confirmStall(source)
    }
  }

  /// Puts as many initial states into the block as fit, and returns their number. `advance` then stores them.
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

  /// Processes the gathered successors: finds the new ones, checks the properties, and inserts them into the store.
  ///
  /// Nothing is counted until everything has been evaluated, so an interrupted call can safely be repeated.
  func flush() {
    workerState.pointee.site = .flushing
    workerState.pointee.repeatCount = 0
    let count = workerState.pointee.count
    let keys = block.keys
    if !workerState.pointee.isPrepared { prepare() }
    if control.pointee.isLeft { return workspace.abandonBlock() }

    let probe = probe.pointee
    let excluded = workerState.pointee.knowsExcluded ? block.isExcluded : nil
    let encoding = EncodingBlock(
      count: count, packed: block.packed, sources: block.packedSources, memos: block.memos, runs: block.runs,
      excluded: excluded, scratch: block.treeScratch,
      hasMemos: workerState.pointee.hasMemos)
    probe.encode(encoding, into: keys)
    let label = DepthLabel.label(depth: workerState.pointee.depth &+ 1)
    let newCount = Store.Probe.hasExactKeys ? lookUpKeys(label) : lookUpStates(excluded, label)

    if let courier = worker.courier, courier.isReceiving { courier.unpackNewStates(newCount) }
    let outside = worker.recovery.state.pointee.isCareful ? worker.recovery.checkCarefully(newCount) : check(newCount)
    if isSelecting { worker.selection?.noteNextLevel(newCount) }

    if newCount > outside {
      guard store.claim(newCount - outside) else {
        workerState.pointee.wantsRoom = true
        return
      }
      probe.completeKeys(of: newCount, in: block, encoding)
      insert(newCount, claimed: newCount - outside, label: label)
    }
    if Store.isLossy && outside > 0 {
      for index in 0..<newCount where block.isOutside[index] { probe.weigh(key: keys[block.newStates[index]]) }
    }

    workerState.pointee.statesOutsideConstraint &+= outside &+ settleRepeats(isSelecting: isSelecting)
    if worker.cycleHints.pointee.isAcyclicSoFar { worker.cycleHints.pointee.checkLevels(workspace) }
    for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
      workerState.pointee.coverage[block.runs[run].action].newStates &+= block.runs[run].deeper
    }

    workerState.pointee.clearSuccessors()
    workspace.drafts?.discard()
    worker.recovery.state.pointee.isCareful = false
    workerState.pointee.site = .none
  }

  private func insert(_ newCount: Int, claimed: Int, label: UInt64) {
    let width = packing.width
    let packed = block.packed
    let keys = block.keys
    let probe = probe.pointee
    let isBounded = control.pointee.maxStates != UInt64.max
    var inserted = 0
    for index in 0..<newCount where !block.isOutside[index] {
      let k = block.newStates[index]
      let run = Int(block.runOf[k])
      // A lossy store does not record depths, so it counts a state of the next level only once, when it is inserted.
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

      // Two successors in the block can be the same state, or another worker may have inserted it first.
      let found = probe.insert(
        key: keys[k], packed + k &* width, label: label, frontierEntry: workerState.pointee.cursor.address)
      if found == 0 {
        if Store.isLossy {
          block.runs[run].deeper &+= 1
          let entry = LogEntry(
            source: workspace.logEntry(ofSource: block.runs[run].source),
            action: UInt32(truncatingIfNeeded: block.runs[run].action), ordinal: block.ordinals[k])
          probe.record(entry, in: workerState.pointee.cursor.address)
        }
        // Take the key from the frontier entry, because a state with new tree nodes had no key before it was inserted.
        if Store.Probe.hasExactKeys { recent.remember(workerState.pointee.cursor.address[0], label: label) }
        workerState.pointee.cursor.commit()
        inserted &+= 1
      } else if isBounded {
        _ = ce_add(&control.pointee.takenStates, UInt64.max)
      }
    }

    workerState.pointee.storedStates &+= inserted
    store.settle(claimed, inserted: inserted, worker: worker.number)
  }

  /// Counts one state against `maxStates`. Returns false if the limit has been reached.
  func takeOne() -> Bool {
    if ce_add(&control.pointee.takenStates, 1) < control.pointee.maxStates { return true }
    _ = ce_add(&control.pointee.takenStates, UInt64.max)
    control.pointee.request(.maxStates)
    return false
  }

  private func prepare() {
    assert(
      block.hasRuns(workerState.pointee.runCount, successors: workerState.pointee.count),
      "the runs do not cover all successors in the block")
    block.noteRuns(workerState.pointee.runCount, successors: workerState.pointee.count)
    let isCareful = worker.recovery.state.pointee.isCareful
    if !workspace.checks.steps.isEmpty { if isCareful { worker.recovery.checkStepsCarefully() } else { checkSteps() } }
    packing.clearUnusedPayloads(block.successors, count: workerState.pointee.count)

    let skipped = workerState.pointee.skippedStates
    let excluded = workerState.pointee.statesOutsideConstraint - skipped
    let weight = workspace.drafts == nil ? 1 : SearchCounters.weightOfExcludedCollections
    let excludesMany = SearchCounters.excludesMany(weight * excluded, of: workerState.pointee.generatedStates - skipped)
    let router = worker.courier?.router
    if isCareful {
      if router != nil { worker.recovery.findExcludedCarefully() }
    } else if !Store.isLossy && excludesMany || router != nil {
      findExcluded()
    }

    let omitted = workerState.pointee.knowsExcluded && worker.samples.sums == nil ? block.isExcluded : nil
    if let canonicalizer = workspace.canonicalizer {
      canonicalizer.pack(
        block.successors, into: block.packed, count: workerState.pointee.count, omitted: omitted, packing)
    } else if packing.packsDifferences {
      packDifferences(omitted: omitted)
    } else {
      packing.pack(block.successors, into: block.packed, count: workerState.pointee.count, omitted: omitted)
    }

    workspace.drafts?.keep(
      block.successors, count: workerState.pointee.count, words: packing.stateWords, omitted: omitted)
    worker.stopping.noteSuccessors(omitted: omitted)
    if workerState.pointee.depth > 0 {
      worker.cycleHints.pointee.changes?.note(block, count: workerState.pointee.count, omitted: omitted)
    }

    workerState.pointee.isPrepared = true
    worker.sampler.offerGatheredSteps()
    worker.samples.sums?.add(block, runCount: workerState.pointee.runCount)
    router?.route(
      block, count: workerState.pointee.count, depth: workerState.pointee.depth, coverage: workerState.pointee.coverage)
  }

  private func packDifferences(omitted: UnsafeMutablePointer<Bool>?) {
    let words = packing.stateWords
    let width = packing.width
    var k = 0
    for run in 0..<workerState.pointee.runCount {
      let source = block.runs[run].source
      let count = block.runs[run].end &- k
      let states = block.successors + k &* words
      let packed = block.packed + k &* width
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

  /// Evaluates the state constraint early, so that the successors it excludes need not be packed or looked up.
  private func findExcluded() {
    let words = packing.stateWords
    let isWithinConstraint = system.isWithinConstraint
    worker.recovery.state.pointee.part = .constraint
    ce_enter()
    for k in 0..<workerState.pointee.count {
      block.isExcluded[k] = !isWithinConstraint(block.successors + k &* words)
      ce_go_on()
    }
    ce_leave()
    workerState.pointee.knowsExcluded = true
  }

  // MARK: Properties

  /// Checks the new states of the block, property by property, and notes which lie outside the constraint.
  ///
  /// - Returns: The number of new states outside the constraint.
  private func check(_ newCount: Int) -> Int {
    let words = packing.stateWords
    for property in workspace.checks.invariants { noteNewStates(newCount, where: property, is: false) }
    for goal in workerState.pointee.goals { noteNewStates(newCount, where: goal, is: true) }

    let isWithinConstraint = system.isWithinConstraint
    let samples = worker.samples
    let width = packing.width
    var outside = 0
    worker.recovery.state.pointee.part = .constraint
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

      let k = block.newStates[index]
      if isOutside {
        outside &+= 1
      } else if samples.wantsAllCanonical
        || hash(UnsafeBufferPointer(start: block.packed + k &* width, count: width).reduce(0, &+)) & 1023 == 0
      {
        samples.checkCanonical(successor: k)
      }
    }
    return outside
  }

  @inline(__always)
  private func noteNewStates(_ newCount: Int, where property: PropertyChecks.StateCheck, is value: Bool) {
    let words = packing.stateWords
    let holds = property.holds
    worker.recovery.state.pointee.part = .property(property.index)
    ce_enter()
    for index in 0..<newCount {
      let k = block.newStates[index]
      if holds(block.successors + k &* words) == value {
        ce_leave()
        workerState.pointee.findings.note(property: property.index, workspace.position(ofSuccessor: k))
        ce_enter()
      }
      ce_go_on()
    }
    ce_leave()
  }

  private func checkSteps() {
    worker.recovery.state.pointee.part =
      workspace.checks.steps.count == 1 ? .property(workspace.checks.steps[0].index) : nil
    if worker.stepScreen?.passesGatheredSteps() ?? false { return }

    let words = packing.stateWords
    for property in workspace.checks.steps {
      let holds = property.holds
      worker.recovery.state.pointee.part = .property(property.index)
      ce_enter()
      var k = 0
      for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
        let before = block.sources + block.runs[run].source &* words
        while k < block.runs[run].end {
          if !holds(before, block.successors + k &* words) {
            ce_leave()
            workerState.pointee.findings.note(property: property.index, workspace.transition(k, in: block.runs[run]))
            ce_enter()
          }
          ce_go_on()
          k &+= 1
        }
      }
      ce_leave()
    }
  }
}
