import DistCheckKernel

/// Makes sure that the labels have the right values for the `taken` atoms.
///
/// Such an atom is true of a step if its action *could* have led to the same state. A label only knows that if the
/// action receives the same message, and sends and removes the same ones. So the sets give up if two steps that differ
/// in these ways could have the same result, and the atom is true of only one.
struct TakenAtomCheck {
  let workspace: SetWorkspace

  private var model: SetModel { workspace.model }
  private var images: StepImages { workspace.images }

  func run() throws(SetHalt) {
    guard model.atoms.takenAtoms != 0 else { return }
    // The atom ignores the fault budget, so it also sees steps that the sets have not learned.
    let refused = model.system.faultLimits?.refusedKinds ?? []
    for atom in model.atoms.steps
    where atom.actions.contains(where: { model.system.actions[$0].fault.map(refused.contains) ?? false }) {
      throw workspace.giveUp(because: .property(atom.property), "asks whether a limited fault is taken")
    }

    for core in 0..<workspace.coreCount where !workspace.states(of: core).isEmpty {
      if case let doubtful = doubtfulAtoms(in: core), doubtful != 0 {
        throw workspace.giveUp(
          because: .property(model.atoms.steps[doubtful.trailingZeroBitCount].property),
          "asks whether an action is taken, and a different step may have the same result")
      }
      try workspace.pause()
    }
  }

  private func doubtfulAtoms(in core: Int) -> UInt32 {
    var stepsByTarget: [[UInt64]: [LearnedStep]] = [:]
    images.forEachStep(from: core) { stepsByTarget[visibleState(of: Int($0.target)), default: []].append($0) }

    var doubtful: UInt32 = 0
    let own = visibleState(of: core)
    let states = workspace.states(of: core)
    for (target, steps) in stepsByTarget {
      for step in steps where takenAtoms(of: step) != 0 {
        // A fault that changes only its counter is a step, but does not take any action.
        if target == own && step.target != core && !differ(step, .standstill) { doubtful |= takenAtoms(of: step) }

        for other in steps where takenAtoms(of: step) & ~takenAtoms(of: other) != 0 && !differ(step, other) {
          let both = images.lists(of: images.lists(of: states, enabling: step, in: core), enabling: other, in: core)
          if !both.isEmpty { doubtful |= takenAtoms(of: step) & ~takenAtoms(of: other) }
        }
      }
    }
    return doubtful
  }

  private func takenAtoms(of step: LearnedStep) -> UInt32 {
    images.effects.label(of: step.effect).stepAtoms & model.atoms.takenAtoms
  }

  /// A core without the counters of the fault budget.
  private func visibleState(of core: Int) -> [UInt64] {
    guard let layout = model.system.ownLayout else { return [core.word] }
    return Array(model.learner.state(Situation(core: core, message: nil, others: .silent)).prefix(layout.words))
  }

  /// Whether two steps lead to different lists wherever both are enabled.
  private func differ(_ left: LearnedStep, _ right: LearnedStep) -> Bool {
    let effects = [left, right].map(images.effect)
    guard effects.allSatisfy({ $0.update == 0 }) else { return false }

    // The change in the number of copies, for each message whose number cannot change in any other way.
    func changes(_ step: LearnedStep) -> [UInt16: Int] {
      let effect = images.effect(of: step)
      var changes: [UInt16: Int] = [:]
      for message in effect.sent { changes[UInt16(message), default: 0] += 1 }
      if let message = step.received, effect.kept == nil { changes[message, default: 0] -= 1 }
      return changes.filter { message, change in
        change != 0 && !images.effects.isInGrowingNetwork(UInt32(message))
          && !effects.contains { $0.removal.contains(message) }
      }
    }
    return changes(left) != changes(right)
  }
}
