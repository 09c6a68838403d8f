import DistCheckRuntime
import DistCheckSystem

/// Runs an action on its own thread unless it is cancelled in time. It guards MPI calls that cannot be interrupted.
final class Deadline {
  private let lock = ConditionVariable()
  private var isCancelled = false

  init(_ limit: Duration, or isDue: @escaping () -> Bool = { false }, _ expire: @escaping () -> Void) {
    let end = ContinuousClock.now + limit
    SystemThread { [self] in
      lock.lock()
      defer { lock.unlock() }
      while !isCancelled && ContinuousClock.now < end && !isDue() { _ = lock.wait(atMost: .milliseconds(100)) }
      if !isCancelled { expire() }
    }.detach()
  }

  func cancel() { lock.withLock { isCancelled = true } }
}
