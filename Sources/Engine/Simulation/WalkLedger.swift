import DistCheckKernel
import Synchronization

/// Hands out walks to threads, and adds up their results as if a single thread had made the walks in order.
///
/// Walks are handed out in batches. A batch is added only after all earlier batches, and nothing is added after the
/// first batch with a finding. So neither the finding nor the statistics depend on the number of threads or on their
/// scheduling, unless a timeout or a signal stops the walks.
///
/// Walks that restart depend on earlier walks. They run in rounds, whose sizes do not depend on the threads either.
final class WalkLedger: @unchecked Sendable {
  static let batchSize = 16
  /// The number of batches in a round. Small rounds pass discoveries on quickly, and large ones keep many threads busy.
  private static let roundSizes: ClosedRange<Int> = 8...512

  struct Batch {
    var statistics: WalkStatistics
    var finding: WalkFinding?
    /// The first finding other than the one that the simulation is looking for.
    var aside: WalkFinding?
    var sightings: RareStates.Sightings?
  }

  private struct Contents {
    var total: WalkStatistics
    var waiting: [Int: Batch] = [:]
    var next = 0
    var finding: WalkFinding?
    var aside: WalkFinding?
    var sightings: [RareStates.Sightings] = []

    mutating func add(_ batch: Batch) {
      total.add(batch.statistics)
      finding = batch.finding
      aside = aside ?? batch.aside
      if let seen = batch.sightings { sightings.append(seen) }
    }
  }

  private let contents: Mutex<Contents>
  private let claimed = Atomic(0)
  private let firstFinding = Atomic(Int.max)
  private let limit: Int
  /// The first batch after the current round. It changes only while no thread is walking.
  private var roundEnd: Int

  init(_ system: TransitionSystem, walks: Int?, hasRounds: Bool) {
    contents = Mutex(Contents(total: WalkStatistics(system)))
    limit = walks ?? Int.max
    roundEnd = hasRounds ? Self.roundSizes.lowerBound : .max
  }

  /// Begins the next round, after all threads have finished the current one.
  ///
  /// - Returns: The sightings of the finished round, or nil if there is a finding or no walks remain.
  func beginRound() -> [RareStates.Sightings]? {
    guard roundEnd <= (limit - 1) / Self.batchSize, !isObsolete(roundEnd) else { return nil }
    claimed.store(roundEnd, ordering: .relaxed)
    roundEnd += min(Self.roundSizes.lowerBound + roundEnd / 32, Self.roundSizes.upperBound)
    return contents.withLock { contents in
      defer { contents.sightings = [] }
      return contents.sightings
    }
  }

  /// Returns nil if no walks remain in this round.
  func claim() -> (batch: Int, walks: Range<Int>)? {
    let batch = claimed.wrappingAdd(1, ordering: .relaxed).oldValue
    let first = batch * Self.batchSize
    guard batch < roundEnd, first < limit, !isObsolete(batch) else { return nil }
    return (batch, first..<min(first + Self.batchSize, limit))
  }

  func isObsolete(_ batch: Int) -> Bool { firstFinding.load(ordering: .relaxed) < batch }

  func add(_ result: Batch, as batch: Int) {
    if result.finding != nil { _ = firstFinding.min(batch, ordering: .relaxed) }
    contents.withLock { contents in
      contents.waiting[batch] = result
      while contents.finding == nil, let batch = contents.waiting.removeValue(forKey: contents.next) {
        contents.next += 1
        contents.add(batch)
      }
    }
  }

  /// Read this after the threads have ended.
  var outcome: (statistics: WalkStatistics, finding: WalkFinding?) {
    contents.withLock { contents in
      // If time ran out, a batch may be missing, and later batches may still be waiting for it. Add those now.
      for (_, batch) in contents.waiting.sorted(by: { $0.key < $1.key }) where contents.finding == nil {
        contents.add(batch)
      }
      return (contents.total, contents.finding ?? contents.aside)
    }
  }

  var progress: (walks: Int, steps: Int) { contents.withLock { ($0.total.walks, $0.total.steps) } }
}
