import DistCheckKernel
import DistCheckStateSpace
import DistCheck
import TestSupport
import Testing

/// Tests what a short search finds out about a draft: the types that a proof needs, symmetry, and the fields that are large.
@Suite(.timed) struct DraftAdviceTests {
  struct Votes: Specification {
    var replicas = 3
    var values = ["red", "blue"]
    var favoursFirst = false

    enum Message: NetworkMessage { case propose(to: Int, value: String, round: Int) }
    struct Replica { var accepted: String?, rounds: Set<Int> = [], mood = "calm" }
    struct State {
      var replicas: [Replica]
      var round = 0
      var network = UnboundedNetwork<Message>(.fifo)
    }

    var initial: Initial<State> { State(replicas: Array(repeating: Replica(), count: replicas)) }
    var actions: Actions<State> {
      Action("Propose", for: 0..<replicas, values) { s, r, _ in
        s.round < 2 && (!favoursFirst || s.round > 0 || r == 0)
      } then: { s, r, value in
        s.round += 1
        s.network.send(.propose(to: r, value: value, round: s.round))
      }
      On("Accept", \.network, Message.propose) { s, r, value, round in
        s.replicas[r].accepted = value
        s.replicas[r].rounds.insert(round)
        s.replicas[r].mood = "in doubt"
      }
    }
  }

  private func sample(_ specification: Votes = Votes()) throws -> DraftSample {
    let limit = EvaluationLimit(.seconds(600))
    defer { limit.end() }
    return DraftSample(try specification.lowered(), until: limit)
  }

  @Test func everyDeclarationIsListed() throws {
    let goal = Conversion.Goal(specification: "Votes", hasSizes: false, isForAllSizes: true, hasUnboundedNetworks: true)
    let lines = Conversion(try sample(), for: goal).lines.map { String($0.drop { $0 == " " }) }
    for expected in [
      "A proof for all sizes is impossible while network is .fifo. A proof for one size is possible.",
      "struct Votes<let values: Int, let replicas: Int>: Specification {",
      "typealias ReplicaID = ID<Replicas, replicas>", "enum Mood: Enumeration { case calm, inDoubt }",
      "var replicas: ReplicaID.Map<Replica>", "var network: Network<2, Message>", "var accepted: Value?",
      "typealias Number = Bounded<0, 2>", "var rounds: Subset<Number>",
      "case propose(to: ReplicaID, value: Value, round: Number)",
      #"Action("Propose", for: ReplicaID.self, Value.self)"#,
    ] {
      #expect(lines.contains(expected), "\(lines)")
    }
  }

  @Test func symmetryIsAdvisedOnlyIfTheStatesAreSymmetric() throws {
    func declaration(_ specification: Votes) throws -> String? {
      try sample(specification).adviceOnSymmetry(specification: "Votes", hasSizes: false).last
    }
    #expect(try declaration(Votes()) == "  var interchangeable: Interchangeable { ReplicaID.self }")
    #expect(try declaration(Votes(favoursFirst: true)) == "  var interchangeable: Interchangeable { Value.self }")
    #expect(try declaration(Votes(values: ["red"], favoursFirst: true)) == nil)
  }

  @Test func numbersThatAreNotInterchangeableStayNumbers() throws {
    struct Ring: Specification {
      struct State: Variables { var nodes = [true, false, false], visited: Set<Int> = [] }
      var actions: Actions<State> {
        Action("Pass", for: 0..<3) { s, n in
          s.nodes[n]
        } then: { s, n in
          s.nodes.swapAt(n, (n + 1) % 3)
          s.visited.insert(n)
        }
      }
    }
    let limit = EvaluationLimit(.seconds(600))
    defer { limit.end() }
    let goal = Conversion.Goal(
      specification: "Ring", hasSizes: false, isForAllSizes: false, hasUnboundedNetworks: false)
    let lines = Conversion(DraftSample(try Ring().lowered(), until: limit), for: goal).lines
    #expect(
      ["typealias Node = Bounded<0, 2>", "var nodes: Node.Map<Bool>", "var visited: Subset<Node>"].allSatisfy {
        lines.contains("  " + $0)
      }, "\(lines)")
  }

  @Test func theFieldsInsideAnArrayAreMeasured() throws {
    let limit = EvaluationLimit(.seconds(600))
    defer { limit.end() }
    let fields = SizeSurvey(try Votes().lowered(), limit: 10_000, until: limit).analysis.fields
    // At most two of the three replicas have accepted something.
    #expect(fields.first { $0.name == "replicas.mood" }?.values == 7)
    #expect(fields.first { $0.name == "replicas.accepted" }?.values == 19)
  }
}
