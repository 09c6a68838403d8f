import TestSupport
import Testing

@testable import DistCheckHistories

/// No consistency model is reported to hold if part of the file was not checked. The report names the options that
/// allow those gaps.
@Suite(.timed) struct GapTests {
  private func remedies(_ history: RecordedHistory) -> [String] {
    history.report().gaps.flatMap(\.options).map { "\($0.name) \($0.value)" }
  }

  @Test func allGapsAreListedTogether() throws {
    let errors = ["E1", "E2", "E1"].map { "0 read nil :error :\($0) !" }.joined(separator: ";")
    let text = [Script.edn("0 write 1; 0 read nil -> 1"), "{:process 7, :ty", Script.edn(errors), "{:pro"]
      .joined(separator: "\n")
    let history = try RecordedHistory(parsing: text)
    #expect(remedies(history) == ["--allow missing-lines", "--allow cut-off", "--error E1=info", "--error E2=info"])
    #expect(history.report().json.contains("--allow=cut-off"))

    var options = ReadingOptions()
    options.allowedGaps = [.missingLines, .cutOff]
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == "inconclusive")
    options.allowedGaps.insert(.unknownErrors)
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == "holds")
  }

  @Test(arguments: [
    ("0 write 1; 0 read nil -> nil :result 1", "result", "holds"),
    ("0 write 1; 0 read nil -> nil :payload 2", "payload", "violated"),
    ("0 write 1; 0 read 1 -> 1 :got 2", "got", "violated"),
  ]) func aResultInAnUnusedField(script: String, field: String, answer: String) throws {
    let history = try Script.history(script)
    #expect(history.answer("linearizable") == "inconclusive" && remedies(history) == ["--ignore \(field)"])

    var options = ReadingOptions()
    options.fields[.value] = field
    #expect(try Script.history(script, options).answer("linearizable") == answer)
  }

  @Test func aFlagOfASwapMayBeItsResult() throws {
    let report = try Script.history("0 write 1; 0 cas [1 2] -> [1 2] :swapped false").report("linearizable")
    #expect(report.gaps.flatMap(\.readings).joined().contains(.init("--outcome", "mismatch:swapped=false")))
  }

  @Test(arguments: [(":write :value 1", "1"), (":cas :value [2 1]", "1"), (":delete", "nil")])
  func anUpdateWhoseInvocationIsCut(update: String, read: String) throws {
    let lines: [String] = [
      Script.edn("0 write 1; 0 write 2"), "{:process 0, :ty", "{:process 0 :type :ok :f \(update)}",
      Script.edn("1 read nil -> \(read)"),
    ]
    let history = try RecordedHistory(parsing: lines.joined(separator: "\n"))
    #expect(history.answer("linearizable") == "inconclusive")
    #expect(!history.report().canAcceptGaps)
  }

  @Test func aLostTransactionMayWriteAValueAgain() throws {
    let text = """
      {"process": 0, "f": "txn", "value": [["w", "x", 1]], "start": 0, "end": 1}
      {"process": 0, "f": "txn", "value": [["w", "x", 2]], "start": 2, "end": 3}
      {"process": 0, "f": "txn", "value": [["r", "x", 1]], "start": 6, "end": 7}
      """
    #expect(try history(text).answer("strict-serializable") == "violated")
    #expect(try history(text, isTruncated: true).answer("strict-serializable") == "inconclusive")
  }

  private func history(_ lines: String..., isTruncated: Bool = false) throws -> RecordedHistory {
    var options = ReadingOptions()
    options.mayBeTruncated = isTruncated
    return try RecordedHistory(parsing: lines.joined(separator: "\n"), options: options)
  }

  @Test(arguments: [
    (":delete", "nil", "inconclusive"), (":del", "nil", "inconclusive"), (":delete", "1", "violated"),
    (":write :value 1", "1", "inconclusive"), (":cas :value [2 1", "1", "inconclusive"),
    (":write :value nil", "nil", "inconclusive"), (":write :value 3", "1", "violated"), ("", "nil", "violated"),
  ]) func theRemainsOfAnUpdate(remains: String, read: String, answer: String) throws {
    let text = [
      Script.edn("0 write 1; 0 write 2"), "{:process 0 :type :invoke :f \(remains)",
      Script.edn("1 read nil -> \(read)"),
    ]
    .joined(separator: "\n")
    let report = try history(text).report("linearizable")
    #expect(report.summary.rawValue == answer)
    #expect(report.notes.contains { $0.hasSuffix("pass --truncated.") } == (answer == "violated"))
    #expect(try history(text, isTruncated: true).answer("linearizable") == "inconclusive")
  }

  @Test(arguments: [
    ("r(1,5,0,0)", "serializable"), ("client,op,value,start,end\n0,read,5,2,3", "linearizable"),
    (Script.edn("0 add 1; 0 add 2; 1 read nil -> [1]"), "set-full"),
  ]) func aFileThatMayBeCutBetweenLines(text: String, model: String) throws {
    let report = try history(text).report(model)
    #expect(report.summary == .violated && report.notes.contains { $0.contains("assumes that the file is complete") })
    #expect(try history(text, isTruncated: true).answer(model) == "inconclusive")
  }

  @Test func noLaterLineExplainsAStaleRead() throws {
    let text = Script.edn("0 write 1; 1 read nil")
    #expect(try history(text).report("linearizable").notes.isEmpty)
    #expect(try history(text, isTruncated: true).answer("linearizable") == "violated")
  }

  @Test(arguments: [("0 write 2", false), ("0 read nil -> 1", true)])
  func optionsAreOfferedOnlyIfTheyGiveAVerdict(last: String, helps: Bool) throws {
    let damaged = try history(Script.edn("0 write 1"), "{:process 1, :ty", Script.edn(last))
    #expect(damaged.report("linearizable").canAcceptGaps == helps && damaged.report().canAcceptGaps == helps)
  }

  @Test(arguments: [("0 write 1", false), ("0 read nil -> 2", true)])
  func aLostWriteIsNoInitialValue(first: String, hasHint: Bool) throws {
    let damaged = try history(Script.edn(first), "{:process 1, :ty", Script.edn("0 read nil -> 2"))
    #expect(damaged.remarks.contains { $0.contains("--initial 2") } == hasHint)
  }

  @Test(arguments: [#"{"events":[["w",9"#, #"{"eve"#, #",9]],"committed":true},"#, #"{"events":[]},"#])
  func aViolationAfterDamageInADbcopFile(remains: String) throws {
    func transaction(_ access: String) -> String { #"{"events":[[\#(access)]],"committed":true}"# }
    for (value, answer) in [(1, "violated"), (2, "inconclusive")] {
      let rest = [#""w",7,1"#, #""w",7,2"#, #""r",7,\#(value)"#].map(transaction).joined(separator: ",\n")
      let damaged = try history("[[" + transaction(#""w",8,1"#) + ",", remains, rest + "]]")
      #expect(damaged.answer("strong-session-serializable") == answer)
    }
  }

  @Test func aCutLineInANewerJepsenLog() throws {
    let lines = [":invoke\t:read\tnil", ":ok\t:read\tnil", ":invoke\t:read\tnil", ":o"]
      .map { "INFO [2022-03-13 03:19:15,958] jepsen worker 0 - jepsen.util 0\t\($0)" }
    #expect(remedies(try RecordedHistory(parsing: lines.joined(separator: "\n"))) == ["--allow cut-off"])
  }

  @Test(arguments: ["", "E"]) func theLongestErrorTextWins(general: String) {
    var options = ReadingOptions()
    options.errors = [(general, .info), ("E1", .absent)]
    #expect(ErrorMeaning(of: "E1", options) == .absent)
    #expect(ErrorMeaning(of: "E2", options) == .info)
  }

  @Test func resultsOfTransactionsAndRecords() throws {
    #expect(remedies(try Script.history("0 txn [[:r :x nil]] -> [[:r :x nil]] :seen [[:r :x 1]]")) == ["--ignore seen"])
    let records = "client,op,value,start,end,response\n0,write,1,1,2,\n0,read,,3,4,1"
    #expect(try RecordedHistory(parsing: records).answer("linearizable") == "holds")
    #expect(try RecordedHistory(parsing: records.dropLast() + "2").answer("linearizable") == "violated")
  }

  @Test func wholeSecondsAmongFractions() throws {
    let text = "process,type,f,time\n0,invoke,read,1\n0,ok,read,1.5\n0,invoke,read,2.0"
    var options = ReadingOptions()
    options.timeUnit = .seconds
    #expect(
      try RecordedHistory(parsing: text, options: options).times == [1_000_000_000, 1_500_000_000, 2_000_000_000])
  }

  @Test func metadataIsNoResult() throws {
    let script = "0 write 1 -> 1 :latency 3; 0 read nil :node :a -> nil :node :a :latency 4"
    #expect(try Script.history(script).answer("linearizable") == "violated")
  }

  /// The file lists the read before the write, even when the timestamps give a different order.
  @Test(
    arguments: ["time", "timestamp"],
    [(1, "", "holds"), (4, "", "holds"), (7, "", "inconclusive"), (7, "1", "inconclusive"), (7, "2", "violated")])
  func timesThatContradictTheLines(field: String, read: (time: Int, value: String, answer: String)) throws {
    let text = """
      process,type,f,value,\(field)
      1,invoke,read,,\(read.time)
      1,ok,read,\(read.value),\(read.time + 1)
      0,invoke,write,1,3
      0,ok,write,1,6
      """
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == read.answer)

    var options = ReadingOptions()
    options.allowedGaps = [.unusedOrder]
    let trusted = try RecordedHistory(parsing: text, options: options)
    #expect(trusted.answer("linearizable") == (read.value.isEmpty ? "holds" : "violated"))
  }

  @Test(arguments: [("read", "inconclusive"), ("final-read", "violated")])
  func aLaterReadMayReturnAnElement(read: String, answer: String) throws {
    let text = Script.edn("0 add 1; 0 add 2; 1 \(read) nil -> [1]") + "\n{:process 1"
    #expect(try RecordedHistory(parsing: text).answer("set-full") == answer)
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == "violated")
  }

  @Test(arguments: [(5, "violated"), (2, "inconclusive")])
  func aLostAddExplainsOnlyLaterReads(total: Int, answer: String) throws {
    let text = Script.edn("0 add 2; 0 read nil -> \(total)") + "\n{:process 1\n" + Script.edn("0 read nil -> 9")
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == answer)
  }

  @Test(arguments: [
    "r(1,5,0,0)\nw(1,5,", "r 1 5\n===\nw 1", "r 1 57\n===\nw 1 5",
    "client,op,value,start,end\n0,read,5,2,3\n1,write,",
    #"[[{"events":[["r",1,5]],"committed":true}],[{"events":[["w",1"#,
  ]) func theWriteMayBeInTheMissingEnd(text: String) throws {
    #expect(try RecordedHistory(file: Array(text.utf8)).report().summary == .inconclusive)
  }

  @Test(arguments: [
    "process,type,f\n0,invoke,read\n" + #"{"process": 1, "type": "invoke"}"# + "\n0,ok,read",
    "0 :invoke :read nil\n12:00 1 :invoke :read nil\n0 :ok :read nil",
    "{:process 0 :type :invoke :f :read}\n12:00 {:process 1 :type :invoke}\n{:process 0 :type :ok}",
  ]) func anEventInAnotherFormatIsAGap(text: String) throws {
    #expect(remedies(try RecordedHistory(parsing: text)) == ["--allow missing-lines"])
  }

  @Test(arguments: ["sep=;", "Run 7;;;\nExported, by type\n;;;", "# process;type\n// a note"])
  func textAboveAHeader(preamble: String) throws {
    let text = "\(preamble)\nprocess;type;f;value\n1;invoke;write;1\n0;invoke;read;\n0;ok;read;"
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == "holds")
  }
}
