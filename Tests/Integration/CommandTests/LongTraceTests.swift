import TestSupport
import Testing

/// Tests counterexamples that are too long to print in full, or to send in one message frame.
@Suite(.timed) struct LongTraceTests {
  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write(
      "ticks.swift",
      """
      import DistCheck

      struct Ticks: Specification {
        var limit = 600
        enum Nodes {}
        struct State: BitwiseCopyable {
          var n = 0
          var table = ID<Nodes, 8>.Map<UInt16>(0)
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> { Action("Tick") { s in true } then: { s in s.n += 1 } }
        var properties: Properties<State> { Always("early") { s in s.n < limit } }
        static var models: Models { Model("ticks", Ticks()) }
      }

      """)
  }

  @Test func onlyTextLeavesOutTheMiddle() async throws {
    let text = try await workspace.run("ticks.swift")
    #expect(text.code == 12)
    #expect(text.output.contains("n: 98 → 99\n      … 401 steps; shown by --full\n      502. Tick\n"))
    #expect(text.output.contains("      601. Tick\n             n: 599 → 600\n"))
    // An export fetches all steps, which must not change the printed text.
    let exported = try await workspace.run("ticks.swift", "--trace-format", "json", "--trace-to", "trace.json")
    #expect(exported.stableOutput == text.stableOutput)
    #expect(try await workspace.run("ticks.swift", "--full").output.contains("      300. Tick\n"))
    let properties = try #require(try await workspace.run("ticks.swift", "--json").report?["properties"] as? [Any])
    let trace = try #require((properties[0] as? [String: Any])?["trace"] as? [String: Any])
    let steps = try #require(trace["steps"] as? [[String: Any]])
    #expect(steps.map { ($0["state"] as? [String: Any])?["n"] as? Int } == Array(0...600))
  }

  @Test(.needs(.nightly)) func threeMillionSteps() async throws {
    let outcome = try await workspace.run(
      "ticks.swift", "-D", "limit=3000000", "--threads", "1", "--no-self-check", environment: Workspace.optimized)
    #expect(outcome.code == 12, "\(outcome.errors)")
    #expect(outcome.output.contains("… 2,999,801 steps; shown by --full\n"))
    #expect(outcome.output.hasSuffix("replay: the token is too long for a command line; use --json to get it\n"))
  }
}
