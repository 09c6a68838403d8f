internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Explores a block with the transition cache (`TransitionTables`) or the step cache (`StepCache`). If the block has a
/// deadlock, an evaluation error or a violated step property, the whole block is handed to the compiled code.
final class TabledExpansion: WorkerFeature {
  enum Comparison {
    case agrees
    case contradicts(Flaw)
    /// The cache cannot list the state's steps at present.
    case postponed
  }

  let workspace: WorkerBlock
  private let samples: SampleChecks
  private let comparisonInterval: Int
  /// The keys of the current block's source states, and their number.
  let sources: UnsafeMutablePointer<UInt64> = .allocate(capacity: Int(CE_DESCENT_SOURCES))
  @exclusivity(unchecked) private(set) var sourceCount: Int = 0
  let scratch: Scratch = Scratch()
  /// The sources of the current block that may have a step which the `StepSample` wants.
  let sampled: FlatList<Int> = FlatList()
  /// The time spent on such sources that the supervisor has not taken yet.
  @exclusivity(unchecked) var samplingTime: Duration = .zero
  @exclusivity(unchecked) private(set) var exploredStates: Int = 0
  /// The number of states explored with either cache, and the index of the next one to compare with the compiled code.
  @exclusivity(unchecked) private var cachedStates: Int = 0
  @exclusivity(unchecked) private var nextComparison: Int = 0
  /// The size of the last reservation that the store refused.
  private(set) var wantedClaim: Int = 0

  /// Whether `mayStop` returns true without reading the state, as `{ true }` does. Calling it in every state would then
  /// slow the search down for nothing.
  ///
  /// The function gets an address at which no memory is mapped, so any read of the state is an evaluation error.
  private lazy var mayStopIgnoresState: Bool = {
    let unmapped = UnsafeRawPointer(bitPattern: 4096)!
    return unlessFailing { [workspace] in evaluating { workspace.system.mayStop(unmapped) } } ?? false
  }()

  init(_ workspace: WorkerBlock, _ samples: SampleChecks, _ thresholds: TableThresholds) {
    self.workspace = workspace
    self.samples = samples
    comparisonInterval = thresholds.comparisonInterval
  }

  func deallocate() {
    sources.deallocate()
    scratch.deallocate()
    sampled.deallocate()
  }

  func startBlock(_ entries: UnsafePointer<UInt64>, count: Int, depth: Int, _ expander: Expander<some StateStore>) {
    assert(count >= 0 && count <= Int(CE_DESCENT_SOURCES))

    // The self-checks must see the same sample as they would without a cache.
    if samples.determinism.wantsNext(depth: depth) || samples.samplesSymmetryOften || samples.wantsAllCanonical {
      expander.begin(entries, count: count, depth: depth)
      samples.checkSymmetry()
      samples.checkDeterminism()
      for source in 0..<count where samples.wantsAllCanonical { samples.checkCanonical(source: source) }
      workerState.pointee.sourceCount = 0
    }
    sources.update(from: entries, count: count)
    sourceCount = count
    workerState.pointee.depth = depth
  }

  func handOver(to expander: Expander<some StateStore>) {
    let count = sourceCount
    sourceCount = 0
    if count > 0 { expander.begin(sources, count: count, depth: workerState.pointee.depth) }
  }

