import Foundation
import TestSupport
import Testing

/// A search that is stopped by a timeout or a signal still reports what it has covered.
@Suite(.timed) struct StopTests {
  let workspace = try! Workspace(in: Library.workspace)

  /// The search pauses for 100 ms in each of its 97 levels, so the depth that it reaches shows how long it ran.
  @Test func timeoutIsKept() async throws {
    let outcome = try await Library.run(
      .long, "--model", "narrow", "--timeout", "0.5s", "--json", environment: Hooks.pausing)
    let report = try #require(outcome.report)
    #expect(report["stopReason"] as? String == "timeout")
    #expect(try #require(report["seconds"] as? Double) >= 0.5)
    #expect(try #require(report["depth"] as? Int) <= 20)
  }

  @Test func longSearchSuggestsCommandsOnce() async throws {
    var environment: [String: String?] = Hooks.pausing
    environment["DISTCHECK_ADVICE_AFTER"] = "0"
    let outcome = try await Library.run(.long, "--model", "narrow", "--max-depth", "20", environment: environment)
    #expect(outcome.errors.ranges(of: "narrow: the search is still running").count == 1)
    #expect(outcome.errors.contains("    distcheck simulate long.swift --model narrow\n"))
  }

  @Test func timeoutOfSomethingEndless() async throws {
    let outcome = try await withGrowingTimeout(from: 300) {
      $0.output.contains("was still running")
    } run: {
      try await Library.run(.faults, "--model", "endless", "--timeout", $0)
    }
    #expect(outcome.code == 20)
    #expect(outcome.errors.isEmpty)
    #expect(outcome.output.contains("  endless: inconclusive: stopped by --timeout; "))
    #expect(outcome.output.contains("\n    action Endless was still running when the search was stopped"))
  }

  @Test func secondSignalEndsSomethingEndless() async throws {
    try await Library.compiled.wait(for: .large)
    // Signals within 100 ms count as one.
    let outcome = try await workspace.shell(
      """
      "$distcheck" ../large.swift -D hangs=true &
      \(Hooks.until("[ -e begun ]"))
      while kill -INT $! 2> /dev/null; do sleep 0.2; done
      wait $!
      """, environment: Hooks.announcing(after: 1), mostlyWaits: true)
    #expect(outcome.code == 20)
  }

  @Test func interruptionSkipsTheOtherFiles() async throws {
    try await Library.compiled.wait(for: .large)
    let outcome = try await workspace.interrupt("../large.swift ../counter.swift --verbose", with: SIGINT)
    #expect(outcome.code == 20)
    #expect(!outcome.output.contains("counter"))
  }
}
