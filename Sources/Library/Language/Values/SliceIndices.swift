import DistCheckKernel
import Synchronization

/// Refuses to store a slice whose indices would change.
///
/// A stored collection consists of its elements, and is rebuilt with indices that start at 0. A slice keeps the indices
/// of the collection that it came from, so the next step would not see the value that Swift gives it.
package enum SliceIndices {
  private static let isRefusing: Atomic<Bool> = Atomic(true)
  private static let hasRefused: Atomic<Bool> = Atomic(false)

  /// Lets indices restart at 0 from now on, as they did in the executions that releases up to 0.4.3 have stored.
  ///
  /// - Returns: Whether that changes anything, because a slice has been refused.
  package static func restartFromNowOn() -> Bool {
    isRefusing.exchange(false, ordering: .relaxed) && hasRefused.load(ordering: .relaxed)
  }

  static func refuse(_ value: String, remedy: String, _ cache: ValueCache) {
    guard !cache.isDescribing, isRefusing.load(ordering: .relaxed) else { return }
    hasRefused.store(true, ordering: .relaxed)
    evaluationFailure("\(value) cannot be stored, because a state keeps only its elements; \(remedy)")
  }
}
