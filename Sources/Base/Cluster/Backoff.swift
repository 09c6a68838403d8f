import DistCheckSystem

/// Waits between polls: it only yields at first, and then sleeps for longer and longer.
package struct Backoff {
  private var pauses = 0

  package init() {}

  package mutating func pause() {
    pauses += 1
    if pauses < 200 { sched_yield() } else { usleep(pauses < 2_000 ? 50 : 1_000) }
  }
}
