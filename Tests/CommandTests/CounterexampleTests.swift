import Foundation
import TestSupport
import Testing

/// What a counterexample shows, what it leaves out, and by which names.
@Suite(.timed) struct CounterexampleTests {
  private static let source = """
    import DistCheck

    struct Reads: Specification {
      var isStrict = false
      var spare = 3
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

    """

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("reads.swift", source)
    return workspace
  }

  private func run(_ arguments: String, columns: Int = 120) async throws -> String {
    let outcome = try await Self.workspace.get().shell(
      "\"$distcheck\" \(arguments)", environment: ["COLUMNS": "\(columns)"])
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

  @Test func anArrowStartsWhereItsOwnMessageWasSent() async throws {
    let diagram = try await run("reads.swift --model overtaken --trace-format mermaid")
    #expect(diagram.contains("p0 as client reader0\n  participant p1 as replica0\n"))
    #expect(diagram.contains("p0->>p1: get\n  Note over p1: 6. get(replica0, reader0)\n"))
    #expect(diagram.contains("p0->>p1: get, sent at 2\n  Note over p1: 7. get(replica0, reader0, late request)\n"))
    let threads = try await run("reads.swift --model threads --trace-format mermaid")
    #expect(threads.contains(/2\. first\n  p0--\)p1: put/) && !threads.contains("sent at"))
  }

  @Test(arguments: [40, 120]) func lanesShowChangesAndFaultsAndCutNothing(columns: Int) async throws {
    let faulty = try await run("reads.swift --model overtaken --lanes", columns: columns)
    #expect(faulty.contains("(fault:") && faulty.contains("delay)") && !faulty.contains(".at"))
    let store = try await run("reads.swift --model threads --lanes", columns: columns)
    #expect(store.contains("put(true, true)") && store.contains("messages leave out (if: always,"))
    #expect(store.contains("succeeded:") && store.contains("nil →") && !store.contains("…"))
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
