import Foundation
import TestSupport
import Testing

/// A mistake within a role is reported at its own line.
@Suite(.timed) struct SlipTests {
  let workspace = try! Workspace()

  /// Returns a specification with `statement` inserted on line 23, and `member` on line 31.
  private static func shop(statement: String = "", member: String = "") -> String {
    #"""
    import DistCheck

    struct Shop<let size: Int>: Specification {
      typealias Node = ID<Nodes, size>
      var limit = 2; struct Ping: NetworkMessage { var n: Int }
      struct Locals: Variables {
        var n = 0, isReady = false
        var peer = Cursor<Node.Set>(), votes = Node.Answers<Bool>()
      }
      struct State: Variables {
        var node = Node.Processes<Locals>(), x = 0, jobs = Node.Set(), round = Bounded<0, 3>(0)
        var bank = Service<Node, 4, Int, Bool>(.fifo), network = Network<2, Ping>(.unordered)
        var put = Method<Node, 4, Int, Bool>()
      }
      var actions: Actions<State> {
        Role(\.node, crashes: .anywhere) {
          Line("begin") { s, me in s.jobs.insert(me.id) }
          Loop {
            Call("pay", to: \.bank, attempts: 2) { s, me in me.n + 1 } reply: { s, me, r in me.isReady = r }
            If({ me in me.isReady && me.n < limit }) {
              Line("count") { s, me in s.x < 2 } then: { s, me in s.x += 1 }
            } else: {
              \#(statement)
              Break()
            }
          }
          Line("end") { s, me in s.jobs.remove(me.id) }
        }
        Serve("bank", \.bank) { s, c, r in true }
      }
      \#(member)
      static var models: Models { Model("two", Shop<2>()) }
    }
    """#
  }

  /// Each case has a statement with a mistake in its last line, and part of the expected error message.
  private static let slips: [(String, String)] = [
    (#"Call("a", to: \.bank, retries: 2) { s, me in 1 }"#, #"write Call("name""#),
    ("If({ s, me in s.x == 1 }) { Break() }", "can read only the locals"),
    (#"Handle("a", \.put, into: \.n) {\#nReply(to: \.put) { s, me in me.n } }"#, "'Int' to closure result type 'Bool'"),
    (#"Line("a") { s, me in\#nCall("b", to: \.bank) { s, me in 1 } }"#, "outside any line's closure"),
    (#"Call("a", to: \.bnak) { s, me in 1 }"#, "no member 'bnak'"),
    (#"Line("a") { s, me in s.y = 1 }"#, "no member 'y'"),
    (#"Line("a") { s, me in me.x = 1 }"#, "`me` has only `id`"),
    (#"Line("a") { s in s.x = 1 }"#, "takes the state and the process"),
    ("Line { s, me in s.x = 1 }", "write Line("),
    (#"Line("a") { s, me in s.x = true }"#, "'Bool' to type 'Int'"),
    (#"Line("a") { s, me in s.x == 1 }"#, "not followed by an effect"),
    (#"Line("a") { s, me in s.x = 1 } then: { s, me in }"#, "== compares"),
    (#"Line("a") { s, me in s.node[me.id].n = 1 }"#, "only by its own program"),
    (#"Line("a") { s, me in s.round = me.n }"#, "Bounded(number)"),
    (#"Line("a") { s, me in if me.isReady { Break() } }"#, "is unavailable"),
    (#"Line("a", for: Node.self) { s, me in s.x = 1 }"#, "third parameter"),
    (#"Line("a", for: Int.self) { s, me, k in s.x = k }"#, "need a finite type"),
    (#"Await("a") { s, me in s.x }"#, "result type 'Bool'"),
    (#"If("a", { me in me.isReady }) { Break() }"#, "write If("),
    ("If({ me in me.isReady }) { s, me in s.x = 1 }", "write If("),
    ("If({ me in me.isReady }) { Break() } else { Continue() }", "add a colon"),
    ("if me.isReady { Break() }", "exist only inside a statement"),
    ("While({ me in me.n }) { Break() }", "result type 'Bool'"),
    ("s.x += 1", "exist only inside a statement"),
    ("Break", "call it with '()'"),
    (#"Action("a") { s in s.x = 1 }"#, "outside the Role"),
    (#"Call("a", to: \.bank) { s, me in true }"#, "result type 'Int'"),
    (#"Call("a", \.bank) { s, me in 1 }"#, "label 'to:'"),
    (#"Call("a", to: \.network) { s, me in 1 }"#, "write Call("),
    (#"Call("a", to: \.bank) { s, me in 1 } reply: { s, me in me.n = 1 }"#, "reply: { s, me, reply in"),
    (#"Call("a", to: \.bank) { s, me in 1 } then: { s, me, r in me.isReady = r }"#, "write Call("),
    (#"Answer("a", \.bank) { s, me, r in true }"#, "caller, request"),
    (#"Receive("a", from: \.network) { s, me, m in me.n = m.body }"#, "no member 'body'"),
    (#"Either { Await("a") { s, me in true } } else: { Break() }"#, "write Either"),
    ("OnCrash { s in s.x = 0 }", "write OnCrash"),
    (#"Call("a", to: \.put, at: { me in me.id }) { s, me in 1 }"#, "expects 2 arguments"),
    (#"Call("a", to: \.put, at: 0) { s, me in 1 } reply: { s, me, r in\#nme.isReady = r\#ns.y = 1 }"#, "no member 'y'"),
    (#"Call("a", to: \.put, attempts: 2, at: 0) { s, me in 1 }"#, "'at' must precede"),
    (#"CallAll("a", to: \.put, until: .quorum) { s, me in 1 }"#, "no member 'quorum'"),
    (#"CallAll("a", to: \.put) { s, me in 1 } reply: { s, me, r in me.isReady = r }"#, "target, reply in"),
    (#"CallAll("a", to: \.put, into: \.isReady) { s, me in 1 }"#, "Answers<"),
    (#"Handle("a", \.put) { s, me in true }"#, "write Handle("),
    (#"Handle("a", \.put) { s, me, r in me.n = r }"#, "result type 'Bool'"),
    (#"Handle("a", \.bank) { s, me, r in true }"#, "write Handle("),
    ("Reply { s, me in true }", "write Reply(to:"),
    (#"ForEach(\.jobs) { Break() }"#, "write ForEach("),
    (#"ForEach("a", \.jobs, as: \.n) { Break() }"#, "Cursor"),
    (#"ForEach("a", \.jobs, as: \.peer) {\#nLine("b") { s, me in s.jobs.remove(me.peer) } }"#, "me.peer.value"),
    (#"Line("a", each: \.jobs) { s, me in s.x = 1 }"#, "third parameter"),
    (#"Assert("a") { s in s.x == 1 }"#, "write Assert("),
    (#"Either {\#nBranch { Line("a") { s, me in s.y = 1 } } }"#, "no member 'y'"),
    (#"Serve("a", \.bank) { s, c, r in true }"#, "outside the Role"),
    ("while true { Break() }", "a program loops with"),
    (#"CallAll("a", to: \.pot, among: { s, me in s.jobs }, until: .condition { me in me.isReady })"#, "write CallAll("),
  ]

  private func errors(of source: String, at lines: [Int]) async throws -> String {
    try workspace.write("shop.swift", source)
    let outcome = try await workspace.run("shop.swift", "--list")
    #expect(outcome.code == (lines.isEmpty ? 0 : 65), "\(outcome.errors)")
    #expect(
      outcome.errors.matches(of: /(?m)^shop.swift:(\d+):\d+: error/).map { Int($0.1) } == lines, "\(outcome.errors)")
    #expect(!outcome.errors.contains(/distcheck[A-Z*]|DistCheckSlot|reasonable time/), "\(outcome.errors)")
    return outcome.errors
  }

  @Test(arguments: Scale.first(3, of: slips))
  func aSlipHasItsOwnLine(statement: String, message: String) async throws {
    let source = Self.shop(statement: statement)
    let line = 23 + statement.count(where: \.isNewline)
    let first = try await errors(of: source, at: [line])
    #expect(first.contains(message), "\(first)")
    if Scale.isNightly { #expect(try await errors(of: source, at: [line]) == first) }
  }

  @Test func aFunctionOfTwoStatementsGetsAdvice() async throws {
    let function = #"func twice() -> Steps { Line("a") { s, me in }; Line("b") { s, me in } }"#
    let text = try await errors(of: Self.shop(member: function), at: [31])
    #expect(text.contains(#"Steps("name", of: \State.field) { … }"#) && text.contains("Procedure"), "\(text)")
  }

  @Test func aStoreAndACapacityAreNamedByTheirFields() async throws {
    let call = Self.shop(statement: #"Call("a", to: \.db) { s, me in .get(0) }"#)
      .replacing("var put =", with: "var db = Store<Single, 1, Int, 2>(), put =")
    #expect(try await errors(of: call, at: [23]).contains(#"write to: \.db.api"#))
    let declaration = Self.shop().replacing("Method<Node, 4,", with: "Method<Node,")
    #expect(try await errors(of: declaration, at: [13]).contains("put needs a capacity"))
  }

  @Test func theExcerptHasTheTextAndTheColumnOfTheSource() async throws {
    let function = #"func once() -> Steps { Steps("a", of: \State.node) { Loop { Line("b") { s, me in s.y = 1 } } } }"#
    let text = try await errors(of: Self.shop(member: function), at: [31])
    #expect(text.hasPrefix("shop.swift:31:86: "), "\(text)")
    #expect(text.contains("31 |   \(function)\n   | \(String(repeating: " ", count: 85))`- error"), "\(text)")
  }

  /// The expression exceeds the type checker's limit in the first compilation attempt.
  @Test func aFileThatIsHardToCheckCompiles() async throws {
    let function = "func hard() -> Double { [1, 2].reduce(0) { $0 + $1 * 2 + 1 } }"
    #expect(try await errors(of: Self.shop(member: function), at: []).isEmpty)
  }
}
