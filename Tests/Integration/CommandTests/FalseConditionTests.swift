import TestSupport
import Testing

/// Guards that use Swift's collections, and why they are false.
@Suite(.timed) struct FalseConditionTests {
  let workspace = try! Workspace()

  init() throws { try workspace.write("store.swift", Self.store) }

  private static let store = """
    import DistCheck

    struct Store: Specification {
      enum Phase: Hashable { case idle, syncing(from: Int), leading }
      struct Replica: Hashable {
        var epoch = 0
        var phase = Phase.idle
        var log: [Int] = []
      }
      struct State: Variables {
        var replicas = [Replica(), Replica()]
        var owners: [String: Int] = [:]
        var votes: Set<Int> = []
        var isOpen = true
        var hasQuorum: Bool { 2 * votes.count > replicas.count }
        subscript(_ r: Int) -> Replica { replicas[r] }
      }
      var actions: Actions<State> {
        Action("Vote", for: 0..<2) { s, r in s.votes.insert(r) }
        Action("Bump", for: 0..<2) { s, r in s.replicas[r].epoch < 2 } then: { s, r in s.replicas[r].epoch += 1 }
        Action("Close") { $0.isOpen } then: { $0.isOpen = false }
        Action("Lead", for: 0..<2, 1...2) { s, r, epoch in
          s.isOpen && s.replicas[r].epoch == epoch  // only in its own epoch
            && s.hasQuorum
        } then: { s, r, _ in
          s.replicas[r].phase = .leading
        }
        Action("Own", for: ["a", "b"], 0..<2) { s, key, r in
          let replica = s[r]
          if s.owners[key] != nil { return false }
          guard case .leading = replica.phase, replica.log.isEmpty || !s.isOpen else { return false }
          return key != "b"
        } then: { s, key, r in
          s.owners[key] = r
        }
        Action("Rest") { s in s.replicas.allSatisfy { $0.epoch < 2 } } then: { _ in }
        Action("Drop", for: ["a", "b"]) { s, key in
          guard let owner = s.owners[key] else { return false }
          switch s.replicas[owner].phase {
          case .syncing(let from): return from == owner
          default: return false
          }
        } then: { s, key in
          s.owners[key] = nil
        }
      }

      var properties: Properties<State> { Always("quiet") { s in s.replicas.count == 2 && s.replicas[0].phase != .leading } }

      static var models: Models { Model("two", Store()).mayStopAnywhere() }
    }
    """

  @Test(arguments: [
    (
      "Bump 1; Vote 0; Bump 0; Bump 1; Bump 0; Lead 1 1",
      """
      Lead(1, 1): not enabled (store.swift:22)
      s.replicas[r].epoch == epoch is false with replicas[1].epoch: 2
      replicas[1].epoch was last changed at line 4, by Bump(1)
      """
    ),
    ("Bump 1; Vote 0; Lead 1 1", "s.hasQuorum is false with votes: {0}"),
    ("Close; Vote 0; Close", "$0.isOpen is false with isOpen: false\nisOpen was last changed at line 1, by Close"),
    (
      "Bump 1; Bump 1; Bump 0; Rest", "is false with replicas[1].epoch: 2\nreplicas[1].epoch was last changed at line 2"
    ),
    ("Own a 1", "case .leading = replica.phase is false with replicas[1].phase: idle\nEnabled"),
    ("Bump 1; Vote 0; Vote 1; Lead 1 1; Own b 1", "key != \"b\" is false\n"),
    (
      "Bump 1; Vote 0; Vote 1; Lead 1 1; Own a 1; Own a 0",
      "!(s.owners[key] != nil) is false with owners[\"a\"]: 1\nowners[\"a\"] was last changed at line 5"
    ),
    ("Bump 1; Vote 0; Vote 1; Lead 1 1; Own a 1; Drop b", "s.owners[key] != nil is false with owners[\"b\"]: nil"),
    (
      "Bump 1; Vote 0; Vote 1; Lead 1 1; Own a 1; Drop a", "the guard is false with owners[\"a\"]: 1, replicas[1].phase"
    ),
  ]) func aRejectionNamesTheConditionAndItsValues(steps: String, expected: String) async throws {
    let lines = steps.split(separator: "; ").map { step in
      let words = step.split(separator: " ").map { Int($0) == nil ? "\"\($0)\"" : String($0) }
      return "{\"action\": \(words[0]), \"args\": [\(words.dropFirst().joined(separator: ", "))]}\n"
    }
    try workspace.write("steps.jsonl", lines.joined())
    let outcome = try await workspace.run("verify", "store.swift", "steps.jsonl", "--optimize", "never")
    #expect(outcome.code == 12 && outcome.output.replacing(/\n +/, with: "\n").contains(expected), "\(outcome)")
  }

  @Test func whyNotCountsTheConditions() async throws {
    let outcome = try await workspace.run("store.swift", "--why-not", "Lead", "--optimize", "never")
    #expect(outcome.output.contains("line 23 s.isOpen\n      false in 288 of 576 cases"), "\(outcome)")
    #expect(outcome.output.contains("Lead(0, 1), where replicas[0].epoch: 0"), "\(outcome)")
  }

  @Test func whyNotExplainsAProperty() async throws {
    let search = try await workspace.run("store.swift", "--optimize", "never")
    let token = try #require(search.output.firstMatch(of: /--replay (\w+)/)?.1)
    let outcome = try await workspace.run(
      "store.swift", "--why-not", "quiet", "--replay", String(token), "--optimize", "never")
    #expect(outcome.output.contains("s.replicas[0].phase != .leading is false, line 48"), "\(outcome)")
  }
}
