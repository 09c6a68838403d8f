internal import CDistCheckEngine
import DistCheckRuntime
import DistCheckSystem

/// Limits the time that a search spends on probes, which run a handler to see whether a dropped request changes
/// anything.
///
/// Probes run in every state, including states in which the request would never really arrive. Even a correct handler
/// may loop forever there, or be very slow. The search must then keep the late requests instead of waiting for the
/// handler.
///
/// All workers share one limit. Its memory is never released.
package struct RequestProbeLimit {
  /// A function that runs the probes of one state. An endless probe is aborted without unwinding the stack, so it must
  /// not own memory or hold a lock.
  package typealias Probes = @convention(c) (_ context: UnsafeMutableRawPointer?) -> Void

  /// The processor time above which a single probe counts as slow.
  private static let slowProbe: Duration = .milliseconds(1)
  /// The processor time that slow probes may take in total.
  private static let allowedNanoseconds: UInt64 = 1_000_000_000

  /// This watchdog's deadline has already passed, so it interrupts any probe that runs for about 0.4 seconds.
  nonisolated(unsafe) private static let watchdog: Watchdog = Watchdog(.copying([SearchControl()]), deadline: .now)

  private let watchdogIdentity: UInt64 = Self.watchdog.identity
  private let threshold: Duration
  private let spentNanoseconds: UnsafeMutablePointer<UInt64> = .copying([0])

  package init(probesPerState: Int) { threshold = Self.slowProbe * max(1, probesPerState) }

  /// Runs the probes of a state, as part of the evaluation of a property. Their evaluation errors reach the caller.
  ///
  /// - Returns: Whether the probes finished in time. After the first `false`, no probe runs again.
  package func run(_ probes: Probes, _ context: UnsafeMutableRawPointer) -> Bool {
    guard ce_load(spentNanoseconds) < Self.allowedNanoseconds else { return false }

    let start = ce_real_time()
    var outcome = attempt(probes, context)
    if outcome != CE_OK || .nanoseconds(ce_real_time() - start) > threshold {
      // The delay may only mean that the thread was waiting for a processor. So run the probes again, and measure the
      // processor time that they use.
      let before = processorTimeAfterSignals()
      outcome = attempt(probes, context)
      let used = processorTimeAfterSignals() - before
      if outcome == CE_ENDLESS { _ = ce_add(spentNanoseconds, Self.allowedNanoseconds) }
      if .nanoseconds(used) > threshold { _ = ce_add(spentNanoseconds, 2 * used) }
    }

    // Resume the caller's evaluation. If a probe failed, run it again so that the search sees the error and learns from
    // it.
    ce_enter()
    if outcome != CE_OK && outcome != CE_ENDLESS { probes(context) }
    return outcome != CE_ENDLESS
  }

  /// Runs the probes under the watchdog. Afterwards the thread is no longer marked as evaluating, so a late signal has
  /// no effect.
  private func attempt(_ probes: Probes, _ context: UnsafeMutableRawPointer) -> ce_fault_kind {
    struct Call {
      let probes: Probes
      let context: UnsafeMutableRawPointer
    }

    var call = Call(probes: probes, context: context)
    var fault = ce_fault()
    ce_leave()
    let search = ce_work_for(watchdogIdentity)
    defer { _ = ce_work_for(search) }

    return ce_guard(
      { address in
        let call = address!.load(as: Call.self)
        evaluating { call.probes(call.context) }
      }, &call, &fault, false)
  }

  /// The processor time of this thread in nanoseconds, once any signal from the watchdog has arrived.
  private func processorTimeAfterSignals() -> UInt64 {
    // This identity matches no thread, so nothing is interrupted. The call only waits for the lock that the watchdog
    // holds while it sends signals.
    ce_free_endless(.max, .max)

    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
  }
}
