import DistCheckLogs
import DistCheckSystem
import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests which values are equal, and how the cells of a table get their types.
@Suite(.timed) struct ValueTests {
  /// A table in which one client runs the steps, each of which is a function and a cell.
  private func table(_ steps: [(String, String)], _ cells: ReadingOptions.Cells? = nil) throws -> RecordedHistory {
    let rows = steps.map { "0,invoke,\($0),\($0 == "read" ? "" : $1)\n0,ok,\($0),\($1)\n" }
    var options = ReadingOptions()
    options.cells = cells
    return try RecordedHistory(parsing: "process,type,f,value\n" + rows.joined(), options: options)
  }

  private func staleRead(_ old: String, _ new: String, _ cells: ReadingOptions.Cells? = nil) throws -> RecordedHistory {
    try table([("write", old), ("write", new), ("read", old)], cells)
  }

  @Test(arguments: [
    ("1", "1.0", true), ("100", "1e2", true), ("0.5", "5E-1", true), ("0", "-0.0", true), ("1N", "1.00M", true),
    ("100000000000000000000000", "1e23", true), ("1e400", "10e399", true), ("[1 {:a 2}]", "[1.0 {:a 2e0}]", true),
    ("9007199254740992", "9007199254740993.0", false), ("0.1", "0.10000000000000001", false), ("1e400", "1e401", false),
    ("1/3", "2/6", true), ("1/3", "-1/3", false), ("1e-400", "0", false),
    ("1e99999999999999999999", "1e99999999999999999998", false),
    (#""1.1""#, #""1.10""#, false), (#"["1"]"#, "[1]", false), (##"["a b"]"##, #"["a" "b"]"#, false),
  ]) func equality(written: String, read: String, areEqual: Bool) throws {
    let history = try Script.history("0 write \(written); 0 read nil -> \(read)")
    #expect(history.answer("linearizable") == (areEqual ? "holds" : "violated"))
  }

  @Test(arguments: [
    ("#1 draft", "#2 draft"), (#""1.1""#, #""1.10""#), ("a;1", "a;2"), ("a b", "a  b"), (":a", "a"), ("#_x a", "a"),
    ("[a", "[b"), ("9007199254740992", "9007199254740993"), ("0e12", "0e34"),
  ]) func differentCellsStayDifferent(old: String, new: String) throws {
    #expect(try staleRead(old, new).answer("linearizable") == "violated")
    #expect(try table([("write", old), ("write", new), ("read", new)]).answer("linearizable") == "holds")
  }

  @Test(arguments: [("1e12", "10e11"), ("1.1", "1.10"), ("7", "007")])
  func anAmbiguityNamesItsOption(old: String, new: String) throws {
    let report = try staleRead(old, new).report("linearizable")
    let text = report.text().joined()
    #expect(report.summary == .inconclusive && text.contains("\(old) and \(new)") && text.contains("--cells text"))
    #expect(try staleRead(old, new, .text).answer("linearizable") == "violated")
    #expect(try staleRead(old, new, .typed).answer("linearizable") == "holds")
    // Both readings agree here.
    #expect(try table([("write", old), ("write", new), ("read", new)]).answer("linearizable") == "holds")
  }

  @Test func aReportDoesNotDecideAnAmbiguity() throws {
    let report = try staleRead("1.1", "1.10").report()
    #expect(report.obstacle.hasPrefix("no answer: the verdict depends on whether the cells 1.1 and 1.10"))

    // Only a history that is not linearizable gets a note on repeated values.
    let steps = [("write", "1.1"), ("write", "1.10"), ("write", "2"), ("read", "1.1")]
    #expect(try !table(steps).report().notes.joined().contains("the same value"))
    #expect(try table(steps, .typed).report().notes.joined().contains("the same value"))
  }

  @Test func thePageOpensAtTheFailingRead() throws {
    let page = try staleRead("a", "b").report("linearizable").html(id: "h")
    #expect(page.matches(of: /id="(h-\d+)"[^>]* autofocus>/).map { String($0.1) } == ["h-3"])
  }

  @Test func anEmptyStringMayDifferFromNil() throws {
    let steps = [("write", "a"), ("write", "\"\""), ("read", "")]
    let report = try table(steps).report("linearizable")
    #expect(report.summary == .inconclusive && report.text().joined().contains(#"the cell "" is text or nil"#))
    #expect(try table(steps, .text).answer("linearizable") == "violated")
    #expect(try table(steps, .typed).answer("linearizable") == "holds")
    #expect(try table([("write", "a"), ("write", "\"\""), ("read", "\"\"")]).answer("linearizable") == "holds")
  }

  /// Each file has only one way to write nil.
  @Test(arguments: ["\"\"", #"\N"#]) func spellingsOfNil(cell: String) throws {
    let rows = ["0,invoke,read,\(cell)", "0,ok,read,\(cell)", "0,invoke,write,a", "0,ok,write,a"]
    let text = (["process,type,f,value"] + rows).joined(separator: "\n") + "\n"
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == "holds")
  }

  @Test func theWholeColumnDecides() throws {
    let steps = [("write", "01e2"), ("write", "10e1"), ("read", "01e2"), ("write", "3f9a")]
    #expect(try table(steps).answer("linearizable") == "violated")
  }

  @Test func theObjectDecides() throws {
    #expect(try table([("add", "1"), ("add", "2.0"), ("read", "3")]).answer("linearizable") == "holds")
    #expect(try table([("append", "00"), ("append", "7"), ("read", "007")]).answer("linearizable") == "holds")
    #expect(try table([("append", " "), ("append", "y"), ("read", " y")]).answer("linearizable") == "holds")
    #expect(try table([("append", "00"), ("append", "7"), ("read", "7")]).answer("linearizable") == "violated")
  }

  @Test(arguments: [
    #""[""a"", ""it's""]""#, #""[""a"" ""it's""]""#, #""['a', ""it's""]""#, #""{'a', 'it\'s'}""#,
    #""('\x61', 'it\u0027s')""#,
  ]) func lists(cell: String) throws {
    #expect(try table([("add", "a"), ("add", "it's"), ("read", cell)]).answer("linearizable") == "holds")
    #expect(try table([("add", "a"), ("add", "its"), ("read", cell)]).answer("linearizable") == "violated")
  }

  @Test func postgresMarksAFinalRead() throws {
    let rows = "0,invoke,write,1,f\n0,ok,write,1,f\n1,invoke,read,,t\n1,ok,read,,t\n"
    #expect(try RecordedHistory(parsing: "process,type,f,value,final\n" + rows).answer("eventual") == "violated")
  }

  @Test func theInitialValueIsQuotedForAShell() throws {
    let remarks = try Script.history(#"0 read nil -> "it's $x"; 0 write "a""#).remarks
    #expect(remarks.contains { $0.hasSuffix(#"pass --initial '"it'\''s $x"'."#) }, "\(remarks)")
  }

  @Test(arguments: [
    ("0 transfer {:from 0, :to 1, :amount 10.5}", "the amount 10.5 is not a 64-bit integer"),
    ("0 transfer {:from 0, :to 1}", "must have the fields from, to and amount"),
    (#"0 add a; 0 read nil -> "{a}""#, #"returns the single value "{a}", but a read of a set must return a list"#),
    (#"0 add 1; 0 read nil -> "[1]""#, #"returns the single value "[1]""#),
    ("0 add 1.5; 0 read nil -> 1.5", "cannot add 1.5 to a counter"),
  ]) func aRefusalNamesTheValue(script: String, message: String) {
    let error = #expect(throws: LogError.self) { try Script.history(script) }
    #expect(error?.description.contains(message) == true)
  }

  @Test func anAmountIsAnIntegerInEverySpelling() throws {
    let script = "0 read nil -> {0 9, 1 9}; 0 transfer {:from 0, :to 1, :amount 2.0}; 0 read nil -> {0 7, 1 11}"
    #expect(try Script.history(script).answer("strict-serializable") == "holds")
  }

  @Test func aListKeepsTheSpellingOfItsNumbers() throws {
    let lost = [("add", "007"), ("add", "7"), ("read", "[7]")]
    #expect(try table(lost).answer("linearizable") == "inconclusive")
    #expect(try table(lost, .text).answer("linearizable") == "violated")
    #expect(try table(lost, .typed).answer("linearizable") == "holds")
    #expect(try table([("add", "1"), ("read", "[1.0]")]).answer("linearizable") == "holds")

    let versions = [("enqueue", "1.10"), ("enqueue", "1.1"), ("enqueue", "1.2.3")]
    #expect(try table(versions + [("drain", "[1.10 1.1 1.2.3]")]).answer("linearizable") == "holds")
    #expect(try table(versions + [("drain", "[1.1 1.10 1.2.3]")]).answer("linearizable") == "violated")
  }

  @Test func timesThatSpanCenturiesAreNotMeasured() throws {
    let history = try Script.history("0 write 1 :time -9e18; 0 write 2 :time 0; 1 read nil :time 9e18 -> 1 :time 9e18")
    #expect(history.times.isEmpty && history.report().summary == .violated)
  }

  @Test(arguments: ["None", "True", #"\N"#]) func theInitialValueIsReadAsACell(cell: String) throws {
    var options = ReadingOptions()
    options.initial = cell
    let text = "process,type,f,value\n0,invoke,read,\n0,ok,read,\(cell)\n0,invoke,write,1\n0,ok,write,1\n"
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == "holds")
  }

  @Test func overlappingProcessesHaveDifferentNames() throws {
    let text = "process,type,f,value\n1.1,invoke,write,1\n1.10,invoke,read,\n1.10,ok,read,1\n1.1,ok,write,1\n"
    let history = try RecordedHistory(parsing: text)
    #expect(history.processes.count == 2 && history.remarks.joined().contains("compared as text"))
  }

  @Test func aListIsNotTheResultOfAppendingText() {
    let error = #expect(throws: LogError.self) { try Script.history("0 append 1; 0 append 2; 0 read nil -> [1 2]") }
    #expect(error?.description.contains("this read returns a list") == true)
  }

  @Test(arguments: [
    #"{"process":0,"type":"invoke","f":"write","value":VALUE}"#, "{:process 0 :type :invoke :f :write :value VALUE}",
    "process,type,f,value\n0,invoke,write,VALUE",
  ]) func deepNestingIsRefusedAsSuch(text: String) {
    let value = String(repeating: "[", count: 5_000) + String(repeating: "]", count: 5_000)
    // The command reads on a large stack. A test's own stack has only 512 kB on macOS.
    let result = SystemThread.withLargeStack {
      Result<RecordedHistory, any Error> { try RecordedHistory(parsing: text.replacing("VALUE", with: value)) }
    }
    let error = #expect(throws: LogError.self) { try result.get() }
    #expect(error?.description.contains("nested more than") == true)
  }

  @Test(arguments: ["1769860800000", "1769860800000.0", #""1769860800000""#, "1.7698608e12"])
  func aTimeHasOneUnitInEverySpelling(start: String) throws {
    let text = """
      {"process": 0, "type": "invoke", "f": "write", "value": 1, "time": \(start)}
      {"process": 0, "type": "ok", "f": "write", "value": 1, "time": 1769860800000.25}
      """
    #expect(try RecordedHistory(parsing: text).times == [1_769_860_800_000_000_000, 1_769_860_800_000_250_000])

    var options = ReadingOptions()
    options.timeUnit = .microseconds
    #expect(
      try RecordedHistory(parsing: text, options: options).times == [1_769_860_800_000_000, 1_769_860_800_000_250])
  }

  /// The line is longer than the pieces in which it is read, and the strings look like the ends of events.
  @Test(.needs(.fullSize)) func anArrayOnOneLine() throws {
    let value = String(repeating: #"},{\"a\":1}, "#, count: 3_000)
    let events = (0..<40).map {
      #"{"process":0,"type":"\#($0 % 2 == 0 ? "invoke" : "ok")","f":"write","value":"\#(value)"}"#
    }
    let workspace = try Workspace()
    let file = try workspace.write("history.json", "[\(events.joined(separator: ","))]")
    let history = try RecordedHistory(reading: file.path, options: ReadingOptions())
    #expect(history.count == 20 && history.names.count == 1 && history.gaps.isEmpty)
  }
}
