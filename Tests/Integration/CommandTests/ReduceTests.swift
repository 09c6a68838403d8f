import Foundation
import TestSupport
import Testing

/// Compares reduced and full searches of the existing specifications.
@Suite(.timed, .serialized) struct ReduceTests {
  private static let specifications = Scale.first(
    1, of: ["peterson", "ring-election", "bloom-filter", "dining-philosophers"])

  private struct Result: Equatable {
    var verdict: String
    var properties: [String]
  }

  /// The result and the state count of each model.
  private func results(_ name: String, _ arguments: String = "") async throws -> [String: (result: Result, states: Int)]
  {
    let workspace = try Workspace()
    let path = Checkout.root.appending(path: "Specs/\(name).swift").path
    let run = try await workspace.shell(
      "exec \"$distcheck\" '\(path)' --safety --json --no-self-check \(arguments)", environment: Workspace.optimized)
    var results: [String: (Result, Int)] = [:]
    for line in run.output.split(separator: "\n") {
      guard let report = try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any],
        let model = report["model"] as? String, let verdict = report["verdict"] as? String,
        let states = report["distinctStates"] as? Int
      else { continue }
      #expect((report["reductions"] as? [String] ?? []).contains("partial-order") == arguments.contains("--reduce"))
      let properties = (report["properties"] as? [[String: Any]] ?? []).compactMap { $0["verdict"] as? String }
      // If several properties are violated, the reduced search may reach a different violation first.
      results[model] = (Result(verdict: verdict, properties: verdict == "holds" ? properties : []), states)
    }
    return results
  }

  @Test(arguments: specifications) func verdictsAreTheSame(name: String) async throws {
    // The reduced search comes first, because one compilation then yields both the program and its IR.
    let reduced = try await results(name, "--reduce --analyze-first")
    let full = try await results(name)

    #expect(!full.isEmpty && full.count == reduced.count)
    for (model, result) in full {
      #expect(reduced[model]?.result == result.result, "\(name), \(model)")
      if result.result.verdict == "holds" {
        #expect(reduced[model]?.states ?? .max <= result.states, "\(name), \(model)")
      }
    }
  }

  @Test(.needs(.deep)) func aRingNeedsFewStates() async throws {
    let reduced = try await results("ring-election", "--reduce --analyze-first --model 'five nodes'")
    #expect(reduced["five nodes"]?.states ?? .max < 1_000)
  }

  /// The overflow must be reported, even though a reduced search could avoid it by always emptying the queue first. The
  /// model's `AlwaysPossible` property needs the full state space.
  @Test func aFullQueueIsAnEvaluationError() async throws {
    let arguments = "retries.swift --model pipe --reduce --analyze-first --threads 1 --no-self-check"
    let outcome = try await Library.run(arguments, on: .retries)
    #expect(outcome.code == 75, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains(" is full (") && outcome.output.contains("4. Write\n"), "\(outcome.output)")
  }

  /// Only the compiled specification knows that it has temporal properties, so `OptionTests` cannot cover this.
  @Test func temporalPropertiesAreRefused() async throws {
    let reason = "a reduced search cannot check temporal properties; add --safety"
    let workspace = try Workspace()
    let path = Checkout.root.appending(path: "Specs/peterson.swift").path
    let outcome = try await workspace.run(path, "--model", "Peterson", "--reduce", "--no-self-check")
    #expect(outcome.code == 64 && outcome.errors.contains(reason), "\(outcome.output)\(outcome.errors)")
  }
}
