import DistCheckExports
import Foundation
import TestSupport
import Testing

/// The wording and layout of reports. `Documentation/Engine/Testing.md` explains how to add or update a case.
@Suite(.timed) struct StoredReportTests {
  private static func transcripts() throws -> [String] {
    let files = try FileManager.default.contentsOfDirectory(atPath: StoredReport.folder.path)
    return files.filter { $0.hasSuffix(".txt") }.map { String($0.dropLast(".txt".count)) }.sorted()
  }

  /// In `NAME.txt`, each line `>>> VIEW` is followed by that view of `NAME.json`. Comments start with `//`.
  @Test(arguments: try transcripts()) func wording(name: String) throws {
    let report = try StoredReport(name)
    let file = StoredReport.folder.appending(path: "\(name).txt")
    let expected = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n")

    var rendered: [String] = []
    for line in expected {
      if line.hasPrefix("//") { rendered.append(line) }
      guard line.hasPrefix(">>> ") else { continue }

      rendered.append(line)
      rendered += try report.text(of: String(line.dropFirst(">>> ".count))).components(separatedBy: "\n")
    }

    if ProcessInfo.processInfo.environment["DISTCHECK_WRITE_REFERENCE"] != nil {
      try Data(rendered.joined(separator: "\n").utf8).write(to: file)
    } else {
      #expect(rendered == expected, "if the change is intended, run this test with DISTCHECK_WRITE_REFERENCE=1")
    }
  }

  @Test(arguments: [60, 80, 120]) func aSummaryFitsTheTerminal(columns: Int) throws {
    let lines = try StoredReport("bad").text(of: "summary; columns=\(columns)").split(separator: "\n")
    // The replay command is never wrapped. A Japanese character takes two columns.
    let tooWide = lines.dropLast(2).filter { line in line.count + line.count { $0 >= "、" } > columns }
    #expect(tooWide == [])
  }

  @Test func thePageHasTheTable() throws {
    let row = try HTMLPage(StoredReport("good").run()).text.firstMatch(of: /<th scope="row">bounded<.*/)
    let marks: String? = row?.0.filter { "✓◆".contains($0) }
    #expect(marks == "✓✓✓◆")
  }
}
