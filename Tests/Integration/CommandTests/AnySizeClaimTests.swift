import Foundation
import TestSupport
import Testing

/// A proof for all sizes must not make a false claim, or claim sizes that it has not covered.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeClaimTests {
  private func prove(_ options: String, adding model: String = "") async throws -> Outcome {
    let workspace = try Workspace()
    let source = try String(
      contentsOf: Checkout.root.appending(path: "Tests/Integration/CommandTests/Shapes/claims.swift"), encoding: .utf8)
    try workspace.write("claims.swift", source.replacing("inThirdRound())", with: "inThirdRound())\n\(model)"))
    return try await workspace.shell(
      #""$distcheck" prove claims.swift --any-size --no-inference --timeout 10m \#(options)"#)
  }

  @Test(arguments: ["maximum", "generic", "filter", "premise", "assumed", "repeated"]) func whatIsFalseFromFourNodesOn(
    twist: String
  ) async throws {
    let outcome = try await prove("-D twist=\(twist)")
    #expect(
      outcome.code == 12 && outcome.output.contains("it is violated at nodes=4; short searches found no violation"),
      "\(outcome)")
  }

  @Test(arguments: ["--model given", "--model changed", "--model borrowed", "--model given -D nodes=4", "-D quorum=2"])
  func aGivenConstantKeepsItsValue(options: String) async throws {
    let outcome = try await prove(options)
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=4"), "\(outcome)")
    #expect(outcome.output.contains("quorum keeps this model's value at every size"))
  }

  @Test(arguments: ["default", "round 2"]) func aDefaultFollowsTheSizes(model: String) async throws {
    let outcome = try await prove("--model '\(model)' --json")
    let summary = try #require(JSON(parsing: outcome.output), "\(outcome)")["anySize"]
    #expect(
      outcome.code == 0 && summary["derived"].array == ["quorum"] && summary["excludesSizes"] == false, "\(outcome)")
    #expect(summary["evaluated"].array == ["nodes=1", "nodes=2", "nodes=3"])
  }

  @Test(arguments: [
    ("third round", ""), ("twice", ""), ("closure", #"Model("closure", byClosure())"#),
    ("round 9", #"(2...2).map { Model("round 9", Claims<2>(quorum: $0)) }"#),
  ])
  func aConstantOfUnknownOriginIsRefused(model: String, line: String) async throws {
    let outcome = try await prove("--model '\(model)'", adding: line)
    #expect(outcome.code == 20 && outcome.errors.contains("cannot tell whether the model sets quorum"), "\(outcome)")
  }

  @Test(arguments: [
    ("pinned", "only for nodes = 2"), ("bounded", "only for nodes ≤ 3"), ("empty", "only for nodes ≤ 3"),
    ("halves", "for the sizes that its assumptions allow"), ("declared", "for the sizes that its assumptions allow"),
    ("odd", "for the sizes that its assumptions allow"),
  ])
  func theHeadlineNamesTheSizes(twist: String, extent: String) async throws {
    let outcome = try await prove("-D twist=\(twist)")
    #expect(outcome.code == 0 && outcome.output.contains("\" \(extent), and"), "\(outcome)")
  }

  /// Runs the command on a file with two specifications: `Roomy` fails with four nodes, and `Idle` holds at every size.
  private func run(onRoomy arguments: String) async throws -> Outcome {
    let workspace = try Workspace()
    func specification(_ name: String, most: String, models: String) -> String {
      """
      struct \(name)<let nodes: Int, let capacity: Int>: Specification {
        typealias Node = ID<Nodes, nodes>
        enum Message: NetworkMessage { case yes }
        struct State: Variables { var voters = Node.Set(), sent = Network<capacity, Message>(.unordered) }
        var actions: Actions<State> { Action("Vote", for: Node.self) { _, _ in true } then: { s, n in s.voters.insert(n) } }
        var properties: Properties<State> { Always("few") { s in s.voters.count <= \(most) } }
        static var models: Models { Model("\(models)", Roomy<2, 2>()) }
      }

      """
    }
    let both = specification("Roomy", most: "3", models: "own") + specification("Idle", most: "nodes", models: "other")
    try workspace.write("roomy.swift", "import DistCheck\n" + both)
    return try await workspace.shell(#""$distcheck" \#(arguments) roomy.swift --timeout 10m"#)
  }

  @Test func aSizeCountsAsSearchedWhateverItsCapacity() async throws {
    let outcome = try await run(onRoomy: "prove --any-size --no-inference --model own")
    #expect(outcome.output.contains("it is violated at nodes=4; short searches found no violation"), "\(outcome)")
  }

  /// A model can instantiate a type other than the specification that declares it. This test covers a type with
  /// different size parameters, a type with the same name, and the same type nested in a different `Space`.
  @Test func sizesAreThoseOfTheModelsOwnType() async throws {
    let workspace = try Workspace()
    let body = """
      struct State: Variables { var isOn = false }
      var actions: Actions<State> { Action("Flip") { s in s.isOn.toggle() } }
      """

    try workspace.write(
      "swapped.swift",
      """
      import DistCheck
      struct Swapped<let limit: Int, let nodes: Int>: Specification { \(body)
        var properties: Properties<State> { Sometimes("on") { s in s.isOn } }
      }
      """)

    try workspace.write(
      "types.swift",
      """
      // distcheck: with swapped.swift
      import DistCheck
      typealias Unlisted = Specification
      typealias Spaced = Space<1>.Spaced
      typealias Namesake = Outer<1, 1>.Inner.Outer<3>
      struct Outer<let nodes: Int, let limit: Int>: Specification { \(body)
        enum Inner { struct Outer<let size: Int>: Unlisted { \(body) } }
        static var models: Models { Model("swapped", Swapped<3, 2>()); Model("namesake", Namesake()) }
      }
      enum Space<let room: Int> { struct Spaced<let nodes: Int>: Specification { \(body)
        static var models: Models { Model("spaced", Spaced<2>()); Model("elsewhere", Space<2>.Spaced<2>()) }
      } }
      """)

    #expect(try await workspace.run("types.swift", "--model", "swapped").output.contains("for limit=3 nodes=2"))
    // Release c4f61c70 printed this token, using the other size names.
    #expect(
      try await workspace.run("types.swift", "--model", "swapped", "-D", "nodes=2", "--replay", "kybezv800000").output
        .contains("swapped"))

    for (model, code) in [("swapped", 64), ("namesake", 64), ("spaced", 0), ("elsewhere", 64)] {
      #expect(try await Int(workspace.run("types.swift", "--model", model, "-D", "nodes=3").code) == code, "\(model)")
    }
  }

  @Test(arguments: ["prove --any-size", "check -D nodes=4"])
  func aModelOfAnotherTypeKeepsItsSizes(command: String) async throws {
    let outcome = try await run(onRoomy: "\(command) --model other")
    #expect(outcome.code == 64 && outcome.errors.contains(#""other" is listed by Idle"#), "\(outcome)")
  }

  @Test func largeSizesAreLoweredToo() async throws {
    let outcome = try await prove("-D twist=nine -D nodes=10")
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=9"), "\(outcome)")
  }

  @Test func aSizeAtWhichTheSearchFailsIsNotCalledClean() async throws {
    let outcome = try await prove("-D twist=crowded -D nodes=4")
    #expect(outcome.output.contains("it is violated at nodes=4\n    not searched: nodes=3"), "\(outcome)")
  }
}
