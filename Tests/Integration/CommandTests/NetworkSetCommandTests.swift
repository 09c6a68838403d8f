import Foundation
import TestSupport
import Testing

@Suite(.timed) struct NetworkSetCommandTests {
  /// Each round sends a letter to every client, and any letter can be lost. So round r has 2^(r × clients) states.
  private static let specification: String = """
    import DistCheck

    struct Mailing: Specification {
      struct Letter: NetworkMessage { var to: Int, text: String }
      struct State: Variables {
        var round = 0
        var ticks = 0
        var network = Network<70, Letter>(.unordered.losing)
      }
      var clients = 3
      var rounds = 2
      var maxTicks = 0
      var scans = false

      var actions: Actions<State> {
        Action("Send", fairness: .weak) { s in s.round < rounds } then: { s in
          s.round += 1
          for client in 0..<clients { s.network.send(Letter(to: client, text: "round \\(s.round)")) }
        }
        Action("Tick") { s in s.ticks < maxTicks && s.round == rounds } then: { s in s.ticks += 1 }
        Action("Lose", losing: \\.network)
      }
      var properties: Properties<State> {
        Always("addressed") { s in
          guard scans else { return s.network.allSatisfy { $0.to < clients } }
          if s.round > 0 && s.network.choiceCount > 70 { return false }
          return true
        }
        Eventually("done") { s in s.round == rounds }
      }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models { Model("mailing", Mailing()) }
    }
    """

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    try workspace.write("mailing.swift", Self.specification)
  }

  private func run(_ options: String) async throws -> Outcome {
    try await workspace.run(arguments: ["mailing.swift"] + options.split(separator: " ").map(String.init))
  }

  private func words(_ outcome: Outcome) -> String {
    outcome.output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test func onlyJSONOfACheapSearchHasTheDepth() async throws {
    let small = try #require(JSON(parsing: try await run("--safety --network-sets always --json").output))
    #expect(small["distinctStates"] == .integer(1 + 8 + 64) && small["depth"] == .integer(1 + 2 + 6))
    #expect(small["networkSets"]["exactDepth"] == .boolean(true) && small["networkSets"]["cores"] == .integer(3))

    // Every tick repeats all levels of the last round.
    let costly = try await run("--safety --network-sets always --json -D clients=20 -D maxTicks=999")
    let large = try #require(JSON(parsing: costly.output))
    #expect(large["distinctStates"] == .integer(1 + 1 << 20 + 1_000 << 40))
    #expect(large["networkSets"]["exactDepth"] == .boolean(false) && large["actions"].array[0]["newStates"] == .null)

    let text = try await run("--safety --network-sets always -D clients=35")
    #expect(text.code == 0 && !text.output.contains("depth"), "\(text.output)")
    #expect(words(text).contains("at least 9,223,372,036,854,775,807 distinct"))
  }

  @Test(.needs(.linux)) func thePlanNamesTheLineThatKeepsASearchExplicit() async throws {
    let outcome = try await run("--safety --network-sets always --verbose -D scans=true")
    let reason = #"because property "addressed" uses a network as a whole (mailing.swift:26)"#
    #expect(outcome.code == 0 && words(outcome).contains("no network sets, \(reason)"), "\(outcome.output)")
    #expect(outcome.errors.contains("despite --network-sets always"))
  }

  @Test func limitsStopTheSets() async throws {
    let endless = "--safety --network-sets always --json -D clients=12 -D maxTicks=1000000000"
    for (limit, reason) in [("--timeout 300ms", "timeout"), ("--memory 16M", "memory")] {
      let outcome = try await run("\(endless) \(limit)")
      let report = try #require(JSON(parsing: outcome.output))
      #expect(outcome.code == 20 && report["stopReason"] == .string(reason))
      let sets = report["networkSets"]
      let hasGoneOn = sets["obstacle"]["reason"] == .string("they ran out of memory")
      #expect(reason == "memory" ? hasGoneOn : sets["exactSteps"] == .boolean(false), "\(sets)")
    }
  }

  @Test func progressIsCheckedWithDefaultOptions() async throws {
    let outcome = try await run("-D clients=12 --memory 64M")
    #expect(outcome.code == 0 && words(outcome).contains("16,781,313 distinct"), "\(outcome.output)")
    #expect(words(outcome).contains(#""done" needs weak fairness of Send"#))
  }
}