  /// Explores the block with the transition cache. If that is not possible, falls back to the compiled code or asks the
  /// workers to pause for maintenance. Counters change only if the block was explored.
  func advance(_ expander: Expander<some StateStore>) {
    if let contents = expander.probe.pointee.contentKeys { return advance(expander, contents) }
    guard let keys = expander.probe.pointee.partKeys else { return }
    let count = sourceCount
    keys.load(sources, count: count)
    guard shouldContinue(after: keys.worker.explore(), keys, expander) else { return }

    let descent = keys.worker.descent
    let label = DepthLabel.label(depth: workerState.pointee.depth &+ 1)
    let claim = descent.pointee.stepCount
    guard reserve(claim, expander) else { return }

    var inserted = 0
    defer { expander.store.settle(claim, inserted: inserted, worker: expander.worker.number) }
    keys.makeKeys()
    if keys.tables.hasDirectPredicates {
      keys.table.find(descent.pointee.keys, count: claim, labels: descent.pointee.labels)
      guard shouldContinue(after: keys.worker.checkDirectly(), keys, expander) else { return }
    }

    for (property, var state) in keys.worker.findings {
      workspace.canonicalizer?.canonicalize(&state)
      let position = Position.state(workspace.packing.pack(state), depth: workerState.pointee.depth + 1, nil)
      workerState.pointee.findings.note(property: property, position)
    }

    inserted = insert(
      descent.pointee.keys, count: claim, labels: descent.pointee.labels, label: label, keys.table, expander)
    ce_count_deeper_steps(descent, UInt8(label))
    gatherStoppingFacts(keys, expander)
    sampled.removeAll()
    keys.worker.forEachSourceToSample { sampled.append($0) }
    compareWithCode(expander, isSampled: { _, _ in true }) { source in
      switch keys.worker.compare(source: source) {
      case .agrees: .agrees
      case .postponed: .postponed
      case .contradicts(let fact): .contradicts(.tablesDisagree(about: fact.rawValue))
      }
    }

    var deeper = 0
    for action in workspace.system.actions.indices {
      workerState.pointee.coverage[action].enabled &+= Int(descent.pointee.enabled[action])
      workerState.pointee.coverage[action].taken &+= Int(descent.pointee.taken[action])
      workerState.pointee.coverage[action].newStates &+= Int(descent.pointee.deeper[action])
      deeper &+= Int(descent.pointee.deeper[action])
    }
    if descent.pointee.outsideCount > 0 || deeper < descent.pointee.stepCount {
      expander.worker.cycleHints.pointee.isAcyclicSoFar = false
    }

    exploredStates &+= count
    finishBlock(inserted: inserted, generated: descent.pointee.outcomeCount, outside: descent.pointee.outsideCount)
  }

  /// Reserves room in the store for the block's successors. If this returns false, the block has been handed over, or
  /// has to wait until the store has grown.
  func reserve(_ claim: Int, _ expander: Expander<some StateStore>) -> Bool {
    // Close to `maxStates`, let the compiled code count the states one by one.
    if ce_load(&control.pointee.takenStates) + UInt64(claim) > control.pointee.maxStates {
      handOver(to: expander)
      return false
    }
    if expander.store.claim(claim) { return true }
    wantedClaim = claim
    workerState.pointee.wantsRoom = true
    return false
  }

  func finishBlock(inserted: Int, generated: Int, outside: Int) {
    workerState.pointee.storedStates &+= inserted
    workerState.pointee.generatedStates &+= generated
    workerState.pointee.statesOutsideConstraint &+= outside
    workerState.pointee.skippedStates &+= outside
    workerState.pointee.exploredStates &+= sourceCount
    cachedStates &+= sourceCount
    sourceCount = 0
  }

  func abandonBlock(unfinished part: SpecificationPart?) {
    sourceCount = 0
    workspace.abandonBlock(unfinished: part)
  }

  func confirmStall(_ source: Int, _ expander: Expander<some StateStore>) {
    expander.begin(sources + source, count: 1, depth: workerState.pointee.depth)
    expander.worker.stopping.confirmStall(0)
    workerState.pointee.sourceCount = 0
  }

  /// The equivalent of `Expander.checkStopping` for a block that was explored with the transition cache.
  private func gatherStoppingFacts(_ keys: PartKeys, _ expander: Expander<some StateStore>) {
    if !workerState.pointee.stopping.isRestricted {
      // Always evaluate the first source state, to test the assumption that `mayStop` ignores the state.
      let mayAllStop =
        keys.worker.mayStop(in: 0) && (mayStopIgnoresState || (1..<sourceCount).allSatisfy(keys.worker.mayStop(in:)))
      if mayAllStop { return }
      workerState.pointee.stopping.isRestricted = true
    }

    keys.worker.forEachUnchangedSource { source in
      if !keys.worker.mayStop(in: source) { confirmStall(source, expander) }
    }
  }

