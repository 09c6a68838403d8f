import DistCheckLogs
import Foundation
import TestSupport
import Testing

@testable import DistCheckHistories

/// Reads histories in every format, and tests the errors for malformed files.
@Suite(.timed) struct HistoryReaderTests {
  static let fixtures = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures")

  /// The operations as text, with their process.
  private func operations(_ history: RecordedHistory) -> [String] {
    (0..<history.count).map { "\(history.processes[history.span($0).process]): \(history.line($0))" }
  }

  private func read(_ name: String) throws -> RecordedHistory {
    try RecordedHistory(reading: Self.fixtures.appending(path: name).path)
  }

  @Test func edn() throws {
    let history = try read("stale-read.edn")
    #expect(history.type == .register)
    #expect(operations(history) == ["0: write 1 → ok", "0: write 2 → ?", "1: read → 2", "2: read → 1"])
    #expect(history.span(1).line == 5 && history.span(1).end == .max)
    #expect(history.times.elementsEqual(stride(from: 1_000_000, through: 8_000_000, by: 1_000_000)))

    let keyed = try read("keys.edn")
    #expect(keyed.type == .casRegister && keyed.remarks.count == 1)
    #expect(operations(keyed) == ["0: write 3 = 7 → ok", "1: cas 3 from 7 to 8 → ok", "2: read 3 → 8"])

    let set = try read("set.edn")
    #expect(set.type == .set)
    #expect(operations(set) == ["0: add 1 → ok", "1: read → {1, 2}", "0: add 2 → ?"])
  }

  @Test func json() throws {
    let lock = try read("lock.json")
    #expect(lock.type == .mutex)
    #expect(operations(lock) == ["0: acquire → ok", "1: acquire → ok", "0: release → ok"])
    #expect(operations(try read("queue.ndjson")) == ["0: enqueue 1 → ok", "0: enqueue 2 → ok", "1: dequeue → 2"])
  }

