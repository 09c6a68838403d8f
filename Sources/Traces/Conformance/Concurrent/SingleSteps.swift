import DistCheckKernel

/// Tries events in single states, for heuristics that follow only one of their results.
final class SingleSteps {
  private let tracker: LogTracker
  private let source: StateSet
  private let reached: StateSet

  init(_ tracker: LogTracker) {
    self.tracker = tracker
    source = StateSet(words: tracker.system.layout.words)
    reached = StateSet(words: tracker.system.layout.words)
  }

  /// The first result that violates no property, or nil if there is none. It is valid until the next call.
  func result(of event: LoggedEvent, in state: UnsafePointer<UInt64>) -> UnsafeBufferPointer<UInt64>? {
    source.removeAll()
    _ = source.insert(state)
    let results =
      event.isSkipped ? source : tracker.tryOut(event.observation, from: source, into: reached, isLazy: true)
    let first = (0..<results.count).first { !results.note($0).isBroken }
    return first.map { UnsafeBufferPointer(start: results[$0], count: source.words) }
  }

  func result(of event: LoggedEvent, in state: ArraySlice<UInt64>) -> UnsafeBufferPointer<UInt64>? {
    state.withUnsafeBufferPointer { result(of: event, in: $0.baseAddress!) }
  }
}
