import DistCheckLogs
import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests how conditions and versions are read, and how their violations are explained.
@Suite(.timed) struct ConditionReadingTests {
  private func history(_ script: String, versions: [String] = []) throws(LogError) -> RecordedHistory {
    var options = ReadingOptions()
    for text in versions { #expect(options.versions.add(text) == true) }
    return try Script.history(script, options)
  }

  /// In the scripts, the fields after `->` belong to the completion.
  @Test(arguments: [
    // Counters, revisions and tokens.
    ("0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> 8 :version 2; 0 get nil -> 8 :version 2", "holds"),
    ("0 put 7 -> 7 :version 10; 1 put 8 :if-version 10 -> 8 :version 17; 0 get nil -> 8 :version 17", "holds"),
    ("0 put 7; 0 put 8; 1 put 9 :if-version 12; 1 get nil -> 9 :version 14", "holds"),
    ("0 put 7; 1 put 8 :if-version 3; 2 put 9 :if-version 3", "violated"),
    (#"0 put 7; 1 put 8 :if-version "a"; 2 put 9 :if-version "b"; 3 put 10 :if-version "a""#, "violated"),
    // An ETag comes back with its value.
    (#"0 put 7 -> 7 :version "a"; 1 put 8 :if-version "a"; 1 put 7; 2 put 9 :if-version "a""#, "holds"),
    // A counter restarts after a delete.
    (
      "0 put 7 -> 7 :version 1; 0 put 8 :if-version 1; 0 delete nil; 0 put 9 -> 9 :version 1; 0 put 6 :if-version 1",
      "holds"
    ),
    // Refusals.
    ("0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> false", "violated"),
    ("0 put 7 -> 7 :version 1; 1 put 8 :if-version 2 -> false; 0 get nil -> 7", "holds"),
    ("0 put 7 -> 7 :version 1; 1 put 8 :if-version 2 -> false; 0 get nil -> 8", "violated"),
    ("0 put 7 -> 7 :version 1; 2 put 9 ?; 1 put 8 :if-version 1 -> false", "holds"),
    (#"0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> nil :error "BadVersion" !"#, "violated"),
    (#"0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> nil :error "NoNode" !"#, "violated"),
    (#"0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> nil :error "Nope" !"#, "inconclusive"),
    (#"0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> "CONFLICT""#, "inconclusive"),
    (#"0 put 7; 1 put 8 -> nil :error "412" !; 0 get nil -> 8"#, "violated"),
    // Other conditions.
    ("0 put 7 :if-absent true; 1 put 8 :if-absent true", "violated"),
    ("0 put 7 :if-absent true -> false", "violated"), (#"0 put 7 :if-version "*""#, "violated"),
    ("0 put 7 -> 7 :version 4; 0 delete nil :if-version 4; 1 put 8 :if-absent true", "holds"),
    ("0 put 7 -> 7 :version 4; 0 put 8 -> 8 :version 5; 0 delete nil :if-version 4", "violated"),
    ("0 put 7; 1 put 8 :if-value 7; 2 put 9 :if-value 7", "violated"),
    ("0 cas 7 :if-version nil -> true :version 1; 1 cas 8 :if-version 1 -> true; 0 get nil -> 8", "holds"),
    // Placeholders.
    ("0 put 7 :if-version 0 -> 7 :version 2; 0 put 8 :if-version 0 -> false", "holds"),
    ("0 put 7 -> 7 :version 0; 0 put 8 :if-version 0; 0 put 9 :if-version -1; 0 put 6 :if-version nil", "holds"),
    ("0 get nil; 1 get nil; 0 put 7 :if-version 0; 1 put 8 :if-version 0", "violated"),
    ("0 get nil; 1 get nil; 0 put 7 :if-version nil; 1 put 8 :if-version nil", "violated"),
    // A deleted key has a version too.
    ("0 put 7 -> 7 :version 1; 0 delete nil -> nil :version 2; 0 put 8 :if-version 2", "holds"),
    ("0 delete nil -> nil :version 2; 0 put 8 :if-version 2 -> false; 0 get nil", "inconclusive"),
  ]) func verdicts(script: String, expected: String) throws {
    #expect(try history(script).answer("linearizable") == expected)
  }

  @Test func aVersionAloneChangesNothing() throws {
    let history = try history(#"0 write 1 -> 1 :version "3.8"; 0 read nil -> 1 :version "3.8""#)
    #expect(history.type == .register && history.answer("linearizable") == "holds")
    #expect(history.remarks.contains("Unused fields: version. See --field."))
  }

  @Test(arguments: [
    ("0 put 7 -> 7 :version 9; 0 put 8 :if-version 9 -> 8 :version 4", "increasing", "opaque"),
    ("0 put 7; 1 put 8 :if-version 0", "0=absent", "0=version"),
    (
      "0 put 7; 0 get nil -> 7 :version 1; 0 put 8 :if-version 1; 0 put 9 :if-version 2 -> false", "counter",
      "increasing"
    ),
  ]) func eachPrintedOptionGivesItsVerdict(script: String, violated: String, holds: String) throws {
    let report = try history(script).report("linearizable")
    #expect(report.summary == .inconclusive)
    #expect(
      report.gaps.first?.readings.map { $0.map(\.description) } == [violated, holds].map { ["--versions \($0)"] })
    #expect(try history(script, versions: [violated]).answer("linearizable") == "violated")
    #expect(try history(script, versions: [holds]).answer("linearizable") == "holds")
  }

  @Test func aGivenInitialValueHasAnyVersion() throws {
    var options = ReadingOptions()
    options.initial = "5"
    let script = "0 get nil -> 5 :version 0; 0 put 6 :if-version 0; 0 delete nil :if-version 1; 0 put 7 :if-absent true"
    #expect(try Script.history(script, options).answer("linearizable") == "holds")
    #expect(try Script.history("0 put 7 :if-absent true", options).answer("linearizable") == "violated")
  }

  @Test(arguments: [
    (#"0 put 7 :if-version "a""#, "counter", "some versions are not integers; pass --versions opaque"),
    ("0 put 7", "counter", "the history has no condition on a version; pass --type versioned"),
    (#"0 append "a" :if-version 1"#, "opaque", "this append has a condition, but only put, write, delete and cas"),
    ("0 put 7 :if-absent 5", "opaque", "if-absent must be true or false, not 5"),
  ]) func refusals(script: String, versions: String, message: String) {
    let error = #expect(throws: LogError.self) { try history(script, versions: [versions]) }
    #expect(error?.reason.contains(message) == true)
  }

  @Test(arguments: [
    (
      #"0 put "a" -> "ok" :version 3; 1 put "b" :if-version 3; 2 put "c" :if-version 3"#,
      "#2 and #3 both succeeded, and both expected version 3",
      ["put a → ok, version 3", "put b if version 3 → ok", "put c if version 3 → ok"]
    ),
    (
      "0 put 7 -> 7 :version 1; 0 delete nil; 0 put 8 :if-absent true; 1 put 9 :if-absent true",
      "#3 and #4 both succeeded, and both expected the key to be absent",
      ["put 8 if absent → ok", "put 9 if absent → ok"]
    ),
    (
      "0 put 7 -> 7 :version 1; 1 put 8 :if-version 1 -> false", "#2 was refused, although its condition was true",
      ["put 7 → ok, version 1", "put 8 if version 1 → refused"]
    ),
    (
      #"0 put 7 -> 7 :version "a"; 1 put 8; 0 delete nil :if-version "a""#,
      "#3 succeeded, although its condition was false",
      ["put 7 → ok, version a", "put 8 → ok", "delete if version a → ok"]
    ),
  ]) func explanations(script: String, summary: String, lines: [String]) throws {
    let history = try history(script)
    let violation = try #require(history.report("linearizable").findings.first?.verdict.violation)
    #expect(violation.summary.contains(summary))
    #expect(violation.core.map { history.line($0) } == lines)
  }

  @Test(arguments: [
    (
      "0 put 7 -> 7 :version 1; 1 get nil -> 7; 1 put 8 :if-version 1 -> false; 1 get nil -> 7", [0, 1, 2, 3], "refused"
    ),
    ("0 put 7 -> 7 :version 1; 0 put 8 :if-version 1; 1 get nil -> 8; 1 get nil -> 7", [0, 1, 2, 3], "process 1"),
  ]) func aCycleShowsAllItsCauses(script: String, core: [Int], reason: String) throws {
    let violation = try #require(ObjectHistory(try history(script)).flatMap { VersionOrder($0).violation() })
    #expect(violation.core == core && violation.edges.contains { $0.reason.contains(reason) })
  }

  @Test func etcdExplainsALostUpdateInTheSameWay() throws {
    func record(_ time: Int, expected: Int) -> String {
      let put = #"{"Type": "put-operation", "Put": {"Key": "x", "Value": {"Value": "v\#(time)"}}}"#
      let conditions = #"[{"Key": "x", "ExpectedRevision": \#(expected)}]"#
      return #"{"ClientId": \#(time), "Call": \#(10 * time), "Return": \#(10 * time + 5), "#
        + #""Input": {"Type": "txn", "Txn": {"Conditions": \#(conditions), "OperationsOnSuccess": [\#(put)]}}, "#
        + #""Output": {"Txn": {"Results": [{}]}, "Revision": \#(time + 1)}}"#
    }
    func report(lastExpected: Int) throws -> HistoryReport {
      let records = [record(1, expected: 0), record(2, expected: 2), record(3, expected: lastExpected)]
      return try RecordedHistory(parsing: records.joined(separator: "\n")).report("linearizable")
    }
    #expect(try report(lastExpected: 3).summary == .holds)
    let violation = try report(lastExpected: 2).findings.first?.verdict.violation
    #expect(violation?.anomaly == "lost update")
    #expect(violation?.summary.hasPrefix("#2 and #3 both succeeded, and both expected x at revision 2") == true)
  }
}
