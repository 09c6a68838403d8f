import Foundation
import TestSupport
import Testing

/// A build against flat collections has the results of the user's own text, or gives way to an ordinary build.
@Suite(.timed) struct FlatBuildTests {
  private static let source: String = #"""
    import DistCheck
    import Foundation

    let peers = [0, 1, 2].map { [$0, 100 + $0] }

    /// Its states are the graphs on the nodes that have at most `mostEdges` edges.
    struct Graphs<let size: Int>: Specification {
      typealias Node = ID<Nodes, size>
      var mostEdges = 99, forbiddenEdges = 99
      struct Vertex: Hashable { var neighbours: Set<Node> = [], degree = 0 }
      struct State: Variables { var vertices = Dictionary(keys: Node.all) { _ in Vertex() } }
      func edges(_ s: State) -> Int { s.vertices.values.map(\.degree).reduce(0, +) / 2 }

      var interchangeable: Interchangeable { Node.self }
      var actions: Actions<State> {
        Action("Join", for: Node.self, each: \.vertices.keys) { s, a, b in
          a != b && !s.vertices[a]!.neighbours.contains(b)
        } then: { s, a, b in
          for (node, other) in [(a, b), (b, a)] {
            s.vertices[node]!.neighbours.insert(other)
            s.vertices[node]!.degree += 1
          }
        }
      }
      func constraint(_ s: State) -> Bool { edges(s) <= mostEdges }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { Always("few edges") { s in edges(s) != forbiddenEdges } }

      static var models: Models {
        Model("labelled", Graphs<5>())
        Model("unlabelled", Graphs<5>()).symmetric()
        Model("outside", Graphs<5>(mostEdges: 3, forbiddenEdges: 4)).symmetric().expects(.violates("few edges"))
      }
    }

    struct Mail: Specification {
      enum Quirk { case none, trap, text, copies }
      var quirk = Quirk.none, transport = Transport.unordered
      static private let sizes: [Int] = [1, 2]

      enum Message: NetworkMessage { case batch(to: Int, items: [Int]), ack(to: Int, seen: Set<Int>) }
      struct State {
        var network: Network<3, Message>
        var logs: [[Int]] = [[], []], note = "", sent = 0
      }
      var initial: Initial<State> { State(network: Network(transport)) }

