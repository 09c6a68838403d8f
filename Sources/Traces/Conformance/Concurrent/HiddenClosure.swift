import DistCheckKernel

/// Finds the states that hidden steps alone lead to.
///
/// A hidden step that could as well come after an event need not be taken before it. Taking it early matters only if
/// a later event needs more hidden steps than the mapping allows between two lines, or has another result after them.
/// That is tested wherever an event does not fit, and on a sample of the other events of each action.
final class HiddenClosure {
  /// Beyond this many states, the hidden steps are assumed to lead anywhere.
  private static var maxStates: Int { 1_000 }
  /// An action's first events are all tested, and later ones at this interval.
  private static var firstTests: Int { 32 }
  private static var interval: Int { 64 }

  private let tracker: LogTracker
  /// For each action, how many of its events had more hidden steps available than the limit allows.
  private var occasions: [Int?: Int] = [:]
  private var noStep: Observation = Observation()
  private let sources: StateSet
  private let reached: StateSet

  init(_ tracker: LogTracker) {
    self.tracker = tracker
    noStep.alternatives = [[]]
    sources = StateSet(words: tracker.system.layout.words)
    reached = StateSet(words: tracker.system.layout.words)
  }

  /// The states after as many hidden steps as may come between two lines. The result is valid until the next call.
  func closure(of states: StateSet) -> StateSet { tracker.tryOut(noStep, from: states, into: reached) }

  /// For each state, whether hidden steps lead to it from an earlier one, without violating a property.
  func covered(among states: StateSet) -> [Bool] {
    sources.removeAll()
    var isStale = false
    return (0..<states.count).map { index in
      guard !states.note(index).isBroken else { return false }
      if isStale { _ = closure(of: sources) }
      isStale = false
      if sources.count > 0, let known = reached.index(of: states[index]), !reached.note(known).isBroken { return true }
      _ = sources.insert(states[index])
      isStale = true
      return false
    }
  }

  /// Whether one of the events might fit after any number of hidden steps.
  func mayEnable(_ events: [LoggedEvent], in state: UnsafePointer<UInt64>) -> Bool {
    guard let all = everything(after: state) else { return true }
    return events.contains { tracker.tryOut($0.observation, from: all, into: reached, isLazy: true).count > 0 }
  }

  /// Whether an event is found to have a result after many hidden steps that they cannot lead to afterwards.
  func isSensitive(_ event: LoggedEvent, in state: UnsafePointer<UInt64>) -> Bool {
    let action = event.action
    let count = occasions[action, default: 0]
    guard count < Self.firstTests || count % Self.interval == 0 else {
      occasions[action] = count + 1
      return false
    }

    guard let all = everything(after: state) else { return true }
    let start = StateSet(words: sources.words)
    _ = start.insert(state)
    guard all.count > closure(of: start).count else { return false }
    occasions[action] = count + 1

    guard let known = everything(after: tracker.tryOut(event.observation, from: start, into: reached)) else {
      return true
    }
    let late = tracker.tryOut(event.observation, from: all, into: reached)
    return (0..<late.count).contains { known.index(of: late[$0]) == nil }
  }

  /// Whether any number of hidden steps is known to lead from one state to another.
  func leads(from state: UnsafePointer<UInt64>, to other: UnsafePointer<UInt64>) -> Bool {
    everything(after: state)?.index(of: other) != nil
  }

  /// The states after any number of hidden steps, or nil if there are too many.
  private func everything(after state: UnsafePointer<UInt64>) -> StateSet? {
    let start = StateSet(words: sources.words)
    _ = start.insert(state)
    return everything(after: start)
  }

  private func everything(after start: StateSet) -> StateSet? {
    start.closure(under: [()], atMost: Self.maxStates) { tracker.isStopped ? nil : closure(of: $1) }
  }
}
