import CDistCheckEngine
import DistCheckKernel
import Synchronization

/// Repeats a sample of the evaluations of one action or property, to test two facts on which the search relies:
///
/// 1. The result does not change from one evaluation to the next.
/// 2. A value with unchanged bytes has an unchanged content. The repetition encodes every value in full.
///
/// Positive outcomes, such as an enabled action, are sampled separately from negative ones, because either can be rare.
final class RepetitionTest: Sendable {
  /// The number of evaluations at the start that are tested without exception. After those, the interval between
  /// samples doubles with each stage.
  private static var denseSamples: Int { 2_048 }
  private static var samplesPerStage: Int { 32 }
  private static var lastStage: Int { 8 }
  /// The first few samples are repeated this often, because a random number can be the same twice.
  private static var thoroughRounds: Int { 32 }

  private static let failureMessage: String = """
    its result changed when it was evaluated again, so it depends on a random number, the clock, a variable outside \
    the state, or the iteration order of a Set or a Dictionary; move such a variable into the state, and make a \
    choice a parameter, such as `each: \\.set`
    """

  private let positiveSamples: Atomic<Int> = Atomic(0)
  private let negativeSamples: Atomic<Int> = Atomic(0)
  /// Whether a test has failed. From then on every evaluation is tested, so that replaying the error reproduces it.
  private let hasFailed: Atomic<Bool> = Atomic(false)

  @inline(__always)
  func isDue(after isPositive: Bool, _ cache: ValueCache) -> Bool {
    guard !cache.isComparingCopies else { return false }

    let samples = isPositive ? positiveSamples.load(ordering: .relaxed) : negativeSamples.load(ordering: .relaxed)
    let distance: UInt64 = 1 << UInt64(min(Self.lastStage, max(0, samples - Self.denseSamples) / Self.samplesPerStage))
    // The network sets repeat an evaluation themselves if it applies predicates, and expect the same calls each time.
    return (cache.randomWord() & (distance - 1) == 0 || hasFailed.load(ordering: .relaxed))
      && !ce_has_filtered_network()
  }

  /// - Parameter isSame: Repeats the evaluation, and compares the result with the first one.
  @inline(never)
  func run(after isPositive: Bool, _ cache: ValueCache, isSame: () -> Bool) {
    let counted = isPositive ? positiveSamples.add(1, ordering: .relaxed) : negativeSamples.add(1, ordering: .relaxed)
    let isThorough = counted.oldValue < 8 || hasFailed.load(ordering: .relaxed)

    cache.runningTest = .passRetained(self)
    var agrees = true
    for round in 0..<(isThorough ? Self.thoroughRounds : 1) where agrees {
      cache.isCareful = round == 0
      FixedRandomNumbers.restart()
      agrees = isSame()
    }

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
    cache.isCareful = false
  }
}
