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

  @Test func aProofThatLeavesOutStepsPassesOnlyIfTheModelAcceptsThat() {
    var report: ProofReport = ProofReport(
      specification: "Lock", model: "two", properties: [.init(name: "safe", isStrengthening: false, verdict: .proved)],
      idleActions: [], steps: 2, questions: 4, seconds: 1)
    var headline: String { report.text(.plain, isFull: false)[1] }
    report.stopReason = "stopped by --timeout"
    #expect(!report.isProved && report.text(.plain, isFull: false).contains("    use a longer --timeout"))

    report.stopReason = nil
    report.failures = ["Grant: count is above 1"]
    #expect(!report.isProved && headline.hasPrefix("  two: inconclusive: a step may overflow or fail"))
    report.reachedError = ProofReport.ReachedError(message: "Grant: count is above 1", token: nil)
    #expect(!report.isProved && headline.hasPrefix("  two: a run reaches an evaluation error"))
    report.acceptsEvaluationErrors = true
    #expect(report.isProved && headline.hasSuffix("excluding steps that overflow or fail"))
  }

  @Test func aLongProofLeadsWithItsClaimAndCountsItsLemmas() {
    let lemmas = (1...32).map { ProofReport.Property(name: "lemma \($0)", isStrengthening: true, verdict: .proved) }
    var report = ProofReport(
      specification: "Lock", model: "all",
      properties: [.init(name: "safe", isStrengthening: false, verdict: .proved)] + lemmas,
      idleActions: [], steps: 2, questions: 16, seconds: 1)
    var sizes = AnySizeReport()
    sizes.isProved = true
    sizes.conditions = ["nodes ≥ 1"]
    sizes.fixed = ["limit=\(Int.max)", "tries=2"]
    sizes.axioms = ["two majorities overlap"]
    report.anySize = sizes

    let brief = report.text(.plain, isFull: false)
    #expect(
      Array(brief[1...4]) == [
        #"  all: proves "safe" for all sizes, and any number of steps"#, "    symbolic: nodes ≥ 1",
        "    fixed: limit=Int.max, tries=2", "    with the help of 32 lemmas",
      ])
    #expect(brief.count == 7 && brief[6].contains("--verbose"))

    let verbose = report.text(.plain, isFull: false, isVerbose: true)
    #expect(verbose.contains(#"      "lemma 32""#) && verbose.contains("    axiom: two majorities overlap"))
  }
}
