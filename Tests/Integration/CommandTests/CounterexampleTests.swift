import Foundation
import TestSupport
import Testing

/// Tests which fields and messages a counterexample shows, and how it names them.
@Suite(.timed, .serialized) struct CounterexampleTests {
  private static let source = """
    import DistCheck

    struct Reads: Specification {
      var isStrict = false
      var spare = 3
      var home: Replica = 0
      typealias Reader = ID<Readers, 1>
      typealias Replica = ID<Replicas, 2>
      struct Locals: Variables { var answers = 0, most = 1 }
      struct State: Variables {
        var client = Reader.Processes<Locals>()
        var replica = Replica.Processes<NoLocals>()
        var get = Method<Replica, 2, Void, Void>()
        var gossip = Network<1, Packet<Replica, Bool>>(.unordered.losing)
        var seen = Map<Reader.Set, 2, Bool>(false)
        var isSigned = false, isSealed = false, quota = 5, unread: Int? = 7
      }
      var actions: Actions<State> {
        Role(\\.client) {
          for _ in 0..<2 {
            Call("read", to: \\.get, at: 0, attempts: 1) { s, me in } reply: { s, me, _ in me.answers += 1 }
            Assert("few answers") { s, me in !isStrict || me.answers <= me.most || s.isSigned && s.isSealed || s.quota == 10 }
          }
        }
        Role(\\.replica) { Handle("get", \\.get) { s, me, _ in } }
        Action("Tell") { s in s.gossip.isEmpty } then: { s in s.gossip.send(true, from: 0, to: 1) }
        Action("Lose", losing: \\.gossip)
      }
      static var models: Models {
        Model("strict", Reads(isStrict: true)).faults([.loss: 1])
        Scenario("overtaken", Reads()) {
          for step in ["read", "read: timeout", "few answers", "read 2", "get(replica0, reader0)", "get(r0, r0, too late)"] { step }
          "Tell"
          "Lose(replica0→replica1 true)"
        }
      }
    }

    struct Threads: Specification {
      struct State: Variables {
        var client = Single.Processes<NoLocals>()
        var store = Store<Bool, 2, Bool, 2>()
      }
      var actions: Actions<State> {
        Role(\\.client) {
          Routine("a") { Call("first", to: \\.store.api) { s, me in .put(true, true) } }
          Routine("b") { Call("second", to: \\.store.api) { s, me in .put(true, true) } }
        }
        Serve("etcd", \\.store)
      }
      static var models: Models {
        Scenario("threads", Threads()) { for step in ["first", "second", "etcd", "second: reply"] { step } }
      }
    }

    /// The library has a type of this name, too.
    struct Cursor<let n: Int>: Variables { var current: Bounded<0, n> = 1 }

    struct Post: Specification {
      enum A {}
      enum B {}
      typealias Left = ID<A, 2>
      typealias Right = ID<B, 2>
      enum Message: NetworkMessage { case ping }
      struct State: Variables {
        var first = Network<2, Message>(.fifo), second = Network<2, Message>(.fifo)
        var wire = Network<2, Packet<Left, Message>>(.fifo)
        var left = Left.Map<Bool>(false), right = Right.Map<Bool>(false)
        var members: Left.Set = [0, 1]
        var cursor = Cursor<3>()
      }
      var initial: Initial<State> {
        { () -> State in
          var s = State()
          s.wire.send(.ping, from: 0, to: 1)
          return s
        }()
      }
      var actions: Actions<State> {
        Action("First") { s in s.first.send(.ping) }.by("alice")
        Action("Second") { s in s.second.send(.ping) }.by("bob")
        Action("Pass", receiving: \\.second) { s, m in true } then: { s, m in s.second.send(m) }.by("carol")
        Action("Take", receiving: \\.second) { s, m in true } then: { s, m in }.by("dave")
        Action("Drain", fault: .delay) { s in s.second.removeAll { _ in true } }.by("dave")
        Action("Resend", for: Left.self) { s, n in s.wire.send(.ping, from: n, to: 1) }
        Action("Deliver", receiving: \\.wire) { s, m in true } then: { s, m in }
        Action("Defer", receiving: \\.wire) { s, m in true } then: { s, m in s.wire.send(m) }
        Action("Crash", for: Left.self, fault: .crash) { s, n in s.wire.removeAll { $0.to == n } }
        Action("Cut", fault: .partition) { s in s.wire.removeAll { _ in true } }
        Action("Cancel", for: Left.self) { s, n in s.wire.removeAll { $0.from == n } }
        Action("Fetch", for: Left.self, Left.self) { s, a, b in s.wire.removeAll { $0.from == a && $0.to == b } }
        Action("Leave", for: Left.self) { s, n in s.members.remove(n) }
        Action("Flip", for: Right.self) { s, n in s.right[n] = true }.by { (n: Right) -> Right? in n }
        Action("Advance") { s in s.cursor.current += 1 }
      }
      static var models: Models {
        Scenario("passed on", Post()) { for step in ["First", "Second", "Take", "Second", "Pass", "Take"] { step } }
        Scenario("drained", Post()) { for step in ["Second", "Second", "Drain"] { step } }
        Scenario("put back", Post()) {
          for step in ["Deliver", "Resend(0)", "Resend(0)", "Defer", "Deliver", "Deliver"] { step }
        }
        for last in ["Cut", "Cancel(a0)", "Fetch(a0, a1)"] {
          Scenario(last, Post()) { for step in ["Deliver", "Resend(0)", last] { step } }
        }
        Scenario("wiped", Post()) { for step in ["Resend(0)", "Deliver", "Crash(a1)", "Leave(a0)", "Flip(0)", "Advance"] { step } }
      }
    }

    struct Inbox: Specification {
      typealias Node = ID<Nodes, 2>
      struct State: Variables {
        var wire = Network<2, Packet<Node, Bool>>(.unordered)
        var node = Node.Processes<NoLocals>()
        var judge = Single.Processes<NoLocals>()
      }
      var actions: Actions<State> {
        Role(\\.node) {
          Line("post") { s, me in if me.id == 0 { for _ in 0..<2 { s.wire.send(true, from: 0, to: 1) } } }
          Receive("ready", from: \\.wire) { s, me, m in true } then: { s, me, m in s.wire.removeAll { _ in true } }
        }
        Role(\\.judge) {
          Line("look") { s, me in }
          Assert("ready") { s, me in true }
          Assert("done") { s, me in true }
        }
      }
      static var models: Models {
        Scenario("inbox", Inbox()) {
          for step in ["post(n0)", "post(n1)", "node.ready", "look", "judge.ready", "done"] { step }
        }
      }
    }

    struct Debt: Specification {
      struct State: Variables { var phase: Bounded<0, 3> = 0, balance = 0, owed = 100, isUrgent = true }
      var actions: Actions<State> {
        Action("Pay", fairness: .weak) { s in s.phase < 2 } then: { s in s.phase += 1; s.balance = 90 }
      }
      var properties: Properties<State> {
        Always("paid") { s in s.phase == 0 || s.balance == s.owed }
        LeadsTo("closed") { s in s.phase == 1 && s.isUrgent } then: { s in s.phase == 3 }
      }
      static var models: Models {
        for name in ["paid", "closed"] { Model(name, Debt()).mayStopAnywhere().refutes(name) }
      }
    }

    """

