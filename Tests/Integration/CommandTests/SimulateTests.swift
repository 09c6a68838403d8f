import Foundation
import TestSupport
import Testing

/// Tests the output, exit codes and usage errors of `distcheck simulate`.
@Suite(.timed) struct SimulateTests {
  private func simulate(_ fixture: Fixture, _ arguments: String...) async throws -> Outcome {
    try await Library.compiled.wait(for: fixture)
    let words = (["simulate", fixture.name] + arguments).map { "'\($0)'" }.joined(separator: " ")
    return try await Library.workspace.shell("exec \"$distcheck\" \(words)", environment: fixture.environment)
  }

  @Test(
    arguments: [
      ("holds", 0, "  holds: inconclusive: no problems found in 50 random walks\n"),
      ("expected violation", 0, "  expected violation: violates \"below\" in random walk 1 (as expected)\n"),
      ("expected deadlock", 0, "  expected deadlock: deadlock in random walk 1 (as expected)\n"),
      ("no violation", 20, "    expected the model to violate \"below\", but no walk did\n"),
      ("wrong count", 0, "  wrong count: inconclusive: no problems found in 50 random walks\n"),
      ("deadlock", 11, "  deadlock: deadlock in random walk 1\n"),
      ("other violation", 12, "    expected the model to violate \"below\", but it violates \"steady\"\n"),
      ("always", 12, "  always: violates \"below\" in random walk 1\n"),
      ("step", 12, "  step: violates \"steady\" in random walk 1\n"),
      ("sometimes", 0, "    no walk reached \"there\"\n"),
    ])
  func verdict(model: String, code: Int32, line: String) async throws {
    // These models have only one path, so all strategies take the same walks. Testing all three on one model is enough.
    for strategy in model == "always" ? ["swarm", "uniform", "pct"] : ["swarm"] {
      let outcome = try await simulate(
        .verdicts, "--model", model, "--walks", "50", "--strategy", strategy, "--seed", "1")
      #expect(outcome.code == code)
      #expect(outcome.output.contains(line))
      #expect(!outcome.output.contains("holds\n"))
      #expect(outcome.errors.isEmpty)
    }
  }

  /// Walks that find another violation first do not hide the expected one.
  @Test func whatIsExpectedIsWaitedFor() async throws {
    let file = try Library.workspace.write(
      "both.swift",
      """
      import DistCheck

      struct Both: Specification {
        var isReachable = true
        struct State: BitwiseCopyable {
          var n: UInt8 = 0
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Right") { s in s.n == 0 } then: { s in s.n = 1 }
          Action("Left") { s in s.n == 0 && isReachable } then: { s in s.n = 2 }
        }
        var properties: Properties<State> {
          Always("not right") { s in s.n != 1 }
          Always("not left") { s in s.n != 2 }
          Always("not far") { s in s.n != 3 }
        }
        static var models: Models {
          Model("right", Both()).expects(.violates("not right"))
          Model("far", Both()).expects(.violates("not far"))
        }
      }

      """)
    #expect(file.lastPathComponent == "both.swift")
    let outcome = try await Library.workspace.run("simulate", "both.swift", "--walks", "40", "--seed", "1")
    #expect(outcome.code == 12)
    #expect(outcome.output.contains("  right: violates \"not right\" in random walk 1 (as expected)\n"))
    #expect(outcome.output.contains("  far: violates \"not right\" in random walk 1\n    40 walks"))
    #expect(outcome.output.contains("    expected the model to violate \"not far\", but it violates \"not right\"\n"))
  }

  @Test func allModels() async throws {
    let outcome = try await simulate(.verdicts, "--walks", "20", "--seed", "1")
    #expect(outcome.code == 12)
    #expect(outcome.output.hasSuffix("models: 5 passed, 5 failed, 1 inconclusive\n"))
    #expect(outcome.errors.contains("the assumption \"the limit is positive\" is false"))
  }

  @Test func evaluationError() async throws {
    let outcome = try await simulate(.faults, "--model", "index", "--walks", "50", "--seed", "1")
    #expect(outcome.code == 75)
    #expect(outcome.output.contains("  index: fails: a log of length 0 has no entry at index 2 in random walk 1\n"))
    #expect(outcome.output.contains(/faults\.swift:\d+: action Index: a log of length 0 has no entry at index 2\n/))
  }

