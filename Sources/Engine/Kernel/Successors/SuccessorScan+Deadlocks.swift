// A deadlock is a state in which the system may not stop, and no step changes anything. The crash of a role never has to
// happen, so it does not count as a step.
extension SuccessorScan {
  /// The number of states in which to look for the deadlock that an abstract state stands for.
  private static var mostHiddenStates: Int { 64 }

  /// Whether a state is a deadlock, or leads to one by steps whose changes an abstraction hides.
  package func isDeadlock(_ state: [UInt64]) -> Bool {
    unlessFailing { isStuck(state) && !evaluating { system.mayStop(state) } } ?? false
  }

  /// The same, apart from `mayStop`.
  package func isStuck(_ state: [UInt64]) -> Bool {
    let stored = system.canonical(state)
    var hasSteps = false
    let isIdle = system.isStuck { action in
      !forEachSuccessor(of: state, action: action) { _, successor in
        hasSteps = true
        return system.canonical(Array(UnsafeBufferPointer(start: successor, count: state.count))) == stored
      }
    }
    return isIdle && (!hasSteps || system.asWritten.stepsToStandstill(from: stored) != nil)
  }

  /// The first action, apart from crashes, that is enabled in a state.
  package func firstEnabledAction(in state: [UInt64]) -> ActionTable? {
    system.actions.first { action in
      !action.isCrash && evaluating { action.firstEnabled(in: state, from: 0, .max) } >= 0
    }
  }

  fileprivate func stepsToStandstill(from start: [UInt64]) -> [Path.Choice]? {
    var paths: [(state: [UInt64], choices: [Path.Choice])] = [(start, [])]
    var next = 0
    while next < min(paths.count, Self.mostHiddenStates) {
      let (state, choices) = paths[next]
      next += 1
      // Renumbering can make a step that changes a counter lead to the same state.
      let changing = steps(from: state).filter { choice, target in
        let action = system.actions[choice.action]
        return !action.isCrash && (target != state || system.changes(state, by: action, ordinal: choice.ordinal))
      }
      if changing.isEmpty { return choices }

      for (choice, target) in changing
      where !paths.contains(where: { $0.state == target }) && evaluating({ system.isWithinConstraint(target) }) {
        paths.append((target, choices + [choice]))
      }
    }
    return nil
  }
}

extension TransitionSystem {
  fileprivate var asWritten: TransitionSystem {
    var system = self
    system.actions = writtenActions ?? actions
    return system
  }

  /// Whether no step changes a state.
  func isStandstill(_ state: [UInt64]) -> Bool {
    let scan = SuccessorScan(self)
    defer { scan.deallocate() }
    return unlessFailing { scan.isStuck(state) } ?? false
  }

  /// The steps from a state to a nearby one that no step changes, or nil if there is none.
  package func stepsToStandstill(from state: [UInt64]) -> [Path.Choice]? {
    let scan = SuccessorScan(self)
    defer { scan.deallocate() }
    return scan.stepsToStandstill(from: canonical(state))
  }
}
