import Foundation
import TestSupport
import Testing

/// End-to-end tests of probabilistic model checking: random draws, rates and quantities.
@Suite(.timed) struct ChanceTests {
  private func run(_ arguments: String...) async throws -> Outcome { try await run(arguments) }

  private func run(_ arguments: [String]) async throws -> Outcome {
    try await Library.compiled.wait(for: .chance)
    return try await Library.workspace.shell(
      "exec \"$distcheck\" " + arguments.map { "'\($0)'" }.joined(separator: " "))
  }

  /// Returns the computed quantities of each run, keyed by name.
  private func quantities(_ arguments: String...) async throws -> [[String: JSON]] {
    try await run(arguments + ["chance.swift", "--json"]).output.split(separator: "\n").map { line in
      let all = try #require(JSON(parsing: String(line)))["quantities"].array
      return Dictionary(uniqueKeysWithValues: all.map { ($0["name"].string ?? "", $0) })
    }
  }

  private func range(_ quantity: JSON?) -> String {
    let ends = ["least", "greatest"].compactMap { quantity?[$0]["exact"].string }
    return (ends.first == ends.last ? Array(ends.prefix(1)) : ends).joined(separator: " to ")
  }

  private func contains(_ quantity: JSON?, _ value: Double, within width: Double) -> Bool {
    guard let lower = quantity?["lower"].number, let upper = quantity?["upper"].number else { return false }
    return lower <= value && value <= upper && upper - lower <= width
  }

  @Test func trapsOfOtherTools() async throws {
    let expected: KeyValuePairs<String, [String: String]> = [
      "loop": ["goal": "0 to 1/2"], "free": ["cost": "1 to ∞"], "risk": ["cost": "3 to ∞"], "stop": ["cost": "2"],
      "order": ["given": "3/10"], "three": ["goal": "0 to 1"], "losses": ["cost": "-100"],
      "stiff": ["share": "1/3", "time": "2000000001"], "cycle": ["share": "1/8", "cost": "2"],
      "stay": ["time": "2", "p99": "7", "at 2": "3/2", "early": "3/2"],
      "rare": ["goal": "1/1" + String(repeating: "0", count: 36)], "waiting": ["time": "1/6"],
      "refund": ["cost": "0"], "faulty": ["goal": "1/2 to 1"],
    ]
    let found = try await quantities("-D", "shape=" + expected.map(\.key).joined(separator: ","))
    try #require(found.count == expected.count)
    for ((shape, values), found) in zip(expected, found) {
      for (name, value) in values { #expect(range(found[name]) == value, "\(shape): \(name)") }
    }
    #expect(found[9]["within"]?["points"].array.map { $0["exact"].string } == ["0", "1/2", "3/4", "7/8"])
    #expect(contains(found[9]["late"], 1, within: 3e-6) && contains(found[11]["late"], 1, within: 3e-6))
    #expect(contains(found[11]["cost"], -expm1(-0.6) / 6, within: 1e-7))
    #expect(contains(try await quantities("--model", "slow", "--precision", "1e-9")[0]["goal"], 0.7, within: 1e-9))
  }

  /// Computing quantities must give the same counts as an ordinary search, which an explicit `--strategy` selects.
  @Test func oneExplorationCountsWhatASearchCounts() async throws {
    func counts(_ options: String...) async throws -> [[JSON]] {
      let shapes = "shape=loop,three,losses,stiff,cycle,stay,faulty"
      return try await run(["chance.swift", "-D", shapes, "--json"] + options).output.split(separator: "\n").map {
        line in
        let report = try #require(JSON(parsing: String(line)))
        return ["verdict", "distinctStates", "generatedStates", "depth", "stateBits", "properties", "actions"].map {
          report[$0]
        }
      }
    }
    let searched = try await counts("--strategy", "breadth-first")
    #expect(try await counts() == searched && searched.count == 7)
  }

  @Test func fairnessIsAssumedOnlyWhereItIsDeclared() async throws {
    let fair = try await run("chance.swift", "--model", "fair", "--model", "heads at once")
    #expect(fair.code == 0 && fair.output.contains("declared fairness was assumed"), "\(fair.output)")
    #expect(fair.output.contains("tosses: 4, the minimum"))
    let unfair = try await run("chance.swift", "--model", "unfair")
    #expect(unfair.code == 12 && unfair.output.contains("from 0 to 1; expected that it is at least 1"))
    #expect(unfair.output.contains("no fairness was assumed") && unfair.output.contains("take Toggle"))
    let biased = try await run("chance.swift", "--model", "unfair", "-D", "bias=1/4")
    #expect(biased.code == 75 && biased.output.contains("swapping identities changes its value"), "\(biased.output)")
  }

  @Test func aSchedulerIsShownAndReplayed() async throws {
    let shown = try await run("chance.swift", "-D", "shape=loop", "--scheduler", "goal")
    let (least, greatest) = try #require(
      shown.output.firstMatch(of: /(?s)"goal" least:(.*)"goal" greatest:(.*)/).map { ($0.output.1, $0.output.2) })
    #expect(least.contains("take back") && greatest.contains("take on") && greatest.contains("probability ≈ 0.5"))
    let token = try #require(greatest.firstMatch(of: /--replay (\w+)/)).output.1
    let replayed = try await run("chance.swift", "-D", "shape=loop", "--replay", String(token))
    #expect(replayed.output.contains("3. on(drew(2))"), "\(replayed.output)")
  }

