import Foundation
import TestSupport
import Testing

/// Tests how counterexamples are explained and simplified. `StoredReportTests` covers their layout.
@Suite(.timed) struct TraceTests {
  /// The explanation of a violation shows only the values that decide it.
  @Test func reasons() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "votes.swift",
      """
      import DistCheck

      struct Votes: Specification {
        enum Nodes {}
        typealias Node = ID<Nodes, 3>
        var concern = 0

        struct State: BitwiseCopyable {
          var voted = ValueSet<3, Node>()
          var isOpen = true
        }

        var initial: Initial<State> { State() }

        var actions: Actions<State> {
          Action("Vote", for: Node.self) { s, n in s.isOpen && !s.voted.contains(n) && (n == 1 || s.voted.contains(1)) } then: { s, n in s.voted.insert(n) }
          Action("Close") { s in s.isOpen && s.voted.count == 3 } then: { s in s.isOpen = false }
          Action("Reopen") { s in concern == 3 } then: { s in s.isOpen = true }
          Action("Wait") { _ in concern == 2 } then: { _ in }
        }

        var properties: Properties<State> {
          Always("not both") { s in concern != 0 || !(s.voted.contains(0) && s.voted.contains(2)) }
          Step("stays open") { before, after in concern != 1 || before.isOpen == after.isOpen }
          Step("moves") { before, after in concern != 3 || before.voted.count != after.voted.count }
        }

        static var models: Models {
          Model("votes", Votes())
          Model("closing", Votes(concern: 1))
          Model("end", Votes(concern: 2))
          Model("still", Votes(concern: 3))
        }
      }

      """)
    let outcome = try await workspace.run("votes.swift")
    #expect(outcome.code == 12 && outcome.output.contains(#"still: violates "moves""#))
    #expect(outcome.output.contains("      2. Reopen\n           nothing changes\n"))
    #expect(outcome.stableOutput.contains("\n    because voted contains n0, n2\n    replay:"))
    #expect(outcome.stableOutput.contains("\n    because isOpen changed from true to false\n    replay:"))
    #expect(
      outcome.stableOutput.contains(
        """

            Vote could happen if voted did not contain n0 and isOpen were true
            Close could happen if isOpen were true
            use --why-not NAME to see what blocks Reopen
            replay:
        """))
  }

  @Test func minimized() async throws {
    let outcome = try await Library.run(.values, "--minimize")
    #expect(outcome.code == 12)
    #expect(
      outcome.output.contains(
        "\n    because step = 5\n    simplest trace of this length: 1 process, 3 switches, 26 changes\n"))
    let json = try await Library.run(.values, "--minimize", "--json")
    #expect(
      json.output.contains(#""simplicity":{"processes":1,"switches":3,"faults":0,"changes":26,"exact":true}"#))
  }
}
