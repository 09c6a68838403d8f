import Foundation
import TestSupport
import Testing

/// Tests the exploration orders of `--strategy`, and their reports.
@Suite(.timed, .serialized) struct StrategyTests {
  /// A long path and a short path lead to the same state.
  private static let ways = Fixture(
    name: "ways.swift",
    source: """
      import DistCheck

      struct Ways: Specification {
        struct State: BitwiseCopyable { var n: UInt8 = 0 }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Walk") { s in s.n < 9 } then: { s in s.n += 1 }
          Action("Ride") { s in s.n == 0 } then: { s in s.n = 20 }
          Action("Alight") { s in s.n == 20 } then: { s in s.n = 7 }
        }
        var properties: Properties<State> {
          Always("not nine") { s in s.n != 9 }
          Sometimes("five") { s in s.n == 5 }
        }
        func mayStop(_ s: State) -> Bool { s.n == 9 }
        static var models: Models { Model("ways", Ways()) }
      }

      """)

  /// The file is written only once, because the tests run in parallel.
  private static let written: URL? = try? Library.workspace.write(ways.name, ways.source)

  private func run(_ arguments: String) async throws -> Outcome {
    _ = try #require(Self.written)
    return try await Library.workspace.shell("exec \"$distcheck\" ways.swift \(arguments)")
  }

  @Test func depthFirst() async throws {
    let outcome = try await run("--strategy depth-first --witness five")
    #expect(outcome.code == 12)
    #expect(outcome.errors.isEmpty)
    let lines = outcome.stableOutput.split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) }
    #expect(
      lines.prefix(5) == [
        "ways.swift", "ways: violates \"not nine\"", "11 distinct, 11 generated, depth 10, TIME, MEMORY",
        "this path was found depth-first, so there may be a shorter one",
        "a path to \"five\":",
      ])
    #expect(lines.contains("10. Walk"))
  }

  @Test func iterativeDeepening() async throws {
    let outcome = try await run("--strategy iterative-deepening --witness five")
    #expect(outcome.code == 12)
    #expect(!outcome.output.contains("depth-first"))
    #expect(outcome.output.contains("5. Walk") && !outcome.output.contains("10. Walk"))
    let deeper = try await run("--strategy iterative-deepening --max-depth 3 --witness five")
    #expect(deeper.code == 20)
  }

  @Test func theSameToken() async throws {
    let breadthFirst = try await run("")
    let deepening = try await run("--strategy iterative-deepening")
    #expect(breadthFirst.token != nil && breadthFirst.token == deepening.token)
    let token = try #require(try await run("--strategy depth-first").token)
    let replay = try await run("--replay \(token)")
    #expect(replay.code == 0)
    #expect(replay.output.contains("    violates \"not nine\"\n    because "))
  }

  @Test func bound() async throws {
    let outcome = try await run("--strategy depth-first --max-depth 3")
    #expect(outcome.code == 20)
    #expect(
      outcome.output.contains(
        "  ways: inconclusive: paths were limited to 3 states (raise --max-depth); no problems found in the explored states\n"
      ))
    // The five states are 0, 1 and 2 on one path, and 20 and 7 on the other.
    #expect(outcome.output.contains("    5 distinct, "))
    #expect(outcome.output.contains(", 2 not explored\n"))
  }

  @Test func json() async throws {
    for (option, strategy) in [
      ("", "breadth-first"), ("--strategy breadth-first", "breadth-first"), ("--strategy depth-first", "depth-first"),
      ("--strategy iterative-deepening --threads 1", "iterative-deepening"),
    ] {
      let outcome = try await run("--json \(option)")
      #expect(outcome.code == 12)
      #expect(outcome.output.contains("\"strategy\":\"\(strategy)\""))
      if strategy != "breadth-first" { #expect(outcome.output.contains("\"threads\":1,")) }
    }
  }

  /// Counts that depend on the search order are not checked against the model's expectations.
  @Test(arguments: ["depth-first", "iterative-deepening"]) func expectations(strategy: String) async throws {
    let holds = try await Library.run(.verdicts, "--strategy", strategy, "--model", "holds")
    #expect(holds.code == 0)
    let wrong = try await Library.run(.verdicts, "--strategy", strategy, "--model", "wrong count")
    #expect(wrong.code == 10)
    #expect(wrong.output.contains("expected 5 distinct states, found 4") && !wrong.output.contains("generated states"))
  }

  @Test(arguments: ["depth-first", "iterative-deepening"]) func timeAndSignals(strategy: String) async throws {
    let timeout = try await withGrowingTimeout(
      from: 300, run: { try await Library.run(.large, "--strategy", strategy, "--timeout", $0) })
    #expect(timeout.code == 20)
    #expect(timeout.output.contains("  large: inconclusive: stopped by --timeout; no problems found"))
    let states = try await Library.run(.large, "--strategy", strategy, "--max-states", "1000")
    #expect(states.code == 20)
    #expect(states.output.contains("    1,000 distinct, "))
    let workspace = try Workspace(in: Library.workspace)
    let signal = try await workspace.interrupt("../large.swift --strategy \(strategy)", with: SIGINT)
    #expect(signal.code == 20)
    #expect(signal.output.contains("  large: inconclusive: interrupted; no problems found in the explored states\n"))
  }

  @Test func faults() async throws {
    let breadthFirst = try await Library.run(.faults, "--model", "log")
    let depthFirst = try await Library.run(.faults, "--model", "log", "--strategy", "depth-first")
    #expect(breadthFirst.code == depthFirst.code)
    #expect(depthFirst.output.split(separator: "\n").last == breadthFirst.output.split(separator: "\n").last)
  }
}
