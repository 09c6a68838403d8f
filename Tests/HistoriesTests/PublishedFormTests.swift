import DistCheckHistories
import DistCheckLogs
import Foundation
import TestSupport
import Testing

/// Tests reading the history formats of other tools.
@Suite(.timed) struct PublishedFormTests {
  /// A write returns at time 20. A read that starts at time `call` does not see the written value.
  @Test(arguments: [(20, "", "holds"), (21, "", "violated"), (21, "timed out", "holds")])
  func oneRecordForEachOperation(call: Int, error: String, answer: String) throws {
    for text in [
      """
      {"ClientId":1,"Input":{"Op":"Get","Key":"x","Value":""},"Call":\(call),"Output":{"Value":""},"Return":40}
      {"ClientId":0,"Input":{"Op":"Put","Key":"x","Value":"a"},"Call":10,"Output":{"Error":"\(error)"},"Return":20}
      """, "Client,F,Value,Start_Time,End_Time,Error\n0,write,1,9.5,20,\(error)\n1,read,,\(call),40,",
    ] { #expect(try RecordedHistory(parsing: text).answer("linearizable") == answer, "\(text)") }
  }

  @Test func headersInAnyCase() throws {
    var options = ReadingOptions()
    options.fields[.process] = "employ\u{E9}"
    let text = "EMPLOYE\u{301},TYPE,F,Value\n0,Invoke,Write,1\n0,OK,Write,1\n0,Invoke,Read,\n0,OK,Read,"
    #expect(try RecordedHistory(parsing: text, options: options).answer("sequential") == "violated")
  }

  @Test(arguments: [("a", 2, "holds"), ("b", 3, "holds"), ("a", 3, "violated"), ("b", 2, "violated")])
  func etcd(value: String, revision: Int, answer: String) throws {
    func put(_ value: String) -> String {
      #"{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"k","Value":{"Value":"\#(value)"}}}]}}"#
    }
    let text = """
      {"ClientId":0,"Input":\(put("a")),"Call":1,"Output":{"Txn":{"Results":[{}]},"Revision":2},"Return":4}
      {"ClientId":1,"Input":\(put("b")),"Call":2,"Output":{"Error":"deadline exceeded"},"Return":3}
      {"ClientId":0,"Input":{"Type":"range","Range":{"Start":"k"}},"Call":5,"Output":{"Range":{"Count":1,\
      "KVs":[{"Key":"k","Value":{"Value":"\(value)"},"ModRevision":\(revision)}]},"Revision":\(revision)},"Return":6}
      """
    #expect(try RecordedHistory(parsing: text).answer("linearizable") == answer)
  }

  @Test(arguments: [
    #"{"Read":{"variable":A,"version":null}},{"Write":{"variable":B,"version":0}}"#, #"["r",A,0],["w",B,1]"#,
    #"{"write":false,"variable":A,"value":0,"success":true},{"write":true,"variable":B,"value":1,"success":true}"#,
  ]) func dbcopJSON(events: String) throws {
    let sessions = [("1", "2"), ("2", "1")].map {
      #"[{"events":[\#(events.replacing("A", with: $0).replacing("B", with: $1))],"committed":true}]"#
    }
    let text = "{\n\"params\":{},\n\"data\":[\(sessions.joined(separator: ",\n"))]}"
    let history = try RecordedHistory(parsing: text)
    #expect(history.answer("snapshot-isolation") == "holds" && history.answer("serializable") == "violated")
    #expect(try RecordedHistory(parsing: "[\n\(sessions.joined(separator: ","))]").answer("serializable") == "violated")
    for damaged in [text + text, text.replacing("committed", with: "done")] {
      #expect(throws: LogError.self) { try RecordedHistory(parsing: damaged) }
    }
  }

  @Test(.needs(.tool("gzip", isMandatoryInCI: true))) func dbcop() async throws {
    func words(_ numbers: UInt8...) -> [UInt8] { numbers.flatMap { [$0, 0, 0, 0, 0, 0, 0, 0] } }
    func session(reads: UInt8, writes: UInt8) -> [UInt8] {
      [words(1, 2), [0], words(reads, 0), [1, 1], words(writes, 10), [1, 1]].flatMap { $0 }
    }
    let bytes = words(0, 2, 2, 1, 2, 0, 0, 0, 2) + session(reads: 1, writes: 2) + session(reads: 2, writes: 1)
    let workspace = try Workspace()
    func read(_ bytes: [UInt8]) throws -> RecordedHistory {
      try Data(bytes).write(to: workspace.folder.appending(path: "h"))
      return try RecordedHistory(reading: workspace.folder.appending(path: "h").path)
    }
    #expect(try read(bytes).answer("snapshot-isolation") == "holds" && read(bytes).answer("serializable") == "violated")
    for length in 48..<bytes.count {
      let hasTransaction = length >= 72 + session(reads: 1, writes: 2).count
      #expect(
        (try? read(Array(bytes.prefix(length))))?.answer("serializable") == (hasTransaction ? "inconclusive" : nil))
    }

    var longer = bytes + session(reads: 3, writes: 4)
    longer[64] = 3
    for length in bytes.count..<longer.count {
      #expect(try read(Array(longer.prefix(length))).answer("serializable") == "violated")
    }

    _ = try read(longer)
    _ = try await Outcome.of(URL(filePath: "/usr/bin/env"), ["gzip", "h"], in: workspace.folder)
    let packed = try Data(contentsOf: workspace.folder.appending(path: "h.gz"))
    for lost in 0..<12 { #expect(try read(Array(packed.dropLast(lost))).answer("serializable") == "violated") }
  }

  @Test(arguments: [
    ("0,write,1,1,2;0,write,2,3,4;0,read,1,4,5", "linearizable", "violated"),
    ("0,write,1,1,2;0,write,2,3,4;0,read,2,4,5;1,read,1,4,4", "linearizable", "holds"),
    ("0,write,1,1,4;0,read,,4,5;1,read,,2,4;1,read,,4,6", "linearizable", "violated"),
    ("0,write,1,1,4;0,read,1,4,5;1,read,,2,4;1,read,,4,6", "linearizable", "inconclusive"),
    ("0,write,1,1,4;0,read,1,4,5;1,read,,2,4;1,read,,4,6", "sequential", "holds"),
    ("0,write,1,1,4;0,read,,4,5;0,read,,2,6", "linearizable", "holds"),
    ("0,write,1,1,2;0,write,2,3,0;0,read,,4,5", "sequential", "violated"),
    (
      "0,write,1,2026-01-01T00:00:00Z,2026-01-01T00:00:00.000000001Z;1,read,,2026-01-01T00:00:00.000000002Z,2026-01-01T00:00:01Z",
      "linearizable", "violated"
    ),
  ]) func timesAndClients(rows: String, model: String, answer: String) throws {
    #expect(
      try RecordedHistory(parsing: "client,f,value,start,end\n" + rows.replacing(";", with: "\n")).answer(model)
        == answer)
  }

