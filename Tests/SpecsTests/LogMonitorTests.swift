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
  @Test func costIsBounded() throws {
    let monitor = try LogMonitor(TwoPhaseCommitLog<1>())
    for event in ["RMPrepare", "TMRcvPrepared"] { try monitor.observe(Self.line(event, "a")) }
    try monitor.observe("{\"event\": \"TMCommit\"}")
    func time(_ count: Int) throws -> Duration {
      let start = Self.processorTime
      for _ in 0..<count { try monitor.observe(Self.line("RMRcvCommitMsg", "a")) }
      return Self.processorTime - start
    }
    let count = Scale.size(1000, nightly: 20_000)
    let first = try time(count)
    _ = try time(5 * count)
    let last = try time(count)
    #expect(monitor.verdict == .fits(states: 1))
    #expect(last < first * 3, "\(first), then \(last)")
  }

  private static var processorTime: Duration {
    var time = timespec()
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
