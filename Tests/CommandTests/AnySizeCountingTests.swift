import TestSupport
import Testing

/// Copies of messages, sums and assumptions in `prove --any-size`. Each mistake shows only at sizes that are not compared.
@Suite(.timed, .needs(.z3, .slow)) struct AnySizeCountingTests {
  private static let source = #"""
    import DistCheck
    struct Purse<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      enum Message: NetworkMessage { case token(Node), ping(Node), pong(Node) }
      var transport = Transport.unordered.losing
      var mistake = 0
      var assumptions: Assumptions { return nodes < 3 ? [Assume("few") { nodes < 3 }] : [] }
      struct State: BitwiseCopyable {
        var sent: Network<9, Message>, holders: Node.Set = [0], coins = Node.Map<Bounded<0, 2>>(1), hasAsked = false
      }
      func errs(_ number: Int) -> Bool { mistake == number && nodes > 2 }
      var initial: Initial<State> { State(sent: Network(transport)) }
      var actions: Actions<State> {
        Action("Pass", for: Node.self, Node.self) { s, n, _ in s.holders.contains(n) } then: { s, n, to in
          s.holders.remove(n)
          s.sent.send(.token(to))
          if errs(1) { s.sent.send(.token(to)) }
        }
        On("Take", \.sent, Message.token) { s, n in s.holders.insert(n) }
        Action("Ask") { s in !s.hasAsked } then: { s in
          s.hasAsked = true
          for n in Node.all { s.sent.send(.ping(n)); if s.holders.contains(n) { s.sent.send(.pong(n)) } }
        }
        Action("Cancel", for: Node.self) { s, n in s.sent.contains(.ping(n)) } then: { s, n in s.sent.remove(.ping(n)) }
        Action("Pay", for: Node.self, Node.self) { s, a, b in s.coins[a] > 0 && s.coins[b] < 2 } then: { s, a, b in
          if !errs(2) { s.coins[a] -= 1 }
          s.coins[b] += 1
        }
        Action("Lose", losing: \.sent)
      }
      func tokens(_ s: State) -> Int { s.sent.count { if case .token = $0 { true } else { false } } }
      var properties: Properties<State> {
        Always("one holder") { s in s.holders.count <= 1 }
        Inductive("one token") { s in s.holders.isEmpty ? tokens(s) <= 1 : tokens(s) == 0 }
        Always("asked once") { s in
          Node.all.allSatisfy { n in s.sent.count { if case .ping(n) = $0 { true } else { false } } <= (s.hasAsked ? 1 : 0) }
        }
        Always("conserved") { s in
          var total = 0
          for n in Node.all { total += s.coins[n].value }
          return total == nodes
        }
      }
      static var models: Models { Model("two", Purse<2>()) }
    }
    """#

  private func prove(_ constant: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("purse.swift", Self.source)
    return try await workspace.run("prove", "purse.swift", "--any-size", "--no-inference", "-D", constant)
  }

  @Test func aMessageIsReceivedAsOftenAsItWasSent() async throws {
    let outcome = try await prove("mistake=0")
    #expect(outcome.code == 0 && outcome.output.contains("compiled code at nodes=1; nodes=2"), "\(outcome)")
  }

  @Test(arguments: [("mistake=1", 3), ("mistake=2", 3), ("transport=unordered.duplicating", 2)])
  func aCopyTooManyIsFound(constant: String, nodes: Int) async throws {
    let outcome = try await prove(constant)
    #expect(outcome.code == 12 && outcome.output.contains("it breaks at nodes=\(nodes)"), "\(outcome)")
  }
}
