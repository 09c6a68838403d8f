import Foundation
import TestSupport
import Testing

/// What `--reduce` finds dead, and when it waits for its analysis.
@Suite(.timed) struct ReductionAnalysisTests {
  /// A client asks up to three times, and heeds only the answer to its last question.
  private static let retries = """
    import DistCheck

    struct Retries: Specification {
      var isTidy = false
      var heedsAnyAnswer = false
      typealias Number = Bounded<0, 3>
      struct Answer: NetworkMessage { var number: Number, value: Number }
      struct State: Variables {
        var number: Number = 0
        var hasAnswer = false
        var value: Number = 0
        var result: Number = 0
        var network = Network<3, Answer>(.unordered)
      }
      var actions: Actions<State> {
        Action("Ask", for: Number.self) { s, _ in s.number < 3 && !s.hasAnswer } then: { s, value in
          s.number += 1
          if isTidy { s.network = Network(.unordered) }
          s.network.send(Answer(number: s.number, value: value))
        }
        Action("Receive", receiving: \\.network) { s, m in
          if m.number == s.number || heedsAnyAnswer { (s.hasAnswer, s.value) = (true, m.value) }
        }
        Action("Use") { s in s.hasAnswer } then: { s in
          (s.hasAnswer, s.result) = (false, s.value)
          if isTidy { s.value = 0 }
        }
      }
      func mayStop(_ s: State) -> Bool { s.result != 3 || s.number < 3 }
      var properties: Properties<State> {
        for value in Number.all { Sometimes("result \\(value.value)") { s in s.result == value } }
      }
      static var models: Models {
        Model("lazy", Retries()).mayStopAnywhere()
        Model("tidy", Retries(isTidy: true)).mayStopAnywhere()
        Model("credulous", Retries(heedsAnyAnswer: true)).mayStopAnywhere()
        Model("stuck", Retries()).expects(.deadlocks)
      }
    }

    """

  private func report(_ workspace: Workspace, _ arguments: String) async throws -> [String: Any] {
    let outcome = try await workspace.shell(
      "exec \"$distcheck\" retries.swift --json \(arguments)", environment: Workspace.optimized)
    let json = try? JSONSerialization.jsonObject(with: Data(outcome.output.utf8))
    return try #require(json as? [String: Any], "\(outcome.output)\(outcome.errors)")
  }

  /// The tidy model does by hand what the reduction has to find out.
  @Test(.needs(.z3)) func deadValuesAreLeftOut() async throws {
    let workspace = try Workspace()
    try workspace.write("retries.swift", Self.retries)
    let tidy = try #require(try await report(workspace, "--model tidy")["distinctStates"] as? Int)
    #expect(try await report(workspace, "--model lazy")["distinctStates"] as? Int ?? 0 > 3 * tidy)
    let first = try await report(workspace, "--model lazy --reduce --analyze-first")
    #expect(first["distinctStates"] as? Int == tidy)
    #expect(first["deadFields"] as? [String] == ["value"] && first["deadMessages"] as? [String] == ["network"])
    // From the cache. The trial has shown that no steps can wait.
    let second = try await report(workspace, "--model lazy --reduce")
    #expect(second["distinctStates"] as? Int == tidy)
    #expect(second["reductions"] as? [String] == ["dead-fields", "dead-messages"])

    let credulous = try await report(workspace, "--model credulous --reduce --analyze-first")
    #expect(credulous["deadMessages"] as? [String] == [])

    // A bound makes the command wait for the analysis.
    let bounded = try await report(workspace, "--model stuck --reduce --max-states \(tidy + 1)")
    #expect(bounded["verdict"] as? String == "violated")
    let traces = (bounded["properties"] as? [[String: Any]] ?? []).compactMap { $0["trace"] as? [String: Any] }
    let token = try #require(traces.first?["token"] as? String)
    #expect(try await report(workspace, "--model stuck --replay \(token)")["violated"] as? [String] == ["deadlock"])
  }

  @Test func whatHasNoTranslationIsSearchedWhole() async throws {
    let workspace = try Workspace()
    let untranslatable = Self.retries.replacing("s.number < 3 &&", with: "\"\\(s.number.value)\" != \"3\" &&")
    try workspace.write("retries.swift", untranslatable)
    let refused = try await workspace.run("retries.swift", "--model", "lazy", "--reduce", "--analyze-first")
    #expect(refused.code == 64 && refused.errors.contains("Ask"), "\(refused.errors)")
    let whole = try await report(workspace, "--model lazy --reduce --max-states 20")
    let notes = whole["reductionNotes"] as? [String] ?? []
    #expect(notes.count == 1 && notes.allSatisfy { $0.hasPrefix("nothing was left out: the action Ask") }, "\(notes)")
    #expect(try await report(workspace, "--model lazy --reduce")["verdict"] as? String == "holds")
  }

  /// Larger queues than the benchmark has make larger formulas.
  @Test(.needs(.nightly, .z3)) func aRingOfSixteenStaysLinear() async throws {
    let workspace = try Workspace()
    let ring = try String(
      contentsOf: Checkout.root.appending(path: "Benchmarks/reduction/ring-election.swift"), encoding: .utf8)
    try workspace.write("retries.swift", ring.replacing("Queue<4,", with: "Queue<10,"))
    let reduced = try await report(workspace, "-D nodes=16 --reduce --max-states 10000")
    // Each node begins, and receives four messages.
    #expect(reduced["distinctStates"] as? Int == 1 + 16 * 5)
  }
}
