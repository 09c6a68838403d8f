import DistCheck
import DistCheckMessages
import DistCheckReporting
import TestSupport
import Testing

/// Tests reading the telemetry, traces and timestamps that ordinary services write.
@Suite(.timed) struct ServiceLogTests {
  private let verify: LockVerifier
  private let timed: LockLog = LockLog(order: .partial(skew: 0.1))

  init() throws { verify = try LockVerifier() }

  /// Builds an OpenTelemetry batch for one pod. The pod's name identifies the client, and each record's time in seconds
  /// is also its span ID.
  private func batch(_ pod: String, _ steps: KeyValuePairs<Int, String>, of signal: String = "Spans", more: String = "")
    -> String
  {
    func attribute(_ key: String, _ value: String) -> String {
      #"{"key":"\#(key)","value":{"unknown":1,"stringValue":"\#(value)"}}"#
    }
    let records = steps.map {
      #"{\#(more)"spanId":"\#($0)","startTimeUnixNano":"\#($0)000000000","attributes":[\#(attribute("step", $1))]}"#
    }
    let resource = #""resource":{"attributes":[\#(attribute("service.name", "lock")),\#(attribute("client", pod))]}"#
    let list = #""\#(signal == "Spans" ? "spans" : "logRecords")":[\#(records.joined(separator: ","))]"#
    return #"{"resource\#(signal)":[{\#(resource),"unknown":[1],"scope\#(signal)":[{"unknown":[],\#(list)}]}]}"# + "\n"
  }

  @Test(arguments: ["Spans", "Logs"]) func namesCanBeInSnakeCase(signal: String) throws {
    func snakeCase(_ text: String) -> String { text.map { $0.isUppercase ? "_\($0.lowercased())" : "\($0)" }.joined() }
    for (second, verdict) in [("Give", VerificationReport.Verdict.accepted), ("Take", .rejected)] {
      let log = snakeCase(batch("a", [1: "Take", 2: second], of: signal))
      #expect(try verify(log.replacing("_take", with: "Take").replacing("_give", with: "Give")).verdict == verdict)
    }
  }

