import DistCheckKernel
import DistCheckRuntime

/// Gathers the `StoppingFacts` of one worker's states.
///
/// The search already evaluates `mayStop` where no step is enabled. This check also evaluates `mayStop` in the other
/// states, until it first returns false. After that, the check evaluates it only in states that no step seems to
/// change.
struct StoppingCheck: WorkerFeature {
  let workspace: WorkerBlock
  private let writtenActions: [ActionTable]
  /// For each source of the block, whether a step other than a crash has led to another stored state.
  private let leadsElsewhere: UnsafeMutablePointer<Bool> = .allocateLines(capacity: SuccessorBlock.sourceLimit)

  init(_ workspace: WorkerBlock, writtenActions: [ActionTable]) {
    self.workspace = workspace
    self.writtenActions = writtenActions
  }

  func deallocate() { leadsElsewhere.deallocate() }

  @inline(__always) var seeksStalls: Bool {
    workerState.pointee.stopping.seeksStalls(atDepth: workerState.pointee.depth)
  }

  /// Skips the whole block if a hidden deadlock is already known at a smaller depth.
  func beginBlock(sourceCount: Int) {
    assert(sourceCount >= 0 && sourceCount <= SuccessorBlock.sourceLimit)
    leadsElsewhere.initialize(repeating: !seeksStalls, count: sourceCount)
  }

  /// Leaves out a source state whose successors the search does not generate.
  func ignore(_ source: Int) {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
    leadsElsewhere[source] = true
  }

  /// Marks the source states that have a successor different from themselves. This takes about one comparison per
  /// source state.
  ///
  /// - Parameter omitted: Marks the successors that were not packed, because they lie outside the state constraint.
  @inline(__always)
  func noteSuccessors(omitted: UnsafeMutablePointer<Bool>?) {
    guard seeksStalls, workerState.pointee.sourceCount > 0 else { return }
    let width = workspace.packing.width
    let runs = block.runs
    let weights = workerState.pointee.weights

    for index in 0..<workerState.pointee.runCount {
      let run = runs[index]
      if leadsElsewhere[run.source] || weights[run.action] == 0 { continue }

      let source = block.packedSources + run.source &* width
      var successor = index == 0 ? 0 : runs[index &- 1].end
      while successor < run.end && omitted?[successor] != true
        && equal(block.packed + successor &* width, source, width: width)
      {
        successor &+= 1
      }
      leadsElsewhere[run.source] = successor < run.end
    }
  }

  /// Whether a source state may be a hidden deadlock, because all its successors are stored as that same state.
  /// `confirmStall` makes the exact check.
  @inline(__always)
  func mayBeStall(_ source: Int) -> Bool {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
    return !leadsElsewhere[source]
  }

  /// Records a source state as a hidden deadlock if no step changes it. The caller has checked that `mayStop` is false.
  @inline(never)
  func confirmStall(_ source: Int) {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
    let words = workspace.packing.stateWords
    let state = Array(UnsafeBufferPointer(start: block.sources + source * words, count: words))
    guard let action = unlessFailing({ firstEnabledAction(ifNothingChanges: state) }) else { return }

    let stall = StoppingFacts.Stall(depth: workerState.pointee.depth, action: action)
    workerState.pointee.stopping.add(StoppingFacts(isRestricted: true, stall: stall))
  }

  /// Reruns the specification's original actions in a state, and returns the first enabled action if no step changes
  /// the state.
  ///
  /// Symmetry, views and counter renumbering can all make a changed state look unchanged, so the stored forms are not
  /// enough. As in the deadlock check, a crash does not count as progress.
  private func firstEnabledAction(ifNothingChanges state: [UInt64]) -> Int? {
    let system = workspace.system
    let scan = SuccessorScan(system)
    defer { scan.deallocate() }
    var first: Int?

    let changesNothing = system.actions.indices.allSatisfy { action in
      scan.forEachSuccessor(of: state, action: action) { choice, successor in
        guard evaluating({ system.isWithinConstraint(successor) }) else { return false }
        if system.actions[action].isCrash { return true }
        first = first ?? action
        return !system.changes(state, by: writtenActions[action], ordinal: choice.ordinal)
      }
    }
    return changesNothing ? first : nil
  }
}
