import DistCheckKernel
import DistCheckRuntime
import DistCheckSystem

/// Remembers what an event has done in a state. Many cuts have the same state if lines only read or overwrite it.
///
/// It relies on the same fact as the search itself: a line's result depends only on the line and the state. The
/// mapping must not allow hidden steps.
final class StepMemory {
  private struct Entry {
    /// The number of the event, or -1 in an empty slot.
    var event: Int = -1
    /// Nil if the event does not fit.
    var choice: Path.Choice?
  }

  private let tracker: LogTracker
  private let words: Int
  private let slots: Int
  private let hasOpenParameters: Bool
  @exclusivity(unchecked) private var entries: [Entry]
  /// For each slot, the state before the event and the state after it.
  private let states: UnsafeMutablePointer<UInt64>
  @exclusivity(unchecked) private(set) var hits: Int = 0
  @exclusivity(unchecked) private(set) var misses: Int = 0

  init(_ tracker: LogTracker, slots: Int) {
    self.tracker = tracker
    self.slots = slots
    words = tracker.system.layout.words
    hasOpenParameters = tracker.system.actions.contains { $0.logged?.openParameters.isEmpty == false }
    entries = Array(repeating: Entry(), count: slots)
    states = .allocate(capacity: 2 * words * slots)
  }

  deinit { states.deallocate() }

  /// States and choices may refer to pooled values, so call this before any of those are freed.
  func forget() { entries = Array(repeating: Entry(), count: slots) }

  /// Like `LogTracker.step(_:number:from:into:)`, for a source with one state.
  func step(_ event: LoggedEvent, number: Int, from source: StateSet, into target: StateSet) -> LogTracker.Outcome? {
    let note = source.note(0)
    let slot = Int(mix(hash(source[0], width: words), UInt64(event.number)) % UInt64(slots))
    let before = states + 2 * words * slot
    if !note.isBroken, entries[slot].event == event.number, memcmp(before, source[0], 8 * words) == 0 {
      hits += 1
      tracker.repeatStep(event, number: number, by: entries[slot].choice, from: note.node, to: before + words, target)
      return nil
    }

    misses += 1
    let stop = tracker.step(event, number: number, from: source, into: target)
    guard stop == nil, tracker.lastError == nil, !note.isBroken, target.count <= 1, isFixed(event) else { return stop }
    var choice: Path.Choice?
    if target.count == 1 {
      guard case let result = target.note(0), !result.isBroken, result.node != note.node,
        case let step = tracker.history.nodes[Int(result.node)], step.parent == note.node
      else { return nil }
      choice = step.choice
      (before + words).update(from: target[0], count: words)
    }
    before.update(from: source[0], count: words)
    entries[slot] = Entry(event: event.number, choice: choice)
    return nil
  }

  /// An open parameter that a line leaves out takes its values from the lines that have been matched so far.
  private func isFixed(_ event: LoggedEvent) -> Bool {
    guard hasOpenParameters else { return true }
    let alternatives = event.observation.alternatives
    return !alternatives.isEmpty
      && alternatives.joined().allSatisfy { step in
        step.action.map { tracker.system.actions[$0].parameterTypes.count } == step.arguments.count
          && !step.arguments.contains(.unknown)
      }
  }
}
