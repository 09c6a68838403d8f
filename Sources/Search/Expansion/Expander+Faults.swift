internal import CDistCheckEngine
import DistCheckCore

extension Expander {
  /// Works on the block under a guard until it is done or the store has to grow, whatever fails in it.
  func advanceGuarded() {
    if workerState.pointee.tabledCount > 0 { advanceByTables() }
    while isBusy && !workerState.pointee.wantsRoom {
      do {
        try catchingEvaluationErrors { self.advance() }
      } catch {
        recover(error)
      }
    }
  }

  /// Finds out what has failed, notes it, and sees to it that `advance` goes on behind it.
  private func recover(_ fault: SpecificationFault) {
    if fault.isEndless {
      let part =
        switch workerState.pointee.site {
        case .none, .flushing: workerState.pointee.part
        case .choosing, .expanding: workerState.pointee.action
        case .stopping: determinism.mayStopPart
        }
      return leaveBlock(unfinished: part)
    }
    switch workerState.pointee.site {
    case .none: preconditionFailure("a fault outside the specification: \(fault.message)")
    case .choosing:
      // All its steps are taken, and the one that fails is found among them.
      workerState.pointee.site = .none
      workerState.pointee.source += 1
    case .expanding: recoverExpanding(fault)
    case .flushing:
      precondition(!workerState.pointee.isCareful, "a fault outside the specification: \(fault.message)")
      workerState.pointee.isCareful = true
    case .stopping:
      workerState.pointee.findings.note(
        Findings.EvaluationError(part: .mayStop, at: position(ofSource: workerState.pointee.source), fault: fault))
      workerState.pointee.source += 1
    }
  }

  /// Tries the instances of the action one by one, each under its own guard, until one fails again.
  private func recoverExpanding(_ fault: SpecificationFault) {
    let words = packing.stateWords
    let state = block.sources + workerState.pointee.source * words
    let action = system.actions[workerState.pointee.action]
    func note(_ fault: SpecificationFault, ordinal: Int) {
      block.successorCounts[workerState.pointee.source] += 1  // a state with an action that fails is no deadlock
      workerState.pointee.findings.note(
        Findings.EvaluationError(
          part: .action(workerState.pointee.action), at: transition(ordinal: ordinal), fault: fault))
    }
    var instances = 0
    do {
      try catchingEvaluationErrors { instances = evaluating { action.instanceCount(state) } }
    } catch {
      if error.isEndless { return leaveBlock(unfinished: workerState.pointee.action) }
      note(error, ordinal: -1)  // not even how many instances there are can be told
      return finishSource()
    }
    while workerState.pointee.ordinal < instances {
      if workerState.pointee.count == block.capacity { return }  // `advance` makes room, and comes back
      let (count, ordinal) = (workerState.pointee.count, workerState.pointee.ordinal)
      workerState.pointee.ordinal = action.ordinal(after: ordinal, in: state)
      let choice = Path.Choice(action: workerState.pointee.action, ordinal: ordinal)
      if sieved?.pointee.isSkipped(choice, in: workerState.pointee.source) ?? false { continue }
      do {
        try catchingEvaluationErrors { [self] in
          // Not captured: a jump would leave Swift's record of exclusive accesses to a captured variable behind.
          var buffer = SuccessorBuffer(
            next: UnsafeMutableRawPointer(block.successors + count * words), room: 1, stride: words * 8,
            ordinals: block.ordinals + count)
          ce_enter()
          _ = action.expand(state, &buffer, ordinal, ordinal + 1)
          ce_leave()
          keep(1 - buffer.room, of: workerState.pointee.source)
        }
      } catch {
        if error.isEndless { return leaveBlock(unfinished: workerState.pointee.action) }
        return note(error, ordinal: ordinal)
      }
    }
    note(fault, ordinal: -1)  // it fails only when many are tried at once: not deterministic
    finishSource()
  }

  /// What `check` does, with a guard around each evaluation. A state that cannot be evaluated is as if outside.
  func checkCarefully(_ newCount: Int) -> Int {
    let words = packing.stateWords
    var outside = 0
    for index in 0..<newCount {
      let k = block.newStates[index]
      let state = block.successors + k * words
      for property in invariants where evaluate(.property(property.index), k, { property.holds(state) }) == false {
        workerState.pointee.findings.note(property: property.index, position(ofSuccessor: k))
      }
      for goal in workerState.pointee.goals where evaluate(.property(goal.index), k, { goal.holds(state) }) == true {
        workerState.pointee.findings.note(property: goal.index, position(ofSuccessor: k))
      }
      block.isOutside[index] = evaluate(.constraint, k) { self.system.isWithinConstraint(state) } != true
      if block.isOutside[index] { outside += 1 }
    }
    return outside
  }

  /// What `findExcluded` does, with a guard around each evaluation. The failure is noted when the state is checked.
  func findExcludedCarefully() {
    for k in 0..<workerState.pointee.count {
      block.isExcluded[k] = true
      ignoringFaults { [self] in
        block.isExcluded[k] = !evaluating { system.isWithinConstraint(block.successors + k * packing.stateWords) }
      }
    }
    workerState.pointee.knowsExcluded = true
  }

  private func evaluate(_ part: SpecificationPart, _ k: Int, _ predicate: @escaping () -> Bool) -> Bool? {
    evaluate(part, position(ofSuccessor: k), predicate)
  }

  /// The value of a predicate; nil when it fails, which is noted.
  private func evaluate(_ part: SpecificationPart, _ position: Position, _ predicate: @escaping () -> Bool) -> Bool? {
    let value = UnsafeMutablePointer<Bool>.allocate(capacity: 1)
    defer { value.deallocate() }
    do {
      try catchingEvaluationErrors { value.initialize(to: evaluating(predicate)) }
      return value.pointee
    } catch {
      if error.isEndless { return nil }
      workerState.pointee.findings.note(Findings.EvaluationError(part: part, at: position, fault: error))
      return nil
    }
  }

  func checkStepsCarefully() {
    let words = packing.stateWords
    var k = 0
    for run in 0..<workerState.pointee.runCount where block.runs[run].action >= 0 {
      let before = block.sources + block.runs[run].source * words
      while k < block.runs[run].end {
        let (after, position) = (block.successors + k * words, transition(k, in: block.runs[run]))
        for property in stepProperties
        where evaluate(.property(property.index), position, { property.holds(before, after) }) == false {
          workerState.pointee.findings.note(property: property.index, position)
        }
        k += 1
      }
    }
  }
}