  @Test func whatIsCutOffWidensTheInterval() async throws {
    let cut = try await quantities("-D", "shape=cycle", "-D", "limit=2")[0]
    #expect(cut["goal"]?["lower"].number == 0.25 && cut["goal"]?["upper"].number == 1 && cut["goal"]?["exact"] == .null)
    let notes = String(describing: cut["goal"]?["notes"] ?? JSON.null)
    #expect(notes.contains("state constraint"))
    #expect(cut["share"]?["lower"].number == 0.125 && cut["share"]?["upper"].number == 0.875)
    let stopped = try await run("chance.swift", "--model", "slow", "--max-states", "20")
    #expect(stopped.code == 20 && stopped.output.contains("[0, 1]") && stopped.output.contains("the interval so far"))
  }

  @Test func aRewardThatWasNotSeenMayBeNegative() async throws {
    let cut = try await run("chance.swift", "-D", "shape=refund", "-D", "limit=2")
    #expect(cut.code == 20 && cut.output.contains("assumes that no value is negative"), "\(cut.output)")
  }

  @Test func quantitiesNeedOneStartAndOneBudget() async throws {
    let start = try await run("chance.swift", "--from", "any outcome")
    #expect(start.code == 64 && start.errors.contains("can end in 2 different states"), "\(start.errors)")
    let fewest = try await run("chance.swift", "-D", "shape=faulty", "--fewest-faults", "1")
    #expect(
      fewest.code == 20 && fewest.output.contains("--fewest-faults cannot compute quantities"), "\(fewest.output)")
  }

  @Test(arguments: [
    ("sum", "the weights sum to 9/10, not to 1"), ("negative", "the weight -1/2 is negative"),
    ("above", "the probability 3/2 is not between 0 and 1"), ("rate", "the rate -1/1 is negative"),
    ("mixed", "at the same time as Timed"), ("many", "too many outcomes"), ("guarded", "only allowed in an effect"),
    ("overflow", "Draw(drew(4))"),
  ])
  func badWeights(way: String, message: String) async throws {
    let outcome = try await run("chance.swift", "--model", "wrong", "-D", "way=\(way)")
    #expect(outcome.code == 75 && outcome.output.contains(message), "\(outcome.output)")
    #expect(outcome.output.contains("1. Initial state") && outcome.output.contains(/chance\.swift:\d+: action/))
  }

  @Test func aStepWithoutARateTakesNoTime() async throws {
    #expect(range(try await quantities("--model", "wrong", "-D", "way=instant")[0]["time"]) == "3/4")
  }

  @Test func aSweepIsATableAndAPlot() async throws {
    let file = Library.workspace.folder.appending(path: "sweep.svg")
    let outcome = try await run("chance.swift", "-D", "p=1/10,0.25,1e0", "--plot", file.path)
    let rows = outcome.output.split(separator: "\n").map { $0.split(separator: " ").prefix(5).joined(separator: " ") }
    #expect(rows.contains("1/10 holds 2 1 10") && rows.contains("0.25 holds 2 1 4"), "\(outcome.output)")
    let plot = try String(contentsOf: file, encoding: .utf8)
    #expect(plot.contains("time over p") && plot.contains("within over time") && !plot.contains("nan"))
    let nines = try await run("chance.swift", "-D", "p=0.9999", "--plot", file.path).output
    #expect(nines.contains("≈ 1 - 1e-8") && nines.contains("≈ 1 - 1e-12"), "\(nines)")
    #expect(try String(contentsOf: file, encoding: .utf8).contains("within: tail (logarithmic)"))
    let refused = try await run("chance.swift", "-D", "p=1/0")
    #expect(refused.code == 64 && refused.errors.contains("is not a fraction"))
  }

  @Test func estimatesContainTheExactValues() async throws {
    let options = ["--walks", "400", "--seed", "2"]  // about 1% of seeds give an interval that misses a value
    let steps = try await quantities("simulate", "-D", "p=1/4", options[0], options[1], options[2], options[3])[0]
    for (name, value, width) in [("time", 4, 1.5), ("goal", 1, 0.02), ("at 2", 0.875, 0.4), ("early", 1.75, 0.2)] {
      #expect(contains(steps[name], value, within: width), "\(name): \(steps[name] ?? .null)")
    }
    let timed = try await quantities("simulate", "-D", "shape=waiting", options[0], options[1], options[2], options[3])[
      0]
    #expect(contains(timed["time"], 1 / 6, within: 0.06) && contains(timed["cost"], -expm1(-0.6) / 6, within: 0.02))
    // A quarter of the walks end in a cycle. The simulation must recognise it, or the depth limit would cut them off.
    let cycling = try await quantities(
      "simulate", "-D", "shape=cycle", "--depth", "200", options[0], options[1], options[2], options[3])[0]
    #expect(contains(cycling["away"], 0.75, within: 0.16) && contains(cycling["cost"], 2, within: 0.01))
    let choosing = try await run(["simulate", "chance.swift", "-D", "shape=three"] + options)
    #expect(choosing.output.contains("there is a choice between x and y(1)"), "\(choosing.output)")
  }
}
