import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckReporting

@Suite(.timed) struct TraceHintTests {
  @Test func theWeakestFairnessIsSuggested() {
    func code(_ remedies: (String, Bool, FairnessRemedy.Scope)...) -> [String?] {
      TraceHint.fairness(remedies.map { FairnessRemedy(action: $0, isStrong: $1, scope: $2) }).map(\.code)
    }

    #expect(
      code(("A", true, .action), ("B", false, .action), ("A B", false, .action))
        == [#".fairness(.weak, of: "B", "A B")"#])
    #expect(code(("A", true, .each)) == [#".fairness(.strong.each, of: "A")"#])
    #expect(code(("A", false, .each), ("B", false, .eachCaller)) == [#".fairness(.weak.eachCaller, of: "B")"#])
    #expect(code().isEmpty)
  }

  @Test func aConstraintNeedsAPlainField() {
    func hints(_ container: CapacityError.Container, in field: String?) -> [TraceHint] {
      let state = JSON.object(["net": JSON.array([]), "inbox": JSON.object(["0": JSON.array([])])])
      var fault = Report.Fault(message: "no room", trace: Report.Trace(steps: [Report.Step(state: state)]))
      fault.capacityError = CapacityError(container, capacity: 2)
      fault.capacityError?.field = field
      return TraceHint.capacity(fault)
    }

    #expect(hints(.network, in: "net").last?.code?.contains("s.net.count <= 2") == true)
    #expect(hints(.queue, in: "inbox").map(\.code) == [nil])
    #expect(hints(.network, in: "get").first?.text.hasSuffix("to 4") == true)
    #expect(hints(.queue, in: nil).isEmpty)
  }

  @Test func onlyAnUnexpectedDeadlockGetsHints() {
    var report = Report()
    report.properties = [Report.Property(kind: .deadlock, verdict: .violated)]
    #expect(report.hints.isEmpty)

    report.expectation.mismatches = ["expected the model to hold"]
    #expect(report.hints == TraceHint.deadlock)
  }
}
