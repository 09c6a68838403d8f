internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Records the evaluation errors in a block and continues past them, so that a level is always explored to its end.
///
/// `Expander` runs a whole block under one error handler. After an error, each evaluation is repeated under its own
/// handler.
struct ErrorRecovery: WorkerFeature {
  /// This state is written for each block, so it is padded to share no cache line with another worker.
  struct State {
    let gapBefore: CacheLineGap = CacheLineGap()
    /// The property or constraint that is being evaluated, while the site is `flushing`.
    var part: SpecificationPart?
    /// Whether an evaluation has failed on the gathered successors, so that each one needs its own error handler.
    var isCareful: Bool = false
    let gapAfter: CacheLineGap = CacheLineGap()
  }

  let workspace: WorkerBlock
  let stopping: StoppingCheck
  let state: UnsafeMutablePointer<State> = .filled(with: State())

  /// Identifies the evaluation that failed, records it, and makes `advance` continue after it.
  func recover(_ fault: EvaluationError) {
    if fault.isEndless {
      let part: SpecificationPart? =
        switch workerState.pointee.site {
        case .none, .flushing: state.pointee.part
        case .choosing, .expanding: .action(workerState.pointee.action)
        case .stopping, .surveying: .mayStop
        }
      return workspace.abandonBlock(unfinished: part)
    }

    switch workerState.pointee.site {
    case .none: preconditionFailure("an evaluation error outside the specification: \(fault.message)")
    case .choosing:
      // Skip partial-order reduction for this state. Expanding it fully will find the step that fails.
      workerState.pointee.site = .none
      workerState.pointee.source += 1
    case .expanding: recoverExpanding(fault)
    case .flushing:
      precondition(!state.pointee.isCareful, "an evaluation error outside the specification: \(fault.message)")
      state.pointee.isCareful = true
    case .stopping:
      workerState.pointee.findings.note(
        Findings.FailedEvaluation(
          part: .mayStop, at: workspace.position(ofSource: workerState.pointee.source), fault: fault))
      workerState.pointee.source += 1
    case .surveying:
      // An error in `mayStop` is not reported for a state that a step changes, because no verdict depends on it.
      if stopping.mayBeStall(workerState.pointee.source) { stopping.confirmStall(workerState.pointee.source) }
      workerState.pointee.stopping.isRestricted = true
      workerState.pointee.source += 1
    }
  }

  /// Tries the instances of the action one by one, each under its own error handler, until one fails again.
  private func recoverExpanding(_ fault: EvaluationError) {
    let words = workspace.packing.stateWords
    let source = workerState.pointee.source
    let state = block.sources + source * words
    let action = workspace.system.actions[workerState.pointee.action]
    func note(_ fault: EvaluationError, ordinal: Int) {
      block.successorCounts[source] += 1  // a failing action must not look like a deadlock
      workerState.pointee.findings.note(
        Findings.FailedEvaluation(
          part: .action(workerState.pointee.action), at: workspace.transition(ordinal: ordinal), fault: fault))
    }

    var instances = 0
    do {
      try catchingEvaluationErrors { instances = evaluating { action.instanceCount(state) } }
    } catch {
      if error.isEndless { return workspace.abandonBlock(unfinished: .action(workerState.pointee.action)) }
      note(error, ordinal: -1)  // the error happened while counting the instances
      return workerState.pointee.finishSource(in: block)
    }

    while workerState.pointee.ordinal < instances {
      if workerState.pointee.count == block.capacity { return }  // `advance` makes room and retries
      let count = workerState.pointee.count
      let ordinal = workerState.pointee.ordinal
      workerState.pointee.ordinal = action.ordinal(after: ordinal, in: state)

      do {
        try catchingEvaluationErrors {
          // Use a local buffer. An evaluation error exits by a long jump, which would leave Swift's exclusive-access
          // marker set on a captured variable.
          var buffer = SuccessorBuffer(
            next: UnsafeMutableRawPointer(block.successors + count * words), room: 1, stride: words * 8,
            ordinals: block.ordinals + count)
          ce_enter()
          _ = action.expand(state, &buffer, ordinal, ordinal + 1)
          ce_leave()
          workerState.pointee.keep(1 - buffer.room, of: source, in: block)
        }
      } catch {
        if error.isEndless { return workspace.abandonBlock(unfinished: .action(workerState.pointee.action)) }
        return note(error, ordinal: ordinal)
      }
    }

    note(fault, ordinal: -1)  // no instance fails on its own, so the action is nondeterministic
    workerState.pointee.finishSource(in: block)
  }

  /// Like `Expander.check`, but catches the errors of each evaluation. A state in which the constraint has an
  /// evaluation error counts as outside the constraint.
  func checkCarefully(_ newCount: Int) -> Int {
    let words = workspace.packing.stateWords
    var outside = 0
    for index in 0..<newCount {
      let k = block.newStates[index]
      let state = block.successors + k * words
      for property in workspace.checks.invariants
      where evaluate(.property(property.index), k, { property.holds(state) }) == false {
        workerState.pointee.findings.note(property: property.index, workspace.position(ofSuccessor: k))
      }
      for goal in workerState.pointee.goals where evaluate(.property(goal.index), k, { goal.holds(state) }) == true {
        workerState.pointee.findings.note(property: goal.index, workspace.position(ofSuccessor: k))
      }
      block.isOutside[index] = evaluate(.constraint, k) { workspace.system.isWithinConstraint(state) } != true
      if block.isOutside[index] { outside += 1 }
    }
    return outside
  }

  /// Like `Expander.findExcluded`, but ignores evaluation errors. They are recorded later, when the state is checked.
  func findExcludedCarefully() {
    for k in 0..<workerState.pointee.count {
      block.isExcluded[k] = true
      ignoringTraps {
        block.isExcluded[k] = !evaluating {
          workspace.system.isWithinConstraint(block.successors + k * workspace.packing.stateWords)
        }
      }
    }
    workerState.pointee.knowsExcluded = true
  }

  private func evaluate(_ part: SpecificationPart, _ k: Int, _ predicate: @escaping () -> Bool) -> Bool? {
    evaluate(part, workspace.position(ofSuccessor: k), predicate)
  }

  /// Evaluates a predicate. After an evaluation error, records the error and returns nil.
  private func evaluate(_ part: SpecificationPart, _ position: Position, _ predicate: @escaping () -> Bool) -> Bool? {
    var value: Bool?
    do {
      try catchingEvaluationErrors { value = evaluating(predicate) }
      return value
    } catch {
      if error.isEndless { return nil }
      workerState.pointee.findings.note(Findings.FailedEvaluation(part: part, at: position, fault: error))
      return nil
    }
  }

  func checkStepsCarefully() {
    let words = workspace.packing.stateWords
    var k = 0
    for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
      let before = block.sources + block.runs[run].source * words
      while k < block.runs[run].end {
        let after = block.successors + k * words
        let position = workspace.transition(k, in: block.runs[run])
        for property in workspace.checks.steps
        where evaluate(.property(property.index), position, { property.holds(before, after) }) == false {
          workerState.pointee.findings.note(property: property.index, position)
        }
        k += 1
      }
    }
  }
}
