import DistCheck
import Foundation
import TestSupport
import Testing

@testable import Specs

/// The verifier of logs, fed by a program.
struct LogMonitorTests {
  private static func line(_ event: String, _ rm: String) -> String {
    "{\"event\": \"\(event)\", \"event_args\": [\"\(rm)\"]}"
  }

  @Test func followsAndRejects() throws {
    let monitor = try LogMonitor(TwoPhaseCommitLog<2>())
    #expect(try monitor.observe(Self.line("RMPrepare", "a")) == .fits(states: 1))
    #expect(try monitor.observe { event in event.is("TMRcvPrepared") } == .fits(states: 1))
    #expect(throws: LogError.self) { try monitor.observe("{\"event\": 3}") }
    #expect(monitor.eventCount == 2 && monitor.explanation.isEmpty)

    #expect(try monitor.observe("{\"event\": \"TMCommit\"}") == .rejected)
    #expect(monitor.explanation.contains("TMCommit: not enabled"))
    // What comes later is not looked at.
    #expect(try monitor.observe(Self.line("RMPrepare", "b")) == .rejected)
    #expect(monitor.eventCount == 3)
  }

  /// What a line takes does not grow with those before it.
  ///
  /// An old monitor and a new one take turns, and the median of their ratios counts. So the machine's speed cancels out, even
  /// if it changes during the test.
  @Test func costIsBounded() throws {
    func committed() throws -> LogMonitor<TwoPhaseCommitLog<1>> {
      let monitor = try LogMonitor(TwoPhaseCommitLog<1>())
      for event in ["RMPrepare", "TMRcvPrepared"] { try monitor.observe(Self.line(event, "a")) }
      try monitor.observe("{\"event\": \"TMCommit\"}")
      return monitor
    }
    func time(_ monitor: LogMonitor<TwoPhaseCommitLog<1>>, lines: Int) throws -> Duration {
      let start = Self.processorTime
      for _ in 0..<lines { try monitor.observe(Self.line("RMRcvCommitMsg", "a")) }
      return Self.processorTime - start
    }
    let lines = Scale.size(100, nightly: 2000)
    let old = try committed()
    _ = try time(old, lines: 50 * lines)
    let ratios = try (0..<9).map { _ -> Double in try time(old, lines: lines) / time(committed(), lines: lines) }
      .sorted()
    #expect(old.verdict == .fits(states: 1))
    #expect(ratios[ratios.count / 2] < 3, "\(ratios)")
  }

  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
