import TestSupport
import Testing

/// Tests that `--why-not` and `--explain-guards` quote the relevant conditions from the source code.
@Suite(.timed, .serialized) struct ExplanationTests {
  fileprivate static let lock: String = """
    import DistCheck

    struct Lock: Specification {
      enum Kind {}
      typealias Client = ID<Kind, 2>
      struct State: BitwiseCopyable {
        var inside = Client.Set()
        var tries = Client.Map<Bounded<0, 3>>(0)
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Enter", for: Client.self) { s, c in
          s.inside.isEmpty && s.tries[c] < 2
        } then: { s, c in
          s.inside.insert(c)
          s.tries[c] += 1
        }
        Action("Leave", for: Client.self) { s, c in s.inside.contains(c) } then: { s, c in s.inside.remove(c) }
        Action("Steal", for: Client.self) { s, c in s.inside.count == 2 && s.tries[c] > 0 } then: { s, c in
          s.inside.insert(c)
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> {
        Always("mutual exclusion") { s in s.inside.count <= 1 }
        if !isIdle { Always("patience") { s in s.tries[0] < 2 && s.tries[1] < 2 } }
        if isIdle { Always("patience") { s in s.inside.count < 2 || s.tries[0] == s.tries[1] } }
      }
      var isIdle = false
      static var models: Models {
        Model("holds", Lock()).expects(.violates("patience"))
        Model("idle", Lock(isIdle: true))
      }
    }
    """

  private func run(_ arguments: String) async throws -> Outcome {
    try await Library.run("guards.swift \(arguments)", on: .guards)
  }

  @Test func overAllStates() async throws {
    let outcome = try await run("--model holds --why-not Steal")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains("Steal is never enabled"))
    #expect(outcome.output.contains("line 19 s.inside.count == 2\n"))
    #expect(!outcome.output.contains("s.tries[c] > 0"))
  }

  @Test func atTheEndOfAnExecution() async throws {
    let found = try await run("--model holds")
    let token = try #require(found.token)
    let enter = try await run("--replay \(token) --why-not Enter")
    #expect(enter.output.contains("Enter(0): s.inside.isEmpty is false, line 13, column 7\n"), "\(enter.output)")
    let patience = try await run("--replay \(token) --why-not patience")
    #expect(patience.output.contains("\"patience\" is false in the last state"), "\(patience.output)\(patience.errors)")
    #expect(patience.output.contains(" < 2 is false, line 26, column "))
  }

  @Test func whatIsNotNeeded() async throws {
    let outcome = try await run("--model idle --explain-guards")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    // No property forbids leaving without being inside, so this condition is not needed.
    #expect(
      outcome.output.contains(
        """
            line 18 s.inside.contains(c)
              false in 30 of 42 cases: Leave(0), where inside: {}
              every property still holds without this condition

        """), "\(outcome.output)")
  }

  /// An implication can hold without its right side ever being evaluated.
  @Test func conditionsWithOneOutcome() async throws {
    let outcome = try await run("--model idle --coverage")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(
      outcome.output.contains(
        """
            conditions that never varied in 21 states:
              line 19 s.inside.count == 2: never true, Steal
              line 27 s.tries[0] == s.tries[1]: never evaluated, "patience"

        """), "\(outcome.output)")
    let json = try await run("--model idle --coverage --json")
    #expect(json.output.contains(#""outcome":"always-false","part":"Steal""#), "\(json.output)")
  }

  fileprivate static let counter: String = """
    struct Counter: Specification {
      struct State: BitwiseCopyable {
        var x: Bounded<0, 4> = 0
        var y: Bounded<0, 4> = 0
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("X") { s in s.x < 4 } then: { s in s.x += 1 }
        Action("Y") { s in s.y < s.x } then: { s in s.y += 1 }
        Action("Overtake") { s in s.x > 1 && s.y > s.x } then: { s in s.x = 0 }
        Action("Both") { s in s.y < 4 && s.x > 2 && s.x < 2 } then: { s in s.x = 0 }
        Action("Refuse") { s in
          guard s.x > 0 else { return false }
          if s.y < 5 { return false }
          return true
        } then: { s in s.x = 0 }
        Action("Root") { s in Double(Int(s.x)).squareRoot() > 9 } then: { s in s.x = 0 }
      }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models { Model("counter", Counter()) }
    }
    """

  /// For an action that is never enabled, the report names only the conditions that exclude each other.
  @Test(
    arguments: [
      ("Overtake", "never true: s.y > s.x\n"), ("Both", "never true together: s.x > 2 && s.x < 2\n"),
      ("Refuse", "never true: !(s.y < 5)\n"),
    ])
  func conflict(action: String, expected: String) async throws {
    let outcome = try await run("--model counter --why-not \(action)")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.output.contains(expected), "\(outcome.output)")
  }

  /// The effect of X fails without its guard condition. That must not prevent the explanation of other actions.
  @Test func whatKeepsAnEffectFromFailingIsNeeded() async throws {
    let outcome = try await run("--model counter --explain-guards")
    #expect(outcome.code == 0, "\(outcome.errors)")
    let action = outcome.output.split(separator: "  counter: ").first { $0.hasPrefix("X is enabled") }
    #expect(action?.contains("every property still holds") == false, "\(outcome.output)")
    #expect(
      outcome.output.contains("Root cannot be explained: it uses floating point; use integers instead (line 51)"),
      "\(outcome.output)")
  }

  @Test func unknownName() async throws {
    let outcome = try await run("--model holds --why-not Entr")
    #expect(outcome.code == 64)
    #expect(
      outcome.errors.contains(
        "--why-not Entr: no action or property has this name; choose from Enter, Leave, Steal, \"mutual exclusion\""))
  }
}

extension Fixture {
  /// The specifications of `ExplanationTests`. They share a file, because each file costs an optimised build.
  static let guards: Fixture = Fixture(
    name: "guards.swift", source: ExplanationTests.lock + "\n" + ExplanationTests.counter, needsIR: true)
}
