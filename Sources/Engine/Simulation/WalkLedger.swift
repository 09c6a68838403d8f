import DistCheckKernel
import Synchronization

/// Hands out walks to threads, and adds up their results as if a single thread had made the walks in order.
///
/// Walks are handed out in batches. A batch is added only after all earlier batches, and nothing is added after the
/// first batch with a finding. So neither the finding nor the statistics depend on the number of threads or on their
/// scheduling, unless a timeout or a signal stops the walks.
final class WalkLedger: @unchecked Sendable {
  static let batchSize = 16

  struct Batch {
    var statistics: WalkStatistics
    var finding: WalkFinding?
    /// The first finding other than the one that the simulation is looking for.
    var aside: WalkFinding?
  }

  private struct Contents {
    var total: WalkStatistics
    var waiting: [Int: Batch] = [:]
    var next = 0
    var finding: WalkFinding?
    var aside: WalkFinding?

    mutating func add(_ batch: Batch) {
      total.add(batch.statistics)
      finding = batch.finding
      aside = aside ?? batch.aside
    }
  }

  private let contents: Mutex<Contents>
  private let claimed = Atomic(0)
  /// The lowest batch with a finding.
  private let firstFinding = Atomic(Int.max)
  private let limit: Int

  init(_ system: TransitionSystem, walks: Int?) {
    contents = Mutex(Contents(total: WalkStatistics(system)))
    limit = walks ?? Int.max
  }

  /// Returns the next batch of walks for a thread, or nil if no walks remain.
  func claim() -> (batch: Int, walks: Range<Int>)? {
    let batch = claimed.wrappingAdd(1, ordering: .relaxed).oldValue
    let first = batch * Self.batchSize
    guard first < limit, !isObsolete(batch) else { return nil }
    return (batch, first..<min(first + Self.batchSize, limit))
  }

  /// Whether an earlier batch has a finding already.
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

  /// The result of all walks. It is read after the threads have ended.
  var outcome: (statistics: WalkStatistics, finding: WalkFinding?) {
    contents.withLock { contents in
      // Batches are still waiting only if an earlier batch is missing because time ran out.
      for (_, batch) in contents.waiting.sorted(by: { $0.key < $1.key }) where contents.finding == nil {
        contents.add(batch)
      }
      return (contents.total, contents.finding ?? contents.aside)
    }
  }

  var progress: (walks: Int, steps: Int) { contents.withLock { ($0.total.walks, $0.total.steps) } }
}
