import Foundation
import TestSupport
import Testing

/// Tests `Refines`: each step must be a step of the abstract specification, or leave the abstract state unchanged.
@Suite(.timed, .serialized) struct RefinementTests {
  /// A clock with minutes refines a clock with hours. Its variants go back, jump, or start at the wrong time.
  static let clock: String = """
    import DistCheck

    struct Hours: Specification {
      struct State: BitwiseCopyable { var hour = Bounded<0, 3>(0) }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Strike") { s in true } then: { s in s.hour = s.hour == 3 ? 0 : s.hour + 1 }
      }
    }

    struct Clock: Specification {
      var first = 0
      var step = 1
      var isShown = true
      struct State: BitwiseCopyable {
        var hour = Bounded<0, 3>(0)
        var minute = Bounded<0, 5>(0)
      }
      var initial: Initial<State> { State(hour: Bounded(first)) }
      var actions: Actions<State> {
        Action("Tick") { s in s.minute < 5 } then: { s in s.minute += 1 }
        Action("Strike") { s in s.minute == 5 } then: { s in
          s.minute = 0
          s.hour = Bounded((Int(s.hour) + step) % 4)
        }
      }
      var properties: Properties<State> {
        Refines("hours", Hours()) { s in
          Hours.State(hour: isShown ? s.hour : Bounded(Int(s.hour) + 1))
        }
      }
      static var models: Models {
        Model("right", Clock()).expects(.holds, distinctStates: 24)
        Model("jumps", Clock(step: 2)).expects(.violates("hours"))
        Model("begins late", Clock(first: 2)).expects(.violates("hours"))
        Model("fails", Clock(first: 3, isShown: false)).expects(.fails)
      }
    }
    """

  private func run(_ arguments: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("clock.swift", Self.clock)
    return try await workspace.shell("exec \"$distcheck\" \(arguments)")
  }

  @Test(
    arguments: Scale.first(
      3, of: ["", "--threads 2 --storage compact", "--strategy depth-first", "--reduce --analyze-first"]))
  func everySearchChecksIt(_ options: String) async throws {
    let outcome = try await run("clock.swift \(options)")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("4 models, all as expected"))
  }

  @Test func showsTheStepThatIsNone() async throws {
    let outcome = try await run("clock.swift --model jumps")
    #expect(
      outcome.output.contains(
        """
              7. Strike
                   hour: 0 → 2
                   minute: 5 → 0
            Hours does not allow the last step, which maps to:
              hour: 0 → 2

        """), "\(outcome.output)")
    let late = try await run("clock.swift --model 'begins late'")
    #expect(late.output.contains("    Hours does not allow this initial state:\n      hour: 2\n"), "\(late.output)")
  }

  @Test func inJSON() async throws {
    let outcome = try await run("clock.swift --model jumps --json")
    #expect(
      outcome.output.contains(#""name":"hours","line":28,"kind":"refinement","verdict":"violated""#),
      "\(outcome.output)")
    #expect(outcome.output.contains(#""abstract":{"spec":"Hours","changes":[{"path":"hour","before":"0","after":"2""#))
    #expect(try await run("clock.swift --model right --json").output.contains(#""abstract":null"#))
  }

  /// Random walks find the same violation.
  @Test func inRandomWalks() async throws {
    let outcome = try await run("simulate clock.swift --model jumps")
    #expect(outcome.output.contains("violates \"hours\""), "\(outcome.output)\(outcome.errors)")
  }

  @Test(.needs(.z3)) func isProved() async throws {
    let proof = try await Library.run("prove proofs.swift --model right", on: .proofs)
    #expect(proof.code == 0, "\(proof.output)\(proof.errors)")
    #expect(proof.output.contains("right: proves \"hours\" for any number of steps"))
    let open = try await Library.run("prove proofs.swift --model jumps", on: .proofs)
    #expect(open.code == 12, "\(open.output)\(open.errors)")
    #expect(open.output.contains("Hours does not allow the last step"))
    #expect(open.output.contains("Strike"))
  }
}
