import Foundation
import TestSupport

/// Lets a test act at a known point of a search, however fast the machine is.
///
/// A fixture includes `source` and calls its functions. They do nothing unless the environment asks for it.
enum Hooks {
  /// An environment that makes the search sleep for 100 ms in each level, so that it outlasts a short `--timeout`.
  static let pausing: [String: String?] = ["TEST_PAUSES": "1"]
  /// An environment that makes the search create the folder `waits` in its last state, and then wait for the file `go`.
  static let waiting: [String: String?] = ["TEST_WAITS": "1"]

  /// An environment that makes the search create the folder `begun` after the given number of steps.
  static func announcing(after steps: Int = 5000) -> [String: String?] { ["TEST_ANNOUNCES": "\(steps)"] }

  /// A shell command that waits for a condition, and fails if the command in the background ends first.
  static func until(_ condition: String) -> String {
    "until \(condition); do kill -0 $! || exit 99; sleep 0.02; done"
  }

  /// The hooks as Swift source. They avoid importing Foundation, which takes seconds to compile.
  static let source = """
    #if canImport(Glibc)
      import Glibc
    #elseif canImport(Musl)
      import Musl
    #else
      import Darwin
    #endif

    let pauses = getenv("TEST_PAUSES") != nil
    let waits = getenv("TEST_WAITS") != nil
    nonisolated(unsafe) var stepsLeft = getenv("TEST_ANNOUNCES").map { atol($0) } ?? 0
    nonisolated(unsafe) var deepestLevel = 0

    func noteStep() {
      let left = stepsLeft
      guard left > 0 else { return }
      stepsLeft = left - 1
      if left == 1 { mkdir("begun", 0o700) }
    }

    func noteLevel(_ level: Int, last: Int) -> Bool {
      if pauses && level > deepestLevel {
        deepestLevel = level
        usleep(100_000)
      }
      while waits && level == last && access("go", F_OK) != 0 {
        mkdir("waits", 0o700)
        usleep(10_000)
      }
      return true
    }

    """
}

extension Workspace {
  /// Runs `distcheck`, and sends it a signal once its search is running.
  func interrupt(_ arguments: String, with signal: Int32, afterSteps steps: Int = 5000) async throws -> Outcome {
    try await shell(
      """
      rm -rf begun
      "$distcheck" \(arguments) &
      \(Hooks.until("[ -e begun ]"))
      kill -\(signal) $!
      wait $!
      """, environment: Hooks.announcing(after: steps))
  }

  /// Runs `distcheck`, and kills all its processes at once, soon after the search has taken `steps` steps or has begun
  /// to wait. The search may end before that. Its output goes to the files `out` and `errors`.
  func killSearch(_ arguments: String, afterSteps steps: Int, environment: [String: String?]) async throws {
    // The pipe closes only when the last process has exited and released the folder's lock.
    _ = try await shell(
      """
      rm -rf begun waits
      {
        setsid "$distcheck" \(arguments) 2>&1 > out &
        \(Hooks.until("[ -e begun ] || [ -e waits ]"))
        kill -9 -$!
      } | cat > errors
      """, environment: environment + Hooks.announcing(after: steps))
  }
}
