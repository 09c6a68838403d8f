import DistCheckSystem

/// Waits between polls. It yields at first, and then sleeps for increasingly long periods.
package struct Backoff {
  private var pauses = 0

  package init() {}

  package mutating func pause() {
    pauses += 1
    if pauses < 200 { sched_yield() } else { usleep(pauses < 2_000 ? 50 : 1_000) }
  }
}
