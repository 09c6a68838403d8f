import DistCheckKernel
import DistCheckSystem

/// Decides whether the transition cache pays off in a search. The trial compares processor times, because other
/// processes may share the cores.
///
/// *Work* is the number of states that the search has explored or generated so far.
package final class TableTrial {
  /// Totals since the cache was turned on.
  private struct Account {
    var time: Duration = .zero
    var work: Int = 0
    var lookups: Int = 0
    var rows: Int = 0
  }

  package let thresholds: TableThresholds
  private let clock: () -> Duration
  /// The extra processor time that the cache may always cost, compared with a search without it.
  private let grace: Duration
  private var isBegun = false
  /// The search time after which the cache is tried again. It is zero for the first attempt.
  private var nextAttempt: Duration = .zero
  /// The time per unit of work in each of the last few levels that ran without the cache.
  private var plainTimes: [Duration] = []
  private var mark = (time: Duration.zero, work: 0)
  private var spent: Account = Account()
  private var reviewed: Account = Account()
  private var levelSize = 0
  private var isTooCostly = false
  private var isWon: Bool = false

  private var lateAttempt: Duration { thresholds.grace * 500 }
  private var plain: Duration { plainTimes.min() ?? .zero }

  /// - Parameter workers: The number of threads. The grace period grows with it, because a waiting thread also uses
  ///   processor time.
  package init(_ thresholds: TableThresholds, workers: Int, clock: (() -> Duration)? = nil) {
    self.thresholds = thresholds
    self.clock = clock ?? { Self.processorTime(CLOCK_PROCESS_CPUTIME_ID) }
    grace = thresholds.grace * workers
  }

  /// Starts the clock for a level. Returns true if the search should now try the cache.
  ///
  /// - Parameter isTypical: Whether the time of this level says anything about later ones.
  package func beginLevel(size: Int, storedStates: Int, work: Int, isTypical: Bool) -> Bool {
    // If many states are already stored at the start, the search was resumed from a checkpoint.
    if levelSize == 0 && isLate(storedStates) { nextAttempt = lateAttempt }
    // Retry only while the levels are growing. Once they shrink, too little of the search is left to recoup the cost of
    // converting the stored states.
    let isDue = nextAttempt == .zero || plainTimes.count > 1 && plain * work >= nextAttempt && size > levelSize
    levelSize = size
    mark = (clock(), isTypical ? work : .max)
    let isLarge = storedStates >= thresholds.leastStates && size >= thresholds.leastLevel && !plainTimes.isEmpty
    guard !isBegun, thresholds.use == .always || isLarge && isDue && !isTooCostly else { return false }
    isBegun = true
    return true
  }

  private func isLate(_ storedStates: Int) -> Bool { storedStates > 32 * thresholds.leastStates }

  /// Takes over a cache from a checkpoint. Returns false if the search is still so small that it needs a new trial.
  package func resume(storedStates: Int) -> Bool {
    isBegun = thresholds.use == .always || isLate(storedStates)
    isWon = isBegun
    return isBegun
  }

  /// Adds the time and work since the last mark. The search calls this after each level, so the time between levels
  /// does not count.
  package func note(work: Int) {
    guard work >= mark.work else { return }
    let time = clock() - mark.time
    let done = work - mark.work
    mark = (mark.time + time, work)
    if isBegun {
      spent.time += time
      spent.work += done
    } else if 2 * levelSize >= thresholds.leastLevel && done > 0 {
      plainTimes = plainTimes.suffix(2) + [time / done]
    }
  }

  /// Leaves the time since the last measurement out of the trial. That time is a sunk cost, which turning the cache off
  /// would not recover.
  package func skipTime() { mark.time = clock() }

  /// Leaves out time that the workers have spent on testing the first firings. That cost does not recur.
  package func exclude(_ time: Duration) { mark.time += time }

  /// Turns the cache off permanently if converting the states takes more than half of the checkpoint interval. That
  /// cost grows with the number of states, and also delays the end of a stopped search.
  package func noteConversion(taking time: Duration, every interval: Duration) {
    if thresholds.use == .auto && time > min(interval, .seconds(300)) / 2 { isTooCostly = true }
  }

  /// Whether the parts of the state have so many distinct values that few cache entries would be reused.
  package func areTooMany(values: Int, states: Int) -> Bool {
    thresholds.use == .auto && values * values > 1000 * states
  }

  /// How soon `isLost` should be called again, or nil while the cache is saving time.
  package var reviewInterval: Duration? {
    thresholds.use == .auto && !isWon && spent.time >= plain * spent.work ? max(grace, spent.time) / 4 : nil
  }

  /// Whether the cache has slowed the search down too much. Some slowdown is tolerated, because an empty cache is slow
  /// at first. The lower the miss rate, the more is tolerated.
  package func isLost(work: Int, lookups: Int, rows: Int) -> Bool {
    note(work: work)
    spent.lookups = lookups
    spent.rows = rows
    if isTooCostly { return true }

    let recent = spent.time - reviewed.time
    guard thresholds.use == .auto, !isWon, recent > max(grace, spent.time) / 8 else { return false }
    defer { reviewed = spent }

    // In a long search, lower the estimate of the time needed without the cache. Such a search speeds up after its
    // first levels.
    let plain = spent.time > grace * 32 ? plain * 4 / 5 : plain
    let recentPlain = plain * (spent.work - reviewed.work)
    // The first lookups always miss, so ignore them.
    let misses = lookups < 8000 ? 0 : Double(rows - reviewed.rows) / Double(max(1, lookups - reviewed.lookups))

    // Be more patient if steps are expensive: the first rows take longer to fill, but the cache can also save more.
    let patience = max(grace, min(plain * (work - spent.work), thresholds.grace * 3))
    let isPromising = misses < 0.1 || recent <= recentPlain * 1.5
    let allowed = (misses > 0.4 ? grace : patience * (isPromising ? 3 : 2)) + plain * work * thresholds.maxLoss
    return recent > recentPlain && spent.time - plain * spent.work > allowed
  }

  /// Restarts the trial if `change` has removed the cause of the slowdown. The first attempt is never restarted,
  /// because a short search cannot afford to be slowed down twice.
  package func restart(after change: () -> Bool) -> Bool {
    guard !isTooCostly, nextAttempt != .zero, change() else { return false }
    spent = Account(lookups: spent.lookups, rows: spent.rows)
    reviewed = spent
    return true
  }

  /// Ends an attempt to use the cache. If the search runs much longer, it tries again and tolerates a longer slowdown.
  package func end(work: Int, lookups: Int, rows: Int) {
    isBegun = false
    nextAttempt = max(lateAttempt, plain * work * 16)
    spent = Account(lookups: lookups, rows: rows)
    reviewed = spent
    mark.work = .max
  }

  /// The processor time that the calling thread spends in the body.
  package static func measure(_ body: () -> Void) -> Duration {
    let start = processorTime(CLOCK_THREAD_CPUTIME_ID)
    body()
    return processorTime(CLOCK_THREAD_CPUTIME_ID) - start
  }

  private static func processorTime(_ clock: clockid_t) -> Duration {
    var time = timespec()
    clock_gettime(clock, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
