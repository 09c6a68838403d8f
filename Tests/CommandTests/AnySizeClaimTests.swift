import DistCheckReporting
import TestSupport
import Testing

/// A proof for all sizes claims nothing false, and no more sizes than it has covered.
@Suite(.timed, .serialized, .needs(.z3, .slow)) struct AnySizeClaimTests {
  private static let source = #"""
    import DistCheck
    extension Sequence { func tally(_ test: (Element) -> Bool) -> Int { count(where: test) } }
    struct Claims<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      typealias Tick = Bounded<0, nodes>
      enum Message: NetworkMessage { case yes, no(Node) }
      enum Twist: Enumeration { case quorum, maximum, generic, filter, premise, assumed, pinned, bounded, odd, nine, crowded, empty }
      var twist = Twist.quorum
      var quorum = nodes / 2 + 1
      struct State: Variables {
        var voters = Node.Set(), starts: Subset<Tick> = [0], horizon: Tick = 0, sent = Network<5, Message>(.unordered)
      }
      var assumptions: Assumptions {
        if twist == .pinned { Assume("two") { nodes == 2 } }
        if twist == .bounded || twist == .assumed && nodes < 4 { Assume("few") { nodes <= 3 } }
        if twist == .odd { Assume("even") { nodes % 2 == 0 } }
        if twist == .nine { Assume("many") { nodes >= 8 } }
      }
      var initial: Initial<State> { if twist != .empty || nodes < 4 { State() } }
      var actions: Actions<State> {
        Action("Vote", for: Node.self) { s, n in !s.voters.contains(n) } then: { s, n in
          s.voters.insert(n)
          if twist == .generic || twist == .filter { s.sent.send(.yes) }
          precondition(twist != .crowded || nodes != 3)
        }
        Action("Announce", for: Node.self) { _, _ in twist == .maximum || twist == .premise } then: { s, n in
          let (starts, length) = (s.starts, s.voters.count { $0.next != n })
          if twist == .premise { return s.horizon = Tick(max(0, s.voters.count - 2)) }
          s.horizon = Tick.all.filter { t in starts.contains { $0 <= t && t < $0 + length } }.max() ?? 0
        }
      }
      var properties: Properties<State> {
        Always("claim") { s in
          switch twist {
          case .quorum: s.voters.count < quorum || s.voters.complement.count < quorum
          case .maximum, .premise: s.horizon < 2
          case .generic: s.sent.tally { _ in true } < 4
          case .filter: s.sent.filter { _ in true }.count < 4
          case .assumed, .pinned, .bounded, .crowded, .empty: s.voters.count < 4
          case .odd: s.voters.count != s.voters.complement.count + 1
          case .nine: s.voters.count < 9
          }
        }
        Inductive("starts") { s in s.starts.allSatisfy { $0 == 0 } }
        if twist == .premise { Inductive("few voters") { s in s.voters.count < 4 } }
        if twist == .generic || twist == .filter { Inductive("all yes") { s in Node.all.allSatisfy { !s.sent.contains(.no($0)) } } }
      }
      static func changed() -> Claims<2> {
        var claims = Claims<2>()
        claims.quorum = 2
        return claims
      }
      static func inThirdRound() -> Claims<2> {
        var claims = Claims<2>(), rounds = 0
        for _ in 1...3 { rounds += 1; if rounds == 3 { claims.quorum = 2 } }
        return claims
      }
      static func byClosure() -> Claims<2> {
        var claims = Claims<2>()
        (1...2).forEach { claims.quorum = $0 }
        return claims
      }
      static var models: Models {
        Model("default", Claims<2>()).expects(.holds).faults(.unlimited)
        Model("given", Claims<2>(quorum: 2))
        Model("changed", changed())
        Model("borrowed", Claims<2>(quorum: Claims<3>().quorum))
        for number in 1...3 where number != 1 { Model("round \(number)", Claims<2>(twist: .quorum)) }
        Model("third round", inThirdRound())
      }
    }
    """#

  private func prove(_ options: String, adding model: String = "") async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("claims.swift", Self.source.replacing("inThirdRound())", with: "inThirdRound())\n\(model)"))
    return try await workspace.shell(
      #""$distcheck" prove claims.swift --any-size --no-inference --timeout 10m \#(options)"#)
  }

  @Test(arguments: ["maximum", "generic", "filter", "premise", "assumed"]) func whatIsFalseFromFourNodesOn(
    twist: String
  ) async throws {
    let outcome = try await prove("-D twist=\(twist)")
    #expect(
      outcome.code == 12 && outcome.output.contains("it breaks at nodes=4; short searches find nothing"), "\(outcome)")
  }

  @Test(arguments: ["--model given", "--model changed", "--model borrowed", "--model given -D nodes=4", "-D quorum=2"])
  func aGivenConstantKeepsItsValue(options: String) async throws {
    let outcome = try await prove(options)
    #expect(outcome.code == 12 && outcome.output.contains("it breaks at nodes=4"), "\(outcome)")
  }

  @Test(arguments: ["default", "round 2"]) func aDefaultFollowsTheSizes(model: String) async throws {
    let outcome = try await prove("--model '\(model)' --json")
    let summary = try #require(JSON(parsing: outcome.output), "\(outcome)")["anySize"]
    #expect(
      outcome.code == 0 && summary["derived"].array == ["quorum"] && summary["excludesSizes"] == false, "\(outcome)")
    #expect(summary["evaluated"].array == ["nodes=1", "nodes=2", "nodes=3"])
  }

  @Test(arguments: [
    ("third round", ""), ("closure", #"Model("closure", byClosure())"#),
    ("round 9", #"[2].map { Model("round 9", Claims<2>(quorum: $0)) }"#),
  ])
  func aConstantOfUnknownOriginIsRefused(model: String, line: String) async throws {
    let outcome = try await prove("--model '\(model)'", adding: line)
    #expect(outcome.code == 20 && outcome.errors.contains("not known whether the model gives quorum"), "\(outcome)")
  }

  @Test(arguments: [
    ("pinned", "only for nodes = 2"), ("bounded", "only for nodes ≤ 3"), ("empty", "only for nodes ≤ 3"),
    ("odd", "for the sizes that it assumes"),
  ])
  func theHeadlineNamesTheSizes(twist: String, extent: String) async throws {
    let outcome = try await prove("-D twist=\(twist)")
    #expect(outcome.code == 0 && outcome.output.contains(#"proves "claim" \#(extent), and"#), "\(outcome)")
  }

  @Test func largeSizesAreLoweredToo() async throws {
    let outcome = try await prove("-D twist=nine -D nodes=10")
    #expect(outcome.code == 12 && outcome.output.contains("it breaks at nodes=9"), "\(outcome)")
  }

  @Test func aSizeAtWhichTheSearchFailsIsNotCalledClean() async throws {
    let outcome = try await prove("-D twist=crowded -D nodes=4")
    #expect(outcome.output.contains("it breaks at nodes=4\n    not searched: nodes=3"), "\(outcome)")
  }
}
