import Foundation
import TestSupport
import Testing

/// An optimised build leaves out code that an ordinary check does not need. Other commands must still get that code.
@Suite(.timed, .serialized) struct PartialBuildTests {
  private static let lemmas = (4..<24).map { "Inductive(\"below \($0)\") { s in s.on.count < \($0) }" }
  private static let lamps = """
    import DistCheck

    struct Lamps<let n: Int>: Specification {
      typealias Lamp = ID<Nodes, n>
      struct State: Variables { var on = Lamp.Set() }
      var actions: Actions<State> { Action("Light", for: Lamp.self) { s, lamp in s.on.insert(lamp) } }
      var properties: Properties<State> {
        Always("few") { s in s.on.count <= n }
        \(lemmas.joined(separator: "\n"))
      }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        Model("three", small: Lamps<3>()).expects(.holds, distinctStates: 8)
        Model("miscounted", small: Lamps<3>()).expects(.holds, distinctStates: 9)
      }
    }

    """

  private func run(_ arguments: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("lamps.swift", Self.lamps)
    return try await workspace.shell("\"$distcheck\" \(arguments)", environment: Workspace.optimized)
  }

  @Test(arguments: ["", "--tables always"]) func aSmallModelKeepsItsExpectedCounts(options: String) async throws {
    let right = try await run("lamps.swift --model three --no-self-check \(options)")
    #expect(right.code == 0, "\(right)")

    let wrong = try await run("lamps.swift --model miscounted --no-self-check \(options)")
    #expect(wrong.code != 0 && wrong.output.contains("expected 9 distinct states, found 8"), "\(wrong)")
  }

  @Test(.needs(.z3)) func aProofGetsTheLemmasAndSpecializedCode() async throws {
    let outcome = try await run("prove lamps.swift --model three --json")
    #expect(outcome.code == 0, "\(outcome)")
    #expect(outcome.output.contains(#""name":"below 23","strengthening":true,"verdict":"proved""#), "\(outcome)")
  }
}