  private func shouldContinue(
    after outcome: TableWorker.Outcome, _ keys: PartKeys, _ expander: Expander<some StateStore>
  ) -> Bool {
    if keys.tables.needsMaintenance { ce_store(&control.pointee.rendezvous, 1) }
    if control.pointee.isLeft {
      abandonBlock(unfinished: keys.worker.failedPart)
      return false
    }
    if outcome == .needsMaintenance { workerState.pointee.wantsRoom = true }
    if outcome == .needsCode { handOver(to: expander) }
    return outcome == .done
  }

  /// Inserts the successors with these keys, and writes their earlier labels, which are 0 for the new ones.
  ///
  /// - Returns: The number of successors that were new. Another worker may have inserted some of them first.
  func insert(
    _ keys: UnsafePointer<UInt64>, count: Int, labels: UnsafeMutablePointer<UInt8>, label: UInt64, _ table: KeyTable,
    _ expander: Expander<some StateStore>
  ) -> Int {
    let isBounded = control.pointee.maxStates != UInt64.max
    if isBounded { table.find(keys, count: count, labels: labels) }

    var first = 0
    var inserted = 0
    while first < count {
      // With a state limit, insert new states one at a time and skip the known ones.
      if isBounded && labels[first] != 0 {
        first += 1
        continue
      }
      guard workerState.pointee.cursor.ensureRoom(expander.arena), !isBounded || expander.takeOne() else {
        control.pointee.request(.memory)
        workerState.pointee.hasOmitted = true
        (labels + first).update(repeating: 0, count: count - first)
        break
      }

      let size = isBounded ? 1 : min(count - first, workerState.pointee.cursor.room)
      let added = table.insert(
        keys + first, count: size, labels: labels + first, label: label,
        new: workerState.pointee.cursor.address)
      workerState.pointee.cursor.commit(added)
      if isBounded && added == 0 { _ = ce_add(&control.pointee.takenStates, UInt64.max) }
      first += size
      inserted += added
    }
    return inserted
  }

  /// Adds the steps of the `sampled` sources to the `StepSample`, and compares a cache with the compiled code. The
  /// comparison covers the first firings of each action and instance, and some other sources.
  func compareWithCode(
    _ expander: Expander<some StateStore>, isSampled: (_ source: Int, _ action: Int) -> Bool,
    _ compare: (_ source: Int) -> Comparison
  ) {
    let sampler = expander.worker.sampler
    defer { workerState.pointee.sourceCount = 0 }
    func load(_ source: Int) { expander.begin(sources + source, count: 1, depth: workerState.pointee.depth) }

    if sampled.count > 0 {
      samplingTime += TableTrial.measure {
        for source in sampled.elements where !control.pointee.isLeft {
          load(source)
          if sampler.offerSteps(ofSource: 0, where: { isSampled(source, $0) }) { note(compare(source)) }
        }
      }
    }

    let first = cachedStates
    while nextComparison < first + sourceCount {
      let source = nextComparison - first
      // Compare often at first, so that even a small search is tested.
      nextComparison += min(comparisonInterval, 1 + nextComparison / 4)
      load(source)
      if !samples.samplesSymmetryOften { samples.checkSymmetry(isSample: true) }
      samples.checkCanonical(source: 0)

      let flaw = samples.determinism.examine(block.packedSources, workspace.position(ofSource: 0))
      let result = flaw == nil ? compare(source) : .agrees
      if case .postponed = result { nextComparison = first + source + 1 }
      workspace.note(flaw, atSource: 0)
      note(result)
    }
  }

  /// Reports a contradiction in the state that is loaded as the only source.
  private func note(_ comparison: Comparison) {
    guard case .contradicts(let disagreement) = comparison, !control.pointee.isStopped else { return }
    // A nondeterministic or asymmetric specification disagrees with any cache, and is then reported as the cause.
    var flaw: Flaw?
    for _ in 0..<1000 where flaw == nil {
      flaw = samples.determinism.examine(block.packedSources, workspace.position(ofSource: 0))
    }
    workspace.note(flaw ?? samples.asymmetry(of: 0, isThorough: true, seed: 0) ?? disagreement, atSource: 0)
  }
}
