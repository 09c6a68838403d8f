import DistCheckKernel
import DistCheckSystem

/// Decides whether tables pay in a search. The trial compares processor times, because other processes may share the cores.
///
/// *Work* is the number of states that the search has explored or generated so far.
package final class TableTrial {
  /// Totals since the tables were begun.
  private struct Account {
    var time: Duration = .zero
    var work: Int = 0
    var lookups: Int = 0
    var rows: Int = 0
  }

  package let thresholds: TableThresholds
  private let clock: () -> Duration
  /// The processor time that tables may lose in any case.
  private let grace: Duration
  private var isBegun = false
  /// The time of the search from which on tables are tried; zero for the first attempt.
  private var nextAttempt: Duration = .zero
  /// The time for a unit of work in each of the last levels without tables.
  private var plainTimes: [Duration] = []
  private var mark = (time: Duration.zero, work: 0)
  private var spent: Account = Account()
  private var reviewed: Account = Account()
  private var levelSize = 0
  private var isTooCostly = false

  private var lateAttempt: Duration { thresholds.grace * 500 }
  private var plain: Duration { plainTimes.min() ?? .zero }

  /// - Parameter workers: The number of threads. The grace grows with it, because a waiting thread also uses processor time.
  package init(_ thresholds: TableThresholds, workers: Int, clock: (() -> Duration)? = nil) {
    self.thresholds = thresholds
    self.clock = clock ?? Self.processorTime
    grace = thresholds.grace * workers
  }

  /// Starts the clock for a level. Returns true when tables are to be tried.
  ///
  /// - Parameter isTypical: Whether the time of this level says anything about later ones.
  package func beginLevel(size: Int, storedStates: Int, work: Int, isTypical: Bool) -> Bool {
    // A search that begins with many states was resumed.
    if levelSize == 0 && storedStates > 32 * thresholds.leastStates { nextAttempt = lateAttempt }
    // Once the levels shrink, too little of the search is left to pay for converting its states.
    let isDue = nextAttempt == .zero || plainTimes.count > 1 && plain * work >= nextAttempt && size > levelSize
    levelSize = size
    mark = (clock(), isTypical ? work : .max)
    let isLarge = storedStates >= thresholds.leastStates && size >= thresholds.leastLevel && !plainTimes.isEmpty
    guard !isBegun, thresholds.use == .always || isLarge && isDue && !isTooCostly else { return false }
    isBegun = true
    return true
  }

  /// Adds the time and work since the last mark. The search calls this after each level, so the time between levels does not count.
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

  /// Leaves out the time since the last mark, because giving the tables up would not bring it back.
  package func skipTime() { mark.time = clock() }

  /// Ends the tables for good if converting the states takes over half of the interval between checkpoints. The cost grows
  /// with the states, and delays the end of a stopped search too.
  package func noteConversion(taking time: Duration, every interval: Duration) {
    if thresholds.use == .auto && time > min(interval, .seconds(300)) / 2 { isTooCostly = true }
  }

  /// Whether the parts have so many values that few rows would be used twice.
  package func areTooMany(values: Int, states: Int) -> Bool {
    thresholds.use == .auto && values * values > 1000 * states
  }

  /// How soon `isLost` should be asked again; nil while the tables are ahead.
  package var reviewInterval: Duration? {
    thresholds.use == .auto && spent.time >= plain * spent.work ? max(grace, spent.time) / 4 : nil
  }

  /// Tables are slowest at first, when every row is new. So they may lose some time: the more, the fewer lookups miss.
  package func isLost(work: Int, lookups: Int, rows: Int) -> Bool {
    note(work: work)
    spent.lookups = lookups
    spent.rows = rows
    if isTooCostly { return true }
    let recent = spent.time - reviewed.time
    guard thresholds.use == .auto, recent > max(grace, spent.time) / 8 else { return false }
    defer { reviewed = spent }
    // A long search without tables is faster than its first levels, and may get a sieve.
    let plain = spent.time > grace * 32 ? plain * 4 / 5 : plain
    let recentPlain = plain * (spent.work - reviewed.work)
    // The first lookups miss in any tables.
    let misses = lookups < 8000 ? 0 : Double(rows - reviewed.rows) / Double(max(1, lookups - reviewed.lookups))
    // The costlier a step is, the longer the first rows take, and the more there is to gain.
    let patience = max(grace, min(plain * (work - spent.work), thresholds.grace * 3))
    let isPromising = misses < 0.1 || recent <= recentPlain * 1.5
    let allowed = (misses > 0.4 ? grace : patience * (isPromising ? 3 : 2)) + plain * work * thresholds.mostLoss
    return recent > recentPlain && spent.time - plain * spent.work > allowed
  }

  /// Judges the tables afresh, if `change` has removed the cause of their loss. A short search cannot afford to lose twice.
  package func restart(after change: () -> Bool) -> Bool {
    guard !isTooCostly, nextAttempt != .zero, change() else { return false }
    spent = Account(lookups: spent.lookups, rows: spent.rows)
    reviewed = spent
    return true
  }

  /// Ends an attempt. A search that goes on much longer can afford a more patient one.
  package func end(work: Int, lookups: Int, rows: Int) {
    isBegun = false
    nextAttempt = max(lateAttempt, plain * work * 16)
    spent = Account(lookups: lookups, rows: rows)
    reviewed = spent
    mark.work = .max
  }

  private static func processorTime() -> Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
