internal import CDistCheckEngine

/// Frees the pooled values that a long run has left behind, so that it needs no more memory than a short one.
///
/// A value that is needed again gets the same number. The pool belongs to the whole process, so nothing else in the
/// process may be using it.
package struct PoolSweeper {
  private let sample: StepSample?
  package let usage: PoolUsage
  private let mark: ce_pool_mark = ce_mark_pool(ce_shared_pool())
  private let leastBytes: Int
  /// The value of `usage.byteCount` at which to sweep again.
  private var nextSweep: Int

  /// Returns nil if the system has no pooled values. The values that exist already are never freed.
  ///
  /// - Parameter maxBytes: How much the pool may grow between two sweeps, unless more than that is in use.
  package init?(_ system: TransitionSystem, maxBytes: Int) {
    guard let usage = system.poolUsage else { return nil }
    sample = system.sample
    self.usage = usage
    leastBytes = maxBytes
    nextSweep = usage.byteCount + maxBytes
  }

  package var isDue: Bool { usage.byteCount > nextSweep }

  /// Every other thread that has run the specification must have forgotten its decoded values, and must be idle.
  ///
  /// - Parameter roots: The words of all states and other images that are still needed.
  package mutating func sweep(keeping roots: consuming [UInt64] = []) {
    // The sampled states are tested for hidden inputs after the run.
    for firing in sample?.contents.all ?? [] { roots += firing.state }
    usage.forgetDecodedValues()
    usage.collect()

    let before = usage.byteCount
    guard ce_sweep_pool(ce_shared_pool(), mark, roots, roots.count) else { raiseSignal(.fullPool) }
    usage.collect()
    nextSweep = usage.byteCount + max(leastBytes, usage.byteCount - before)
  }
}
