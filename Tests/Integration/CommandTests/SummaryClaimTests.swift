import Foundation
import TestSupport
import Testing

/// A summary names only real causes and sizes that were checked, and lists everything that a verdict assumes or omits.
@Suite(.timed, .serialized) struct SummaryClaimTests {
  /// Nothing reads `logs`, so the summary must not name it as a cause.
  private static let source = """
    import DistCheck

    struct Quorums: Specification {
      var reads = 2, writes = 2, logs = false
      struct State: Variables { var done = false }
      var actions: Actions<State> { Action("Go") { s in s.done = true } }
      var properties: Properties<State> {
        Always("quorums meet") { s in !s.done || reads + writes > 3 }
        Always("forgotten") { s in !s.done }
      }
      func mayStop(_ s: State) -> Bool { s.done }
      static var models: Models {
        Model("read one", Quorums(reads: 1, writes: 3)).checking("quorums meet")
        Model("write one", Quorums(reads: 3, writes: 1)).checking("quorums meet")
        Model("both one", Quorums(reads: 1, writes: 1, logs: true)).refutes("quorums meet")
        Model("listed", Once())
      }
    }

    struct Once: Specification {
      var tries = 7
      struct State: Variables { var done = false }
      var actions: Actions<State> { Action("Go") { s in !s.done } then: { s in s.done = true } }
      var properties: Properties<State> { Always("quorums meet") { _ in true } }
      func mayStop(_ s: State) -> Bool { true }
    }

    struct Disk: Specification {
      var syncs = true
      struct State: Variables { var lost = false, tick = false }
      var actions: Actions<State> {
        Action("Idle") { s in s.tick.toggle() }
        Action("Crash", fault: .crash) { s in s.lost = !syncs }
      }
      var properties: Properties<State> { Always("durable") { s in !s.lost } }
      static var models: Models {
        Model("no sync, no crash", Disk(syncs: false)).faults(.none)
        Model("sync", Disk()).faults([.crash: 2])
        Model("no sync", Disk(syncs: false)).faults([.crash: 1]).refutes("durable")
      }
    }

    struct Stairs<let n: Int>: Specification {
      var top = 3, skips = false, logs = false
      typealias Node = ID<Nodes, n>
      struct State: Variables { var step: Bounded<0, 9> = 0, seen = Node.Map<Bool>(false), tick = false }
      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Up") { s in s.step < top } then: { s in s.step += skips ? 2 : 1 }
        Action("Rest") { s in s.step > 7 } then: { s in }
        Action("Idle") { s in s.tick.toggle() }
      }
      var properties: Properties<State> {
        for k in 1...2 { Always("rule \\(k)") { s in s.step <= top } }
        Eventually("climbs") { s in s.step > 0 }
      }
      static var models: Models {
        Model("fair", Stairs<1>()).fairness(.weak)
        Model("high", Stairs<2>(top: 8)).symmetric().checking("rule 1", "rule 2")
        Model("lazy", Stairs<6>(logs: true)).refutes("climbs")
        Model("unfair", Stairs<1>(logs: true)).refutes("climbs")
        Model("plain", Stairs<1>()).checking("rule 1", "rule 2")
        Model("skips", Stairs<1>(skips: true)).checking("rule 1", "rule 2").expects(.violates("rule 1"))
      }
    }

    """

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("claims.swift", source)
    return workspace
  }

  private func summary(_ options: String = "") async throws -> String {
    try await Self.workspace.get().shell("\"$distcheck\" claims.swift \(options)", environment: ["COLUMNS": "400"])
      .output
  }

  @Test func aCauseNeedsAModelThatHoldsAndDiffersInNothingElse() async throws {
    let output = try await summary()
    #expect(
      output.contains(/quorums meet +2 models +"both one"\n/) && output.contains(/durable +2 models +"no sync"\n/))
    #expect(output.contains(/climbs \(assuming fairness\) +1 model +"lazy"; "unfair"\n/))
    #expect(output.contains(/rule 1 +3 models +skips=true\n  ✓ rule 2 +3 models\n/))
  }

  @Test func aModelBelongsToItsOwnSpecification() async throws {
    let output = try await summary()
    #expect(output.contains(/\n  Once\n  ✓ quorums meet +1 model\n/) && output.contains("Checked Once for 7 tries."))
    #expect(try await summary("--model listed").contains("holds: \"quorums meet\"\n    left out: deadlocks\n"))
  }

  @Test func whatIsAssumedOrLeftOutIsNamedOnce() async throws {
    let output = try await summary("--html claims.html")
    #expect(output.contains(/\? forgotten +was skipped: the model's .checking\(…\) selects other properties\n/))
    let page = try Self.workspace.get().contents(of: "claims.html").replacing("&quot;", with: "\"")
    for sentence in [
      "within a fault budget (without faults; at most two crashes).", "Symmetry is assumed in \"high\".",
      "Different fairness is assumed in \"fair\".", "Deadlocks were not looked for in \"listed\".",
    ] {
      #expect(page.ranges(of: sentence).count == 1, "\(sentence)")
    }
    #expect(output.contains("rest on a fault budget, symmetry or other fairness; some models skip deadlocks."))
    #expect(try await summary("--model 'read one'").contains("left out: \"forgotten\"\n"))
    #expect(try await !summary("--json").contains("forgotten"))
  }

  @Test func anOpenModelSupportsNoClaim() async throws {
    #expect(try await summary("--safety").contains("Checked Stairs for n = 1 or 2 and top = 3 or 8,"))
    #expect(try await summary("--max-depth 6").contains("never enabled in the states that were explored: Rest"))
  }
}
