import DistCheckLogs
import Foundation
import TestSupport
import Testing

@testable import DistCheckHistories

/// Reads histories from the forms of logs that `distcheck verify` reads.
@Suite(.timed) struct HistoryInLogTests {
  private static let json: String = #"{"client": 0, "op": "$f", "key": "x", "value": "$v", "start": $s, "end": $e}"#
  private static let pattern: String = #"\[(?<start>\d+) (?<end>\d+)\] (?<op>\w+)\((?<key>\w+)\) = (?<value>\S+)"#

  private func lines(_ template: String, values: [String]) -> [String] {
    zip(["put", "put", "get"], values).enumerated().map { index, step in
      zip(["$f", "$v", "$s", "$e"], [step.0, step.1, "\(2 * index)", "\(2 * index + 1)"]).reduce(template) {
        $0.replacing($1.0, with: $1.1)
      }
    }
  }

  private func history(_ lines: [String], pattern: String? = nil) throws(LogError) -> RecordedHistory {
    var options = ReadingOptions()
    options.pattern = pattern
    return try RecordedHistory(parsing: lines.joined(separator: "\n"), options: options)
  }

  @Test(arguments: [
    "level=info client=0 op=$f key=x value=$v start=$s end=$e",
    "10:00:0$e client=0, op=$f, key=x, value=$v, start=$s, end=$e",
    "2027-01-08T10:00:0$eZ INFO history: \(json)", "web-1  | \(json)", "2027-01-08T10:00:0$eZ stdout F \(json)",
    #"{"log": "\#(json.replacing("\"", with: "\\\""))\n", "stream": "stdout", "time": "2027-01-08T10:00:0$eZ"}"#,
    "[$s $e] $f(x) = $v",
  ])
  func everyFormGivesTheSameVerdicts(template: String) throws {
    let answers = try ["b", "a"].map { read in
      let log = ["Starting the test, with seed=4"] + lines(template, values: ["a", "b", read]) + ["Done."]
      return try history(log, pattern: template.hasPrefix("[") ? Self.pattern : nil).answer("linearizable")
    }
    #expect(answers == ["holds", "violated"])
  }

  @Test func thePrefixMayMarkAFailure() throws {
    var log = lines("10:00:0$e INFO \(Self.json)", values: ["a", "b", "a"])
    log[1].replace("INFO", with: "WARN")
    #expect(try history(log).report("linearizable").gaps.first?.readings.first?.first?.value == "info:prefix.2=WARN")
  }

  @Test func anOperationThatThePatternMissesIsAGap() throws {
    let log = lines("[$s $e] $f(x) = $v", values: ["a", "b", "b"])
    let report = try history([log[0], "[1 2] put(x) timed out"] + log[1...], pattern: Self.pattern).report(
      "linearizable")
    #expect(report.summary == .inconclusive && report.gaps.first?.options.first?.value == "missing-lines")
    let error = #expect(throws: LogError.self) { try history(log, pattern: "(?<op>none)") }
    #expect(error?.reason == "--pattern: no line with an operation matches")
  }

  @Test func aTruncatedLineIsAGap() throws {
    var log = lines("web-1  | \(Self.json)", values: ["a", "b", "b"])
    log.insert(String(log[1].prefix(40)), at: 1)
    #expect(try history(log).answer("linearizable") == "inconclusive")
  }

  @Test func aNumberInTextMayHaveTwoSpellings() throws {
    let log = lines("client=0 op=$f key=x value=$v start=$s end=$e", values: ["1", "1.1", "1.10"])
    let readings = try history(log).report("linearizable").gaps.flatMap(\.readings).joined().map(\.description)
    #expect(Set(readings) == ["--cells text", "--cells typed"])
  }

  @Test func aHistoryMayFollowALongPreamble() throws {
    let preamble = (0..<5_000).map { "step \($0) of the setup has ended without errors" }
    #expect(try history(preamble + lines(Self.json, values: ["a", "b", "a"])).answer("linearizable") == "violated")
    #expect(#expect(throws: LogError.self) { try history(preamble) }?.reason.hasSuffix(TriedAdvice.mapping) == true)
  }

  @Test(arguments: [0, 1, 1 << 20]) func aPipeCanBeReadAgain(memoryLimit: Int) throws {
    let pipe = Pipe()
    let lines = (0..<1_000).map { "line \($0)" }
    try pipe.fileHandleForWriting.write(contentsOf: Data(lines.joined(separator: "\n").utf8))
    let path = "/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)"
    let input = try RepeatableInput(path: path, name: "pipe", memoryLimit: memoryLimit) { false }
    try pipe.fileHandleForWriting.close()

    for count in [10, 1_001, 1_001] {
      let reader = try input.open()
      let read = try (0..<count).compactMap { _ in try reader.next().map { String(decoding: $0, as: UTF8.self) } }
      #expect(read == Array(lines.prefix(count)))
    }
  }
}
