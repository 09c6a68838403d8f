import Foundation
import TestSupport
import Testing

@Suite(.timed, .serialized) struct AnyMessagesCommandTests {
  /// The violation needs two messages in flight, which the state constraint does not allow.
  private static let overtaking = """
    import DistCheck

    struct Overtaking: Specification {
      var traps = false
      struct Update: NetworkMessage { var version: Int }
      struct State: Variables {
        var sent = 0, stored = 0
        var network = Network<3, Update>(.unordered)
      }
      func constraint(_ s: State) -> Bool { s.network.count <= 1 }
      var actions: Actions<State> {
        Action("Send") { s in s.sent < 2 } then: { s in
          s.sent += 1
          s.network.send(Update(version: s.sent))
        }
        Action("Store", receiving: \\.network) { s, update in
          s.stored = traps ? [0, 1][update.version] : update.version
        }
      }
      var properties: Properties<State> { Step("forward") { before, after in after.stored >= before.stored } }
      static var models: Models { Model("any", Overtaking()).anyMessages().mayStopAnywhere() }
    }

    """

  @Test func aTrapWithAMessageOfTheRuntimeIsReplayed() async throws {
    let workspace = try Workspace()
    try workspace.write("overtaking.swift", Self.overtaking)
    let outcome = try await workspace.run("overtaking.swift", "-D", "traps=true", "--optimize", "never")
    #expect(outcome.code == 75 && outcome.output.contains("Store("), "\(outcome)")
  }

  @Test(arguments: ["--checkpoint saved", "--spill spilled", "--strategy depth-first"])
  func anOptionDoesNotBringBackTheBound(option: String) async throws {
    let workspace = try Workspace()
    try workspace.write("overtaking.swift", Self.overtaking)
    let outcome = try await workspace.shell("\"$distcheck\" overtaking.swift \(option)")

    #expect(outcome.code == 12, "\(outcome)")
    #expect((outcome.output + outcome.errors).contains("does not apply to a model with .anyMessages()"), "\(outcome)")
  }
}
