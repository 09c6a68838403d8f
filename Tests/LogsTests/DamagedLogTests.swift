import DistCheck
import DistCheckMessages
import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// Tests a valid and an invalid log in every format, truncated at many offsets (see `Scale.cuts`) and
/// mixed with other text.
@Suite(.timed) struct DamagedLogTests {
  struct Format: Sendable, CustomTestStringConvertible {
    var testDescription: String
    var name: String = "log"
    var pattern: String?
    var head: String = ""
    var tail: String = ""
    /// An event, with the placeholders STEP, CLIENT and TICK.
    var event: String
    /// A line of other text, with the placeholder TEXT, or QUOTED for a JSON string.
    var text: String = "TEXT"
    /// The lengths at which a truncated line looks like a log prefix followed by an empty message.
    var barePrefixes: [Int] = []
    /// Whether the file is a single document, which a program would not append to after a crash.
    var isDocument: Bool { !tail.isEmpty }
    var isTelemetry: Bool { event.contains("TICK000") }

    func events(_ steps: [String]) -> [String] {
      steps.enumerated().map { index, step in
        event.replacing("STEP", with: step.prefix(4)).replacing("CLIENT", with: step.dropFirst(5))
          .replacing("TICK", with: "\(index + 1)") + (isDocument && index < steps.count - 1 ? ",\n" : "\n")
      }
    }
  }

