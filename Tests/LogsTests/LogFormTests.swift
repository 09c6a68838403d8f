import Foundation
import TestSupport
import Testing

@testable import DistCheckLogs

/// Reads the same three events in each supported log format.
@Suite(.timed) struct LogFormTests {
  private let workspace: Workspace

  init() throws { workspace = try Workspace() }

  private static let events = [("Take", 1), ("Give", 22), ("Take", 3)]
  private static let expected = ["Take 1", "Give 22", "Take 3"]
  private static let objects = events.map { #"{"event":"\#($0)","n":\#($1)}"# }

  private struct Reading {
    var events: [String] = []
    var lines: [Int] = []
    var other = 0
    var error: LogError?
  }

  /// Reads a log as the verifier does. A line in an unfamiliar format is skipped if it lacks the expected fields.
  private func read(_ data: Data, name: String = "log", pattern: String? = nil) throws -> Reading {
    let file = workspace.folder.appending(path: name)
    try data.write(to: file)
    let reader = try LogReader(path: file.path, name: name, format: LogFormat(path: name, pattern: pattern))
    var reading = Reading()
    let record = LogRecord()
    do throws(LogError) {
      while try reader.next(into: record) {
        do throws(LogError) {
          reading.events.append("\(try record.root["event"].string) \(try record.root["n"].integer)")
          reading.lines.append(record.line)
        } catch {
          if !reader.dismisses(record, after: error) { throw error }
        }
      }
    } catch { reading.error = error }
    reading.other = reader.otherLines
    return reading
  }

  private func read(_ lines: [String], ending: String = "\n", pattern: String? = nil) throws -> Reading {
    try read(Data((lines.joined(separator: "\n") + ending).utf8), pattern: pattern)
  }

  private static func docker(_ text: String) -> String {
    let escaped = text.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\n", with: "\\n")
      .replacing("\t", with: "\\t")
    return #"{"log":"\#(escaped)","stream":"stdout","time":"2026-01-02T03:04:05.1Z"}"#
  }

  private static let forms: [String: [String]] = {
    var forms: [String: [String]] = [:]
    let prefixes = [
      "web-1  | ", "\u{1B}[36mweb_1  |\u{1B}[0m ", "[pod/web-0/app] ", "[pod/web-0/app] 2026-01-02T03:04:05.1Z ",
      "Jan  2 03:04:05 host app[12]: ", "2026-01-02T03:04:05+0000 host app[12]: ", "2026-01-02T03:04:05.1Z stdout F ",
      "INFO:root:",
    ]
    let pairs = events.map { #"level=info msg="a \"b\" {c}" event=\#($0) n=\#($1) debug"# }
    for prefix in prefixes { forms["JSON behind \(prefix)"] = objects.map { prefix + $0 } }
    forms["JSON in a string behind text"] = objects.map { "03:04:05 INFO got " + String(reflecting: $0) }
    forms["escaped JSON behind text"] = objects.map { "web-1 | " + String(reflecting: $0).dropFirst().dropLast() }
    forms["escaped JSON alone"] = objects.map { String(String(reflecting: $0).dropFirst().dropLast()) }
    forms["escaped JSON with line feeds, before text"] = objects.map {
      "INFO got " + String(reflecting: "{\n " + $0.dropFirst() + "\n") + " from {peer}"
    }
    forms["logfmt"] = pairs
    forms["logfmt behind a prefix"] = pairs.map { prefixes[0] + $0 }
    forms["logfmt behind a time and a message"] = pairs.map { "2026-01-02 03:04:05,123 INFO it happened " + $0 }
    forms["logfmt with other words"] = pairs.map {
      #"a=hi, there! "user id"=3 req={ID:1 Name:x} "# + $0 + #" data={"a":1}"#
    }
    forms["JSON behind JSON"] = objects.map { "03:04:05\tINFO\tgot {\"a\":{\"b\":1}} k=v\t" + $0 }
    forms["NaN"] = objects.map { #"{"x":[NaN,-Infinity],"# + $0.dropFirst() }
    forms["numbers in strings"] = events.map { #"{"event":"\#($0)","n":"\#($1)"}"# }
    forms["a field twice"] = objects.map { #"{"x":1,"x":2,"# + $0.dropFirst() }
    forms["an array in a line"] = ["[" + objects.joined(separator: ", ") + "]"]
    forms["an array of lines"] = ["[", objects[0] + ",", objects[1] + ",", objects[2], "]"]
    forms["objects in a line"] = [objects.joined()]
    let pretty = events.map { "{\n  \"event\": \"\($0)\",\n  \"x\": [\n{\"y\": \"}\"}],\n  \"n\": \($1)\n}" }
    forms["pretty objects"] = pretty
    forms["a pretty array"] = ["[" + pretty.joined(separator: ",") + "]"]
    forms["json-file"] = objects.map { docker($0 + "\n") }
    forms["json-file with logfmt"] = pairs.map { docker($0 + "\n") }
    forms["json-file in pieces"] = objects.flatMap { [docker(String($0.prefix(5))), docker($0.dropFirst(5) + "\n")] }
    forms["runtime in pieces"] = objects.flatMap { ["t stdout P " + $0.prefix(5), "t stdout F " + $0.dropFirst(5)] }
    forms["journald"] = objects.map { #"{"__CURSOR":"s","MESSAGE":\#(String(reflecting: $0))}"# }
    for separator in [",", ";", "\t"] {
      forms["CSV with \(separator)"] =
        [["", "event", "note", "n"].joined(separator: separator)]
        + events.map { ["0", $0, "\"a\(separator)\"\"b\"\"\nc\"", " \($1)"].joined(separator: separator) }
    }
    return forms
  }()

  @Test(arguments: Scale.every(small: 2, of: forms.keys.sorted())) func givesTheSameEvents(form: String) throws {
    let text = Self.forms[form]!.joined(separator: "\n")
    var encodings = [
      "UTF-8": Data((text + "\n").utf8), "no last line feed": Data(text.utf8),
      "a byte order mark": Data(("\u{FEFF}" + text + "\n").utf8),
      "CR LF": Data((text + "\n").replacing("\n", with: "\r\n").utf8),
    ]
    for (name, encoding) in [("LE", String.Encoding.utf16LittleEndian), ("BE", .utf16BigEndian)] {
      encodings[name] = (text + "\n").data(using: encoding)
      encodings[name + " with a mark"] = ("\u{FEFF}" + text + "\n").data(using: encoding)
    }
    for (encoding, data) in encodings {
      let reading = try read(data)
      #expect(reading.events == Self.expected && reading.error == nil && reading.other == 0, "\(encoding): \(reading)")
    }
  }

  @Test(.needs(.tool("gzip", isMandatoryInCI: true), .tool("iconv", isMandatoryInCI: true)))
  func compressedByGzip() throws { try expectUnpacked(from: "gzip") }

  @Test(.needs(.tool("zstd", isMandatoryInCI: true), .tool("iconv", isMandatoryInCI: true)))
  func compressedByZstd() throws { try expectUnpacked(from: "zstd") }

  @Test(.needs(.tool("xz", isMandatoryInCI: true), .tool("iconv", isMandatoryInCI: true)))
  func compressedByXz() throws { try expectUnpacked(from: "xz") }

  @Test(.needs(.tool("zstd", isMandatoryInCI: true), .tool("gzip", isMandatoryInCI: true)))
  func aSkippableFrameAndASecondCompression() async throws {
    try workspace.write("plain", Self.objects.joined(separator: "\n") + "\n")
    let script: String = #"{ printf '\120\052\115\030\0\0\0\0'; zstd -c plain; } > skips && gzip -c skips > twice"#
    _ = try await Outcome.of(URL(filePath: "/bin/sh"), ["-c", script], in: workspace.folder)
    for name in ["skips", "twice"] {
      #expect(try read(Data(contentsOf: workspace.folder.appending(path: name))).events == Self.expected)
    }
  }

  @Test func namesInLatin1StayDifferent() throws {
    let log: Data = try #require("event=mül n=1\nevent=mäl n=2\n".data(using: .isoLatin1))
    #expect(try read(log).events == ["mül 1", "mäl 2"])
  }

  @Test(arguments: 1...9) func everyLevelOfBzip2(level: Int) {
    #expect(Decompression.program(for: Array("BZh\(level)1A".utf8)) == "bzip2")
  }

  private func expectUnpacked(from program: String) throws {
    // The log is larger than a pipe's buffer, so reading and writing have to alternate.
    let count = Scale.size(small: 3_000, ci: 30_000)
    try workspace.write(
      "plain", (0..<count).map { #"{"event":"é😀\#($0 &* 7919 % 10007)","n":\#($0)}"# + "\n" }.joined())
    let shell = Process()
    shell.executableURL = URL(filePath: "/bin/sh")
    shell.currentDirectoryURL = workspace.folder
    shell.arguments = ["-c", "\(program) -c plain > packed && iconv -f UTF-8 -t UTF-16 plain | \(program) -c > both"]
    try shell.run()
    shell.waitUntilExit()
    let expected = try read(Data(contentsOf: workspace.folder.appending(path: "plain"))).events
    #expect(expected.count == count)
    for name in ["packed", "both"] {
      let data = try Data(contentsOf: workspace.folder.appending(path: name))
      #expect(try read(data).events == expected)
      #expect(
        try read(data.dropLast(20)).error?.reason == "the file is damaged: \(program) cannot decompress all of it")
    }
  }

  private static let noise = [
    "Starting server, version 2.1", "Copyright, all rights reserved", "GOMAXPROCS=4 GOGC=100", #"Config: {"port": 80}"#,
    "[INFO] ready", "panic: oops", "\tat Server.run(Server.java:12)", "{1 2 3}", "}", "[1, 2]", "42",
  ]

  @Test(arguments: ["logfmt", "numbers in strings", "JSON behind web-1  | ", "json-file"])
  func otherTextIsCounted(form: String) throws {
    let lines = Self.forms[form]!
    let noise = form == "json-file" ? Self.noise.map { Self.docker($0 + "\n") } : Self.noise
    let reading = try read(noise + [lines[0]] + noise + lines[1...] + noise)
    #expect(reading.events == Self.expected && reading.error == nil, "\(reading)")
    #expect(reading.other == 3 * noise.count && reading.lines[0] == noise.count + 1, "\(reading)")
  }

  @Test func titlesAboveATable() throws {
    let reading = try read(
      ["sep=,", "Export, January", "by me, today", "", "event,n"] + Self.events.map { "\($0),\($1)" })
    #expect(reading.events == Self.expected && reading.lines == [6, 7, 8] && reading.other == 3, "\(reading)")
  }

  /// Wherever the last event is truncated, the earlier events are still read, and the fragment never becomes an event.
  @Test(arguments: ["numbers in strings", "JSON behind web-1  | ", "json-file", "pretty objects", "an array of lines"])
  func cutAnywhere(form: String) throws {
    let lines = Self.forms[form]!.filter { $0 != "]" }
    for length in 1..<lines.last!.count {
      let reading = try read(lines.dropLast() + [String(lines.last!.prefix(length))], ending: "")
      #expect(reading.events == Array(Self.expected.dropLast()), "\(length): \(reading)")
      #expect(reading.error?.isCutOff ?? (reading.other == 1), "\(length): \(reading)")
    }
  }

  @Test func cutText() throws {
    let pattern = #"(?P<n>\d+) (?P<event>[^\n]+)"#
    let whole = try read(["1 Take", "22 Give", "3 Take"], ending: "", pattern: pattern)
    #expect(whole.events == Self.expected && whole.error == nil)
    let cut = try read(["1 Take", "22 Give", "3 Ta"], ending: "", pattern: pattern)
    #expect(cut.events.count == 2 && cut.error?.isCutOff == true, "\(cut)")
    #expect(try read(["event,n,x", "Take,1,a", "Give,2"], ending: "").error?.isCutOff == true)
  }

  /// A damaged line in the middle of a log was an event, so it must not be skipped silently.
  @Test func damageInTheMidstIsAnError() throws {
    for (prefix, damaged) in [("", #"{"event":"Gi"#), ("", #"{"event":"#), ("", #"{"n":1,}"#), ("a | ", #"{"event":"#)]
    {
      let reading = try read([Self.objects[0], damaged, Self.objects[2]].map { prefix + $0 })
      #expect(reading.error?.line == 2 && reading.error?.isCutOff == false, "\(damaged): \(reading)")
    }
    #expect(try read(["event,n,x", "Take,1,a", "Give,2", "Take,3,b"]).error?.line == 3)
  }

  // MARK: OpenTelemetry

  private static func attributes(_ event: Int) -> String {
    #""attributes":[{"key":"event","value":{"stringValue":"\#(events[event].0)"}},"#
      + #"{"key":"n","value":{"intValue":"\#(events[event].1)"}}]"#
  }

  @Test func logRecordsAreSortedByTime() throws {
    let batches = [[2, 0], [1]].map { batch in
      let records = batch.map { #"{"timeUnixNano":"170000000000000000\#($0)",\#(Self.attributes($0))}"# }
      return #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[\#(records.joined(separator: ","))]}]}]}"#
    }
    let reading = try read(batches)
    #expect(reading.events == Self.expected && reading.lines == [1, 2, 1], "\(reading)")
  }

  @Test func spansComeAfterParents() throws {
    let spans = [
      #"{"traceId":"1","spanId":"c","parentSpanId":"B","startTimeUnixNano":"1",\#(Self.attributes(2))}"#,
      #"{"traceId":"1","spanId":"b","parentSpanId":"a","startTimeUnixNano":"2",\#(Self.attributes(1))}"#,
      #"{"traceId":"1","spanId":"a","parentSpanId":"","startTimeUnixNano":"3",\#(Self.attributes(0))}"#,
    ]
    let reading = try read([#"{"resourceSpans":[{"scopeSpans":[{"spans":["#, spans.joined(separator: ",\n"), "]}]}]}"])
    #expect(reading.events == Self.expected && reading.lines == [4, 3, 2], "\(reading)")
  }

  // MARK: Names of files

  @Test func rotation() {
    func groups(_ names: String) -> [String] {
      let names = names.split(separator: " ").map(String.init)
      return RotatedFiles.groups(of: names).map { $0.map { names[$0] }.joined(separator: " ") }
    }
    #expect(
      groups("a.log a.log.1 a.log.10.zst a.log.2.gz b.log") == ["a.log.10.zst a.log.2.gz a.log.1 a.log", "b.log"])
    #expect(groups("a.log a.log-20260102 a.log-20251231.gz") == ["a.log-20251231.gz a.log-20260102 a.log"])
    #expect(groups("a.log a-2026-01-02T03-04-05.000.log") == ["a-2026-01-02T03-04-05.000.log a.log"])
    #expect(groups("a.log a.2026-01-02.10.log a.2026-01-02.9.log") == ["a.2026-01-02.9.log a.2026-01-02.10.log a.log"])
    #expect(RotatedFiles.firstMissing(among: ["a.log.3.gz", "a.log.1", "a.log"]) == "a.log.2")
    #expect(RotatedFiles.firstMissing(among: ["a.log.1.gz", "a.log.0", "a.log"]) == nil)
    #expect(groups("node.1 node.2 n-1.log n.log x/a.log y/a.log.1").count == 6)
  }
}
