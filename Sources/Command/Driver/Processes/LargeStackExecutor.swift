import DistCheckRuntime
import DistCheckSystem

/// Runs the command's tasks on `SystemThread`s.
///
/// The threads of Swift concurrency have only 512 kB of stack on macOS. That is too little for the recursive parts of
/// the command, such as the translation for all sizes and the readers of nested values.
///
/// A child task inherits its executor. An unstructured task does not, so it has to name this one.
package final class LargeStackExecutor: TaskExecutor, @unchecked Sendable {
  /// Protects the variables below.
  private let condition: ConditionVariable = ConditionVariable()
  private var jobs: [UnownedJob] = []
  private var idleThreads: Int = 0

  fileprivate static let shared: LargeStackExecutor = LargeStackExecutor()

  /// A job never waits for a busy thread, so a long computation does not hold up a timeout or the progress line.
  package func enqueue(_ job: UnownedJob) {
    condition.withLock {
      jobs.append(job)
      if jobs.count > idleThreads {
        idleThreads += 1
        SystemThread(running: serve).detach()
      }
      condition.broadcast()
    }
  }

  private func serve() {
    while true {
      let job = condition.withLock {
        while jobs.isEmpty { condition.wait() }
        idleThreads -= 1
        return jobs.removeFirst()
      }
      job.runSynchronously(on: asUnownedTaskExecutor())
      condition.withLock { idleThreads += 1 }
    }
  }
}

extension TaskExecutor where Self == LargeStackExecutor {
  package static var largeStacks: LargeStackExecutor { .shared }
}
