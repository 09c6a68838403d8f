internal import CDistCheckEngine
import DistCheckSystem

/// Moves the pool's records to disk once they take an eighth of a search's memory. The table that finds them stays in
/// memory.
package struct PoolSpiller {
  private let folder: String
  private let memory: Int
  /// The memory that the process took before the search.
  private let baseline: Int = Machine.residentMemory
  private var isSpilling: Bool = false
  private var nextCheck: ContinuousClock.Instant = .now

  package init(folder: String, memory: Int) {
    self.folder = folder
    self.memory = memory
  }

  package var spilledBytes: Int { isSpilling ? ce_spilled_pool_bytes(ce_shared_pool()) : 0 }

  /// - Parameter poolBytes: The part of the pool that is not on disk.
  package mutating func makeRoom(poolBytes: Int, at now: ContinuousClock.Instant) {
    if !isSpilling && poolBytes > memory / 8 {
      ce_spill_pool(ce_shared_pool(), folder)
      isSpilling = true
    }
    guard isSpilling, now >= nextCheck else { return }
    if Machine.residentMemory - baseline > memory { ce_evict_pool(ce_shared_pool()) }
    nextCheck = .now + .milliseconds(50)
  }
}
