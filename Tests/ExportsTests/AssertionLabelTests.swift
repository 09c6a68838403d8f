import DistCheckKernel
import DistCheckReporting
import TestSupport
import Testing

/// When a process is at an assertion, the report labels it as one. Otherwise, a name such as "is locked" would look
/// like a fact about the state.
@Suite(.timed) struct AssertionLabelTests {
  private var trace: Report.Trace {
    var trace = Fixture.trace
    trace.steps.removeLast(3)
    trace.loop = nil
    trace.steps[1].changes[0].path = "client[c0].at"
    trace.steps[1].changes[0].before = "lock"
    trace.steps[1].changes[0].after = "is locked"
    trace.presentation.assertions = [["client.at", "is locked"]]
    return trace
  }

  @Test func onlyTheAssertionIsLabelled() {
    let changes = trace.presentation.namingAssertions(in: trace.steps[1].changes)

    #expect(changes[0].before == "lock")
    #expect(changes[0].after == #"assertion "is locked""#)
    #expect(changes[1] == trace.steps[1].changes[1])
  }

  @Test func theShortReportOfVerifyHasTheLabel() {
    var report = VerificationReport(
      specification: "lock.swift", mapping: nil, logs: ["lock.log"], verdict: .violated, strategy: "breadth-first")
    report.broken = .init(property: "is locked", place: .init(file: "lock.log", line: 1, text: "lock"))
    report.trace = trace

    let lines = report.text(.plain, isFull: false, replayCommand: nil)
    #expect(lines.contains(#"    client[c0].at: lock → assertion "is locked""#))
  }
}
