import Foundation
import Synchronization

/// The time that the user spends waiting for the compiler. It counts towards `--timeout`.
package enum CompilerWait {
  /// When a compilation is cancelled.
  package enum Cancellation: Sendable {
    case atLimit
    /// At the limit, unless that is too short for any compilation.
    case afterLeastTime
    case never
  }

  private struct State {
    var limit: Duration?
    var cancellation: Cancellation = .afterLeastTime
    var earlier: Duration = .zero
    /// Waits can overlap. This is when the first of the current ones began.
    var start: ContinuousClock.Instant?
    var waiters: Int = 0

    var time: Duration { earlier + (start.map { .now - $0 } ?? .zero) }
  }

  private static let state: Mutex<State> = Mutex(State())

  /// The time after which the command says what it is waiting for.
  private static let patience: Duration = .seconds(
    ProcessInfo.processInfo.environment["DISTCHECK_COMPILER_PATIENCE"].flatMap { Int($0) } ?? 10)
  /// A short limit is meant for the search, and would never get past the compiler. So the compiler and the search each
  /// get at least this long.
  private static var leastForCompiler: Duration { patience * 1.5 }
  private static var leastForSearch: Duration { patience / 2 }

  package static func setLimit(_ limit: Duration?, cancelling cancellation: Cancellation = .afterLeastTime) {
    state.withLock { state in
      state.limit = limit
      state.cancellation = cancellation
    }
    restart()
  }

  /// Begins the time of another model.
  package static func restart() {
    state.withLock { state in
      state.earlier = .zero
      if state.start != nil { state.start = .now }
    }
  }

  /// What is left of a time limit for the search.
  package static func timeLeft(of limit: Duration) -> Duration {
    state.withLock { $0.limit == nil ? limit : max(limit - $0.time, min(limit, leastForSearch)) }
  }

  /// Counts the time of some work, without limiting it.
  package static func counting<Value>(_ work: () async throws -> Value) async rethrows -> Value {
    state.withLock { state in
      state.start = state.start ?? .now
      state.waiters += 1
    }
    defer {
      state.withLock { state in
        state.waiters -= 1
        guard state.waiters == 0 else { return }
        state.earlier = state.time
        state.start = nil
      }
    }
    return try await work()
  }

  /// Waits for the compiler, and cancels it when the time is up.
  ///
  /// - Parameters:
  ///   - activity: Says what the compiler is doing, such as `compiling raft.swift with optimisation`.
  ///   - notify: Is called once if the work takes long.
  static func waiting<Value: Sendable>(
    activity: @escaping @Sendable () -> String, notify: @escaping @Sendable (String) -> Void,
    _ work: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    let allowed: Duration? = state.withLock { state in
      guard let limit = state.limit, state.cancellation != .never else { return nil }
      return (state.cancellation == .atLimit ? limit : max(limit, leastForCompiler)) - state.time
    }
    return try await counting {
      try await withThrowingTaskGroup(of: Value?.self) { group in
        defer { group.cancelAll() }
        group.addTask(operation: work)
        group.addTask {
          try await Task.sleep(for: patience)
          notify("still \(activity())")
          return nil
        }
        if let allowed {
          group.addTask {
            try await Task.sleep(for: allowed)
            var error = CommandError(.inconclusive, "stopped by --timeout while \(activity())")
            error.isOutOfTime = true
            throw error
          }
        }
        for try await case let value? in group { return value }
        throw CancellationError()
      }
    }
  }
}
