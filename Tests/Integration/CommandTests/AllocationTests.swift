import TestSupport
import Testing

/// Code that allocates on every evaluation is reported with its line. Other code is not reported.
@Suite(.timed, .serialized, .needs(.linux)) struct AllocationTests {
  static let counters = Fixture(
    name: "counters.swift",
    source: """
      import DistCheck

      struct Counters: Specification {
        struct State: BitwiseCopyable { var values: ID<Counters, 3>.Map<Bounded<0, 2>> = .init(0) }
        typealias Counter = ID<Counters, 3>

        var initial: Initial<State> { State() }

        var actions: Actions<State> {
          Action("Up", for: Counter.self) { s, c in
            s.values[c] < 2
          } then: { s, c in
            s.values[c] += 1
          }
          Action("Level", for: Counter.self) { s, c in
            let sorted = Counter.all.map { s.values[$0].value }.sorted()
            return sorted[0] == s.values[c].value && sorted[0] == 2
          } then: { s, c in
            s.values[c] = 0
          }
        }

        var properties: Properties<State> {
          Always("bounded") { s in Counter.all.allSatisfy { s.values[$0] <= 2 } }
          Always("summed") { s in
            Counter.all.map { s.values[$0].value }.reduce(0, +) <= 6
          }
        }

        static var models: Models { Model("three", Counters()).expects(.holds, distinctStates: 27) }
      }

      struct Pair: Specification {
        typealias Node = ID<Nodes, 2>
        struct State: Variables { var isDown = false }
        var actions: Actions<State> {
          Action("Fail", for: Node.self) { s, _ in s.isDown = true }
            .rate(for: Node.self) { _, n in Fraction(n.index + 1) }
        }
        var properties: Properties<State> { Expected("life", of: .time) { s in s.isDown } }
        static var models: Models { Model("pair", Pair()).mayStopAnywhere().expects("life", is: 1 / 3) }
      }
      """)

  private func check(model: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write(Self.counters.name, Self.counters.source)
    return try await workspace.run(
      Self.counters.name, "--model", model, "--no-self-check", environment: Workspace.optimized)
  }

  /// The two nodes have failure rates of 1 and 2, so the expected time to the first failure is 1/3.
  @Test func aRateForAParameterAllocatesNothing() async throws {
    let outcome = try await check(model: "pair")
    #expect(outcome.code == 0 && !outcome.output.contains("allocates"), "\(outcome)")
  }

  @Test func whatAllocatesIsSaid() async throws {
    let outcome = try await check(model: "three")
    #expect(outcome.code == 0)
    let remarks = outcome.output.split(separator: "\n").filter { $0.contains("allocates") }
    #expect(
      remarks == [
        "    slow: action Level allocates memory each time it is evaluated (counters.swift:16)",
        "    slow: property \"summed\" allocates memory each time it is evaluated (counters.swift:26)",
      ])
  }
}