  @Test func somethingEndless() async throws {
    let outcome = try await withGrowingTimeout(from: 300) {
      $0.errors.contains("was still running")
    } run: {
      try await simulate(.faults, "--model", "endless", "--timeout", $0)
    }
    #expect(outcome.code == 20)
    #expect(
      outcome.errors
        == "distcheck: faults.swift: endless: stopped while a guard, effect or property was still running\n")
  }

  // MARK: Seed

  @Test func theSeedThatIsPrintedMakesTheSameWalks() async throws {
    let first = try await simulate(.values, "--walks", "100")
    #expect(first.code == 12)
    let seed = String(try #require(first.output.firstMatch(of: /depth 100, seed (\d+)\n/)).output.1)
    for threads in ["1", "4"] {
      let again = try await simulate(.values, "--walks", "100", "--seed", seed, "--threads", threads)
      #expect(stable(again) == stable(first))
    }
    let other = try await simulate(.values, "--walks", "100")
    #expect(other.output.firstMatch(of: /seed (\d+)\n/)?.output.1 != Substring(seed))
  }

  private func stable(_ outcome: Outcome) -> String { outcome.stableOutput.replacing(/[\d,]+ steps\/s/, with: "RATE") }

  @Test func tokenReplays() async throws {
    let found = try await simulate(.values, "--walks", "100", "--seed", "1")
    let replayed = try await Library.run(.values, "--replay", try #require(found.token))
    #expect(replayed.code == 0)
    #expect(replayed.output.contains("    violates \"unfinished\"\n    because "))
  }

  @Test func constants() async throws {
    let outcome = try await simulate(.verdicts, "-D", "always=2", "--walks", "5", "--seed", "1")
    #expect(outcome.code == 12)
    #expect(outcome.output.contains("    replay: distcheck verdicts.swift -D always=2 --replay "))
  }

  // MARK: Stopping

  @Test func timeout() async throws {
    let outcome = try await withGrowingTimeout(
      from: 400, run: { try await simulate(.large, "--timeout", $0, "--strategy", "uniform") })
    #expect(outcome.code == 0)
    let stopped = try await withGrowingTimeout(
      from: 400, run: { try await simulate(.constants, "--model", "small", "--timeout", $0) })
    #expect(stopped.code == 0)
    #expect(
      stopped.output.contains(
        /small: inconclusive: no problems found in [\d,]+ random walks?, stopped by its time limit\n/)
    )
  }

  /// `SignalTests.simulation` sends the other signals.
  @Test func signal() async throws {
    try await Library.compiled.wait(for: .long)
    let workspace = try Workspace(in: Library.workspace)
    let outcome = try await workspace.interrupt("simulate ../long.swift --timeout 600s", with: SIGINT)
    #expect(outcome.output.contains(/narrow: inconclusive: no problems found in [\d,]+ random walks?, interrupted\n/))
    #expect(!outcome.output.contains("constrained"))
  }

  // MARK: Output

  @Test func statistics() async throws {
    let outcome = try await simulate(.constants, "--model", "small", "--walks", "30", "--seed", "1", "--statistics")
    #expect(outcome.output.contains("    walks ended\n"))
    #expect(outcome.output.contains(/"all seen" +\d+\n/))
    #expect(outcome.output.contains(/action +enabled +taken\n +Up +[\d,]+ +[\d,]+\n/))
    #expect(outcome.output.contains(/states per walk: \d+ to \d+, mean \d+\.\d\n +\d+-\d+ +\d+ +#+\n/))
  }

  @Test func restartsCanBeTurnedOff() async throws {
    let usual = try await simulate(.verdicts, "--model", "holds", "--walks", "256", "--statistics")
    #expect(usual.output.contains("    112 walks restarted from states with rare values\n"))
    let independent = try await simulate(
      .verdicts, "--model", "holds", "--walks", "256", "--independent-walks", "--json")
    #expect(independent.report?["restarts"] as? Int == 0)
  }

  @Test func json() async throws {
    let outcome = try await simulate(
      .values, "--walks", "100", "--seed", "7", "--json", "--strategy", "pct", "--change-points", "2")
    #expect(outcome.code == 12)
    let report = try #require(
      try JSONSerialization.jsonObject(with: Data(outcome.output.utf8)) as? [String: Any])
    #expect(report["schema"] as? Int == 1)
    #expect(report["kind"] as? String == "simulation")
    #expect(report["verdict"] as? String == "violated")
    #expect(report["complete"] as? Bool == false)
    #expect(report["stopReason"] is NSNull)
    #expect(report["strategy"] as? String == "pct")
    #expect(report["changePoints"] as? Int == 2)
    #expect(report["seed"] as? Int == 7)
    #expect(report["maxDepth"] as? Int == 100)
    #expect(try #require(report["walks"] as? Int) >= 1)
    let found = try #require(report["found"] as? [String: Any])
    #expect(found["walk"] as? Int == report["walks"] as? Int)
    #expect(try #require(found["length"] as? Int) >= 6)
    let property = try #require((report["properties"] as? [[String: Any]])?.first)
    #expect(property["verdict"] as? String == "violated")
    let trace = try #require(property["trace"] as? [String: Any])
    #expect((trace["steps"] as? [Any])?.count == 6)
    let actions = try #require(report["actions"] as? [[String: Any]])
    #expect(actions.allSatisfy { $0.keys.sorted() == ["enabled", "line", "name", "optional", "taken"] })
    #expect((report["lengths"] as? [String: Any])?.keys.sorted() == ["histogram", "longest", "mean", "shortest"])
    #expect((report["endings"] as? [String: Any])?["found"] as? Int == 1)
    #expect((report["expectation"] as? [String: Any])?["met"] as? Bool == false)
  }

  // MARK: Usage errors

  /// `OptionTests` covers the command lines that the argument parser rejects.
  @Test(
    arguments: [
      (["missing.swift"], "missing.swift: no such file or folder"),
      (["."], ".: is a folder; simulate takes one specification"),
      (["counter.swift", "-D", "n=1...3"], "-D n: simulate takes a single value, not a range or a list"),
      (["counter.swift", "-D", "n=1", "-D", "n=2"], "-D n: is given twice"),
      (["counter.swift", "-D", "n"], "-D n: write -D name=value, -D name=3...6 or -D name=1,3,5"),
    ])
  func refused(arguments: [String], message: String) async throws {
    let quoted = arguments.map { "'\($0)'" }.joined(separator: " ")
    let outcome = try await Library.workspace.shell("exec \"$distcheck\" simulate \(quoted)")
    #expect(outcome.code == 64)
    #expect(outcome.errors == "distcheck: \(message)\n")
    #expect(outcome.output.isEmpty)
  }

  @Test func unknownNames() async throws {
    let model = try await simulate(.constants, "--model", "huge")
    #expect(model.code == 64)
    #expect(
      model.errors
        == "distcheck: constants.swift: there is no model named \"huge\"; the models are \"small\", \"blind\"\n")
    let constant = try await simulate(.counter, "-D", "n=1")
    #expect(constant.code == 64)
    #expect(constant.errors == "distcheck: Counter has no constant \"n\": it has none\n")
  }
}
