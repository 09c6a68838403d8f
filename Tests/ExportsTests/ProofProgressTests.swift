import DistCheckReporting
import TestSupport
import Testing

@Suite(.timed) struct ProofProgressTests {
  @Test func aStoppedProofSaysHowFarItGot() {
    let properties = [("a", 7), ("b", 7), ("c", 2), ("d", 0)].map { name, shownSteps in
      var property = ProofReport.Property(name: name, isStrengthening: false, verdict: .open)
      property.shownSteps = shownSteps
      return property
    }
    let report = ProofReport(
      specification: "Lock", model: "two", properties: properties, idleActions: [], steps: 9, questions: 16, seconds: 1)

    #expect(
      Array(report.text(.plain, isFull: false).suffix(3)) == [
        #"    7 of 9 steps have been shown to preserve the conjunction of "a", "b""#,
        #"    2 of 9 steps have been shown to preserve "c""#,
        #"    no step has been checked yet for "d""#,
      ])
  }
}
