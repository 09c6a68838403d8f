import DistCheckCore
import DistCheckSystem

/// Whether tables pay in a search. It compares processor times, because other processes may share the cores.
///
/// *Work* is the number of states that the search has explored or generated so far.
package final class TableTrial {
  package let thresholds: TableThresholds
  /// Of tables that the search has given up or replaced.
  package var statistics: TableStatistics?
  private var isBegun = false
  /// What a unit of work took in the last levels without tables.
  private var plainTimes: [Duration] = []
  private var mark = (time: Duration.zero, work: 0)
  /// With tables, since they were begun and at the last review.
  private var spent = (time: Duration.zero, work: 0)
  private var reviewed = (time: Duration.zero, work: 0)
  private var levelSize = 1
  /// About how many times as much work as so far the whole search will be.
  private var outlook = 1.0

  package init(_ thresholds: TableThresholds) { self.thresholds = thresholds }

  /// Before a level. Returns true once, when tables are to be tried.
  ///
  /// - Parameter isTypical: Whether the time of this level says anything about later ones.
  package func beginLevel(size: Int, storedStates: Int, work: Int, isTypical: Bool) -> Bool {
    let growth = min(3, max(1, Double(size) / Double(levelSize)))
    (outlook, levelSize, mark) = (4 * growth * growth * growth * growth, max(1, size), (Self.now, work))
    if !isTypical { mark.work = .max }
    let isLarge = storedStates >= thresholds.leastStates && size >= thresholds.leastLevel && !plainTimes.isEmpty
    guard !isBegun, thresholds.use == .always || isLarge else { return false }
    isBegun = true
    return true
  }

  /// At the end of a level, so that the time between levels does not count.
  package func note(work: Int) {
    guard work >= mark.work else { return }
    let (time, done) = (Self.now - mark.time, work - mark.work)
    mark = (mark.time + time, work)
    if isBegun {
      spent = (spent.time + time, spent.work + done)
    } else if 2 * levelSize >= thresholds.leastLevel && done > 0 {
      plainTimes = plainTimes.suffix(2) + [time / done]
    }
  }

  /// Tables are slowest at first, when every row is new. So they may lose some time, and are given up if they go on losing.
  ///
  /// - Parameter awaitsSieve: Whether the compiled code would get a sieve, which can halve its time in a long search.
  package func isLost(_ tables: TransitionTables, work: Int, states: Int, awaitsSieve: Bool) -> Bool {
    note(work: work)
    let recent = spent.time - reviewed.time
    guard thresholds.use == .auto, let plain = plainTimes.min(), recent > max(thresholds.grace, spent.time / 4)
    else { return false }
    defer { reviewed = spent }
    let (recentPlain, wholePlain) = (plain * (spent.work - reviewed.work), plain * spent.work)
    if awaitsSieve && spent.time > .seconds(4) && recent > recentPlain * 0.8 && spent.time > wholePlain * 0.8 {
      return true
    }
    let allowed = max(thresholds.grace * 16, plain * work * (outlook * thresholds.mostLoss))
    return recent > recentPlain && spent.time - wholePlain > allowed
  }

  private static var now: Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
