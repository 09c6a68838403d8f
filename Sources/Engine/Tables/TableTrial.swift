import DistCheckKernel
import DistCheckSystem

/// Decides whether tables pay in a search. The trial compares processor times, because other processes may share the cores.
///
/// *Work* is the number of states that the search has explored or generated so far.
package final class TableTrial {
  package let thresholds: TableThresholds
  private var isBegun = false
  /// The time for a unit of work in each of the last levels without tables.
  private var plainTimes: [Duration] = []
  private var mark = (time: Duration.zero, work: 0)
  /// Time and work since the tables were begun: until now, and until the last review.
  private var spent = (time: Duration.zero, work: 0)
  private var reviewed = (time: Duration.zero, work: 0)
  private var levelSize = 1
  private var workBefore = 0

  /// The processor time that tables may lose in any case.
  private var grace: Duration

  /// - Parameter workers: The number of threads. The grace grows with it, because a waiting thread also uses processor time.
  package init(_ thresholds: TableThresholds, workers: Int) {
    (self.thresholds, grace) = (thresholds, thresholds.grace * workers)
  }

  /// Starts the clock for a level. Returns true once, when tables are to be tried.
  ///
  /// - Parameter isTypical: Whether the time of this level says anything about later ones.
  package func beginLevel(size: Int, storedStates: Int, work: Int, isTypical: Bool) -> Bool {
    (levelSize, mark) = (size, (Self.now, work))
    if !isTypical { mark.work = .max }
    let isLarge = storedStates >= thresholds.leastStates && size >= thresholds.leastLevel && !plainTimes.isEmpty
    guard !isBegun, thresholds.use == .always || isLarge else { return false }
    (isBegun, workBefore) = (true, work)
    // The costlier a step is, the longer the first rows take, and the more there is to gain.
    grace = max(grace, (plainTimes.min() ?? .zero) * work * 4)
    return true
  }

  /// Adds the time and work since the last mark. The search calls this after each level, so the time between levels does not count.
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
  package func isLost(work: Int) -> Bool {
    note(work: work)
    let recent = spent.time - reviewed.time
    guard thresholds.use == .auto, var plain = plainTimes.min(), recent > max(grace, spent.time) / 8
    else { return false }
    defer { reviewed = spent }
    // A long search without tables is faster than its first levels, and may get a sieve.
    if spent.time > grace * 16 { plain = plain * 4 / 5 }
    let (loss, allowed) = (spent.time - plain * spent.work, max(grace, plain * work * thresholds.mostLoss))
    let recentPlain = plain * (spent.work - reviewed.work)
    // Tables that are nearly as fast as the compiled code by now are about to overtake it. And the first few levels
    // show little but the cost of setting them up.
    let isPromising = recent <= recentPlain * 1.5 || spent.work < workBefore * 4
    return recent > recentPlain && loss > allowed * (isPromising ? 2 : 1)
  }

  private static var now: Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
