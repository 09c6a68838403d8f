import DistCheckKernel

/// Speeds up step properties in specifications with counters, by evaluating them only once per source state.
///
/// For each successor, such a property recomputes all steps of the source state, and holds if they all satisfy the
/// predicate as it is written in the specification. So if every step of a source state passes, its successors need no
/// further evaluation.
struct StepScreen: WorkerFeature {
  let workspace: WorkerBlock
  private let steps: JudgedSteps
  /// For each source state, whether all of its steps pass, or nil if that is not known yet.
  private let passes: UnsafeMutablePointer<Bool?>

  /// Returns nil if the step properties do not retake steps, or if the search is reduced, because a reduced search must
  /// not take the steps that it skips.
  init?(_ workspace: WorkerBlock) {
    let system = workspace.system
    guard system.renumbersLast, !workspace.plan.isOn(.partialOrder), !workspace.checks.steps.isEmpty,
      workspace.checks.steps.allSatisfy({ system.properties[$0.index].writtenPredicate != nil })
    else { return nil }
    self.workspace = workspace
    steps = JudgedSteps(system)
    passes = .allocateLines(capacity: SuccessorBlock.sourceLimit)
  }

  func deallocate() {
    steps.deallocate()
    passes.deallocate()
  }

  func forgetSources(_ count: Int) {
    assert(count >= 0 && count <= SuccessorBlock.sourceLimit)
    passes.initialize(repeating: nil, count: count)
  }

  func passesGatheredSteps() -> Bool {
    UnsafeBufferPointer(start: block.runs, count: workerState.pointee.runCount).allSatisfy { run in
      guard run.action >= 0 else { return true }
      assert(run.source >= 0 && run.source < SuccessorBlock.sourceLimit)
      if let known = passes[run.source] { return known }
      var failures: UInt64 = 0
      steps.forEach(of: block.sources + run.source * workspace.packing.stateWords) { failures |= $2 }
      passes[run.source] = failures == 0
      if failures == 0 && run.source == 0 { check(run) }
      return failures == 0
    }
  }

  /// Checks on one step of each block that the properties agree with this shortcut.
  private func check(_ run: SuccessorRun) {
    let successor = block.successors + (run.end - 1) * workspace.packing.stateWords
    for property in workspace.checks.steps where !evaluating({ property.holds(block.sources, successor) }) {
      workerState.pointee.findings.note(property: property.index, workspace.transition(run.end - 1, in: run))
    }
  }
}
