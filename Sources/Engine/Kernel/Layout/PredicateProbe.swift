import DistCheckRuntime

/// Learns which of some messages satisfy a predicate that a specification has passed to a sealed network.
///
/// The predicate gets all candidates twice, the second time backwards. That exposes one that remembers its calls.
package struct PredicateProbe {
  /// The numbers of the messages. The caller adds them after `begin`.
  package let candidates: FlatList<UInt16> = FlatList()
  package private(set) var isConsistent: Bool = true
  private let verdicts: FlatList<Bool> = FlatList()
  /// The number of calls that the predicate has been given a message for, or nil if no predicate is running.
  private var calls: Int?

  package init() {}

  package func deallocate() {
    candidates.deallocate()
    verdicts.deallocate()
  }

  package var isRunning: Bool { calls != nil }

  /// The message on which the predicate is being evaluated.
  package var current: UInt16? {
    guard let calls, calls > 0 else { return nil }
    return candidates[min(calls - 1, 2 * candidates.count - calls)]
  }

  package mutating func begin() {
    candidates.removeAll()
    verdicts.removeAll()
    isConsistent = true
    calls = 0
  }

  /// Takes the predicate's value for the current message, and returns the next message.
  package mutating func next(afterMatch isMatch: Bool) -> UInt16? {
    let done = calls ?? 0
    if done > candidates.count {
      isConsistent = isConsistent && verdicts[2 * candidates.count - done] == isMatch
    } else if done > 0 {
      verdicts.append(isMatch)
    }
    calls = done < 2 * candidates.count ? done + 1 : nil
    return current
  }

  /// An evaluation error has ended the predicate.
  package mutating func abandon() { calls = nil }

  package func forEachMatch(_ body: (UInt16) -> Void) {
    for index in verdicts.indices where verdicts[index] { body(candidates[index]) }
  }
}
