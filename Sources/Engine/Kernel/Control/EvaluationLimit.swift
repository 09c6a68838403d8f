internal import CDistCheckEngine
import DistCheckRuntime

/// A limit on time and memory for evaluating a specification on this thread, outside a search. After the limit, an evaluation that
/// does not terminate is abandoned as if it had failed, and the caller continues.
package final class EvaluationLimit {
  package let control: UnsafeMutablePointer<SearchControl> = .copying([SearchControl()])
  package let time: Duration
  private let watchdog: Watchdog
  private let previousWatchdog: UInt64

  /// `SideBudget` creates the limits of side work. Other callers do short work that even a stopped search has to finish.
  package init(_ limit: Duration, maxResidentBytes: Int = .max, obeysInterrupts: Bool = true) {
    time = limit
    if ce_interrupted() && obeysInterrupts { control.pointee.request(.interrupt) }
    if limit <= .zero { control.pointee.request(.timeout) }
    watchdog = Watchdog(
      control, deadline: .now + limit, maxResidentBytes: maxResidentBytes, obeysInterrupts: obeysInterrupts)
    previousWatchdog = ce_work_for(watchdog.identity)
  }

  package var isReached: Bool { control.pointee.isStopped }
  var stopReason: StopReason? { control.pointee.stopReason }

  /// Ends the limit. Call this once, on the thread that created it.
  package func end() {
    _ = ce_work_for(previousWatchdog)
    watchdog.end()
    control.deallocate()
  }
}

/// Runs a body that evaluates a specification. Once the time limit has passed, evaluations that fail to terminate are
/// abandoned.
package func leavingEndlessEvaluations<Value, Failure>(
  after limit: Duration, _ body: () throws(Failure) -> Value
) throws(Failure) -> Value {
  let limit = EvaluationLimit(limit)
  defer { limit.end() }
  return try body()
}
