import TestSupport
import Testing

/// A state that contains Swift collections compiles whether the file imports `DistCheck` or `DistCheckSwift`.
@Suite(.timed) struct DialectTests {
  @Test(arguments: ["DistCheck", "DistCheckSwift"])
  func aStateMayHaveAnArray(module: String) async throws {
    let workspace = try Workspace()
    try workspace.write(
      "stack.swift",
      """
      import \(module)
      struct Packet { var text = "a" }
      struct Stack: Specification {
        struct State: Variables { var packets: [Packet] = [] }
        var actions: Actions<State> { Action("Push") { s in s.packets.count < 2 } then: { s in s.packets.append(Packet()) } }
        func mayStop(_ s: State) -> Bool { true }
        static var models: Models { Model("two", Stack()) }
      }
      """)

    let outcome = try await workspace.run("stack.swift")
    #expect(outcome.code == 0)
    #expect(!outcome.errors.contains("error:"))
  }
}
