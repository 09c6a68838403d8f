import DistCheckKernel

/// Records the parts of a specification that logs have exercised: the actions taken, the guards seen true and seen
/// false, the conditions of `sometimes` properties, and the triggers of temporal properties.
///
/// This is a class, so that no mutating access is in progress when an evaluation error jumps out of the specification.
package final class LogCoverage {
  package struct Action {
    package var name: String
    package var isOptional: Bool
    /// The number of lines at which this action may have been taken, either as the logged step or as a hidden step.
    package var taken = 0
    /// The number of states in which an instance was enabled. `disabled` counts the states in which none was.
    package var enabled = 0
    package var disabled = 0
    package var isImplicit = false
  }

  /// A condition that a property depends on, and that a log may never reach.
  package struct Goal {
    package enum Kind: String {
      /// The condition of a `sometimes` property.
      case sometimes
      /// The trigger of a temporal property: the left side of a `leadsTo`.
      case trigger
    }
    package var property: String
    package var kind: Kind
    /// The number of states in which the condition was true.
    package var states = 0
    fileprivate var holds: (UnsafeRawPointer) -> Bool
  }

  package private(set) var actions: [Action]
  package private(set) var goals: [Goal]
  /// For each action, the last line at which it was counted as taken.
  private var lastLines: [Int]
  private let expansions: [ActionTable.Expand]
  /// A scratch buffer for testing whether an action is enabled. The successor that it receives is discarded.
  private let probe: SuccessorBuffer

  init(_ system: TransitionSystem) {
    actions = system.actions.map { Action(name: $0.name, isOptional: $0.isOptional, isImplicit: $0.isImplicit) }
    lastLines = system.actions.map { _ in -1 }
    expansions = system.actions.map(\.expand)
    let stride = system.layout.words * 8
    probe = SuccessorBuffer(
      next: .allocate(byteCount: stride, alignment: 16), room: 1, stride: stride, ordinals: .allocate(capacity: 1))
    goals = system.properties.compactMap { property in
      switch property.predicate {
      case .always, .step, .possible: nil
      case .sometimes(let holds): Goal(property: property.name, kind: .sometimes, holds: holds)
      case .temporal(let temporal):
        temporal.trigger.map { Goal(property: property.name, kind: .trigger, holds: $0) }
      }
    }
  }

  deinit {
    probe.next.deallocate()
    probe.ordinals.deallocate()
  }

  func noteGoals(in state: UnsafePointer<UInt64>) {
    for index in goals.indices {
      let holds = goals[index].holds
      let isTrue = evaluating { holds(state) }
      if isTrue { goals[index].states += 1 }
    }
  }

  /// Records which actions are enabled, and which coverage goals hold, in the state before a log line.
  func noteEnabled(in state: UnsafePointer<UInt64>) {
    noteGoals(in: state)
    for index in actions.indices {
      var buffer = probe
      _ = evaluating { expansions[index](state, &buffer, 0, Int.max) }
      if buffer.room == 0 { actions[index].enabled += 1 } else { actions[index].disabled += 1 }
    }
  }

  func noteTaken(_ choices: [Path.Choice], line: Int) {
    for choice in choices where lastLines[choice.action] != line {
      lastLines[choice.action] = line
      actions[choice.action].taken += 1
    }
  }
}
