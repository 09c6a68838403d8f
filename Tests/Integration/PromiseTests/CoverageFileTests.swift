import TestSupport
import Testing

@Suite(.timed) struct CoverageFileTests {
  /// The stored file has the coverage of this same log, so each of its numbers doubles.
  @Test func aStoredFileGoesOnCounting() async throws {
    let outcome = try await Release.eighth.shell(
      """
      set -e; cp coverage.json "$scratch"
      distcheck verify lock-server.swift --log lock-server-python.swift good.ndjson \
        --coverage-file "$scratch/coverage.json" >&2
      cat "$scratch/coverage.json"
      """, Workspace())
    try #require(outcome.code == 0, "\(outcome.errors)")

    let values = try PrintedJSON(outcome.output).values
    #expect(values[".logs"] == ["2"] && values[".goals[].states"] == ["26"])
    #expect(values[".actions[].taken"] == ["54", "24", "6", "24"])
  }
}
