internal import CDistCheckEngine
import Synchronization

/// The time and the memory for the `SideWork` of one run.
///
/// All work obeys `--timeout`, `--memory` and Ctrl-C. It also gets only a share: a run that lasts more than ten seconds
/// spends at most a tenth of its time on side work. The budget remembers the work that it has stopped.
package final class SideBudget: Sendable {
  /// Until a run has lasted this long, side work may take all of its time.
  private static var shortRun: Duration { .milliseconds(9_500) }
  private static var memoryShare: Int { 1 << 30 }
  /// The memory that work gets even if the search has used all of `--memory`.
  private static var leastMemory: Int { 32 << 20 }

  private struct Account {
    var deadline: Duration?
    /// Whether the deadline and an interrupt are the user's limits, rather than the end of a time that `allow` gave.
    var isLimitedByUser: Bool = true
    var obeysInterrupts: Bool = true
    var spentOnGuards: Duration = .zero
    var spentOnOthers: Duration = .zero
    var unfinished: [SideWork.Unfinished] = []
  }

  private static let ofProcess: Mutex<SideBudget?> = Mutex(nil)

  /// The budget of the process's run. In somebody else's process, each piece of work gets a budget of its own.
  package static var current: SideBudget { ofProcess.withLock { $0 } ?? SideBudget() }

  private let start: Int64 = ce_real_time()
  private let maxResidentBytes: Int?
  private let account: Mutex<Account>

  /// - Parameter memory: The growth of the process that `--memory` allows. Pass it only if the run owns the process.
  package init(timeout: Duration? = nil, memory: Int? = nil) {
    maxResidentBytes = memory.map { Int(ce_memory_footprint()) + min($0, .max / 2) }
    account = Mutex(Account(deadline: timeout))
  }

  package func makeCurrent() { Self.ofProcess.withLock { $0 = self } }

  private var elapsed: Duration { .nanoseconds(ce_real_time() - start) }

  /// Whether the user's limits leave no time for more work.
  package var isExhausted: Bool { ce_interrupted() || account.withLock(\.deadline).map { $0 <= elapsed } ?? false }

  /// Gives the remaining work a short time after a run that was stopped, or that has used its time limit as planned.
  package func allow(_ time: Duration) {
    account.withLock {
      $0.deadline = elapsed + time
      $0.isLimitedByUser = false
      $0.obeysInterrupts = !ce_interrupted()
    }
  }

  // MARK: Running work

  /// Runs work on this thread. The body has to return soon after its limit is reached.
  ///
  /// - Parameter fraction: The part of the remaining time that the work may use, if other work follows it.
  package func run<Result, Failure>(
    _ work: SideWork, atMost time: Duration? = nil, fraction: Double = 1,
    _ body: (EvaluationLimit) throws(Failure) -> Result
  ) throws(Failure) -> Result {
    let before = elapsed
    let terms = account.withLock { $0 }
    var own = work.takesShare ? share(of: terms, for: work, at: before) : .seconds(work.isUnlimited ? 1 << 30 : 3_600)
    let untilDeadline = terms.deadline.map { $0 - before }
    if let untilDeadline, !terms.isLimitedByUser, work != .requestedSize { own = min(own, untilDeadline) }
    own = min(own * fraction, time ?? own)

    let resident = Int(ce_memory_footprint())
    let userMemory = maxResidentBytes.map { max($0, resident + Self.leastMemory) } ?? .max
    let ownMemory = work.isUnlimited ? .max : resident + Self.memoryShare
    let userTime = terms.isLimitedByUser ? untilDeadline ?? own : own
    let limit = EvaluationLimit(
      min(own, userTime), maxResidentBytes: min(userMemory, ownMemory), obeysInterrupts: terms.obeysInterrupts)

    defer {
      let reason: SideWork.Reason? =
        switch limit.stopReason {
        case nil: nil
        case .interrupt: .interrupt
        case .memory: userMemory < ownMemory ? .memory : .share
        default: userTime < own ? .timeout : .share
        }
      limit.end()
      let spent = elapsed - before
      account.withLock { if work.guardsVerdict { $0.spentOnGuards += spent } else { $0.spentOnOthers += spent } }
      if let reason { note(SideWork.Unfinished(work, reason)) }
    }
    return try body(limit)
  }

  /// The tests that guard a verdict keep a quarter of the share, whatever other work has taken.
  private func share(of account: Account, for work: SideWork, at now: Duration) -> Duration {
    let tenth = (now - account.spentOnGuards - account.spentOnOthers) / 10
    let others = work.guardsVerdict ? min(account.spentOnOthers, tenth * 0.75) : account.spentOnOthers
    return max(Self.shortRun - now, tenth - account.spentOnGuards - others)
  }

  // MARK: The record

  package func note(_ unfinished: SideWork.Unfinished) {
    account.withLock { account in
      // A limit of the user outranks any other reason.
      if unfinished.reason.stopReason != nil { account.unfinished.removeAll { $0.work == unfinished.work } }
      if !account.unfinished.contains(where: { $0.work == unfinished.work }) { account.unfinished.append(unfinished) }
    }
  }

  package var unfinished: [SideWork.Unfinished] { account.withLock(\.unfinished) }

  /// The limit of the user that has stopped work on which the verdict relies.
  package var stopReason: StopReason? {
    unfinished.lazy.filter(\.work.guardsVerdict).compactMap(\.reason.stopReason).first
  }

  /// The time of all work so far, or nil if the run is still short.
  package var secondsIfLong: Double? {
    elapsed < .seconds(10) ? nil : account.withLock { ($0.spentOnGuards + $0.spentOnOthers) / .seconds(1) }
  }
}
