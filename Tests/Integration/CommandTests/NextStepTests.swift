import Foundation
import TestSupport
import Testing

/// Follows the advice that a first draft gets.
@Suite(.timed, .serialized) struct NextStepTests {
  private static let draft = """
    import DistCheck

    struct FanOut: Specification {
      var servers = 9
      var maxRounds = 2
      var peeks = false
      var unwraps = false
      enum Message: NetworkMessage { case ask(to: Int, about: String), answer(from: Int) }
      struct Key: Hashable { var round: Int, topic: String }
      struct State: Variables {
        var asked: Set<Int> = []
        var answers: [Int: [String]] = [:]
        var seen: [Key: Bool] = [:]
        var network = UnboundedNetwork<Message>(.unordered.losing)
      }
      var actions: Actions<State> {
        Action("Ask", for: 0..<servers) { s, n in !s.asked.contains(n) } then: { s, n in
          s.asked.insert(n)
          if unwraps { s.answers[n]!.append("never") }
          if !peeks || !s.network.contains(where: { _ in true }) { s.network.send(.ask(to: n, about: "default")) }
        }
        On("Answer", \\.network, Message.ask) { s, n, topic in
          s.seen[Key(round: maxRounds, topic: topic)] = true
          s.network.send(.answer(from: n))
        }
        On("Hear", \\.network, Message.answer) { s, n in s.answers[n, default: []].append("2 late") }
        Action("Lose", losing: \\.network)
      }
      var properties: Properties<State> { Always("only the asked answer") { s in s.answers.count <= s.asked.count } }
      var assumptions: Assumptions { Assume("several rounds") { maxRounds > 1 } }
      static var models: Models { Model("all", FanOut()).mayStopAnywhere() }
    }

    """

  private static let workspace = try! Workspace()

  private func run(_ command: String) async throws -> Outcome {
    try Self.workspace.write("draft.swift", Self.draft)
    return try await Self.workspace.shell("\"$distcheck\" \(command)")
  }

  @Test(arguments: [false, true]) func noSuggestedCommandIsRefused(peeks: Bool) async throws {
    let stopped = try await run("draft.swift -D peeks=\(peeks) --max-states 1500")
    let commands = stopped.output.split(separator: "\n").compactMap { $0.wholeMatch(of: /\s+distcheck (.*)/)?.1 }
    #expect(stopped.code == 20 && !commands.isEmpty, "\(stopped)")
    #expect(!stopped.output.contains("growing") && !(peeks && stopped.output.contains("--any-messages")))

    for command in commands {
      let limit = command.hasPrefix("simulate") ? "--walks 3" : "--max-states 100"
      let outcome = try await run("\(command) \(limit)")
      #expect([0, 20].contains(outcome.code), "\(command): \(outcome)")
    }
  }

  @Test(.needs(.linux)) func aTrapIsReportedOnceWithItsReason() async throws {
    let outcome = try await run("draft.swift -D unwraps=true")
    #expect(outcome.code == 75 && outcome.output.contains("found nil") && outcome.errors.isEmpty, "\(outcome)")
  }

  /// Puts the declarations into a specification of their own, as they are printed.
  @Test func theDeclarationsForAProofCompile() async throws {
    let refusal = try await run("prove draft.swift --any-size -D servers=3")
    #expect(refusal.code == 64, "\(refusal)")

    let lines = refusal.errors.split(separator: "\n").filter { $0.hasPrefix("    ") }.map { $0.dropFirst(4) }
    func section(_ title: String) -> [Substring] {
      Array(lines.drop { $0 != "// In \(title):" }.dropFirst().prefix { !$0.hasPrefix("//") })
    }
    let parts: [[Substring]] = [
      ["import DistCheck"], Array(lines.prefix { !$0.hasPrefix("// In") }),
      ["struct Key: Hashable { var round: Int"], section("Key"),
      ["}", "enum Message: NetworkMessage {"], section("Message"), ["}", "struct Converted: BitwiseCopyable {"],
      section("State"), ["}", "struct State: Variables { var n = 0 }", "var actions: Actions<State> {"],
      section("the actions").map { $0 + " { _, _ in }" },
      ["}", "static var models: Models { Model(\"m\", FanOut<3>()).mayStopAnywhere() }", "}"],
    ]
    #expect(section("State").count == 4 && section("Message").count == 2 && section("the actions").count == 1)

    try Self.workspace.write("converted.swift", parts.joined().joined(separator: "\n"))
    let outcome = try await run("converted.swift")
    #expect(outcome.code == 0, "\(refusal.errors)\(outcome)")
  }

