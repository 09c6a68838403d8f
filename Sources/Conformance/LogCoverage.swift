internal import CDistCheckEngine
import DistCheckCore

/// What logs have exercised of a specification: which actions were taken, which guards were seen true and which false, what
/// `sometimes` properties ask for, and what other properties hinge on.
///
/// A class, so that nothing of it is being changed while the specification's code runs, which a fault leaves by a jump.
public final class LogCoverage {
  public struct Action {
    public var name: String
    public var isOptional: Bool
    /// Lines that it may have been, or before which it may have been hidden.
    public var taken = 0
    /// In how many states an instance was enabled, and in how many none.
    public var enabled = 0
    public var disabled = 0
  }

  /// Something that a property is about, and that a log may never come to.
  public struct Goal {
    public enum Kind: String {
      /// What a `sometimes` property asks for.
      case sometimes
      /// What a temporal property hinges on: the left side of a `leadsTo`.
      case trigger
    }
    public var property: String
    public var kind: Kind
    /// In how many states it was so.
    public var states = 0
    fileprivate var holds: (UnsafeRawPointer) -> Bool
  }

  public private(set) var actions: [Action]
  public private(set) var goals: [Goal]
  /// By action, the line that was counted last.
  private var lastLines: [Int]
  private let expansions: [ActionTable.Expand]
  private let probe: Probe

  /// Memory for one successor, which nobody looks at.
  private final class Probe {
    let state: UnsafeMutablePointer<UInt64>
    let ordinal: UnsafeMutablePointer<UInt32>
    let words: Int

    init(words: Int) {
      self.words = words
      state = .allocate(capacity: words)
      ordinal = .allocate(capacity: 1)
    }

    deinit {
      state.deallocate()
      ordinal.deallocate()
    }
  }

  init(_ system: TransitionSystem) {
    actions = system.actions.map { Action(name: $0.name, isOptional: $0.isOptional) }
    lastLines = system.actions.map { _ in -1 }
    expansions = system.actions.map(\.expand)
    probe = Probe(words: system.layout.words)
    goals = system.properties.compactMap { property in
      switch property.predicate {
      case .always, .step, .possible: nil
      case .sometimes(let holds): Goal(property: property.name, kind: .sometimes, holds: holds)
      case .temporal(let temporal):
        temporal.trigger.map { Goal(property: property.name, kind: .trigger, holds: $0) }
      }
    }
  }

  /// Counts what is true of a state that the log may have been in.
  func noteGoals(in state: UnsafePointer<UInt64>) {
    for index in goals.indices {
      let holds = goals[index].holds
      let isTrue = evaluating { holds(state) }
      if isTrue { goals[index].states += 1 }
    }
  }

  /// Counts a state before a line: which guards are true in it, and which goals.
  func noteEnabled(in state: UnsafePointer<UInt64>) {
    noteGoals(in: state)
    for index in actions.indices {
      let isEnabled = isEnabled(index, state)
      if isEnabled { actions[index].enabled += 1 } else { actions[index].disabled += 1 }
    }
  }

  private func isEnabled(_ action: Int, _ state: UnsafePointer<UInt64>) -> Bool {
    var buffer = SuccessorBuffer(
      next: UnsafeMutableRawPointer(probe.state), room: 1, stride: probe.words * 8, ordinals: probe.ordinal)
    ce_enter()
    _ = expansions[action](state, &buffer, 0, Int.max)
    ce_leave()
    return buffer.room == 0
  }

  func noteTaken(_ choices: [Path.Choice], line: Int) {
    for choice in choices where lastLines[choice.action] != line {
      lastLines[choice.action] = line
      actions[choice.action].taken += 1
    }
  }
}