  @Test func logsAndTexts() throws {
    let log = try read("jepsen.log")
    #expect(log.type == .casRegister)
    #expect(operations(log) == ["0: read → nil", "1: cas from 0 to 3 → ?", "2: write 4 → failed"])
    let store = try read("store.txt")
    #expect(store.type == .kv)
    #expect(
      operations(store) == [
        "0: append \"x 0 0 y\" to a → ok", "1: read a → \"\"", "0: write a = \"\"q\"\n\" → ok",
      ])
  }

  @Test func transactions() throws {
    let fork = try read("long-fork.txt")
    #expect(fork.type == .rwRegister && !fork.hasRealTime && fork.processes.count == 3)
    #expect(operations(fork)[2] == "1: read 1 → 11, read 2 → 20")
    let lists = try read("lists.edn")
    #expect(lists.type == .listAppend && lists.processes.count == 2)
    #expect(operations(lists) == ["0: append 1 to 8, read 9 → []", "1: append 2 to 9, read 8 → [1]"])
    #expect(operations(try read("write-skew.ndjson"))[0] == "alice: read bob → nil, write alice = off")
  }

  /// Detects a transfer that appears to be undone, and money that disappears.
  @Test func bank() throws {
    let path = Self.fixtures.appending(path: "bank.edn")
    let history = try RecordedHistory(reading: path.path)
    #expect(history.type == .bank)
    #expect(operations(history)[1] == "1: add -5 to 0, add 5 to 1")
    guard case .violated(let violation)? = HistoryReport(checking: history, file: "bank").findings.first?.verdict else {
      Issue.record("the stale read was not found")
      return
    }
    #expect(violation.core == [2, 3])
    let text = try String(contentsOf: path, encoding: .utf8)
    // A completion event need not repeat the details of its operation.
    let brief = try RecordedHistory(parsing: text.replacing(":type :ok :f :transfer", with: ":type :ok"))
    #expect(operations(brief) == operations(history))
    let stale = "{:process 2 :type :ok :f :read :value {0 100, 1 100}}"
    for (balances, expected) in [("{0 95, 1 105}", HistoryReport.Summary.holds), ("{0 95, 1 100}", .violated)] {
      let other = text.replacing(stale, with: stale.replacing("{0 100, 1 100}", with: balances))
      #expect(HistoryReport(checking: try RecordedHistory(parsing: other), file: "bank").summary == expected)
    }
  }

  /// A value that is read before any write may be the initial value of all registers.
  @Test func initialValues() throws {
    let text = """
      [{:process 0, :type :invoke, :f :txn, :value [[:read :x nil] [:write :y 1]]}
       {:process 0, :type :ok, :f :txn, :value [[:read :x 0] [:write :y 1]]}
       {:process 0, :type :invoke, :f :txn, :value [[:write :x 0] [:write :y 1]]}
       {:process 0, :type :ok, :f :txn, :value [[:write :x 0] [:write :y 1]]}]
      """
    let history = try RecordedHistory(parsing: text)
    #expect(history.count == 2 && history.reading.initial == "0 (inferred)")
    #expect(HistoryReport(checking: history, file: "text").summary != .violated)
    let wrong = text.replacing("[:read :x 0]", with: "[:read :x 7]")
    #expect(HistoryReport(checking: try RecordedHistory(parsing: wrong), file: "text").summary == .violated)
  }

  @Test(.needs(.tool("gzip", isMandatoryInCI: true))) func gzip() async throws {
    let copy = FileManager.default.temporaryDirectory.appending(path: "history-\(UUID()).edn")
    try FileManager.default.copyItem(at: Self.fixtures.appending(path: "stale-read.edn"), to: copy)
    let outcome = try await Outcome.of(
      URL(filePath: "/usr/bin/env"), ["gzip", copy.path], in: copy.deletingLastPathComponent())
    #expect(outcome.code == 0)
    defer { try? FileManager.default.removeItem(atPath: copy.path + ".gz") }
    #expect(try RecordedHistory(reading: copy.path + ".gz").count == 4)
  }

  /// Each error message names the file, the line and the reason.
  @Test(arguments: [
    ("[\n {:type :ok", 2, "the file ends in the middle of the event that begins here"),
    ("\n[\n", 2, "the list that begins here is not closed"),
    ("[{:type :invoke,\n :f [:read}\n :process 0}]", 2, "} does not match the opening [ (column 11)"),
    ("{:type :invoke, :f :read, :process}", 1, "the last key of a map has no value (column 35)"),
    (
      "{\"kind\": \"invoke\"}", 1,
      "the event has no type; if the field has a different name, pass --field type=NAME; or \(TriedAdvice.mapping)"
    ),
    (
      "client,phase,op\nann,later,read", 1,
      "the table has no column called type; if the field has a different name, pass --field type=NAME; or \(TriedAdvice.mapping)"
    ),
    (
      "{:type :ok, :f :read, :process 3}\n{:type :invoke, :f :read, :process 3}", 1,
      "process 3 has no pending operation to complete: it was never invoked, or has already completed"
    ),
    (
      "[{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value {0 1, 1 1}}\n"
        + "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 7}]", 3,
      "in a bank history, a read must return a map of balances"
    ),
    (
      "hello", 1,
      "unknown history format; expected JSON, EDN, CSV, logfmt, or the text format of Jepsen, Plume or AWDIT; "
        + "for other text, name the fields with --pattern REGEX; or \(TriedAdvice.mapping)"
    ),
    ("w 1", 1, "expected r KEY VALUE, w KEY VALUE, or a separator line of - or ="),
  ])
  func errors(text: String, line: Int, reason: String) {
    #expect(throws: LogError(reason, file: "text", line: line)) { try RecordedHistory(parsing: text) }
  }

  /// In each case, the last line contains an invalid event.
  @Test(arguments: [
    (
      ["invoke write 1", "invoke read null"],
      "process 0 invokes an operation while its operation from line 1 is still pending"
    ),
    (
      ["invoke write 1", "ok write 1", "ok write 1"],
      "process 0 has no pending operation to complete: it was never invoked, or has already completed"
    ),
    (
      ["invoke write 1", "ok write 1", "invoke push 1"],
      "the operation push is not valid for a register, kv or cas-register, which earlier lines imply; see --type, "
        + "--function and --ignore"
    ),
    (["invoke write 1", "ok read 1"], "the operation completes as \"read\", but was invoked as write in line 1"),
    (
      ["invoke add null"],
      "the operation has no value; if the field has a different name, pass --field value=NAME; or \(TriedAdvice.mapping)"
    ),
    (
      ["invoke jump 1"],
      "unknown operation \"jump\"; if it writes only to a missing key, pass --function jump=write-if-absent; "
        + "if it also overwrites a value, pass --function jump=write; to skip it, pass --ignore jump"
    ),
    (
      ["closed write 1"],
      "the type \"closed\" is not one of invoke, ok, fail and info; if it ends an operation, pass --error closed=ok, "
        + "or fail or info instead of ok; or \(TriedAdvice.mapping)"
    ),
    (["invoke txn [[\"w\",\"x\"]]"], "[w x] is not a valid transaction step, such as [r x nil] or [w x 1]"),
  ])
  func mistakes(events: [String], reason: String) {
    let lines = events.map { event in
      let words = event.split(separator: " ", maxSplits: 2)
      return "{\"process\": 0, \"type\": \"\(words[0])\", \"f\": \"\(words[1])\", \"value\": \(words[2])}"
    }
    #expect(throws: LogError(reason, file: "text", line: events.count)) {
      try RecordedHistory(parsing: lines.joined(separator: "\n"))
    }
  }

  /// Time that goes backwards is an error in distcheck's own format, but does occur in Jepsen's histories.
  @Test func clocks() throws {
    let lines = ["5", "3"].map { "{\"process\": \($0), \"type\": \"invoke\", \"f\": \"read\", \"time\": \($0)}" }
    #expect(throws: LogError("the clock runs backwards: 3 comes after 5", file: "text", line: 2)) {
      try RecordedHistory(parsing: lines.joined(separator: "\n"))
    }
    let history = try RecordedHistory(parsing: "[\(lines.joined(separator: ",\n"))]")
    #expect(history.count == 2 && history.times.isEmpty && history.remarks.count == 1)
  }

  @Test(arguments: ["", "\n\n", "[]", "; nothing", "# nothing", "[{:process :nemesis, :type :info, :f :kill}]"])
  func empty(text: String) throws {
    let report = HistoryReport(checking: try RecordedHistory(parsing: text), file: "text")
    #expect(report.summary == .empty)
    #expect(report.text()[0] == "text: has no operations, so there is nothing to check")
  }

  /// Replays the fuzzer's seed inputs and findings.
  @Test func fuzzing() throws {
    for file in try FileManager.default.contentsOfDirectory(at: Self.fixtures, includingPropertiesForKeys: nil) {
      let bytes = [UInt8](try Data(contentsOf: file))
      #expect(bytes.withUnsafeBufferPointer { fuzzHistory($0.baseAddress!, $0.count) } == 0)
    }
  }
}
