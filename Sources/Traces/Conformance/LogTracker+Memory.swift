import DistCheckKernel

// Frees what only the earlier part of a long log has needed.
extension LogTracker {
  /// Drops the steps that do not lead to a state in the sets. The caller must hold no ordinals of its own.
  func collectHistory(keeping sets: [StateSet]) {
    history.collect(sets)
    // A step's ordinal is used only to replay a behaviour from its beginning.
    guard !history.hasBeginning else { return }
    for action in system.actions { action.logged?.removeAll() }
  }

  /// Frees the pooled values that neither the tracker nor its caller can need again. Replaying a behaviour creates its
  /// values again.
  func sweep(keeping states: consuming [UInt64], _ lines: [Observation]) {
    // The symmetry reduction remembers pooled values by their places.
    guard merging == nil else { return sweeper = nil }

    for set in [previous, current] { states += set.allWords }
    for case let logged? in system.actions.map(\.logged) { states += logged.roots }
    for line in lines + pendingLines() { line.addRoots(to: &states) }
    sweeper?.sweep(keeping: states)
  }
}

extension StateSet {
  var allWords: UnsafeBufferPointer<UInt64> { UnsafeBufferPointer(start: self[0], count: count * words) }
}
