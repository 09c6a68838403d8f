import DistCheckKernel
import DistCheckRuntime
import DistCheckSymmetry

/// One worker's current block, shared by its expander and its features. It also computes the positions of findings.
final class WorkerBlock {
  let system: TransitionSystem
  let sample: StepSample
  let plan: SearchPlan
  let packing: Packing
  let checks: PropertyChecks
  let canonicalizer: Canonicalizer?
  let drafts: Drafts?
  let control: UnsafeMutablePointer<SearchControl>
  let block: SuccessorBlock
  let workerState: UnsafeMutablePointer<WorkerState>
  let isLossy: Bool
  private let memoWidth: Int

  init<Store: StateStore>(
    _ setup: SearchSetup, _ store: Store, _ arena: FrontierArena, _ control: UnsafeMutablePointer<SearchControl>,
    capacity: Int = SuccessorBlock.capacity
  ) {
    system = setup.system
    sample = setup.sample
    plan = setup.plan
    self.control = control
    packing = system.packing
    checks = PropertyChecks(system)
    canonicalizer = setup.system.symmetry.map { Canonicalizer($0, control: control) }
    drafts = Drafts(system)
    isLossy = Store.isLossy
    memoWidth = store.memoWidth

    // Successors should fit in the L2 cache. A reduced search keeps the full capacity, because it chooses among the
    // successors in one block.
    let capacity = plan.isOn(.partialOrder) ? capacity : min(capacity, max(64, (1 << 14) / packing.stateWords))
    block = SuccessorBlock(
      stateWords: packing.stateWords, width: packing.width, memoWidth: memoWidth, capacity: capacity)

    let state = WorkerState(
      cursor: FrontierCursor(arena), findings: Findings(propertyCount: system.properties.count),
      coverage: .copying(system.actions.map { _ in ActionCoverage() }),
      weights: .copying(system.actions.map { $0.isCrash ? 0 : 1 }))
    workerState = .filled(with: state)
  }

  func deallocate() {
    workerState.pointee.coverage.deallocate()
    workerState.pointee.weights.deallocate()
    workerState.deinitialize(count: 1).deallocate()
    block.deallocate()
    canonicalizer?.deallocate()
    drafts?.deallocate()
  }

  /// Abandons the block, because the search was stopped and cannot wait for it. The worker takes no further blocks.
  func abandonBlock(unfinished part: SpecificationPart? = nil) {
    workerState.pointee.site = .none
    workerState.pointee.hasOmitted = true
    workerState.pointee.unfinished = workerState.pointee.unfinished ?? part?.name(in: system)
    workerState.pointee.sourceCount = 0
    workerState.pointee.clearSuccessors()
  }

  func note(_ flaw: Flaw?, atSource source: Int) {
    if let flaw { workerState.pointee.findings.note(flaw, at: position(ofSource: source)) }
  }

  // MARK: Positions

  func position(ofSource source: Int) -> Position {
    .state(packedSource(source), depth: workerState.pointee.depth, parent(ofSource: source))
  }

  private func packedSource(_ source: Int) -> [UInt64] {
    Array(UnsafeBufferPointer(start: block.packedSources + source * packing.width, count: packing.width))
  }

  func position(ofSuccessor k: Int) -> Position {
    assert(k >= 0 && k < block.capacity)
    var state = Array(UnsafeBufferPointer(start: block.successors + k * packing.stateWords, count: packing.stateWords))
    // A successor that the state constraint excludes may not have been canonicalised yet.
    canonicalizer?.canonicalize(&state)
    drafts?.keep(state, count: 1, words: state.count)
    return .state(packing.pack(state), depth: workerState.pointee.depth + 1, parent(ofSuccessor: k))
  }

  func transition(_ k: Int, in run: SuccessorRun) -> Position {
    assert(k >= 0 && k < block.capacity)
    return .transition(
      from: packedSource(run.source), depth: workerState.pointee.depth,
      Path.Choice(action: run.action, ordinal: Int(block.ordinals[k])), parent(ofSource: run.source))
  }

  func transition(ordinal: Int) -> Position {
    .transition(
      from: packedSource(workerState.pointee.source), depth: workerState.pointee.depth,
      Path.Choice(action: workerState.pointee.action, ordinal: ordinal), parent(ofSource: workerState.pointee.source))
  }

  /// The index of a source state's entry in the transition log. Lossy stores keep this index in the values that the
  /// block caches for the source state (`block.memos`).
  func logEntry(ofSource source: Int) -> UInt64 {
    if source < 0 { return LogEntry.origin }
    let memo = block.memos + source &* memoWidth
    return UInt64(memo[0]) | UInt64(memo[1]) &<< 32
  }

  private func parent(ofSource source: Int) -> ParentPointer? {
    isLossy ? ParentPointer(entry: logEntry(ofSource: source)) : nil
  }

  private func parent(ofSuccessor k: Int) -> ParentPointer? {
    guard isLossy else { return nil }
    let run = Int(block.runOf[k])
    return ParentPointer(
      entry: logEntry(ofSource: block.runs[run].source),
      choice: Path.Choice(action: block.runs[run].action, ordinal: Int(block.ordinals[k])))
  }
}
