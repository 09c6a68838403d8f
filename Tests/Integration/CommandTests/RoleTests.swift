import Foundation
import TestSupport
import Testing

/// Tests how the other subcommands handle roles, counters and scenarios.
@Suite(.timed, .serialized) struct RoleTests {
  private static let root = Checkout.root
  let workspace = try! Workspace()

  private static let lock = """
    import DistCheck
    struct Lock<let workers: Int>: Specification {
      typealias Worker = ID<Workers, workers>
      var waits = true
      struct Locals: Variables { var coin = false, token = Counter() }
      struct State: Variables {
        var isLocked = false, epoch = Counter(), time = Bounded<0, 3>(0)
        var worker = Worker.Processes<Locals>()
        @Ghost var entries = 0
      }
      var actions: Actions<State> {
        Role(\\.worker) {
          Line("toss", for: Bool.self) { s, me, coin in me.coin = coin }
          If({ me in me.coin }) {
            Line("lock") { s, me in !s.isLocked || !waits } then: { s, me in
              s.isLocked = true
              s.epoch.makeLargest()
              me.token = s.epoch
              s.entries &+= 1
            }
            Line("unlock") { s, me in s.isLocked = false }
          }
        }
        Action("Tick") { s in s.time < 3 } then: { s in s.time += 1 }
      }
      var properties: Properties<State> {
        Always("alone") { s in s.worker.count(at: "unlock") <= 1 }
        Sometimes("late") { s in s.time == 3 }
      }
      static var models: Models {
        Model("careful", Lock<2>())
        Model("hasty", Lock<2>(waits: false)).refutes("alone")
        Scenario("inside", Lock<2>()) {
          "toss(w0, true)"
          "lock(w0)"
        }
        // pasted
      }
    }

    """

  static let fixture: Fixture = Fixture(name: "lock.swift", source: lock)

  init() throws { try workspace.write("lock.swift", Self.lock) }

  @Test func aCounterexampleCanBePastedAsAScenario() async throws {
    let printed = try await workspace.run(
      "lock.swift", "--model", "careful", "-D", "waits=false", "--trace-format", "scenario")
    #expect(printed.output.hasPrefix("Scenario(\"careful, step by step\", Lock<2>(waits: false)) {\n"))
    try workspace.write("lock.swift", Self.lock.replacing("// pasted", with: printed.output))
    let checked = try await workspace.run("lock.swift", "--verbose")
    #expect(checked.output.contains("careful, step by step: violates \"alone\" (as expected)\n    a scenario, 4 steps"))
    #expect(checked.code == 0)
  }

  @Test func aScenarioIsExportedUnlessThereIsACounterexample() async throws {
    let alone = try await workspace.run(
      "lock.swift", "--model", "inside", "--html", "page.html", "--trace-format", "mermaid")
    #expect(alone.code == 0 && alone.output.contains("toss"), "\(alone.output)\(alone.errors)")
    let page = try workspace.contents(of: "page.html")
    #expect(page.contains("<h3>the scenario, 3 states</h3>") && !page.contains("<caption>Actions"))
    let both = try await workspace.run(
      "lock.swift", "--model", "inside", "--model", "hasty", "--trace-format", "scenario")
    #expect(both.output.hasPrefix("Scenario(\"hasty"))
  }

  @Test func everyCommandCanBeginInTheMiddle() async throws {
    let search = try await workspace.run("lock.swift", "--model", "hasty", "--from", "inside")
    #expect(search.output.contains("hasty: violates \"alone\" starting from \"inside\""))
    #expect(search.output.contains("2. toss(w1, true)") && !search.output.contains("4. "), "\(search.output)")
    #expect(search.output.contains("replay: distcheck lock.swift --from inside --model hasty --replay "))
    let replayed = try await workspace.run(
      "lock.swift", "--from", "inside", "--model", "hasty", "--replay", try #require(search.token))
    #expect(replayed.output.contains("violates \"alone\""), "\(replayed.errors)")
    let printed = try await workspace.run(
      "lock.swift", "--model", "hasty", "--from", "inside", "--trace-format", "scenario")
    #expect(printed.output.contains("\"lock(w0)\"\n  \"toss(w1, true)\"\n  \"lock(w1)\"\n}\n.checking(\"alone\")\n"))

    let token = try #require(try await workspace.run("lock.swift", "--model", "inside").token)
    let fromToken = try await workspace.run("lock.swift", "--from", token)
    #expect(fromToken.output.contains("careful: holds starting from \"\(token)\""), "\(fromToken.output)")

    let walks = try await workspace.run(
      "simulate", "lock.swift", "--model", "hasty", "--from", "inside", "--walks", "50")
    #expect(walks.output.contains("worker.at: [w0: unlock, w1: toss]"), "\(walks.output)")
    let explored = try await workspace.shell("echo q | \"$distcheck\" explore lock.swift --terminal --from inside")
    #expect(explored.output.contains("unlock(w0)"), "\(explored.output)\(explored.errors)")

    let refused = try await workspace.run("lock.swift", "--model", "careful", "-D", "workers=1", "--from", token)
    #expect(
      refused.code == 64 && refused.errors.contains("nor a replay token for the model \"careful\""), "\(refused.errors)"
    )
  }

