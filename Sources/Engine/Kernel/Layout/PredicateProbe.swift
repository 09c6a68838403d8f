import DistCheckRuntime
import DistCheckSystem

/// Learns which of some messages satisfy a predicate that a specification has passed to a sealed network.
///
/// The predicate must not have side effects, and the probe tests that in two ways. The predicate gets all candidates
/// twice, the second time backwards. And the stack frames of its callers, which hold the variables that it captures, must
/// not change meanwhile.
package struct PredicateProbe {
  /// The numbers of the messages. The caller adds them after `begin`.
  package let candidates: FlatList<UInt16> = FlatList()
  /// An address on the stack, above the frames of the specification.
  package var stackTop: Int = 0
  package var callsTwice: Bool = true
  package private(set) var isConsistent: Bool = true
  private let verdicts: FlatList<Bool> = FlatList()
  /// The number of calls that the predicate has been given a message for, or nil if no predicate is running.
  private var calls: Int?
  private var stackBottom: Int = 0
  private let savedFrames: FlatList<UInt8> = FlatList()

  package init() {}

  package func deallocate() {
    candidates.deallocate()
    verdicts.deallocate()
    savedFrames.deallocate()
  }

  package var isRunning: Bool { calls != nil }

  /// The message on which the predicate is being evaluated.
  package var current: UInt16? {
    guard let calls, calls > 0 else { return nil }
    return candidates[min(calls - 1, 2 * candidates.count - calls)]
  }

  /// - Parameter stackBottom: The value of `CE_FILTER_BEGIN`.
  package mutating func begin(calledFrom stackBottom: Int) {
    self.stackBottom = stackBottom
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
    if candidates.count > 0 && (done <= 1 || done == candidates.count) { watchFrames(isFirst: done == 0) }
    calls = done < (callsTwice ? 2 : 1) * candidates.count ? done + 1 : nil
    return current
  }

  private mutating func watchFrames(isFirst: Bool) {
    guard let frames = UnsafePointer<UInt8>(bitPattern: stackBottom), stackBottom < stackTop else {
      return isConsistent = false
    }
    if isFirst {
      savedFrames.removeAll()
      savedFrames.append(frames, count: stackTop - stackBottom)
    } else if memcmp(frames, savedFrames.base, savedFrames.count) != 0 {
      isConsistent = false
    }
  }

  /// An evaluation error has ended the predicate.
  package mutating func abandon() { calls = nil }

  package func forEachMatch(_ body: (UInt16) -> Void) {
    for index in verdicts.indices where verdicts[index] { body(candidates[index]) }
  }
}
