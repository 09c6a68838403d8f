import TestSupport
import Testing

/// Tests the derived values that traces show next to the state, and how to select them.
@Suite(.timed) struct ShowTests {
  private static let election = Fixture(
    name: "election.swift",
    source: """
      import DistCheck

      struct Election: Specification {
        enum Kind {}
        typealias Node = ID<Kind, 2>
        struct State: BitwiseCopyable {
          var votes = Node.Map<UInt8>(0)
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Vote", for: Node.self) { s, n in s.votes[n] < 2 } then: { s, n in s.votes[n] += 1 }
        }
        var properties: Properties<State> {
          Always("nobody leads") { s in !Node.all.contains { n in s.votes[n] == 2 } }
          Show("leader") { s in Node.all.first { n in s.votes[n] == 2 } }
          Show("votes in all") { s in Node.all.reduce(0) { sum, n in sum + Int(s.votes[n]) } }
        }
        static var models: Models { Model("election", Election()) }
      }

      """)

  @Test func chosen() async throws {
    let workspace = try Workspace()
    try workspace.write(Self.election.name, Self.election.source)
    let all = try await workspace.run("election.swift")
    #expect(all.output.contains("\n           leader: nil → 0\n           votes in all: 1 → 2\n"))
    let steps = """
            1. Initial state
                 votes: 0 for all
                 leader: nil
            2. Vote(0)
                 votes[0]: 0 → 1
            3. Vote(0)
                 votes[0]: 1 → 2
                 leader: nil → 0

      """
    let checked = try await workspace.run("election.swift", "--show", "leader")
    #expect(checked.output.contains(steps))
    let token = try #require(checked.token)
    let replayed = try await workspace.run("election.swift", "--show", "leader", "--replay", token)
    #expect(replayed.output.contains(steps))
    let walked = try await workspace.run(
      "simulate", "election.swift", "--show", "leader", "--seed", "1", "--walks", "100")
    #expect(walked.output.contains("\n           leader: nil → 0\n"))
    #expect(!walked.output.contains("votes in all"))
    let both = try await workspace.run("election.swift", "--show", "leader", "--show", "votes in all")
    #expect(both.output.contains("\n           leader: nil → 0\n           votes in all: 1 → 2\n"))
    let json = try await workspace.run("election.swift", "--show", "leader", "--json")
    #expect(json.output.contains(#""state":{"votes":{"0":2,"1":0},"leader":0}"#))
    let unknown = try await workspace.run("election.swift", "--show", "leder")
    #expect(unknown.code == 64)
    #expect(
      unknown.errors
        == "distcheck: --show leder: Election has no Show value with this name; choose from \"leader\", \"votes in all\"\n"
    )
  }

  @Test func refused() async throws {
    let none = try await Library.run(.counter, "--show", "leader")
    #expect(none.code == 64)
    #expect(none.errors == "distcheck: --show leader: Counter declares no values with Show\n")
  }
}
