import Foundation
import TestSupport
import Testing

/// Tests the output of `prove --any-size` when it finds no proof.
@Suite(.timed, .serialized, .needs(.z3)) struct AnySizeFailureTests {
  /// The assumption allows only one small size, so that few sizes are compiled.
  private static let source = #"""
    import DistCheck
    struct Pings<let nodes: Int>: Specification {
      typealias Node = ID<Nodes, nodes>
      struct Ping: NetworkMessage { var to: Node }
      var topic = 0
      var stops = true
      var isBounded = true
      struct State: Variables {
        var x: Bounded<0, 2000> = 0
        var y: Bounded<0, 60> = 0
        var leader: Node?
        var network = Network<2, Ping>(.unordered.losing)
      }
      var actions: Actions<State> {
        Action("Lose", losing: \.network)
        if topic == 0 || topic >= 5 {
          Action("Send", for: Node.self) { s, n in s.network.send(Ping(to: n)) }
          Action("Hear", receiving: \.network) { s, _ in if !stops || topic == 5 || s.y < 19 { s.y += 1 } }
        } else if topic == 1 || topic == 4 {
          Action("Jump", for: Node.self) { s, _ in s.x == 7 && s.y == 3 } then: { s, _ in s.y = 20 }
        } else if topic == 2 {
          Action("Grow", for: Bool.self) { s, isFast in
            if isFast { s.y = Bounded(min(nodes, 20)) } else { s.y = 1 }
          }
        } else {
          Action("X") { s in s.x < 2000 } then: { s in s.x += 1 }
          Action("Y") { s in s.y < 60 } then: { s in s.y += 1 }
          Action("Elect", for: Node.self) { s, _ in s.x == 2000 && s.y == 60 && s.leader == nil } then: { s, n in s.leader = n }
        }
        if topic == 4 { Action("Read") { s in if Log<2, Bool>()[s.y.value] { s.y = 0 } } }
        if topic == 6 { Action("Jump") { s in s.x == 7 } then: { s in s.y = 20 } }
      }
      func constraint(_ s: State) -> Bool { !isBounded || s.network.count <= 1 }
      var assumptions: Assumptions { Assume("two or many") { nodes == 2 || nodes > 100 } }
      var interchangeable: Interchangeable { Node.self }
      var properties: Properties<State> {
        Always("safe") { s in topic == 3 ? s.leader?.index != 1 : s.y < 20 }
        if topic == 2 { Inductive("no leader") { s in s.leader == nil } }
        if topic == 1 { Always("no leader") { s in s.leader == nil } }
        if topic == 5 { Inductive("low") { s in s.y <= 19 } }
      }
      static var models: Models {
        Model("small", Pings<2>())
        Model("endless", Pings<2>(stops: false)).expects(.violates("safe"))
        Model("all sizes", Pings<2>(isBounded: false)).onlyProved()
        Model("asymmetric", Pings<2>(topic: 3)).expects(.violates("safe"))
      }
    }
    """#

  /// Runs the command on a file that also has the specifications of two other suites, to save compilations.
  static func run(_ arguments: String) async throws -> Outcome {
    let workspace = try Workspace()
    try workspace.write("pings.swift", [source, ProofTrapTests.source, ReplayTests.lookalikes].joined(separator: "\n"))
    return try await workspace.shell(#""$distcheck" \#(arguments)"#)
  }

  private func prove(_ options: String) async throws -> Outcome {
    try await Self.run("prove pings.swift --any-size --no-inference \(options)")
  }

  @Test func anUnboundedModelIsSearchedWithinAnotherConstraint() async throws {
    let outcome = try await prove("--model 'all sizes' -D stops=false")
    #expect(outcome.code == 12 && outcome.output.contains("40 steps"), "\(outcome)")

    let command = try #require(outcome.output.firstMatch(of: /replay: distcheck (.*)/))
    let replay = try await Self.run(String(command.1))
    #expect(replay.output.contains("violates \"safe\""), "\(replay)")
  }

  @Test func aCounterexampleToInductionIsPrinted() async throws {
    let outcome = try await prove("-D topic=1")
    #expect(outcome.code == 20 && outcome.output.contains(/may be unreachable\n +x: 7\n +y: 3 → 20\n/), "\(outcome)")
    for text in ["the step is Jump(n0)", "exclude that state with a lemma", "add --property 'no leader'"] {
      #expect(outcome.output.contains(text), "\(outcome)")
    }
  }

  @Test func aReachableEvaluationErrorComesFirst() async throws {
    let outcome = try await prove("-D topic=4")
    #expect(outcome.code == 20 && !outcome.output.contains("exclude that state with a lemma"), "\(outcome)")
    #expect(outcome.output.ranges(of: "a run reaches an evaluation error").count == 1, "\(outcome)")

    let command = try #require(
      outcome.output.firstMatch(of: /"two or many"\n.*fix it first.*\n +replay: distcheck (.*)/))
    let replay = try await Self.run(String(command.1))
    #expect(replay.output.contains("has no entry at index 0"), "\(replay)")
  }

  @Test func aFullNetworkNeitherEndsTheSearchNorIsReported() async throws {
    let violated = try await prove("-D isBounded=false -D stops=false")
    #expect(violated.code == 12 && violated.output.contains("40 steps"), "\(violated)")

    let open = try await prove("-D isBounded=false -D topic=6")
    #expect(open.code == 20 && open.output.contains("exclude that state with a lemma"), "\(open)")
    #expect(!open.output.contains("is full") && !open.output.contains("a complete search"), "\(open)")
  }

  /// The violation is beyond the 100,000 states of a short search, and the model does not expect it. The search gets a
  /// share of the time limit, so a long limit makes the test independent of the machine's speed.
  @Test func theSuggestedSizeIsSearchedWithTheOptimisedBuild() async throws {
    let outcome = try await prove("-D topic=3 --timeout 2h")
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at nodes=2"), "\(outcome)")
  }

  /// `--smt` writes its queries only after the induction finishes, so their absence shows that the
  /// command did not wait.
  @Test func theSearchDoesNotWaitForAFailingInduction() async throws {
    let outcome = try await prove("--model 'all sizes' -D topic=5 --smt queries; test $? = 12 && test ! -s queries")
    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func anUndecidedQueryNamesItsClaimAndBranch() async throws {
    let outcome = try await prove("-D topic=2")
    let place = "\"safe\" holds after Grow, in the branch where the condition is true at pings.swift:23"
    #expect(outcome.code == 20 && outcome.output.contains(place), "\(outcome)")
    #expect(outcome.output.contains("it may be false at a larger size"), "\(outcome)")
  }

  /// This model's asymmetry appears too deep in the state space for the sampled symmetry check to notice it.
  @Test func unrequestedSymmetryHidesNoViolation() async throws {
    let outcome = try await prove("--model asymmetric --timeout 2h")
    #expect(outcome.code == 12 && !outcome.output.contains("a complete search finds no violation"), "\(outcome)")
  }

  /// With up to four acceptors, a quorum of two intersects every majority, so the bug needs five acceptors.
  @Test(.needs(.deep)) func paxosWithAFirstQuorumOfTwoBreaksWithFiveAcceptors() async throws {
    let outcome = try await Workspace().shell(
      """
      cp -R "$specs/Companions" "$specs/voting.swift" "$specs/consensus.swift" . &&
      sed 's/q.count == quorumSize/q.count == min(2, quorumSize)/' "$specs/paxos.swift" > paxos.swift &&
      "$distcheck" prove paxos.swift --any-size --model 'all sizes' --timeout 15m
      """,
      environment: ["specs": Checkout.root.appending(path: "Specs").path])
    #expect(outcome.code == 12 && outcome.output.contains("it is violated at acceptors=5"), "\(outcome)")
  }
}