  private static let formats: [Format] = {
    let json = #"{"step":"STEP","x":{"y":1},"client":"CLIENT"}"#
    let escaped = json.replacing("\"", with: "\\\"")
    let attributes =
      #""attributes":[{"key":"step","value":{"stringValue":"STEP"}},{"key":"client","value":{"stringValue":"CLIENT"}}]"#
    let span = #"{"spanId":"TICK","startTimeUnixNano":"TICK000",\#(attributes)}"#
    let zipkin = #"{"traceId":"t","id":"TICK","timestamp":TICK000,"tags":{"step":"STEP","client":"CLIENT"}}"#
    let jaeger =
      #"{"traceID":"t","spanID":"TICK","operationName":"o","startTime":TICK000,"process":{"serviceName":"s"},"#
      + #""tags":[{"key":"step","value":"STEP"},{"key":"client","value":"CLIENT"}]}"#
    return [
      Format(testDescription: "JSON", event: json),
      Format(testDescription: "pretty JSON", event: "{\n  \"step\": \"STEP\",\n  \"client\": \"CLIENT\"\n}"),
      Format(testDescription: "JSON array", head: "[\n", tail: "]\n", event: json),
      Format(testDescription: "prefixed JSON", event: "web | " + json, text: "web | TEXT", barePrefixes: [5, 6]),
      Format(testDescription: "kubectl", event: "[pod/a] 12:00:0TICK " + json, barePrefixes: [7, 8, 16, 17]),
      Format(testDescription: "prefixed logfmt", event: "12:00:0TICK step=STEP client=CLIENT", barePrefixes: [8, 9]),
      Format(
        testDescription: "timed pattern", pattern: #"^\S+ \S+ (?<step>\w+) (?<client>\w+);"#,
        event: "2026-01-02 12:00:0TICK STEP CLIENT;", barePrefixes: [19, 20]),
      Format(testDescription: "lines of arrays", event: #"["STEP","CLIENT"]"#),
      Format(testDescription: "escaped JSON", event: "got \"\(escaped)\""),
      Format(testDescription: "logfmt", event: #"step=STEP msg="a b" client=CLIENT"#),
      Format(testDescription: "CSV", head: "step,msg,client\n", event: #"STEP,"a b",CLIENT"#),
      Format(
        testDescription: "pattern", pattern: #"^at \d+ (?<step>\w+) (?<client>\w+)$"#, event: "at TICK STEP CLIENT"),
      Format(
        testDescription: "Docker", event: #"{"log":"\#(escaped)\n","stream":"stdout","time":"TICK"}"#,
        text: #"{"log":QUOTED,"stream":"stderr","time":"0"}"#),
      Format(
        testDescription: "journald", event: #"{"__CURSOR":"TICK","MESSAGE":"\#(escaped)"}"#,
        text: #"{"__CURSOR":"0","MESSAGE":QUOTED}"#),
      Format(
        testDescription: "CRI", event: "2026-01-02T12:00:0TICKZ stdout F " + json,
        text: "2026-01-02T12:00:00Z stderr F TEXT", barePrefixes: [30]),
      Format(testDescription: "ITF", name: "log.itf.json", head: "{\"states\":[\n", tail: "]}\n", event: json),
      Format(
        testDescription: "OTLP logs",
        event: #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[{"timeUnixNano":"TICK000",\#(attributes)}]}]}]}"#),
      Format(testDescription: "OTLP spans", event: #"{"resourceSpans":[{"scopeSpans":[{"spans":[\#(span)]}]}]}"#),
      Format(
        testDescription: "OTLP document", head: "{\"resourceSpans\":[{\"scopeSpans\":[{\"spans\":[\n", tail: "]}]}]}\n",
        event: " " + span),
      Format(testDescription: "Jaeger", head: "{\"data\":[{\"spans\":[\n", tail: "]}]}\n", event: " " + jaeger),
      Format(testDescription: "Zipkin batches", event: "[\(zipkin)]"),
      Format(testDescription: "Zipkin document", head: "[\n", tail: "]\n", event: zipkin),
    ]
  }()

  /// The client names are chosen so that truncating `c12` gives the other client's name, `c1`.
  private static let good: [String] = ["Take c12", "Give c12", "Take c1"]
  private static let bad: [String] = ["Take c12", "Take c1", "Give c1"]

  private static let foreignTexts: [[String]] = [
    [
      "Traceback (most recent call last):", #"  File "app.py", line 9, in handle"#,
      "    notify(x, step=step, client=client)", #"  File "app.py", line 3, in notify"#,
      #"    event = {"step": "Give", "client": "c1"}"#, "ValueError: step=Give client=c1",
    ],
    ["java.io.IOException: Broken pipe", "\tat Server.run(Server.java:12)", "\t... 3 more"],
    ["panic: oops", "", "goroutine 1 [running]:", "main.run({0xc000012345, 0x3}, 0x1)", "\t/app/main.go:12 +0x1d"],
    [#"127.0.0.1 - - [01/Jan/2027 10:00:00] "POST /lock?step=Take&client=c1 HTTP/1.1" 200 -"#],
    ["Starting server, version 2.1, build 7", "[INFO] ready", "GOMAXPROCS=4 GOGC=100", #"Config: {"port": 80}"#],
  ]

  private let verify: LockVerifier

  init() throws { verify = try LockVerifier() }

  /// The verdict, or the error as text.
  private func verdict(
    _ text: some StringProtocol, _ format: Format, allowsGaps: Bool = false, isTruncated: Bool = false
  ) -> String {
    do {
      return try verify(
        String(text), names: [format.name], pattern: format.pattern,
        allowing: allowsGaps ? Request.Verification.Gap.allCases : [], isTruncated: isTruncated
      ).verdict.rawValue
    } catch { return "\(error)" }
  }

  private static let cutFormats: [Format] = Scale.every(small: 5, of: formats)

  @Test(arguments: cutFormats) func aFileThatEndsAtAnyByte(format: Format) throws {
    for steps in [Self.good, Self.bad] {
      // The records in a telemetry document are unordered, so rejecting the log requires the whole document.
      let isUnordered = format.isDocument && format.isTelemetry
      var events = format.events(steps)
      if isUnordered { events.swapAt(0, 1) }
      let text = format.head + events.joined() + format.tail
      let firstEnd = format.head.count + events[0].count
      let evidenceEnd = isUnordered ? text.count - 1 : firstEnd + events[1].count

      // The two files have the same first event, unless it was swapped.
      let shortest = steps == Self.good || isUnordered ? 0 : firstEnd
      for length in Scale.every(small: 5, of: Scale.cuts(of: text.utf8, in: shortest...text.count)) {
        let found = verdict(text.prefix(length), format)
        let label: Comment = "\(text.prefix(length).debugDescription)"
        if steps == Self.good { try #require(found != "rejected", label) }
        if steps == Self.bad, length >= evidenceEnd { try #require(found == "rejected", label) }
        if length >= firstEnd {
          try #require(["accepted", "inconclusive", "rejected"].contains(found), "\(found) \(label)")
        }
      }
    }
  }

  /// After the crash, the program continues on a new line, or appends to the truncated line.
  @Test(arguments: cutFormats.filter { !$0.isDocument }, ["\n", ""])
  func aLineInTheMiddleThatEndsAtAnyByte(format: Format, joint: String) throws {
    let good = format.events(["Take a", "Give a", "Take a", "Give a", "Take a", "Give a"])
    let early = format.events(["Take a", "Take b", "Take a", "Give a", "Take a"])
    let late = format.events(["Take a", "Give a", "Take a", "Give a", "Take a", "Give a", "Give a"])

    for length in Scale.every(small: 5, of: Scale.cuts(of: good[3].utf8, in: 1..<good[3].count - 1)) {
      func cut(_ events: [String]) -> String {
        format.head + events[..<3].joined() + events[3].prefix(length) + joint + events[4...].joined()
      }
      let label: Comment = "\(cut(good).debugDescription.suffix(300))"
      if joint == "\n", format.barePrefixes.contains(length) {
        try #require(verdict(cut(good), format, isTruncated: true) == "inconclusive", label)
        try #require(verdict(cut(early), format, isTruncated: true) == "rejected", label)
        continue
      }

      let found = verdict(cut(good), format, allowsGaps: true)
      try #require(found == "accepted" || format.isTelemetry && found == "inconclusive", "\(found) \(label)")
      try #require(verdict(cut(early), format) == "rejected", label)
      if !format.isTelemetry { try #require(verdict(cut(late), format) == "rejected", label) }
    }
  }

  @Test(arguments: Scale.every(small: 4, of: formats.filter(\.isDocument)))
  func aLineOfADocumentThatEndsAtAnyByte(format: Format) throws {
    for second in ["Give a", "Take b"] {
      let events = format.events(["Take a", second, "Take a", "Give a", "Take a"])
      for length in Scale.every(small: 3, of: Scale.cuts(of: events[3].utf8, in: 2..<events[3].count - 2)) {
        let text = format.head + events[..<3].joined() + events[3].prefix(length) + "\n" + events[4] + format.tail
        let expected = second == "Take b" && !format.isTelemetry ? "rejected" : "inconclusive"
        try #require(verdict(text, format) == expected, "\(text.suffix(400))")
      }
    }
  }

  @Test(arguments: formats.filter { $0.isTelemetry && !$0.isDocument })
  func aLostBatchMayHoldTheFirstSpan(format: Format) {
    let rest = format.events(Self.good + ["Give c1"]).dropFirst().joined()
    #expect(verdict(rest, format) == "rejected")
    #expect(verdict(rest, format, isTruncated: true) == "inconclusive")
  }

  /// The second node can take the lock only because the first node's last line gives it back.
  @Test(arguments: cutFormats) func oneOfTwoFilesEndsAtAnyByte(format: Format) throws {
    let events = format.events(["Take a", "Give a", "Take b"])
    let first = format.head + events[0] + events[1]
    let second = format.head + events[2] + format.tail
    let names = [format.name, "other-" + format.name]
    for length in stride(from: first.count - events[1].count, to: first.count, by: Scale.size(7, nightly: 1)) {
      let cut = String(first.prefix(length))
      let report = try verify(cut, second, names: names, pattern: format.pattern, isTruncated: true)
      try #require(report.verdict != .rejected, "\(cut)")
    }
  }

  @Test(arguments: Scale.every(small: 4, of: formats)) func otherTextBeforeAnyLine(format: Format) {
    for (steps, expected) in [(Self.good, "accepted"), (Self.bad, "rejected")] {
      let lines = (format.head + format.events(steps).joined() + format.tail).split(separator: "\n").map(String.init)
      for foreign in Scale.every(small: 3, of: Self.foreignTexts) {
        let wrapped = foreign.map {
          format.text.replacing("TEXT", with: $0).replacing("QUOTED", with: ($0 + "\n").debugDescription)
        }
        for index in 0...lines.count {
          var mixed = lines
          mixed.insert(contentsOf: wrapped, at: index)
          #expect(verdict(mixed.joined(separator: "\n") + "\n", format) == expected, "\(foreign[0]) at \(index)")
        }
      }
    }
  }

  @Test(
    .needs(.tool("gzip", isMandatoryInCI: true), .tool("iconv", isMandatoryInCI: true)),
    arguments: ["cat", "gzip", "iconv -f UTF-8 -t UTF-16"], ["Give", "Take"])
  func aNativeLogInAnyEncodingEndsAtAnyByte(encoder: String, second: String) async throws {
    let lines = ["Take", second, "Take"].map { #"{"action":"\#($0)"}"# + "\n" }
    let folder = verify.workspace.folder
    try verify.workspace.write("plain", lines.joined())
    _ = try await Outcome.of(URL(filePath: "/bin/sh"), ["-c", "\(encoder) < plain > encoded"], in: folder)
    let bytes = try Data(contentsOf: folder.appending(path: "encoded"))

    let lengths: [Int] = Scale.every(small: 3, of: Array(0...bytes.count))
    let verdicts = lengths.map { try? verify.native(bytes.prefix($0)).verdict }
    let middle = lengths.filter { $0 < bytes.count / 2 }.count
    #expect(!verdicts[middle...].contains(nil))
    let rejections = verdicts.drop { $0 != .rejected }
    let threshold = Scale.size(small: 2, ci: 8)
    #expect(second == "Give" ? rejections.isEmpty : rejections.count > threshold && Set(rejections) == [.rejected])
  }

  @Test(arguments: foreignTexts, ["Give", "Take"]) func otherTextInANativeLog(foreign: [String], second: String) throws
  {
    for index in 0...2 {
      var lines = ["Take", second].map { #"{"action":"\#($0)"}"# }
      lines.insert(contentsOf: foreign, at: index)
      let report = try verify.native((lines.joined(separator: "\n") + "\n").utf8)
      #expect(report.verdict == (second == "Give" ? .accepted : .rejected))
    }
  }

  @Test(arguments: Scale.every(small: 3, of: formats)) func anIdleNodeIsAGap(format: Format) throws {
    let names = [format.name, "idle-" + format.name]
    func verdict(_ steps: [String], _ idle: String, allowing gaps: [Request.Verification.Gap] = []) throws
      -> VerificationReport.Verdict
    {
      let text = format.head + format.events(steps).joined() + format.tail
      return try verify(text, idle, names: names, pattern: format.pattern, allowing: gaps).verdict
    }
    for idle in ["", "standing by\n", format.head + format.tail] {
      #expect(try verdict(Self.good, idle) == .inconclusive)
      #expect(try verdict(Self.bad, idle, allowing: [.missingLines]) == .rejected)
    }
    // Text that was not read may hold the events that would make the log fit.
    #expect(try verdict(Self.bad, "") == .rejected && verdict(Self.bad, "standing by\n") == .inconclusive)
  }
}
