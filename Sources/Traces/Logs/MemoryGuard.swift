import DistCheckSystem

/// Tells a search when it has used up its memory, by asking the system how much the process has grown.
package struct MemoryGuard {
  private let most: Int
  private var lastLook = ContinuousClock.now

  /// A search stops at a third of the limit, since a table that doubles briefly needs three times its size.
  package init(limit: Int?) { most = limit.map { Machine.residentMemory + $0 / 3 } ?? .max }

  /// Whether the limit is exceeded. It asks the system at most once a millisecond.
  package mutating func isExceeded(at now: ContinuousClock.Instant) -> Bool {
    guard most != .max, now - lastLook >= .milliseconds(1) else { return false }
    lastLook = now
    guard Machine.residentMemory > most else { return false }
    // Memory that an earlier search has freed does not count.
    Machine.trimMemory()
    return Machine.residentMemory > most
  }
}