  @Test func theEventsOfASpanAreLinesOrAGap() throws {
    let event = #"{"timeUnixNano":"1500000000","attributes":[{"key":"step","value":{"stringValue":"Take"}}]}"#
    let log = batch("a", [1: "Take"], more: #""events":[\#(event)],"#)
    let report = try verify(log)
    #expect(report.verdict == .inconclusive && report.hasNote("readsSpanEvents"))
    #expect(try verify(log, allowing: [.unmappedLines]).verdict == .accepted)
    #expect(try verify(log, readsSpanEvents: true).verdict == .rejected)
  }

  @Test(arguments: [#""droppedEventsCount":N,"#, #""dropped_events_count":"N","#, #""droppedAttributesCount":N,"#])
  func whatTheSDKHasDroppedIsAGap(field: String) throws {
    for (second, verdict) in [("Give", VerificationReport.Verdict.accepted), ("Take", .rejected)] {
      func log(dropping count: Int) -> String {
        batch("a", [1: "Take", 2: second], more: field.replacing("N", with: "\(count)"))
      }
      let report: VerificationReport = try verify(log(dropping: 40))
      #expect(report.verdict == .inconclusive && report.hasNote("OpenTelemetry has dropped 40 "))
      #expect(try verify(log(dropping: 40), allowing: [.missingLines]).verdict == verdict)
      #expect(try verify(log(dropping: 0)).verdict == verdict)
    }
  }

  @Test(arguments: ["step=Take, client=a, retried", "step=Take, client=a, took 3 ms", #"step="Take", client=a,"#])
  func aCommaBeforeAWordIsNoPartOfAValue(line: String) throws {
    #expect(try verify(line + "\nstep=Give, client=a\n").verdict == .accepted)
  }

  /// The first is the header of a ZIP archive, and the second is UTF-16.
  @Test(arguments: ["PK\u{3}\u{4}\u{14}\0\0", "s\0t\0e\0p\0"]) func binaryDataIsNoLog(data: String) throws {
    let log: String = "step=Take client=a\nstep=Give client=a\n"
    #expect { try verify("data " + data + "\n" + log) } throws: { "\($0)".contains("the file is not text") }
    let report: VerificationReport = try verify(log + data + "\n" + log)
    #expect(report.verdict == .inconclusive && report.hasNote("a:3: the line contains bytes that are not text"))
  }

  @Test func commasMaySeparatePairs() throws {
    #expect(try verify("step=Take, client=a\nclient=a, step=Give\n").verdict == .accepted)
    #expect(try verify("step=Take, client=a\nclient=b, step=Give\n").verdict == .rejected)
  }

  /// The first step back is small, and the advice must cover the later one too.
  @Test func theAdvisedSkewAdmitsEveryStepBack() throws {
    let log = zip([10, 9.8, 11, 10.5], ["Take", "Give", "Take", "Give"]).map { "t=\($0) step=\($1) client=a\n" }
      .joined()
    #expect(try verify(log).hasNote(".partial(skew: 0.51)"))
    let error = #expect(throws: (any Error).self) { try verify(log, by: timed) }
    #expect(String(describing: error).contains(".partial(skew: 0.51)"))
    #expect(try verify(log, by: LockLog(order: .partial(skew: 0.51))).verdict == .accepted)
  }

  @Test func theTimesOfSpansMustBeUsed() throws {
    let log = "{\"msg\":\"starting\"}\n" + batch("a", [1: "Take", 4: "Give"]) + batch("b", [2: "Take", 3: "Give"])
    let report = try verify(log)
    #expect(report.ordering.processes == 2 && report.verdict == .inconclusive && report.hasNote("--allow unused-order"))
    #expect(try verify(log, by: timed).verdict == .rejected)
  }

  @Test(arguments: ["Spans", "Logs"]) func aBatchCanArriveTwice(signal: String) throws {
    let once = batch("a", [1: "Take", 2: "Give"], of: signal)
    let report = try verify(once + once)
    #expect(report.verdict == .accepted && report.lines == 2 && report.hasNote("ignored 2 records"))
    #expect(try verify(once, once, names: ["a.log.1", "a.log"]).lines == 2)
  }

  @Test func whatIsNotACopy() throws {
    #expect(try verify(batch("a", [1: "Take", 1: "Take"], of: "Logs")).verdict == .rejected)
    #expect(throws: (any Error).self) { try verify(batch("a", [1: "Take", 1: "Give"])) }
  }

  @Test func oneRepeatedRecordIsNoDuplicate() throws {
    let take = batch("a", [1: "Take"], of: "Logs")
    let report = try verify(take + take)
    #expect(report.verdict == .inconclusive && report.hasNote("log.record.uid"))

    let identified = take.replacing(
      #"{"key":"step""#, with: #"{"key":"log.record.uid","value":{"stringValue":"u"}},{"key":"step""#)
    #expect(try verify(identified + identified).verdict == .accepted)
  }

  /// Spans of client a, each with a start time in seconds and a step.
  private func spans(_ steps: [(start: Int, step: String)]) -> String {
    steps.enumerated().map { index, span in
      batch("a", [span.start: span.step]).replacing(#""spanId":""#, with: #""spanId":"\#(index)-"#)
    }.joined()
  }

  @Test func equalStartTimesDoNotOrderSpans() throws {
    #expect(try verify(spans([(1, "Give"), (1, "Take"), (2, "Take")]), by: timed).verdict == .accepted)
    #expect(try verify(spans([(1, "Take"), (1, "Take"), (2, "Give")]), by: timed).verdict == .rejected)
    #expect(try verify(spans([(1, "Give"), (2, "Take")]), by: timed).verdict == .rejected)
  }

  @Test func tooManySpansWithOneStartTime() throws {
    let report = try verify(spans(Array(repeating: (1, "Give"), count: 65)), by: timed)
    #expect(report.verdict == .inconclusive && report.hasNote("record more precise times"))
  }

  @Test(arguments: [["a.log.2", "a.log.1", "a.log"], ["a.log.1", "a.log.2", "a.log"]])
  func timestampsOrderRotatedFiles(names: [String]) throws {
    func line(_ second: Int, _ step: String) -> String { "time=2026-01-31T12:00:0\(second)Z step=\(step) client=a\n" }
    #expect(try verify(line(1, "Take"), line(2, "Give"), line(3, "Take"), names: names).verdict == .accepted)
    #expect(try verify(line(2, "Take"), line(1, "Give"), line(3, "Take"), names: names).verdict == .rejected)
  }

  /// Each log fits only in the order of logrotate's numbers, or only in the opposite order.
  @Test(arguments: [
    (["2026-10-25T02:59:00", "2026-10-25T02:01:00", "2026-10-25T03:30:00"], "inconclusive inconclusive"),
    (["2026-10-25T02:59:00Z", "2026-10-25T02:01:00Z", "2026-10-25T03:30:00Z"], "rejected accepted"),
    (["2026-10-25T12:59:00", "2026-10-25T12:01:00", "2026-10-25T13:30:00"], "rejected accepted"),
    (["12:00:02", "12:00:01", "12:00:03"], "inconclusive inconclusive"),
    (["12:00:01", "12:00:02", "12:00:03"], "accepted rejected"),
    (["2026-01-31T12:00:01Z", "2026-01-31T12:00:01Z", "2026-01-31T12:00:03Z"], "accepted inconclusive"),
  ]) func anUncertainOrderOfRotatedFiles(times: [String], verdicts: String) throws {
    let reports = try [["Take", "Give", "Take"], ["Give", "Take", "Take"]].map { steps in
      let files = zip(times, steps).map { "time=\($0) step=\($1) client=a\n" }
      return try verify(files[0], files[1], files[2], names: ["a.log.2", "a.log.1", "a.log"])
    }
    #expect(reports.map(\.verdict.rawValue).joined(separator: " ") == verdicts)
    #expect(reports.allSatisfy { $0.hasNote("concatenate the files") == ($0.verdict == .inconclusive) })
  }

  @Test func aLinkDoesNotOrderStarts() throws {
    let log =
      batch("a", [1: "Take", 2: "Give"], more: #""links":[{"spanId":"3"},{"spanId":"9"}],"#) + batch("b", [3: "Take"])
    #expect(try verify(log, by: timed).verdict == .accepted)
  }

  @Test func aCutBatchCanHoldEarlierRecords() throws {
    let log = batch("a", [1: "Take", 3: "Take"]) + batch("a", [2: "Give"]).dropLast(3)
    #expect(try verify(log).files[0].cutOff != nil && verify(log).rejection == nil)
    let overlapping = batch("a", [3: "Take"]) + batch("a", [1: "Take"]) + batch("a", [2: "Give"]).prefix(30)
    #expect(try verify(overlapping).verdict == .inconclusive)
  }

  @Test(arguments: [#""id":"2","parentId":"1""#, #""id":"1","shared":true"#]) func zipkinParents(child: String) throws {
    func span(_ ids: String, _ time: Int, _ step: String, _ client: String) -> String {
      #"{"traceId":"t",\#(ids),"timestamp":\#(time),"localEndpoint":{"serviceName":"\#(client)"},"#
        + #""tags":{"step":"\#(step)","client":"\#(client)"}}"#
    }
    for (ids, expected) in [(child, VerificationReport.Verdict.rejected), (#""id":"2""#, .accepted)] {
      let spans = [span(#""id":"3""#, 3, "Give", "b"), span(ids, 2, "Take", "b"), span(#""id":"1""#, 1, "Take", "a")]
      #expect(try verify("[[\(spans.joined(separator: ","))]]\n", allowing: [.unusedOrder]).verdict == expected)
    }
  }

  @Test func aZipkinSpanWithoutATimeIsNotDropped() {
    let untimed = #"{"traceId":"t","id":"1","tags":{"step":"Take","client":"a"}}"#
    let other = #"{"traceId":"t","id":"2","timestamp":2,"tags":{"step":"Give","client":"a"}}"#
    #expect(throws: (any Error).self) { try verify("[\(untimed),\(other)]\n") }
  }

  private enum Phase { case idle, busy }
  private enum Move: Equatable { case wait, enter(Phase), swap(Int, Bool) }

  @Test func variantsOfITF() throws {
    let unit = ##"{"#tup":[]}"##
    let states = [("wait", unit), ("enter", #"{"tag":"busy","value":\#(unit)}"#), ("swap", ##"{"#tup":[3,true]}"##)]
      .map { #"{"move":{"tag":"\#($0)","value":\#($1)}}"# }
    var moves: [Move] = []
    let mapping = LockLog { line, _ in moves.append(try line["move"].as(Move.self)) }
    _ = try verify("{\"states\":[\(states.joined(separator: ","))]}", names: ["a.itf.json"], by: mapping)
    #expect(moves == [.wait, .enter(.busy), .swap(3, true)])
  }

  @Test(arguments: [##"{"#unserializable":"Nat"}"##, ##"{"#set":[{"#bigint":"many"}]}"##])
  func anUnreadableValueOfITFMattersOnlyIfItIsRead(value: String) throws {
    let trace = #"{"states":[{"step":"Take","client":"a","other":\#(value)}]}"#
    #expect(try verify(trace, names: ["a.itf.json"]).verdict == .accepted)
    let reading = LockLog { line, _ in _ = try line["other"].as([Int].self) }
    let error = #expect(throws: (any Error).self) { try verify(trace, names: ["a.itf.json"], by: reading) }
    #expect(String(describing: error).contains(/other.*(unserializable|not a valid ITF value)/))
  }

  @Test func theFileOfALine() throws {
    let mapping = LockLog { line, event in event.is(try line["step"].string, try line.file.as(Lock.Client.self)) }
    let report = try verify(
      "step=Take\n", "step=Give\n", "step=Take\n", names: ["a.log.1", "a.log", "b.log"], by: mapping)
    #expect(report.verdict == .accepted && report.names.map(\.names) == [["a.log", "b.log"]])
  }

  @Test(arguments: [
    ("Dec 31 23:59:59", "Jan  1 00:00:01"), ("I1231 23:59:59.000000", "W0101 00:00:01.000000"),
    ("0229 23:59:59.5", "0301 00:00:01.5"), ("31 Dec 23:59:59.000", "01 Jan 00:00:01.000"),
    ("23:59:59.250", "00:00:01.250"), ("Feb 28 23:59:59", "Mar  1 00:00:01"),
  ])
  func timesWithoutAYearRollOver(before: String, after: String) throws {
    var times: [Double] = []
    let mapping = LockLog(order: timed.order) { line, event in
      times.append(try line["t"].time)
      event.time = times.last
    }
    _ = try verify("t=\"\(after)\"\n", "t=\"\(before)\"\nt=\"\(after)\"\n", by: mapping)
    // A leap day that turns up late makes the verifier read the logs again.
    #expect(times.suffix(3).map { $0 - times.last! } == [0, -2, 0])
    #expect(throws: (any Error).self) { try verify("t=\"\(after)\"\n", "t=2026-01-01T00:00:00Z\n", by: mapping) }
  }
}
