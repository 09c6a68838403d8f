import Foundation
import TestSupport
import Testing

/// A run is inconclusive if any requested check was not done, unless an option explicitly skipped that check.
@Suite(.timed, .serialized) struct UncheckedTests {
  private static let source = """
    import DistCheck

    struct Coin<let size: Int>: Specification {
      var hasChoice = false
      var divisor = 1
      struct State: Variables {
        var chance = Chance()
        var side: Bounded<0, 2> = 0
      }
      var actions: Actions<State> {
        Action("Flip") { s in s.side == 0 } then: { s in s.side = s.chance.flip(1 / 2) ? 1 : 2 }
        Action("Cheat") { s in s.side == 0 && hasChoice } then: { s in s.side = 2 }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> {
        Probability("heads") { s in s.side.value / divisor == 1 }.atLeast(0.9)
        AlwaysPossible("again") { s in s.side == 0 }
      }
      static var models: Models {
        Model("claim", Coin<1>()).checking("heads").nightly()
        Model("possible", Coin<1>()).checking("again").nightly()
        Model("miscounted", Coin<1>()).checking("heads").expects(.violates("heads"), distinctStates: 4).nightly()
        Scenario("story", Coin<1>()) {
          "Flip"
          Check("undecided") { s in s.side == 0 }
        }.nightly()
        Scenario("named", Coin<1>()) { "Flip" }.checking("heads").nightly()
        Scenario("counted", Coin<1>()) { "Flip" }.expects("heads", is: 42).nightly()
      }
    }

    """

  private static let workspace = Result {
    let workspace = try Workspace()
    try workspace.write("coin.swift", source)
    try workspace.write("bent.swift", source.replacing("1 / 2", with: "19 / 20"))
    try workspace.write("deep.json", String(repeating: "[", count: 2_000_000))
    return workspace
  }

  @Test(arguments: [
    ("coin.swift", 20, "nothing was checked"),
    ("coin.swift --model claim --fewest-faults 1", 20, "--fewest-faults cannot compute quantities"),
    ("coin.swift --model claim --fewest-faults 1 --safety", 0, "left out"),
    ("coin.swift --model miscounted", 12, "expected 4 distinct states, found 3"),
    ("coin.swift --model story -D size=2", 20, "its checks cannot run after its sizes are changed"),
    ("coin.swift --model counted", 20, "a scenario cannot expect counts or quantities"),
    ("coin.swift --model named", 20, "a scenario cannot check \"heads\""),
    ("fallacies coin.swift --model claim", 20, "quantities are not computed"),
    ("fallacies coin.swift --model claim --safety", 0, "coin.swift"),
    ("diff bent.swift coin.swift --model claim", 0, "holds → violates \"heads\""),
    ("simulate coin.swift --model claim -D hasChoice=true --walks 9", 20, "\"heads\" was not checked"),
    ("simulate coin.swift --model claim -D divisor=0 --walks 9", 75, "estimates \"heads\" failed"),
    ("simulate coin.swift --model possible --walks 9", 20, "\"again\" was not checked"),
    ("simulate coin.swift --model possible --walks 9 --safety", 0, "coin.swift"),
    ("simulate coin.swift --model story --walks 9", 64, "a scenario cannot be simulated"),
    ("merge deep.json", 65, "was not written by distcheck"),
  ])
  func exitCode(of command: String, code: Int, text: String) async throws {
    let outcome = try await Self.workspace.get().shell("\"$distcheck\" \(command) 2>&1")
    #expect(outcome.code == code && outcome.output.contains(text), "\(outcome)")
  }

  @Test func shardsOfDifferentBuildsDoNotMerge() async throws {
    let outcome = try await Self.workspace.get().shell(
      """
      for k in 1 2; do "$distcheck" coin.swift --model claim --json --shard $k/2 | sed 's/"build":"/&'$k/ > $k.json; done
      "$distcheck" merge 1.json 2.json
      """)
    #expect(outcome.code == 64 && outcome.errors.contains("a different build"), "\(outcome)")
  }
}
