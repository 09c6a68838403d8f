import TestSupport
import Testing

@testable import DistCheckReporting

@Suite(.timed) struct TraceHintTests {
  @Test(arguments: [
    (["strong fairness of A", "weak fairness of B", "weak fairness of A B"], #".fairness(.weak, of: "B", "A B")"#),
    (["strong fairness of each A, here A(c0)"], #".fairness(.strong.each, of: "A")"#),
    (["weak fairness of B for each caller (.weak.eachCaller), here c0"], #".fairness(.weak.eachCaller, of: "B")"#),
  ])
  func fairness(exclusions: [String], code: String) {
    #expect(TraceHint.fairness(excluding: exclusions, actions: ["A", "B", "A B"]).map(\.code) == [code])
  }

  @Test func aConstraintNeedsAPlainField() {
    func hints(_ message: String) -> [TraceHint] {
      let state = JSON.object(["net": JSON.array([]), "inbox": JSON.object(["0": JSON.array([])])])
      let trace = Report.Trace(steps: [Report.Step(state: state)])
      return TraceHint.capacity(Report.Fault(message: message, trace: trace))
    }

    #expect(hints("a network of capacity 2 is full (net)").last?.code?.contains("s.net.count <= 2") == true)
    #expect(hints("a queue of capacity 2 is full (inbox)").map(\.code) == [nil])
    #expect(hints("get has more requests in flight than its capacity of 2").first?.text.hasSuffix("to 4") == true)
    #expect(hints("a queue of capacity 2 is full (a or b)").isEmpty)
  }

  @Test func onlyAnUnexpectedDeadlockGetsHints() {
    var report = Report()
    report.properties = [Report.Property(kind: .deadlock, verdict: .violated)]
    #expect(report.hints.isEmpty)

    report.expectation.mismatches = ["expected the model to hold"]
    #expect(report.hints == TraceHint.deadlock)
  }
}
