import Foundation
import TestSupport
import Testing

/// End-to-end tests of fault injection.
@Suite(.timed, .serialized) struct EnvironmentTests {
  /// A value is stored on two nodes. One crash or two lost messages are enough to lose it.
  private static let specification = """
    import DistCheck

    struct Pair: Specification {
      var claimsMore = false
      var isDurable = false
      struct State: BitwiseCopyable {
        var isKept = true
        var lost = Bounded<0, 2>(0)
        var isRead = false
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("Crash", fault: .crash) { s in s.isKept } then: { s in s.isKept = isDurable }
        Action("Lose", fault: .loss) { s in s.lost < 2 } then: { s in s.lost += 1 }
        Action("Read") { s in !s.isRead } then: { s in s.isRead = true }
      }
      func mayStop(_ s: State) -> Bool { true }
      var properties: Properties<State> {
        Always("kept") { s in !s.isRead || s.isKept && s.lost < 2 }
        AlwaysPossible("whole") { s in s.isKept }
        Sometimes("read") { s in s.isRead }
        if claimsMore { Eventually("read in the end") { s in s.isRead } }
      }
      static var models: Models {
        Model("pair", Pair()).expects(.violates("kept"))
        Model("one loss", Pair()).faults([.loss: 1]).expects(.holds, distinctStates: 4)
        Model("crashes alone", Pair()).refutes("whole")
        Model("never read", Pair(claimsMore: true)).checking("whole", "read in the end").expects(.violates("read in the end"))
      }
    }
    """

  private let workspace: Workspace

  init() throws {
    workspace = try Workspace()
    _ = try workspace.write("pair.swift", Self.specification)
  }

  private func json(_ arguments: String) async throws -> [String: Any] {
    let outcome = try await workspace.shell("\"$distcheck\" \(arguments) --json")
    let object = try JSONSerialization.jsonObject(with: Data(outcome.output.utf8))
    return try #require(object as? [String: Any], "\(outcome.errors)")
  }

  @Test func budgets() async throws {
    let all = try await workspace.shell("\"$distcheck\" pair.swift --verbose")
    #expect(all.code == 0, "\(all.output)")
    #expect(all.output.contains("one loss: holds with at most one loss\n"))
    #expect(all.output.contains("crashes alone: violates \"whole\" (as expected)"))
    let none = try await json("pair.swift --model pair --faults none")
    #expect(none["verdict"] as? String == "holds")
    #expect(none["distinctStates"] as? Int == 2)
    let many = try await json("pair.swift --model pair --faults 1")
    #expect(many["verdict"] as? String == "violated")
  }

  /// Possibility properties are checked whatever the verdicts of the other properties are.
  @Test func possibleBesideViolated() async throws {
    for option in ["", " --strategy depth-first"] {
      let report = try await json("pair.swift --model 'never read'\(option)")
      let properties = try #require(report["properties"] as? [[String: Any]])
      let whole = try #require(properties.first { $0["name"] as? String == "whole" })
      #expect(whole["verdict"] as? String == "violated", "\(option)")
    }
  }

  @Test func aSweepNamesItsBound() async throws {
    let output = try await workspace.run("pair.swift", "-D", "isDurable=false...true", "--fewest-faults", "1").output
    #expect(output.contains("holds with at most one fault") && output.contains("with one crash"), "\(output)")
  }

  @Test func fewest() async throws {
    let report = try await json("pair.swift --model pair --fewest-faults 3")
    let faults = try #require(report["faults"] as? [String: Any])
    #expect(faults["fewest"] as? [[String: Int]] == [["crash": 1], ["loss": 2]])
    let text = try await workspace.shell("\"$distcheck\" pair.swift --model pair --fewest-faults 3")
    #expect(text.output.contains("pair: violates \"kept\" with one crash (as expected)\n"))
    #expect(text.output.contains("\n    or with two losses\n"))
    #expect(text.output.contains(". Crash (fault: crash)\n"))
    // A counterexample that was found under a fault budget can be replayed without it.
    let command = try #require(text.output.firstMatch(of: /distcheck (.*--replay [0-9a-z]+)/)).output.1
    let replay = try await workspace.shell("\"$distcheck\" \(command)")
    #expect(replay.code == 0 && replay.output.contains("violates \"kept\""), "\(replay.output)\(replay.errors)")
  }

  /// A verdict names each bound that has kept a fault from happening, and the properties that were left out.
  @Test(arguments: [
    ("loss=1 --fewest-faults 3", "with at most one loss", "loss=1"), ("0 --fewest-faults 3", "without faults", "0"),
    ("loss=any --fewest-faults 1", "with any number of losses, and at most one fault in all", "loss=any,1"),
  ])
  func fewestWithinABudget(arguments: String, phrase: String, budget: String) async throws {
    let text = try await workspace.shell("\"$distcheck\" pair.swift --model pair --faults \(arguments)")
    #expect(text.output.contains("pair: holds \(phrase) (1 Sometimes property left out)\n"), "\(text.output)")
    let report = try await json("pair.swift --model pair --faults \(arguments)")
    let faults = try #require(report["faults"] as? [String: Any])
    #expect(faults["budget"] as? String == budget && faults["limited"] as? Bool == true)
    let properties = try #require(report["properties"] as? [[String: Any]])
    #expect(properties.map { $0["verdict"] as? String } == ["holds", "holds", "left-out", "holds"])
  }

  @Test func fewestRefusesAnUnknownKind() async throws {
    let plain = try await workspace.shell("\"$distcheck\" pair.swift --model pair --faults crahs=1")
    let fewest = try await workspace.shell("\"$distcheck\" pair.swift --model pair --faults crahs=1 --fewest-faults 3")
    #expect(fewest.code == 64 && fewest.errors.contains("crahs") && fewest.errors == plain.errors)
  }

  @Test func fallacies() async throws {
    let report = try await json("fallacies pair.swift")
    let rows = try #require(report["fallacies"] as? [[String: Any]])
    #expect(
      rows.map { $0["verdict"] as? String } == [
        "breaks", "not-modelled", "not-modelled", "not-modelled", "breaks", "not-modelled", "not-modelled",
        "not-modelled",
      ])
    #expect(rows[0]["fewestFaults"] as? [[String: Int]] == [["loss": 2]])
    #expect(rows[4]["fewestFaults"] as? [[String: Int]] == [["crash": 1]])
  }

  @Test func outcomes() async throws {
    let report = try await json("outcomes pair.swift --faults none")
    #expect(report["states"] as? Int == 2)
    let valences = try #require(report["valences"] as? [[String: Any]])
    #expect(valences.map { $0["goals"] as? [String] } == [["read"]])
  }
}
