import Foundation
import TestSupport
import Testing

/// Tests which fields `--reduce` finds to be dead, and when the search waits for that analysis.
@Suite(.timed) struct ReductionAnalysisTests {
  private func report(_ arguments: String) async throws -> [String: Any] {
    let outcome = try await Library.run("retries.swift --json --no-self-check \(arguments)", on: .retries)
    return try report(in: outcome)
  }

  private func report(in outcome: Outcome) throws -> [String: Any] {
    let json = try? JSONSerialization.jsonObject(with: Data(outcome.output.utf8))
    return try #require(json as? [String: Any], "\(outcome.output)\(outcome.errors)")
  }

  /// The model "tidy" clears its dead field by hand, so reducing the model "lazy" must give the same state count.
  @Test(.needs(.z3)) func deadFieldsAreReset() async throws {
    let tidy = try #require(try await report("--model tidy")["distinctStates"] as? Int)
    #expect(try await report("--model lazy")["distinctStates"] as? Int ?? 0 > tidy)
    let first = try await report("--model lazy --reduce --analyze-first")
    #expect(first["distinctStates"] as? Int == tidy)
    #expect(first["deadFields"] as? [String] == ["value"] && first["deadMessages"] as? [String] == [])
    // The second run uses the cached analysis, whose trial showed that the reset is worthwhile.
    let notes = first["reductionNotes"] as? [String] ?? []
    #expect(notes.contains { $0.hasPrefix("no partial-order reduction, because the state has a network") })
    let second = try await report("--model lazy --reduce")
    #expect(second["distinctStates"] as? Int == tidy)
    #expect(second["reductions"] as? [String] == ["dead-fields"])

    // A bound makes the command wait for the analysis.
    let bounded = try await report("--model stuck --reduce --max-states \(tidy + 1)")
    #expect(bounded["verdict"] as? String == "violated")
    let traces = (bounded["properties"] as? [[String: Any]] ?? []).compactMap { $0["trace"] as? [String: Any] }
    let token = try #require(traces.first?["token"] as? String)
    let replayed = try await Library.run(.retries, "--json", "--model", "stuck", "--replay", token)
    #expect(try report(in: replayed)["violated"] as? [String] == ["deadlock"])
  }

  @Test func whatHasNoTranslationIsSearchedWhole() async throws {
    let refused = try await Library.run(
      .retries, "--model", "opaque lazy", "--reduce", "--analyze-first", "--no-self-check")
    #expect(refused.code == 64 && refused.errors.contains("Ask"), "\(refused.errors)")
    let whole = try await report("--model 'opaque lazy' --reduce --max-states 20")
    let notes = whole["reductionNotes"] as? [String] ?? []
    #expect(notes.count == 1 && notes.allSatisfy { $0.hasPrefix("not applied: the action Ask") }, "\(notes)")
    #expect(try await report("--model 'opaque lazy' --reduce")["verdict"] as? String == "holds")
  }

  /// The queues are larger than in the benchmark, which makes the formulas larger.
  @Test(.needs(.nightly, .z3)) func aRingOfSixteenStaysLinear() async throws {
    let workspace = try Workspace()
    let ring = try String(
      contentsOf: Checkout.root.appending(path: "Benchmarks/reduction/ring-election.swift"), encoding: .utf8)
    try workspace.write("ring.swift", ring.replacing("Queue<4,", with: "Queue<10,"))
    let outcome = try await workspace.run("ring.swift", "--json", "-D", "nodes=16", "--reduce", "--max-states", "10000")
    let reduced = try report(in: outcome)
    // Each of the 16 nodes takes five steps: it starts, and then receives four messages.
    #expect(reduced["distinctStates"] as? Int == 1 + 16 * 5)
  }
}
