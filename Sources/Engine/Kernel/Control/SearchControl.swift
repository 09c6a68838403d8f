public import CDistCheckEngine
import DistCheckRuntime

/// The counters and flags that the workers of a search share.
@usableFromInline
package struct SearchControl {
  /// The number of states that have been counted against `maxStates`, if that bound is set.
  package var takenStates: UInt64 = 0
  /// The next block of the level that no worker has taken.
  package var nextBlock: UInt64 = 0
  /// Avoids false sharing: the fields above are written for each block, and those below are read for each state.
  private let gap = CacheLineGap()
  package var maxStates = UInt64.max
  /// Nonzero if the workers should pause after their current blocks, for example to let the store grow.
  @usableFromInline package var rendezvous: UInt64 = 0
  @usableFromInline var stop: UInt64 = 0
  @usableFromInline var left: UInt64 = 0
  /// Counts the phases of a search. After a request to stop, the watchdog gives each phase its own time to finish.
  private var phaseCount: UInt64 = 0
  private var speculation: UInt64 = 0

  package init() {}

  /// Requests a stop. If a stop has been requested already, the earlier reason is kept.
  package mutating func request(_ reason: StopReason) {
    _ = ce_compare_exchange(&stop, 0, reason.code)
  }

  package var stopReason: StopReason? { mutating get { StopReason(code: ce_load(&stop)) } }

  @inlinable package var isStopped: Bool { mutating get { ce_load(&stop) != 0 } }
  /// Tells the workers to abandon their blocks, because the search was stopped a while ago.
  package mutating func leave() { ce_store(&left, 1) }
  package mutating func beginPhase() {
    ce_store(&left, 0)
    _ = ce_add(&phaseCount, 1)
  }
  var phase: UInt64 { mutating get { ce_load(&phaseCount) } }
  /// Whether the running evaluation gets input that may be unreachable, so that it might not end even in a correct
  /// specification. The watchdog abandons such an evaluation after a second.
  package var isSpeculating: Bool {
    mutating get { ce_load(&speculation) != 0 }
    set { ce_store(&speculation, newValue ? 1 : 0) }
  }
  @inlinable package var isLeft: Bool { mutating get { ce_load(&left) != 0 } }
  @inlinable package var wantsRendezvous: Bool { mutating get { ce_load(&rendezvous) != 0 } }
}
