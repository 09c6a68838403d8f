import DistCheckHistories
import DistCheckLogs
import TestSupport
import Testing

/// A verdict must not claim more than the history shows.
@Suite(.timed) struct EvidenceTests {
  @Test(arguments: [
    "", "0 write 1 ?; 1 read nil ?", "0 write 1; 1 read nil !", "0 txn [[:append 1 1]] ?", "0 txn [[:w 1 1]]",
    "0 enqueue 1", "0 generate nil -> 7", "0 acquire nil",
    "0 broadcast 1", "0 generate nil !", "0 echo \"a\" ?", "0 transfer {:from 0, :to 1, :amount 1}",
  ]) func nothingHoldsWithoutAResult(script: String) throws {
    let report = try Script.history(script).report()
    #expect(
      report.findings.undecided.count == report.findings.count && !report.json.contains("holds")
        && !report.text().joined().contains("holds"))
  }

  @Test(arguments: [
    ["write V", "write V", "read nil -> V", "final-read nil -> V"],
    ["broadcast V", "read nil -> [V]", "read nil -> []"],
    ["enqueue V", "enqueue V", "dequeue nil -> V", "dequeue nil"], ["add V", "read nil -> V", "final-read nil -> V"],
    ["txn [[:w 1 V]]", "txn [[:r 1 nil] [:w 2 V]] -> [[:r 1 V] [:w 2 V]]", "txn [[:r 2 nil]]"],
    ["txn [[:append 1 V]]", "txn [[:r 1 nil]] -> [[:r 1 [V]]]", "txn [[:r 1 nil]]"],
  ]) func theOverviewAgreesWithEachModel(steps: [String]) throws {
    var verdicts: Set<Bool?> = []
    for seed in Scale.first(small: 12, ci: 40, of: 0..<3000) {
      var random = SplitMix64(seed: seed)
      func pick(_ all: [String]) -> String { all.randomElement(using: &random)! }
      let script = (0...seed % 6).map {
        "\(pick(["0", "1"])) \(($0 == 0 ? steps[0] : pick(steps)).replacing("V", with: pick(["1", "1", "2", "3"])))\(pick(["", "", "", "", " ?", " !"]))"
      }.joined(separator: ";")
      let lines = Script.edn(script).split(separator: "\n").filter { seed % 5 != 0 || !$0.contains(":invoke") }
      let history = try RecordedHistory(
        parsing: lines.joined(separator: "\n"), type: steps[0] == "add V" ? .counter : nil)
      for finding in history.report().findings {
        #expect(
          history.report(finding.model.name).findings[0].verdict.holds == finding.verdict.holds,
          "\(finding.model), seed \(seed): \(script)")
        verdicts.insert(finding.verdict.holds)
      }
    }
    if !Scale.isSmall { #expect(verdicts == [true, false, nil]) }
  }

  @Test(arguments: [
    ("0 add 1", "set-full", "set"), ("0 add 1", "counter-bounds", "counter"),
    ("0 read nil -> 0", "counter-bounds", "counter"),
    ("0 read nil -> []", "causal", "register"),
  ]) func theModelDecidesTheType(script: String, model: String, type: String) throws {
    #expect(#expect(throws: LogError.self) { try Script.history(script) }?.reason.contains("--type \(type)") == true)
    var options = ReadingOptions()
    options.models = [ConsistencyModel(model)]
    #expect(try Script.history(script, options).typeName == type)
  }

  @Test(arguments: [
    ("0 read nil -> []; 0 broadcast 1", "set-full", "inconclusive"),
    ("0 broadcast 1; 1 read nil -> []; 1 read nil -> [1]", "set-full", "holds"),
    ("0 echo \"a\" -> {:echo \"a\"}", "echo", "holds"), ("0 echo \"a\" -> {:echo \"b\"}", "echo", "violated"),
    ("0 add 3; 1 add 4 ?; 2 add -2 ?; 0 read nil -> 9; 0 final-read nil -> 5", "eventual", "holds"),
    ("0 add 3; 1 add 4 ?; 2 add -2 ?; 0 final-read nil -> 4", "eventual", "violated"),
    ("0 write 1; 0 read nil -> \"1\"", "linearizable", "inconclusive"),
    ("0 broadcast 1; 0 read nil -> [1 1]", "set-full", "holds"),
    ("0 add 3; 0 read nil -> 3; 0 final-read nil ?", "eventual", "inconclusive"),
    ("0 add 3; 0 read nil -> 3", "eventual", "refused"),
    // A write that timed out may take effect after its client's later writes, but not before the earlier ones.
    ("0 write 1 ?; 0 write 2; 1 read nil -> 2; 1 read nil -> 1", "sequential", "holds"),
    ("0 write 2; 0 write 1 ?; 0 write 3; 1 read nil -> 1; 1 read nil -> 2", "sequential", "violated"),
    ("0 read nil -> 2; 0 write 1 ?; 0 write 2 ?; 0 write 3", "sequential", "inconclusive"),
    ("0 append \"e\"; 0 append \"\u{301}\"; 0 read nil -> \"\u{E9}\"", "linearizable", "holds"),
    ("0 write 2; 0 write 1 ?; 0 read nil", "read-your-writes", "violated"),
    ("0 write 2; 0 read nil ?; 0 read nil", "causal", "violated"),
    ("0 write 1; 0 write \"a\"; 0 read nil -> \"a\"", "linearizable", "holds"),
    ("0 write \"\u{E9}\"; 0 read nil -> \"e\u{301}\"", "linearizable", "holds"),
  ]) func verdicts(script: String, model: String, answer: String) throws {
    #expect(try Script.history(script).answer(model) == answer)
  }

  @Test func aLongCycleSaysWhatIsLeftOut() throws {
    let script = (0..<40).map { "\($0) txn [[:r \($0) nil] [:w \(($0 + 1) % 40) 1]]" }.joined(separator: ";")
    let lines = try Script.history(script).report("serializable").text().prefix { !$0.contains("Anomalies") }
    let shown = lines.count { $0.contains(#/^ +T\d+ → T\d+:/#) }
    #expect(shown < 40 && lines.contains("    … \(40 - shown) more edges not shown; use --json to see all"), "\(lines)")
  }
}
