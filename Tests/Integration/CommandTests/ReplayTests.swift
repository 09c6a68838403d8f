import Foundation
import TestSupport
import Testing

/// `--replay` shows a counterexample again, and refuses tokens that belong to another model.
@Suite(.timed) struct ReplayTests {
  /// Models that accept each other's tokens. They are a part of the file of `AnySizeFailureTests`.
  static let lookalikes = """
    struct Lamps: Specification {
      var limit = 2
      struct State: Variables { var broken = 0 }
      var assumptions: Assumptions { Assume("there are lamps") { limit > 0 } }
      var actions: Actions<State> { Action("Blow", fault: .crash) { s in s.broken < 3 } then: { s in s.broken += 1 } }
      var properties: Properties<State> {
        Always("light") { s in s.broken < limit }
        Always("counted") { s in s.broken >= 0 }
      }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("no lamps", Lamps(limit: 0))
        Model("one crash", Lamps()).faults([.crash: 1])
        Model("counted", Lamps()).checking("counted")
        Model("two crashes", Lamps()).faults([.crash: 2])
        Model("other limit", Lamps(limit: 3))
      }
    }
    struct Bulbs: Specification {
      var limit = 2
      typealias State = Lamps.State
      var actions: Actions<State> { Lamps(limit: limit).actions }
      var properties: Properties<State> { Always("bright") { s in s.broken < limit } }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models { Model("counted", Bulbs()) }
    }
    """

  @Test(arguments: [
    ("--model 'two crashes'", "two crashes", "light"), ("--model Bulbs.counted", "counted", "bright"),
    ("--model 'other limit' -D limit=2", "other limit", "light"), ("--model 'other limit'", "other limit", "light"),
  ])
  func thePrintedCommandRunsInTheViolatedModel(options: String, model: String, property: String) async throws {
    for command in ["check", "simulate --walks 50 --seed 1"] {
      let found = try await AnySizeFailureTests.run("\(command) pings.swift \(options)")
      let arguments = try #require(found.output.firstMatch(of: /replay: distcheck (.*)/), "\(found)").output.1
      let replayed = try await AnySizeFailureTests.run(String(arguments))
      #expect(replayed.code == 0 && replayed.output.hasPrefix("pings.swift\n  \(model)\n"), "\(replayed)")
      #expect(replayed.output.contains("violates \"\(property)\""), "\(replayed)")
    }
  }

  /// The first `Lamps` model cannot be loaded, and the second is the first to accept the token.
  @Test func aTokenWithoutAModelRunsInTheFirstThatAcceptsIt() async throws {
    let found = try await AnySizeFailureTests.run("pings.swift --model 'two crashes'")
    let replayed = try await AnySizeFailureTests.run("pings.swift --replay \(try #require(found.token))")
    #expect(replayed.code == 0 && replayed.output.hasPrefix("pings.swift\n  one crash\n"), "\(replayed)")
  }

  @Test func roundTrip() async throws {
    let found = try await Library.run(.values, "--full")
    let token = try #require(found.token)
    let replayed = try await Library.run(.values, "--full", "--replay", token)
    #expect(replayed.code == 0)
    #expect(replayed.errors.isEmpty)
    let steps = found.output.split(separator: "\n").drop { !$0.contains("1. Initial state") }.dropLast(2)
    #expect(
      replayed.output
        == "values.swift\n  values\n" + steps.joined(separator: "\n")
        + "\n    violates \"unfinished\"\n    because step = 5\n")
  }

  @Test func json() async throws {
    let found = try await Library.run(.values, "--json")
    let token = try #require(found.output.firstMatch(of: /"token":"([0-9a-z]+)"/)).output.1
    let replayed = try await Library.run(.values, "--json", "--replay", String(token))
    #expect(replayed.code == 0)
    let trace = try #require(replayed.output.firstMatch(of: /"trace":.*"reasons":/)).output
    #expect(found.output.contains(trace))
    #expect(
      replayed.output
        == #"{"schema":1,"spec":"values.swift","model":"values",\#(trace)["because step = 5"],"declaration":"Values()"},"violated":["unfinished"],"error":null}"#
        + "\n")
  }

  @Test func deadlock() async throws {
    let found = try await Library.run(.verdicts, "--model", "deadlock")
    let replayed = try await Library.run(.verdicts, "--model", "deadlock", "--replay", try #require(found.token))
    #expect(replayed.code == 0)
    #expect(replayed.output.contains("  deadlock\n      1. Initial state\n           n: 0\n      2. Up\n"))
  }

  @Test(.needs(.linux)) func fault() async throws {
    let found = try await Library.run(.faults, "--model", "index")
    let replayed = try await Library.run(.faults, "--replay", try #require(found.token))
    let location = try #require(found.output.firstMatch(of: /\w+\.swift:\d+/)).output
    #expect(replayed.code == 0)
    #expect(
      replayed.output.hasSuffix(
        """
              3. Index
                   the specification fails here
            fails: a log of length 0 has no entry at index 2 (\(location))

        """))
  }

  @Test func otherConstants() async throws {
    let found = try await Library.run(.verdicts, "--model", "holds", "-D", "always=2")
    #expect(found.code == 12)
    #expect(found.output.contains("    replay: distcheck verdicts.swift -D always=2 --replay "))
    let token = try #require(found.token)
    let replayed = try await Library.run(.verdicts, "-D", "always=2", "--replay", token)
    #expect(replayed.code == 0)
    #expect(replayed.output.hasSuffix("    violates \"below\"\n    because n = 2\n"))
    let refused = try await Library.run(.verdicts, "-D", "always=3", "--replay", token)
    #expect(refused.code == 64)
  }

  /// A command without `--model` must still select "step", and not the first model, whose constants differ when
  /// `reach=4`.
  @Test func printedCommandOfALaterModel() async throws {
    let found = try await Library.run(.verdicts, "--model", "step", "-D", "reach=4")
    let command = try #require(found.output.firstMatch(of: /replay: distcheck (.*)/)).output.1
    #expect(command.contains(" --model step "))
    for command in [command, command.replacing(" --model step ", with: " ")] {
      let replayed = try await Library.workspace.shell("exec \"$distcheck\" \(command)")
      #expect(replayed.code == 0)
      #expect(replayed.errors.isEmpty)
      #expect(replayed.output.contains("    violates \"steady\"\n"))
    }
  }

  @Test func unknownConstant() async throws {
    let found = try await Library.run(.verdicts, "--model", "always")
    let refused = try await Library.run(.verdicts, "-D", "nothing=1", "--replay", try #require(found.token))
    #expect(refused.code == 64)
    #expect(refused.errors.contains("has no constant \"nothing\""))
  }

  @Test func otherSpecification() async throws {
    let found = try await Library.run(.verdicts, "--model", "always")
    let refused = try await Library.run(.constants, "--replay", try #require(found.token))
    #expect(refused.code == 64)
    #expect(refused.output.isEmpty)
    #expect(
      refused.errors
        == "distcheck: --replay: the token belongs to another specification, to other constants, or to an earlier version\n"
    )
  }

  /// `ReplayTests` in `EngineTests` tries more invalid and damaged tokens.
  @Test(arguments: ["garbage!", "zzzzzzzzzzzzzzzz"])
  func garbage(token: String) async throws {
    let outcome = try await Library.run(.counter, "--replay", token)
    #expect(outcome.code == 64)
    #expect(outcome.output.isEmpty)
    #expect(outcome.errors.hasPrefix("distcheck: --replay: "))
    #expect(outcome.errors.split(separator: "\n").count == 1)
  }
}
