import DistCheckExports
import DistCheckReporting
import Foundation
import TestSupport
import Testing

/// Summaries and exports of the files in `Reports`. `--shard 1/1 --json` has written these for the specification of `SummaryTests`.
@Suite(.timed) struct StoredReportTests {
  private func replay(_ name: String, columns: Int = 100) throws -> (output: String, code: Int32, run: Run) {
    let file = Checkout.root.appending(path: "Tests/CommandLineTests/Reports/\(name).json")
    var reader = ShardReader()
    try reader.read(String(contentsOf: file, encoding: .utf8), from: name)
    let merged = try MergedShards(reader)
    var options = TextRecorder.Options()
    options.columns = columns
    var output = ""
    let summary = SummaryRecorder(
      paths: try #require(merged.wholeFiles), style: .plain, options: options, ledger: merged.ledger
    ) {
      output += $0 + "\n"
    }
    let collector = RunRecorder()
    collector.ledger = merged.ledger
    merged.events.forEach(summary.record)
    merged.events.forEach(collector.record)
    return (output, merged.status.exitCode, collector.run)
  }

  @Test func whatWasLeftOutIsNotSaidToHold() throws {
    let output = try replay("safety", columns: 200).output
    #expect(output.contains(/\n  \? node N counts \(N = 0–1\) +was skipped: --safety checks only safety properties\n/))
    #expect(output.contains(/\n  ✓ small +holds\*/) && output.contains("Only safety was checked: "))
    let stopped = try replay("stopped")
    #expect(stopped.code == 20 && stopped.output.contains(/\n  \? no deadlock +was not fully checked in any model\n/))
    #expect(stopped.output.contains("models: 0 passed, 0 failed, 4 inconclusive"))
  }

  @Test(arguments: [60, 80, 120]) func theUnexpectedComesLastAndInFull(columns: Int) throws {
    let outcome = try replay("bad", columns: columns)
    #expect(outcome.code == 12)
    let lines = outcome.output.split(separator: "\n")
    #expect(lines[0].hasPrefix("bad.swift: 4 models, 1 not as expected"))
    #expect(outcome.output.contains(/\n  ✗ bounded +fails in "careless"/))
    #expect(outcome.output.contains(/(?s)\n\nbad.swift\n  careless: violates "bounded"\n.*3\. Over\(n0\)/))
    #expect(lines[lines.count - 2].hasPrefix("    replay: distcheck bad.swift --replay "))
    // A Japanese character takes two columns.
    for line in lines.dropLast(2) { #expect(line.count + line.count { $0 >= "、" } <= columns, "\(line)") }
  }

  @Test func aFileThatPassesTakesOneLine() throws {
    let lines = try replay("folder", columns: 120).output.split(separator: "\n")
    let expected = "✓ ./good.swift  3 properties hold*, 1 action never enabled, 4 models, 1 broken on purpose"

    #expect(lines.filter { $0.contains("good.swift") } == [expected[...]])
    #expect(lines[0].hasPrefix("./bad.swift: 4 models, 1 not"))
    #expect(lines[lines.count - 2].hasPrefix("    replay: "))
  }

  @Test func markdownAndPageHaveTheTable() throws {
    let run = try replay("good").run
    let markdown = run.markdown()
    #expect(
      markdown.contains(/\n\| bounded \| holds\\\* in 3 models<br>.*overshoots.*true \| ✓ \| ✓ \| ✓\\\* \| ◆ \|\n/))
    #expect(markdown.contains(/\n\| node 1 counts \| .* \| ✓ \| ✓ \|  \| \? \|\n/))
    let row = try #require(HTMLPage(run).text.firstMatch(of: /<th scope="row">bounded<.*/))
      .0
    #expect(row.filter { "✓◆".contains($0) } == "✓✓✓◆")
  }
}