  private static let leases = """
    import DistCheck

    struct Leases: Specification {
      var nodes = 3
      struct Node { var isLeader = false, lease: Int? = nil }
      struct State { var node: [Node], client: String? = nil }
      var initial: Initial<State> { State(node: (0..<nodes).map { Node(isLeader: $0 == 0) }) }
      var actions: Actions<State> {
        Action("Grant", for: 0..<nodes, 0..<nodes) { s, l, n in s.node[l].isLeader } then: { s, l, n in s.node[n].lease = l }
        Action("Serve", for: ["a", "b"]) { s, client in s.client = client }
      }
      var properties: Properties<State> {
        Always("from a leader") { s in s.node.allSatisfy { $0.lease == nil || s.node[$0.lease!].isLeader } }
      }
      static var models: Models { Model("three", Leases()) }
    }
    """

  @Test func aFieldThatIndexesTheNodesBecomesAnIdentity() async throws {
    try Self.workspace.write("leases.swift", Self.leases)
    let refusal = try await run("prove leases.swift")
    #expect(refusal.code == 64 && refusal.errors.contains("var lease: NodeID?"), "\(refusal)")
  }

  /// Swift infers `[String?]` for the choices of "Serve".
  @Test func aMappingNeedNotKnowThatAChoiceIsOptional() async throws {
    try Self.workspace.write("leases.swift", Self.leases)
    try Self.workspace.write(
      "mapping.swift",
      """
      import DistCheck
      struct Served: LogMapping {
        typealias Spec = Leases
        func read(_ line: LogValue, _ event: inout LogEvent<Leases>) throws { event.is("Serve", try line["to"].string) }
      }
      """)
    for (client, code) in [("b", 0), ("c", 12)] as [(String, Int32)] {
      try Self.workspace.write("served.ndjson", #"{"to": "\#(client)"}"# + "\n")
      #expect(try await run("verify leases.swift --log mapping.swift served.ndjson").code == code)
    }
  }

  @Test func aPlaceholderThatBreaksSymmetryGetsItsDeclaration() async throws {
    let source = """
      import DistCheck

      struct Desk: Specification {
        typealias Guest = ID<Clients, 2>
        struct Clerk: Variables {
          @PerRequest var guest: Guest = 0
        }
        struct State: Variables {
          var guest = Guest.Processes<NoLocals>(), clerk = Single.Processes<Clerk>()
          var ask = Method<Single, 4, Guest, Void>(.unordered)
        }
        var interchangeable: Interchangeable { Guest.self }
        var actions: Actions<State> {
          Role(\\.guest) { Call("ask", to: \\.ask) { s, me in me.id } }
          Role(\\.clerk) { Handle("hear", \\.ask, into: \\.guest) { Reply(to: \\.ask) { s, me in } } }
        }
        static var models: Models { Model("two", Desk()).symmetric() }
      }
      """
    try Self.workspace.write("desk.swift", source)
    let refused = try await run("desk.swift")
    let advice = try #require(refused.output.firstMatch(of: /desk.swift:6: .* the field clerk.guest .* write (.*?);/))

    try Self.workspace.write("desk.swift", source.replacing("@PerRequest var guest: Guest = 0", with: advice.1))
    let fixed = try await run("desk.swift")
    #expect(fixed.code == 0, "\(fixed)")
  }

  @Test(.needs(.z3)) func keyPathsInAProof() async throws {
    try Self.workspace.write(
      "paths.swift",
      """
      import DistCheck

      struct Paths<let clients: Int>: Specification {
        typealias Client = ID<Clients, clients>
        var checks = true
        var lists = false
        struct Locals: Variables { var since = 0, isAllowed = false, pair = (0, false) }
        struct State: Variables {
          var client = Client.Processes<Locals>()
          var leases = Client.Map<Int?>(nil)
        }
        var actions: Actions<State> {
          Role(\\.client) {
            Line("ask") { s, me in s.leases[me.id] = 1 }
            Line("decide") { s, me in
              let hasLease = s.leases[me.id] != nil
              me.isAllowed = hasLease || !checks
              me.since += hasLease && checks ? 0 : 1
              me.pair.1 = hasLease && me.isAllowed
            }
          }
          if lists {
            Action("Expire", each: \\.leases.keys) { s, c in s.leases[c] = nil }
            Action("Renew", each: \\.leases.keys) { s, c in s.leases[c] = 1 }
          }
        }
        var properties: Properties<State> { Always("one") { s in s.leases.allSatisfy { $0 ?? 1 == 1 } } }
        static var models: Models { Model("two", Paths<2>()) }
      }

      """)
    let proof = try await run("prove paths.swift")
    #expect(proof.code == 0, "\(proof)")
    let refusal = try await run("prove paths.swift -D lists=true")
    #expect(
      refusal.code == 20 && ["paths.swift:23:", "paths.swift:24:"].allSatisfy(refusal.errors.contains), "\(refusal)")
  }
}