  /// Go writes all fields of a reply, though only a `cas` sets `Ok`.
  @Test(arguments: [(1, false, "violated"), (1, true, "holds"), (2, false, "violated"), (2, true, "holds")])
  func zeroValues(read: Int, isUnknown: Bool, answer: String) throws {
    let text = [("write", "1"), ("cas", "[1,2]"), ("read", "0")].enumerated().map {
      """
      {"ClientId":\($0),"Call":\(2 * $0),"Return":\(2 * $0 + 1),"Input":{"Op":"\($1.0)","Value":\($1.1)},\
      "Output":{"Ok":false,"Error":0,"Found":true,"Got":\(read),"Unknown":\(isUnknown && $0 == 1)}}
      """
    }
    var options = ReadingOptions()
    options.fields[.value] = "Got"
    #expect(
      try RecordedHistory(parsing: text.joined(separator: "\n"), options: options).answer("linearizable") == answer)
  }

  @Test(arguments: [("true", "1", "holds"), ("true", "null", "violated"), ("false", "1", "refused")])
  func flatRecords(isOK: String, read: String, answer: String) throws {
    let text = """
      {"client":0,"op":"write","value":1,"Result":"OK","ok":\(isOK),"error":"<nil>","start":1,"end":2}
      {"client":0,"op":"read","Result":\(read),"ok":true,"start":3,"end":4}
      {"client":0,"op":"read","start":5,"end":"0001-01-01T00:00:00Z"}
      """
    var options = ReadingOptions()
    options.fields[.value] = "Result"
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == answer)
  }

  @Test func aNullInTheChosenFieldIsNotReplacedByAnotherField() throws {
    var options = ReadingOptions()
    options.fields[.value] = "got"
    func history(_ result: String) throws -> RecordedHistory {
      try RecordedHistory(
        parsing: """
          {"client":0,"op":"write","value":1,"got":null,"start":1,"end":2}
          {"client":0,"op":"read",\(result),"start":3,"end":4}
          """, options: options)
    }
    #expect(try history(#""output":{"got":null,"value":1}"#).line(1) == history(#""output":null"#).line(1))
    #expect(try history(#""output":{"got":1,"value":2}"#).line(1) == "read → 1")
    #expect(throws: LogError.self) { try history(#""got":null,"value":1"#) }
  }
}
