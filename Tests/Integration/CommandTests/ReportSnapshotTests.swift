import Foundation
import TestSupport
import Testing

/// Checks that the executable still produces the stored reports that `Tests/CommandLineTests` uses to test
/// wording and layout.
///
/// With `DISTCHECK_WRITE_REFERENCE=1`, this test updates the stored reports instead.
@Suite(.timed) struct ReportSnapshotTests {
  private static let diagrams: String = [
    "passed on", "drained", "put back", "Cut", "Cancel(a0)", "Fetch(a0, a1)", "wiped", "threads",
  ].map { "--model '\($0)'" }.joined(separator: " ")

  private static let runs: [String: (fixture: Fixture, options: String, code: Int32)] = [
    "counters": (SummaryTests.fixture, "", 0),
    "diagrams": (CounterexampleTests.fixture, diagrams, 0),
    "fields": (CounterexampleTests.fixture, "--model paid --model closed", 0),
    "sweep": (.constants, "-D limit=2...3 -D size=1...2", 0),
    "ticks": (RoleTests.fixture, "--model careful --witness late", 0),
    "values": (.values, "", 12),
    "witness": (.constants, "--model small --witness 'all seen'", 0),
  ]

  @Test(.serialized, arguments: runs.keys.sorted()) func theStoredReportIsCurrent(name: String) async throws {
    let run = try #require(Self.runs[name])
    let workspace = try Workspace()
    try workspace.write(run.fixture.name, run.fixture.source)

    let outcome = try await workspace.shell(
      "exec \"$distcheck\" \(run.fixture.name) \(run.options) --threads 1 --shard 1/1 --json")
    try #require(outcome.code == run.code, "\(outcome.errors)")

    let report = reproducible(outcome.output)
    let file = Checkout.root.appending(path: "Tests/CommandLineTests/Reports/\(name).json")
    if Switches.writesReferences {
      try Data(report.utf8).write(to: file)
      return
    }

    // The lines are very long, so a failure shows only the pieces that differ.
    let stored = try String(contentsOf: file, encoding: .utf8)
    let changes = Array(report.components(separatedBy: ",").difference(from: stored.components(separatedBy: ",")))
    #expect(changes == [], "if the change is intended, run this test with DISTCHECK_WRITE_REFERENCE=1")
  }

  /// Replaces the values that depend on the machine or on the build.
  private func reproducible(_ report: String) -> String {
    report.replacing(/(econds|MemoryBytes)":[-+.e\d]+/) { "\($0.1)\":0" }
      .replacing(/"version":"[^"]*","build":"[^"]*"/, with: #""version":"0","build":"0""#)
      .replacing(/,"cores":\d+/, with: "")
  }
}
