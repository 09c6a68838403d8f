import TestSupport
import Testing

/// Tests how `prove --any-size` handles duplicate messages, sums and assumptions. Each mistake appears only at sizes
/// that are too large for the cross-check of the formulas against the compiled code.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeCountingTests {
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
      static var models: Models { Model("two", Purse<2>()).acceptingEvaluationErrors() }
    }
    """#

  private func prove(_ constant: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("purse.swift", Self.source)
    return try await workspace.run("prove", "purse.swift", "--any-size", "--no-inference", "--verbose", "-D", constant)
  }

  @Test func aMessageIsReceivedAsOftenAsItWasSent() async throws {
    let outcome = try await prove("mistake=0")
    #expect(outcome.code == 0 && outcome.output.contains("compiled code at nodes=1; nodes=2"), "\(outcome)")
  }

  @Test(arguments: [("mistake=1", 3), ("mistake=2", 3), ("transport=unordered.duplicating", 2)])
  func aCopyTooManyIsFound(constant: String, nodes: Int) async throws {
    let outcome = try await prove(constant)
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=\(nodes)"), "\(outcome)")
  }

  private static let ledger = #"""
    import DistCheck
    struct Ledger<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      var variant = 0
      struct State: Variables {
        var paid = 0, flying = 0, sent = Network<4, Packet<Node, Bounded<1, 2>>>(.unordered)
        var heard = Node.Map(Node.Set()), done = Node.Set(), owners: Node.Set = [0], next = Node.Set(), inside = Node.Set()
        var news = Network<40, Packet<Node, Bool>>(.growing), informed = Node.Set()
      }
      var initial: Initial<State> {
        State()
        if variant == 6 && nodes > 9 { State(sent: Network(.unordered.duplicating)) }
      }
      var actions: Actions<State> {
        if variant == 0 {
          Action("Send", for: Node.self, Node.self, Bounded<1, 2>.self) { s, _, _, _ in s.flying < 3 } then: { s, a, b, x in
            s.sent.send(x, from: a, to: b); s.flying += 1; s.paid += x.value
          }
          Action("Take", receiving: \.sent) { s, m in s.flying -= 1; s.paid -= m.body.value }
        } else if variant == 1 {
          Action("Enter", each: \.owners) { s, n in s.inside.insert(n) }
          Action("Leave", for: Node.self, each: { s, _ in s.inside }) { s, to, n in s.inside.remove(n); s.owners.remove(n); s.next.insert(to) }
          Action("Own", each: \.next) { s, n in s.next.remove(n); s.owners.insert(n) }
        } else if variant == 2 {
          Action("Hear", for: Node.self, Node.self) { s, a, b in if a != b { s.heard[a].insert(b) } }
          Action("Finish", for: Node.self) { s, n in if s.heard[n].count == nodes - 1 { s.done.insert(n) } }
        } else if variant == 5 {
          Action("Add", for: Node.self, Bounded<0, 3>.self) { s, n, k in
            if k == 0 { s.done.insert(n) } else if k == 1 { s.owners.insert(n) } else if k == 2 { s.next.insert(n) } else { s.inside.insert(n) }
          }
        } else {
          Action("Tell") { s in for n in s.owners { s.news.broadcast(true, from: n) } }
          Action("Read", each: \.news) { s, m in s.informed.insert(variant == 4 && nodes > 2 ? m.from : m.to) }
        }
      }
      var properties: Properties<State> {
        switch variant {
        case 0:
          Always("counted") { s in s.sent.count == s.flying }
          Always("summed") { s in s.sent.reduce(0) { $0 + $1.body } == s.paid }
        case 1:
          Always("exclusive") { s in s.inside.count <= 1 }
          Inductive("single") { s in s.inside.isSubset(of: s.owners) && s.owners.count + s.next.count <= 1 }
        case 2: Always("all others") { s in Node.all.allSatisfy { n in !s.heard[n].contains(n) && (!s.done.contains(n) || s.heard[n].complement == [n]) } }
        case 5:
          Always("four sets") { s in
            s.done.count + s.owners.count + s.next.count + s.inside.count <= 3 * nodes
              || !s.done.intersection(s.owners).intersection(s.next).isDisjoint(with: s.inside)
          }
        default:
          Always("only others") { s in s.informed.isDisjoint(with: s.owners) }
          Inductive("news") { s in s.owners == [0] && s.news.allSatisfy { $0.to != 0 } }
        }
      }
      static var models: Models { Model("two", Ledger<2>()).acceptingEvaluationErrors() }
    }
    """#

  private func prove(variant: Int) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("ledger.swift", Self.ledger)
    return try await workspace.run("prove", "ledger.swift", "--any-size", "--no-inference", "-D", "variant=\(variant)")
  }

  @Test(arguments: 0...3) func simpleFactsAboutCountsAreProved(variant: Int) async throws {
    let outcome = try await prove(variant: variant)
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aWrongReaderOfABroadcastIsFound() async throws {
    let outcome = try await prove(variant: 4)
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=3"), "\(outcome)")
    #expect(outcome.output.contains("a complete search finds no violation at nodes=1; nodes=2"))
  }

  /// The property is true, but Z3 cannot prove it for all sizes, because that needs the pigeonhole principle.
  @Test(.needs(.deep)) func withoutAnAnswerTheVerdictForOneSizeStays() async throws {
    let outcome = try await prove(variant: 5)
    #expect(outcome.code == 20 && outcome.output.contains("proves \"four sets\" for this size only"), "\(outcome)")
    #expect(outcome.output.contains("Z3 could not decide for all sizes whether \"four sets\" holds after Add"))
  }

  @Test func aSecondTransportIsRefusedWhereItIsMade() async throws {
    let outcome = try await prove(variant: 6)
    #expect(outcome.code == 20 && outcome.errors.contains("ledger.swift:12: no proof for all sizes"), "\(outcome)")
  }
}
