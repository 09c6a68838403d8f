import DistCheckDriver
import DistCheckReporting
import DistCheckSystem
import Foundation
import Synchronization

/// Watches over the user's code that `distcheck history` has loaded. If the code traps or never returns, the command
/// says where, and exits.
final class UserCodeGuard: Sendable {
  /// The file and the name of the user's type, with which a message begins.
  private let subject: String
  /// Only one thread checks histories. The watchdog and the signal handler read this only while the user's code runs.
  nonisolated(unsafe) var place: (Int) -> String = { _ in "" }
  nonisolated(unsafe) private static var current: UserCodeGuard?
  /// The number of the work that the user's code is doing, or -1 if there is none. `calls` counts the calls so far.
  private let running = Atomic(-1)
  private let calls = Atomic(0)
  private let deadline = Mutex<ContinuousClock.Instant?>(nil)

  init(subject: String) {
    self.subject = subject
    Thread.detachNewThread { self.watch() }
  }

  /// This must be called on the thread that runs the user's code.
  func begin(until end: ContinuousClock.Instant?) {
    Self.current = self
    deadline.withLock { $0 = end }
    catchTraps()
  }

  func finish() { deadline.withLock { $0 = nil } }

  @inline(__always) func enter(_ work: Int) {
    calls.store(calls.load(ordering: .relaxed) &+ 1, ordering: .relaxed)
    running.store(work, ordering: .releasing)
  }

  @inline(__always) func leave() { running.store(-1, ordering: .relaxed) }

  func end(_ status: Status, _ what: String, _ work: Int) -> Never {
    Terminal.complain("\(subject) \(what)\(place(work))")
    _exit(Int32(status.rawValue))
  }

  /// Watches for infinite loops in the user's code. Once the time limit has passed or a signal has arrived, a call that
  /// has been running for a second is assumed never to return.
  private func watch() {
    var last = -1
    while true {
      Thread.sleep(forTimeInterval: 1)
      let isOver = Interrupts.count > 0 || deadline.withLock { $0.map { .now >= $0 } ?? false }
      let work = running.load(ordering: .acquiring)
      let count = calls.load(ordering: .relaxed)
      if isOver, work >= 0, count == last { end(.inconclusive, "does not return", work) }
      last = count
    }
  }

  private func catchTraps() {
    // An alternate stack lets the handler run after a stack overflow.
    let size = 1 << 18
    var stack = stack_t()
    stack.ss_sp = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 16)
    stack.ss_size = size
    sigaltstack(&stack, nil)
    for number in [SIGILL, SIGTRAP, SIGSEGV, SIGBUS, SIGFPE, SIGABRT] {
      signal(number) { number in
        guard let current = UserCodeGuard.current, case let work = current.running.load(ordering: .acquiring),
          work >= 0
        else { return _ = signal(number, SIG_DFL) }
        current.end(
          .evaluationError,
          "crashed (for example with an overflow, an index out of range or a failed precondition)", work)
      }
      var action = sigaction()
      sigaction(number, nil, &action)
      action.sa_flags |= SA_ONSTACK
      sigaction(number, &action, nil)
    }
  }
}
