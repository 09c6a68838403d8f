import Foundation
import TestSupport
import Testing

/// Tests how the unoptimised build reports a trap.
@Suite(.timed) struct TrapTests {
  /// `n` and `copy` differ only in the states that the engine makes up to explain a violation.
  private static let traps = Fixture(
    name: "traps.swift",
    source: """
      import DistCheck

      struct Traps: Specification {
        var limit = 9
        var recurses = false
        struct State: BitwiseCopyable {
          var n = 0
          var copy = 0
        }
        static func depth(_ n: Int) -> Int { n < 0 ? 0 : depth(n + 1) &+ depth(n + 2) }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Up") { s in s.n < 3 } then: { s in s.n += 1; s.copy = s.n }
          Action("Update") { s in s.n == 3 } then: { s in
            assert(recurses, "a real error at \\(s.n)%")
            s.n = Self.depth(s.n)
          }
        }
        var properties: Properties<State> {
          Always("low") { s in
            if s.n != s.copy {
              print("in a trial")
              Swift.fatalError("the copy differs")
            }
            return s.n < limit
          }
        }
        static var models: Models {
          Model("violation", Traps(limit: 2))
          Model("precondition", Traps())
          Model("recursion", Traps(recurses: true))
        }
      }

      """)

  private static let compiled = Task {
    try Library.workspace.write(traps.name, traps.source)
    try await Library.compiled.wait(for: traps)
  }

  private func run(_ arguments: String) async throws -> Outcome {
    try await Self.compiled.value
    return try await Library.workspace.shell("exec \"$distcheck\" \(arguments)")
  }

  #if canImport(Glibc)
    @Test(arguments: ["never", "auto"]) func trialsShowOnlyWhatTheSpecificationPrints(optimize: String) async throws {
      // With a constant on the command line, `auto` does not start an optimised build straight away.
      let outcome = try await run("traps.swift --model violation -D limit=2 --optimize \(optimize)")
      #expect(outcome.code == 12)
      #expect(Set(outcome.errors.split(separator: "\n")) == ["in a trial"])
    }
  #endif

  @Test(.needs(.linux)) func realErrorKeepsItsMessage() async throws {
    let outcome = try await run("traps.swift --model precondition")
    #expect(outcome.code == 75)
    #expect(outcome.output.contains("traps.swift:15: action Update: assertion failure: a real error at 3%\n"))
    #expect(outcome.errors.isEmpty)
  }

  /// A stack overflow leaves no backtrace, so the report gives the line of the action. It must not confuse the action
  /// `Update` with `Up`, whose name is a prefix of it.
  @Test(arguments: ["check", "simulate --walks 1"]) func failureHasTheLineOfItsAction(command: String) async throws {
    let outcome = try await run("\(command) traps.swift --model recursion")
    #expect(outcome.code == 75)
    #expect(outcome.output.contains("    traps.swift:14: action Update: stack overflow"))
  }
}