      var actions: Actions<State> {
        Action("Send", for: 0..<2, Self.sizes, fairness: .weak) { s, _, _ in s.sent < 3 } then: { s, node, size in
          s.network.send(.batch(to: node, items: Array(peers[node].prefix(Self.sizes[size - 1]))))
          s.sent += 1
        }
        On("Batch", \.network, Message.batch) { s, node, items in
          s.logs[node] += items
          if !s.network.contains(.ack(to: 0, seen: Set(items))) { s.network.send(.ack(to: 0, seen: Set(items))) }
        }
        On("Ack", \.network, Message.ack, fairness: .weak.each) { _, _, _ in }
        Action("Rare") { s in s.logs[1].count == 6 && s.note.isEmpty } then: { s in
          s.note = "a b".replacingOccurrences(of: " ", with: "-")
          switch quirk {
          case .none: break
          case .trap: s.sent = s.logs[0][0]
          // A description names the module, which is another one in flat code.
          case .text: s.note = String(reflecting: quirk)
          case .copies:
            var all = Array(repeating: 0, count: 50_000)
            for number in 0..<100 { all.insert(number, at: 0) }
          }
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> { EventuallyAlways("delivered") { s in s.network.isEmpty } }

      static var models: Models {
        Model("unordered", Mail()).expects(.violates("delivered"))
        Model("fifo", Mail(transport: .fifo)).expects(.violates("delivered"))
        Model("trap", Mail(quirk: .trap)).expects(.fails)
        Model("text", Mail(quirk: .text)).expects(.violates("delivered"))
        Model("copies", Mail(quirk: .copies)).expects(.violates("delivered"))
      }
    }

    /// "Accept" takes its branch once in 30,000 steps, and long after the tests of the first states.
    struct Queues: Specification {
      enum Branch: Enumeration { case sum, first, stored, tie, identity, anyIdentity }
      typealias Node = ID<Nodes, 3>
      var branch = Branch.sum
      struct State {
        var primary: Node, stale: Node
        var load = [0, 0, 0, 0], items: Set = [1, 2, 3], sizes = [1: 5, 2: 5, 3: 6], picked: [Int] = []
      }
      var initial: Initial<State> {
        for a in Node.all { for b in Node.all where a != b { State(primary: a, stale: b) } }
      }
      func pick(_ s: State) -> [Int] {
        switch branch {
        case .sum: [s.items.reduce(0, +)]
        case .first: [s.items.first!]
        case .stored: s.items.map { $0 + 1 }
        case .tie: [s.sizes.min { $0.value < $1.value }!.key]
        case .identity: [Node.all.first { $0 != s.primary } == s.stale ? 1 : 2]
        case .anyIdentity: [Node.all.first { $0 != s.primary } == s.primary ? 1 : 2]
        }
      }
      var actions: Actions<State> {
        Action("Accept", for: 0..<4) { s, q in s.picked.isEmpty && s.load[q] < 9 } then: { s, q in
          s.load[q] += 1
          if q == 0 && s.load == [8, 7, 9, 6] { s.picked = pick(s) }
        }
      }
      var interchangeable: Interchangeable { Node.self }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models {
        for branch in Branch.allCases { Model("\(branch)", Queues(branch: branch)).symmetric() }
      }
    }

    /// The same for an action that lists its choices, which repeats single listings and effects.
    struct Choices: Specification {
      enum Branch: Enumeration { case loop, listed, effect, chosenArray }
      var branch = Branch.loop
      struct State: Variables { var load = [0, 0, 0, 0], items: Set = [1, 2, 3], picked = 0 }
      func isDue(_ s: State) -> Bool { s.picked == 0 && s.load == [8, 7, 9, 6] }
      func choices(_ s: State) -> [[Int]] {
        guard isDue(s) else { return [[s.load[0] % 3 + 1]] }
        return branch == .listed ? [[s.items.first!]] : branch == .chosenArray ? [s.items.map { $0 + 1 }] : [[1]]
      }
      var actions: Actions<State> {
        Action("Accept", for: 0..<4) { s, q in s.picked == 0 && s.load[q] < 9 } then: { s, q in s.load[q] += 1 }
        Action("Pick", each: { s in choices(s) }) { s, choice in
          guard isDue(s) else { return }
          s.picked = choice[0]
          for item in s.items { s.picked = branch == .effect ? item : s.picked + item }
        }
      }
      func mayStop(_ s: State) -> Bool { true }
      static var models: Models { for branch in Branch.allCases { Model("\(branch)", Choices(branch: branch)) } }
    }

    """#

  private static let compiled: Task<Void, any Error> = Task {
    try Library.workspace.write("flat.swift", source)
    _ = try await Library.workspace.run("flat.swift", "--model", "outside", "--optimize", "always")
  }

  private func report(_ model: String, _ options: String...) async throws -> JSON {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run(arguments: ["flat.swift", "--model", model, "--json"] + options)
    #expect(outcome.code == 0, "\(outcome.errors)")
    return try #require(JSON(parsing: outcome.output))
  }

  private func expectSameResults(_ report: JSON, as model: String) async throws {
    let reference = try await self.report(model, "--optimize", "never")
    for key in ["verdict", "distinctStates", "generatedStates", "depth", "properties"] {
      #expect(report[key] == reference[key], "\(key)")
    }
  }

  /// There are 2¹⁰ labelled graphs on five nodes, and 34 unlabelled ones (OEIS A000088).
  @Test(arguments: [("labelled", 1_024), ("unlabelled", 34)])
  func graphsAreCounted(model: String, count: Int) async throws {
    let report = try await report(model, "--optimize", "always", "--threads", "2")
    #expect(report["flatCollections"]["used"] == .boolean(true))
    #expect(report["distinctStates"].integer == count)
  }

  @Test(arguments: ["outside", "unordered", "fifo"])
  func tracesAndTokensAreThoseOfTheReference(model: String) async throws {
    let report = try await report(model, "--optimize", "always")
    #expect(report["flatCollections"]["used"] == .boolean(true))
    try await expectSameResults(report, as: model)
  }

  @Test(.needs(.linux)) func aTrapHasSwiftsMessageAndTheUsersLine() async throws {
    let report = try await report("trap", "--optimize", "always")
    let line = Self.source.split(separator: "\n", omittingEmptySubsequences: false).firstIndex {
      $0.contains("case .trap")
    }
    #expect(report["flatCollections"]["used"] == .boolean(true))
    #expect(report["error"]["message"].string == "Index out of range")
    #expect(report["error"]["line"].integer == line.map { $0 + 1 })
  }

  @Test(arguments: [("text", "Rare"), ("copies", "copies too many elements")])
  func aRareFailureLeadsToTheOrdinaryBuild(model: String, reason: String) async throws {
    let report = try await report(model, "--optimize", "always", "--no-self-check")
    #expect(report["flatCollections"]["used"] == .boolean(false))
    #expect(report["flatCollections"]["reason"].string?.contains(reason) == true)
    try await expectSameResults(report, as: model)
  }

  @Test(
    arguments: [
      ("sum", nil), ("anyIdentity", nil), ("first", "iteration order"), ("stored", "iteration order"),
      ("tie", "iteration order"), ("identity", "not symmetric"), ("loop", nil), ("listed", "iteration order"),
      ("effect", "iteration order"), ("chosenArray", "iteration order"),
    ], ["always", "never"])
  func aRareBranchOfAFrequentActionIsTested(branch: (model: String, error: String?), build: String) async throws {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run("flat.swift", "--model", branch.model, "--optimize", build, "--json")
    let report = try #require(JSON(parsing: outcome.output))

    if let error = branch.error {
      #expect(outcome.code == 75 && report["error"]["message"].string?.contains(error) == true, "\(outcome)")
    } else {
      // There are ten loads for each of four queues, and the branch leads to one more state.
      #expect(outcome.code == 0 && report["distinctStates"].integer == 10_001, "\(outcome)")
      #expect(build == "never" || report["flatCollections"]["used"] == .boolean(true))
    }
  }

  @Test func theRewriteCanBeTurnedOff() async throws {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run(
      "flat.swift", "--model", "unlabelled", "--optimize", "always", "--no-rewrite", "--verbose")
    #expect(outcome.code == 0 && outcome.output.contains("34 orbits"))
    #expect(outcome.output.contains("no flat collections, because of --no-rewrite"))
  }

  @Test func aSimulationTestsFlatCodeToo() async throws {
    try await Self.compiled.value
    let outcome = try await Library.workspace.run(
      "simulate", "flat.swift", "--model", "outside", "--optimize", "always", "--walks", "20", "--seed", "1", "--json")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(JSON(parsing: outcome.output)?["flatCollections"]["used"] == .boolean(true))
  }
}
