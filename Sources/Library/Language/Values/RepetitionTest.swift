import CDistCheckEngine
import DistCheckKernel
import Synchronization

/// Repeats a sample of the evaluations of one action or property, to test two facts on which the search relies:
///
/// 1. The result does not depend on the iteration order of a set or a dictionary. The search tries only one order, so
///    the repetitions get copies that iterate differently, and each set that they create gets a different seed.
/// 2. A value with unchanged bytes has an unchanged content. One repetition encodes every value in full.
///
/// Positive outcomes, such as an enabled action, are sampled separately from negative ones, because either can be rare.
final class RepetitionTest: Sendable {
  /// The number of evaluations at the start that are tested without exception. After those, the interval between
  /// samples doubles with each stage.
  private static var denseSamples: Int { 2_048 }
  private static var samplesPerStage: Int { 32 }
  private static var lastStage: Int { 8 }
  /// The number of iteration orders that most samples choose from. The first few samples try `allOrders`.
  static var usualOrders: Int { 8 }
  private static var allOrders: Int { 32 }

  static let failureMessage: String = """
    its result depends on the iteration order of a Set or a Dictionary, or on a random number or the clock; \
    iterate over `set.sorted()` or `dictionary.keys.sorted()`, or pick an element with a parameter like `each: \\.set`
    """

  private let positiveSamples: Atomic<Int> = Atomic(0)
  private let negativeSamples: Atomic<Int> = Atomic(0)
  /// Whether a test has failed. From then on every evaluation is tested, so that replaying the error reproduces it.
  private let hasFailed: Atomic<Bool> = Atomic(false)

  /// Whether to test an evaluation that has just had this outcome.
  @inline(__always)
  func isDue(after isPositive: Bool, _ cache: ValueCache) -> Bool {
    // Do not interfere while an `OrderCheck` is controlling the iteration order.
    guard cache.order == 0 else { return false }

    let samples = isPositive ? positiveSamples.load(ordering: .relaxed) : negativeSamples.load(ordering: .relaxed)
    let distance: UInt64 = 1 << UInt64(min(Self.lastStage, max(0, samples - Self.denseSamples) / Self.samplesPerStage))
    return cache.randomWord() & (distance - 1) == 0 || hasFailed.load(ordering: .relaxed)
  }

  /// - Parameter isSame: Repeats the evaluation, and compares the result with the first one.
  @inline(never)
  func run(after isPositive: Bool, _ cache: ValueCache, isSame: () -> Bool) {
    let counted = isPositive ? positiveSamples.add(1, ordering: .relaxed) : negativeSamples.add(1, ordering: .relaxed)
    let sample = counted.oldValue
    let isThorough = sample < 8 || hasFailed.load(ordering: .relaxed)
    let orders = isThorough ? Self.allOrders : Self.usualOrders
    let rounds = isThorough || sample < 128 ? orders : 2

    cache.runningTest = .passRetained(self)
    var agrees = true
    var blocks: [UnsafeMutableRawPointer] = []
    blocks.reserveCapacity(8 * rounds)
    for round in 0..<rounds where agrees {
      // A new set's hash seed is its address. Occupy the addresses that the last iteration freed, so that the seeds
      // change.
      for step in 0..<8 { blocks.append(.allocate(byteCount: 88 + 16 * step, alignment: 8)) }
      ce_vary_hash_seeds(true)
      cache.order = 1 + (2 * sample + round) % orders
      cache.isCareful = round == 0
      agrees = isSame()
    }
    for block in blocks { block.deallocate() }

    Self.end(in: cache, hasPassed: agrees)
    if !agrees { evaluationFailure(Self.failureMessage) }
  }

  /// Restores the thread's settings after a test. If an evaluation error has cut a test short, the next evaluation
  /// calls this.
  @inline(__always)
  static func end(in cache: ValueCache, hasPassed: Bool = false) {
    guard let test = cache.runningTest?.takeRetainedValue() else { return }
    if !hasPassed { test.hasFailed.store(true, ordering: .relaxed) }

    cache.runningTest = nil
    cache.order = 0
    cache.isCareful = false
    ce_vary_hash_seeds(false)
  }
}
