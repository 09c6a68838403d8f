import Foundation
import TestSupport
import Testing

/// The summary of a file states each result once, together with all limits of its verdict.
@Suite(.timed, .serialized) struct SummaryTests {
  /// A model has (top + 1)^nodes states.
  private static let counters = """
    import DistCheck

    struct Counters<let nodes: Int>: Specification {
      var top = 1
      var overshoots = false
      var ceiling = 9
      typealias Node = ID<Nodes, nodes>
      struct State: Variables { var count = Node.Map<Bounded<0, 9>>(0) }
      var actions: Actions<State> {
        Action("Up", for: Node.self, fairness: .weak.each) { s, n in s.count[n] < top } then: { s, n in s.count[n] += 1 }
        Action("Over", for: Node.self) { s, n in overshoots && s.count[n] == top } then: { s, n in s.count[n] += 1 }
        Action("Idle") { s in top > 9 } then: { s in }
      }
      func constraint(_ s: State) -> Bool { s.count.max <= ceiling }
      func mayStop(_ s: State) -> Bool { s.count.max > 0 }
      var properties: Properties<State> {
        Always("bounded") { s in s.count.max <= top }
        for k in 0...1 { Eventually("node \\(k) counts") { s in s.count[Node(k)] > 0 } }
        Sometimes("moves") { s in s.count.max > 0 }
      }
      static var models: Models {
        Model("small", Counters<2>())
        Model("large", Counters<3>(top: 3))
        Model("cut", Counters<2>(top: 5, ceiling: 2)).checking("bounded")
        Model("careless", Counters<2>(overshoots: true)).expects(.violates("bounded"))
        Model("huge", Counters<9>(top: 9)).nightly()
      }
    }

    """

  static let fixture: Fixture = Fixture(name: "good.swift", source: counters)

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("good.swift", counters)
    return workspace
  }

  @Test func lemmasAndModelsAreCountedUnlessOneFails() async throws {
    let lemmas = #"Lemmas { Always("low") { s in s.count.max < 6 }; Step("rises") { $1.count.max >= $0.count.max } }"#
    let workspace = try Workspace()
    try workspace.write(
      "long.swift",
      Self.counters.replacing("Sometimes(", with: "\(lemmas)\nSometimes(").replacing("<9>(top: 9)", with: "<2>(top: 6)")
        .replacing(
          #"Model("small", Counters<2>())"#, with: #"for k in 1...4 { Model("top \(k)", Counters<2>(top: k)) }"#))
    let good = try await workspace.run("long.swift")
    #expect(good.code == 0 && good.output.contains("✓ 2 lemmas; no deadlock"))
    #expect(!good.output.contains("rises") && !good.output.contains("top 1") && good.output.contains("--verbose"))
    let bad = try await workspace.run("long.swift", "--nightly")
    #expect(bad.code == 12 && bad.output.contains(/✗ low +fails in "huge"\n  ✓ 1 lemma;/))
    #expect(bad.output.contains(/\n\n  ✗ huge +fails .*violates "low".*\n\n/))
    #expect(try await !workspace.run("long.swift", "--json").output.contains("lemma"))
  }

  @Test func aViolationThatWasLeftOutGetsNoTick() async throws {
    let stuck = #"Model("small", Counters<2>(top: 0)).mayStopAnywhere().refutes("node 0 counts")"#
    let workspace = try Workspace()
    try workspace.write("good.swift", Self.counters)
    try workspace.write(
      "stuck.swift", Self.counters.replacing(#"Model("small", Counters<2>())"#, with: stuck))
    let output = try await workspace.shell("\"$distcheck\" good.swift stuck.swift --safety --markdown stuck.md").output
    #expect(output.contains(/✓ good.swift +safety only/) && output.contains(/\? stuck.swift +safety only/))
    #expect(output.contains("models: 7 passed, 0 failed, 1 inconclusive"))
    #expect(try workspace.contents(of: "stuck.md").contains("small | ⚠️"))
  }

  /// No summary line may claim more than was checked, in a single run or after merging shards.
  @Test func namesakesQuantitiesAndModelsThatCheckLess() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "two.swift",
      """
      import DistCheck

      struct Stairs: Specification {
        struct State: Variables { var step: Bounded<0, 2> = 0 }
        var actions: Actions<State> { Action("Up") { s in s.step < 2 } then: { s in s.step += 1 } }
        var properties: Properties<State> {
          Always("safe") { s in s.step <= 2 }
          Eventually("top") { s in s.step == 2 }
          Eventually("off the floor") { s in s.step > 0 }
        }
        static var models: Models { Model("lazy", Stairs()).mayStopAnywhere().expects(.violates("top")) }
      }

      struct Coin: Specification {
        struct State: Variables {
          var chance = Chance()
          var side: Bool?
        }
        var actions: Actions<State> { Action("Flip") { s in s.side == nil } then: { s in s.side = s.chance.flip() } }
        var properties: Properties<State> {
          Always("safe") { _ in true }
          Probability("heads") { s in s.side == true }.atMost(0.1)
        }
        func mayStop(_ s: State) -> Bool { true }
        static var models: Models { Model("fair", Coin()).expects(.violates("heads")) }
      }

      """)
    let output = try await workspace.run("two.swift").stableOutput
    #expect(output.contains(/Stairs .*\n  ✓ safe +1 model\n/) && output.contains(/Coin\n  ✓ safe +1 model\n/))
    #expect(output.contains(/◆ heads +no model +"fair"\n/))
    #expect(output.contains(/◆ off the floor +no model +"lazy" \(as a side effect\)/))
    #expect(!output.contains("no deadlock"))
    #expect(try await workspace.run("two.swift", "--safety").output.contains(/\n  \? lazy +holds\*/))
    let merged = try await workspace.shell(
      #"for n in 1 2; do "$distcheck" two.swift --shard $n/2 --json > $n.json; done; "$distcheck" merge 1.json 2.json"#)
    #expect(merged.stableOutput == output)
  }

  @Test(.needs(.terminal)) func progressNamesTheModel() async throws {
    let outcome = try await Self.workspace.get().shell(
      #"exec script -qec '"$distcheck" good.swift --nightly --timeout 2500ms --threads 1 > /dev/null' /dev/null"#)
    #expect(outcome.output.contains(/\[1\/5 done, \d+ s\] large/))
    #expect(Set(outcome.output.matches(of: /\[4\/5 done, (\d+) s\] huge/).map(\.1)).count > 1)
    #expect(outcome.output.hasSuffix("\r\u{1B}[K"))
  }

  @Test(.needs(.nightly), arguments: ["raft", "paxos", "cap", "flp", "pbft", "crdt"])
  func theMainFilesFitOneScreen(name: String) async throws {
    let path = Checkout.root.appending(path: "Specs").path
    let outcome = try await Workspace().shell(
      "ln -s '\(path)' . && \"$distcheck\" Specs/\(name).swift", environment: Workspace.optimized + ["COLUMNS": nil])
    let lines = outcome.output.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    // Raft also lists the guarantees that hold for any number of messages.
    let height = name == "raft" ? 28 : 25
    #expect(outcome.code == 0 && lines.count <= height && lines.allSatisfy { $0.count <= 100 })
    #expect(!outcome.output.contains("…"))
  }
}
