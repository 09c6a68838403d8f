import Foundation
import TestSupport
import Testing

/// For compatibility, a deadlock that `guard … else { return }` hides does not change the verdict. So every report
/// format must warn about it. The stored report `hidden-deadlock` covers the other formats.
@Suite(.timed, .serialized) struct HiddenDeadlockTests {
  /// Two threads take two locks in opposite orders.
  private static let locks = """
    import DistCheck

    struct Locks: Specification {
      var returnsEarly = true, isOrdered = false
      struct State: Variables { var a = 0, b = 0 }
      func step(_ name: String, _ can: @escaping (State) -> Bool, _ act: @escaping (inout State) -> Void) -> Action<State> {
        if !returnsEarly { return Action(name) { s in can(s) } then: { s in act(&s) } }
        return Action(name) { s in
          guard can(s) else { return }
          act(&s)
        }
      }
      var actions: Actions<State> {
        step("1 takes a", { $0.a == 0 }, { $0.a = 1 })
        step("1 takes b", { $0.a == 1 && $0.b == 0 }, { $0.b = 1 })
        step("2 takes b", { $0.b == 0 && (!isOrdered || $0.a == 2) }, { $0.b = 2 })
        step("2 takes a", { $0.a == 0 && (isOrdered || $0.b == 2) }, { $0.a = 2 })
        step("release", { $0.a != 0 && $0.a == $0.b }, { $0 = State() })
      }
      static var models: Models {
        Model("early", Locks())
        Model("ordered", Locks(isOrdered: true))
        Model("guards", Locks(returnsEarly: false)).expects(.deadlocks).nightly()
      }
    }

    """

  static let fixture: Fixture = Fixture(name: "locks.swift", source: locks)

  private func run(_ arguments: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("locks.swift", Self.locks)
    let outcome = try await workspace.shell("\"$distcheck\" locks.swift \(arguments)")
    #expect(outcome.code == 0, "\(outcome)")
    return outcome
  }

  @Test func followingTheAdviceFindsTheDeadlock() async throws {
    #expect(try await run("--model guards").output.contains("guards: deadlock (as expected)"))
  }

  @Test(arguments: [
    ("locks.swift", ", possible hidden deadlock, 2 models"),
    ("-D isOrdered=false...true", "holds (possible hidden deadlock)"),
  ])
  func fileListsAndSweepsWarn(arguments: String, warning: String) async throws {
    let outcome = try await run(arguments)
    #expect(outcome.output.contains(warning), "\(outcome.output)")
  }
}
