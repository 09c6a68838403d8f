import TestSupport
import Testing

@testable import DistCheck
@testable import DistCheckMappings
@testable import DistCheckConformance
@testable import Specs

/// Tests trace validation inside a running program.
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
    // Events after a rejection are ignored.
    #expect(try monitor.observe(Self.line("RMPrepare", "b")) == .rejected)
    #expect(monitor.eventCount == 3)
  }

  /// A monitor can run forever, because it forgets all but its last steps.
  @Test func memoryIsBounded() throws {
    let monitor = try LogMonitor(TwoPhaseCommitLog<1>())
    for event in ["RMPrepare", "TMRcvPrepared"] { try monitor.observe(Self.line(event, "a")) }
    try monitor.observe("{\"event\": \"TMCommit\"}")
    var most = 0
    for _ in 0..<Scale.size(small: 17_000, ci: 20_000, nightly: 200_000) {
      try monitor.observe { event in event.is("RMRcvCommitMsg") }
      most = max(most, monitor.follower.tracker.history.nodes.count)
    }
    #expect(monitor.verdict == .fits(states: 1))
    #expect((16_000...16_400).contains(most))
  }
}