  @Test func itsOwnLogsAreAccepted() async throws {
    let line = "\"$distcheck\" log lock.swift --seed 3 > run.ndjson && \"$distcheck\" verify lock.swift run.ndjson"
    let outcome = try await workspace.shell(line)
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    #expect(try workspace.contents(of: "run.ndjson").contains("toss"))
  }

  @Test(.needs(.z3)) func proofsAndReductionsSeeThePrograms() async throws {
    let found = try await workspace.run("prove", "lock.swift", "--timeout", "1h")
    #expect(found.code == 0, "\(found.output)\(found.errors)")
    let lemmas = found.output.split(separator: "\n").filter { $0.contains("Inductive(") }
    #expect(lemmas.contains { $0.contains(".isAt(\"unlock\")") }, "\(found.output)")
    let reduced = try await workspace.run(
      "lock.swift", "--reduce", "--analyze-first", "--verbose", environment: Workspace.optimized)
    #expect(reduced.code == 0 && reduced.output.contains("left out of the search: entries"), "\(reduced.errors)")
    let head = "var properties: Properties<State> {"
    try workspace.write("lock.swift", Self.lock.replacing(head, with: ([head[...]] + lemmas).joined(separator: "\n")))
    #expect(try await workspace.run("lock.swift", "--list").code == 0)
  }

  /// This service is hard to translate: the server's address and `Mode` are zero-sized, and the index of a lost reply
  /// is the difference between two counts.
  @Test(.needs(.z3)) func proofsSeeServices() async throws {
    try await Library.compiled.wait(for: .proofs)
    try workspace.write(Fixture.proofs.name, Fixture.proofs.source)

    let outcome = try await workspace.run(
      "prove", "proofs.swift", "--model", "service", "--timeout", "1h", "--smt", "questions")
    #expect(outcome.code == 0 && outcome.output.contains("proves \"alone\""), "\(outcome.output)\(outcome.errors)")
    // If the translator failed to bound that index, the SMT queries would be twenty times as large.
    #expect(try workspace.contents(of: "questions").count(where: \.isNewline) < 10_000)
  }

  /// Renumbering lowers `b` from 2 to 1 when `a` overtakes it. No short search gets that far.
  @Test(.needs(.z3)) func proofsSeeCountersBeforeTheyAreRenumbered() async throws {
    let arguments = "prove proofs.swift --model overtaking --no-inference --timeout 1h"
    let output = try await Library.run(arguments, on: .proofs).output
    #expect(
      output.contains("proved: \"none falls\"") && output.contains("cannot prove \"the largest stays\""), "\(output)"
    )
  }

  @Test(.needs(.nightly)) func mutantsAreNamedAfterTheirLines() async throws {
    let outcome = try await workspace.run("mutate", "lock.swift", "--json")
    #expect(
      outcome.output.contains("\"lock\"") && outcome.output.contains("!me.coin"), "\(outcome.output)\(outcome.errors)")
  }

  @Test func theLanguageIsPrintedAsItIsWritten() async throws {
    let page = try String(contentsOf: Self.root.appending(path: "Documentation/Language.md"), encoding: .utf8)
    #expect(try await workspace.run("help", "language").output == page)
  }

  @Test(
    arguments: [
      "table-commit", "applied-index", "stale-read", "late-reply", "lost-lease", "unfenced-read", "stale-plan",
      "failed-write", "missed-delete", "duplicate-name",
    ])
  func anIncidentIsFoundAndFixed(_ name: String) async throws {
    let outcome = try await workspace.run(
      Self.root.appending(path: "Examples/Incidents/\(name).swift").path, "--verbose")
    #expect(outcome.code == 0, "\(outcome.output)\(outcome.errors)")
    for verdict in ["bug: violates", "half a fix: violates", "fix: holds"] {
      #expect(outcome.output.contains("  \(verdict)"))
    }
  }

  @Test(
    arguments: Scale.first(
      2,
      of: [
        (
          "{ me in me.coin }", "{ s, me in me.coin }",
          "14: this closure of If takes 1 parameter, but has 2; an unnamed condition can read only the locals"
        ),
        (
          "struct Locals: Variables", "struct Locals",
          "5: Locals must conform to Variables; write struct Locals: Variables"
        ),
        (
          "{ s, me in s.isLocked = false }", "{ s in s.isLocked = false }",
          "21: a closure in a program takes the state and"
        ),
        ("me.coin = coin", "me.con = coin", "13: `me` has only `id` and the local variables"),
        ("If({ me in me.coin })", "if me.coin", "14: `s` and `me` exist only inside"),
        ("me.coin = coin", "s.worker[me.id].coin = coin", "13: a process's locals can be changed only"),
        (
          "struct State: Variables", "struct State: BitwiseCopyable",
          "2: a specification needs State, actions and initial"
        ),
      ]))
  func aMistakeGetsItsAdviceAndNoOtherErrors(right: String, wrong: String, advice: String) async throws {
    try workspace.write("lock.swift", Self.lock.replacing(right, with: wrong))
    let errors = try await workspace.run("lock.swift").errors
    #expect(errors.contains("distcheck: lock.swift:\(advice)"), "\(errors)")
    #expect(errors.matches(of: /(?m)^lock.swift:\d+:\d+: error/).count == 1, "\(errors)")
  }
}