  static let fixture: Fixture = Fixture(name: "reads.swift", source: source)

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("reads.swift", source)
    return workspace
  }

  private static let outcomes: SharedOutcomes = SharedOutcomes()

  private func run(_ arguments: String, columns: Int = 120) async throws -> String {
    let outcome = try await Self.outcomes.outcome(for: [arguments, "\(columns)"]) {
      try await Self.workspace.get().shell("\"$distcheck\" \(arguments)", environment: ["COLUMNS": "\(columns)"])
    }
    return outcome.output + outcome.errors
  }

  @Test func theInitialStateHasWhatChangesOrDecides() async throws {
    let output = try await run("reads.swift --model strict")
    let opening = try #require(output.firstMatch(of: /(?s)1\. Initial state(.*?)2\.\s/)).1
    for field in ["answers: 0", "isSigned: false", "isSealed: false", "quota: 5"] { #expect(opening.contains(field)) }
    for field in ["unread", "seen", ".at", "requests"] { #expect(!opening.contains(field)) }
    #expect(output.contains("\n    for isStrict=true, with at most one loss\n"))
    #expect(output.contains("because client[reader0] has reached the assertion and client[reader0].answers = 2"))
    #expect(output.contains("client[reader0].most = 1"))
    #expect(try await !run("reads.swift --model overtaken").contains(": \n"))
    #expect(try await run("reads.swift --model strict --full").contains("unread: 7"))
  }

  @Test func anAssertionIsCalledOneWhereAThreadStandsAtIt() async throws {
    let steps = try await run("reads.swift --model strict")
    #expect(steps.contains(#"client[reader0].at: assertion "few answers" → read 2"#))
    #expect(steps.contains(#"client[reader0].at: read 2: waiting → assertion "few answers 2""#))
    #expect(try await run("reads.swift --model strict --full").contains(#".at: assertion "few answers 2""#))
    let namesakes = try await run("reads.swift --model inbox")
    #expect(namesakes.contains("node[n0].at: post → ready") && !namesakes.contains(#"assertion "done""#))
    #expect(namesakes.contains(#"judge.at: look → assertion "ready""#))
    #expect(try await !run("reads.swift --model strict --json").contains("assertion \\"))
  }

  @Test func aConstantTakesTheNameThatTracesShow() async throws {
    for name in ["1", "r1", "replica1"] {
      #expect(try await run("reads.swift --model strict -D home=\(name)").contains("isStrict=true home=1"))
    }
    #expect(try await run("reads.swift --model strict -D home=reader1").contains("is not one of r0, r1"))
  }

  @Test func aPacketThatItsReceiverRemovesArrives() async throws {
    let diagram = try await run("reads.swift --model inbox --trace-format mermaid")
    #expect(Set(diagram.matches(of: /p0-\S+p1/).map(\.0)) == ["p0->>p1"])
  }

  @Test func anArrowStartsWhereItsOwnMessageWasSent() async throws {
    let diagram = try await run("reads.swift --model overtaken --trace-format mermaid")
    #expect(diagram.contains("p0 as client reader0\n  participant p1 as replica0\n"))
    #expect(diagram.contains("p0->>p1: get\n  Note over p1: 6. get(replica0, reader0)\n"))
    #expect(diagram.contains("p0->>p1: get, sent at 2\n  Note over p1: 7. get(replica0, reader0, late request)\n"))
  }

  @Test(arguments: [40, 120]) func lanesShowFaults(columns: Int) async throws {
    let faulty = try await run("reads.swift --model overtaken --lanes", columns: columns)
    #expect(faulty.contains("(fault:") && faulty.contains("delay)") && !faulty.contains(".at"))
  }

  @Test func programsKeepTheirSpelling() async throws {
    let json = try await run("reads.swift --model overtaken --json")
    #expect(json.contains(#""seen":{"{}":false,"{r0}":false}"#) && json.contains(", too late)"))
    #expect(!json.contains("presentation") && !json.contains("late request"))
    for name in ["r0", "reader0"] {
      let input = "<<END\nf client[\(name)].answers == 2\nq\nEND"
      #expect(try await run("explore reads.swift --model strict --terminal \(input)").contains("answers: 1 → 2"))
    }
  }
}
