internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Frees the pooled values that finished walks have left behind, so that a long simulation needs no more memory than a
/// short one.
///
/// Walks pass only paths and hashes on to each other, and a value that is needed again gets the same number. The pool
/// belongs to the whole process, so nothing else in the process may be using it.
struct PoolSweeper {
  private let system: TransitionSystem
  private let usage: PoolUsage
  private let mark: ce_pool_mark = ce_mark_pool(ce_shared_pool())
  /// The system's share of the pool after the last sweep.
  private var keptBytes: Int
  private let maxBytes: Int

  /// Returns nil if the system has no pooled values.
  init?(_ system: TransitionSystem, maxBytes: Int) {
    guard let usage = system.poolUsage else { return nil }
    self.system = system
    self.usage = usage
    self.maxBytes = maxBytes
    keptBytes = system.poolBytes
  }

  var isDue: Bool { system.poolBytes - keptBytes > maxBytes }

  /// No thread may be walking.
  mutating func sweep(_ pool: WorkerPool) {
    // The sampled states are tested for hidden inputs after the simulation.
    var sampled: [UInt64] = []
    let parcels = ValueParcels(system)
    for firing in system.sample?.contents.all ?? [] { parcels?.add(valuesOf: firing.state, to: &sampled) }

    pool.run { [usage] _ in
      usage.forgetDecodedValues()
      usage.collect()
    }
    ce_release_pool(ce_shared_pool(), mark)
    ValueParcels.open(sampled)
    usage.collect()
    keptBytes = system.poolBytes
  }
}
