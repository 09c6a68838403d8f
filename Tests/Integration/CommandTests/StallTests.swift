import Foundation
import TestSupport
import Testing

/// Files on which the Swift compiler would spend minutes, or would crash.
@Suite(.timed) struct StallTests {
  let workspace = try! Workspace()

  private func write(_ members: String, actions: String) throws {
    try workspace.write(
      "slow.swift",
      """
      import DistCheck
      struct Slow: Specification {
        typealias Node = ID<Nodes, 2>
        struct Ping: NetworkMessage { var from: Int, to: Int }
        struct State: Variables {
          var term = [0, 1], network = Network<2, Ping>(.unordered), inbox = Node.Map(Network<1, Ping>(.unordered))
          var x = 0, y = 0, byte: UInt8 = 0
        }
        var actions: Actions<State> {
          \(actions)
        }
        \(members)
        static var models: Models { Model("two", Slow()).mayStopAnywhere() }
      }
      """)
  }

  @Test func aGuardAndAnEffectWithOneExpressionCompile() async throws {
    try write(
      "var nodes = 2",
      actions: """
        Action("Raise", for: 0..<nodes, 0..<nodes) { s, a, b in s.term[a] < 1 && a != b && s.term[a] + a * 2 <= s.term[b] * 3 - b
              && !s.network.contains { ($0.from == a && $0.to == b) || ($0.from == b && $0.to == a) }
            } then: { s, a, b in s.term[a] = max(s.term[b] + 1, s.term[a] * 2 + a) + (a + b) % 2 }
            Action("Four", for: [0], [0], [0], 0...1) { s, a, b, c, d in s.term[a + b + c] = d }
        """)
    // Four sets the first term to 0 or 1, and Raise takes it from 0 to 3.
    let outcome = try await workspace.run("slow.swift")
    #expect(outcome.code == 0 && outcome.output.contains("3 distinct") && outcome.errors.isEmpty, "\(outcome)")
  }

  @Test func aChoiceCanTakeItsTypeFromTheEffect() async throws {
    try write(
      "",
      actions: """
        Action("Set", for: 0..<3, 0..<3) { s, a, b in s.x + a < 10 && s.y != a + 1 } then: { s, a, b in s.byte = b }
        """)
    let outcome = try await workspace.run("slow.swift")
    #expect(outcome.code == 0 && outcome.output.contains("3 distinct"), "\(outcome)")
  }

  @Test func aNumberIsNoCollectionAndATypeIsNoValue() async throws {
    try write(
      #"var nodes = 2; var other: Model { Model("other", Slow.self) }"#,
      actions: #"Action("Set", for: nodes) { s, n in s.x < n } then: { s, n in s.x = n }"#)
    let errors = try await workspace.run("slow.swift").errors
    #expect(errors.contains("write 0..<nodes") && errors.contains("add () after the name"), "\(errors)")
  }

  @Test func anExtraParameterDoesNotSwitchOffTheGuard() async throws {
    try write(
      "",
      actions: """
        Action("Value") { s in s.term.first } then: { s, term in s.x = term }
        Action("Flag") { s -> Bool? in s.x > 0 ? true : nil } then: { s, flag in s.y = flag ? 1 : 0 }
        Action("Up", for: Node.self) { s, n in s.x < 1 } then: { s, n, _ in s.x = 1 }
        """)
    let outcome = try await workspace.run("slow.swift")
    #expect(outcome.code == 65 && outcome.errors.contains("slow.swift:12: the effect has one parameter more"))
    #expect(outcome.errors.ranges(of: "error:").count == 1, "\(outcome)")
  }

  @Test func theTimeLimitCoversTheCompiler() async throws {
    let sum = "let x: Double = " + Array(repeating: "-(1 + n * 2)", count: 12).joined(separator: " + ")
    try write("func hard(_ n: Int) -> Double { \(sum); return x }", actions: #"Action("a") { s in }"#)
    let outcome = try await workspace.run(
      "slow.swift", "--timeout", "1s", environment: ["DISTCHECK_COMPILER_PATIENCE": "0"])
    #expect(outcome.code == 20 && outcome.errors.contains("still compiling slow.swift"), "\(outcome)")
    #expect(outcome.errors.contains("stopped by --timeout while compiling slow.swift"), "\(outcome)")
  }

  @Test func aKeyPathThroughAMapIsRefused() async throws {
    try write("", actions: #"Action("Get", receiving: \.inbox[0]) { s, m in }"#)
    let outcome = try await workspace.run("slow.swift")
    #expect(outcome.code == 65 && outcome.errors.contains("slow.swift:10: give each network"), "\(outcome)")
  }

  @Test func argumentsInTheWrongOrderGetTheirHint() async throws {
    #expect(try await workspace.run("new", "lock", "--style", "program").code == 0)
    let source = try workspace.contents(of: "lock.swift")
    try workspace.write("lock.swift", source.replacing("crashes:", with: "fairness: .weak, crashes:"))
    let outcome = try await workspace.run("lock.swift")
    #expect(outcome.code == 65 && outcome.errors.contains("crashes: must come before fairness: in Role"), "\(outcome)")
  }
}
