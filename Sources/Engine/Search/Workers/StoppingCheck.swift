import DistCheckKernel
import DistCheckRuntime

/// Finds the deadlocks in which steps are enabled, but change nothing.
///
/// The search already evaluates `mayStop` where no step is enabled. This check also evaluates `mayStop` in the other
/// states, until it first returns false. After that, the check evaluates it only in states that no step seems to
/// change.
struct StoppingCheck: WorkerFeature {
  let workspace: WorkerBlock
  /// For each source of the block, whether a step other than a crash has led to another stored state.
  private let leadsElsewhere: UnsafeMutablePointer<Bool> = .allocateLines(capacity: SuccessorBlock.sourceLimit)

  init(_ workspace: WorkerBlock) { self.workspace = workspace }

  func deallocate() { leadsElsewhere.deallocate() }

  func beginBlock(sourceCount: Int) {
    assert(sourceCount >= 0 && sourceCount <= SuccessorBlock.sourceLimit)
    leadsElsewhere.initialize(repeating: false, count: sourceCount)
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
    guard workerState.pointee.sourceCount > 0 else { return }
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

  /// Whether a source state may be a deadlock, because all its successors are stored as that same state.
  /// `confirmStall` makes the exact check.
  @inline(__always)
  func mayBeStall(_ source: Int) -> Bool {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
    return !leadsElsewhere[source]
  }

  /// Records a source state as a deadlock if no step changes it, and the system may not stop there. Symmetry, views and
  /// counter renumbering can all make a changed state look unchanged, so the stored forms are not enough.
  @inline(never)
  func confirmStall(_ source: Int) {
    assert(source >= 0 && source < SuccessorBlock.sourceLimit)
    let words = workspace.packing.stateWords
    let state = Array(UnsafeBufferPointer(start: block.sources + source * words, count: words))
    let scan = SuccessorScan(workspace.system)
    defer { scan.deallocate() }
    guard unlessFailing({ scan.isStuck(state) }) == true else { return }

    let position = workspace.position(ofSource: source)
    do {
      var mayStop = true
      try catchingTraps { [workspace] in mayStop = evaluating { workspace.system.mayStop(state) } }
      if !mayStop { workerState.pointee.findings.note(deadlock: position) }
    } catch {
      workerState.pointee.findings.note(Findings.FailedEvaluation(part: .mayStop, at: position, fault: error))
    }
  }
}
