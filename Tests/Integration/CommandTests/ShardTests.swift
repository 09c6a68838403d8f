import Foundation
import TestSupport
import Testing

/// `--shard` splits a job into parts, and `distcheck merge` combines their results into the result of a single run.
@Suite(.timed) struct ShardTests {
  private let workspace: Workspace

  init() async throws {
    try await Library.compiled.wait(for: .verdicts)
    workspace = try Workspace(in: Library.workspace)
    try workspace.write(Fixture.verdicts.name, Fixture.verdicts.source)
  }

  /// Runs each shard, saves the reports as `1.json`, `2.json` and so on, and merges them.
  private func merged(_ arguments: String, shards: Int, _ options: String = "") async throws -> Outcome {
    try await workspace.shell(
      """
      for k in $(seq \(shards)); do "$distcheck" \(arguments) --shard $k/\(shards) --json > $k.json 2> /dev/null; done
      "$distcheck" merge $(seq -f %g.json \(shards) -1 1) \(options)
      """)
  }

  private func results(of shard: Int) throws -> [[String: Any]] {
    try workspace.contents(of: "\(shard).json").split(separator: "\n").dropLast().map {
      try #require(try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
    }
  }

  private func expectAsOneRun(_ arguments: String, shards: Int, shares: [Int]) async throws {
    let whole = try await workspace.shell("\"$distcheck\" \(arguments)")
    let joined = try await merged(arguments, shards: shards)
    let texts = [joined, whole].map { $0.stableOutput.replacing(/\d+\.\d+ s +\d+\.\d+ MB/, with: "") }
    #expect(texts[0] == texts[1])
    #expect(joined.code == whole.code && joined.errors == whole.errors)
    #expect(try (1...shards).map { try results(of: $0).count } == shares)
  }

  @Test func models() async throws {
    try await expectAsOneRun("verdicts.swift", shards: 3, shares: [4, 4, 3])
    let outcome = try await workspace.shell(
      """
      "$distcheck" merge 1.json 2.json 3.json --junit merged.xml --sarif merged.sarif --html merged.html
      "$distcheck" verdicts.swift --junit whole.xml --sarif whole.sarif
      """)
    #expect(outcome.code == 12)
    #expect(try workspace.contents(of: "merged.sarif") == workspace.contents(of: "whole.sarif"))
    let failures = try ["merged.xml", "whole.xml"].map { try workspace.contents(of: $0).ranges(of: "<failure").count }
    #expect(failures == [7, 7])
    #expect(try workspace.contents(of: "merged.html").contains("other violation"))
  }

  @Test func aSweepAndAFolder() async throws {
    try await expectAsOneRun("verdicts.swift --model holds -D always=2...4", shards: 4, shares: [1, 1, 1, 0])
    try workspace.write("folder/counter.swift", Fixture.counter.source)
    try workspace.write("folder/verdicts.swift", Fixture.verdicts.source)
    try await expectAsOneRun("folder", shards: 2, shares: [1, 11])
  }

  @Test func walksAndSwarms() async throws {
    let walks = try await merged("simulate verdicts.swift --model holds --walks 10 --seed 1", shards: 3, "--json")
    let report = try #require(try JSONSerialization.jsonObject(with: Data(walks.output.utf8)) as? [String: Any])
    #expect(walks.code == 0 && report["walks"] as? Int == 10 && report["steps"] as? Int == 30)
    #expect(try Set((1...3).map { try results(of: $0)[0]["seed"] as? Int }).count == 3)

    // The bit array is small enough to omit states, and each hash function omits different ones.
    try workspace.write(Fixture.long.name, Fixture.long.source)
    let swarm = try await merged("long.swift --model narrow -D limit=6 --lossy bitstate=256 --threads 1", shards: 3)
    let counts = try (1...3).map { try #require(try results(of: $0)[0]["generatedStates"] as? Int) }
    #expect(Set(counts).count > 1, "\(counts)")
    #expect(swarm.code == 20 && swarm.output.contains("each model had 3 lossy searches"))
    #expect(try await merged("verdicts.swift --model always --lossy bits=16", shards: 2).code == 12)
  }

  @Test(.needs(.deep)) func mutants() async throws {
    try workspace.write(Fixture.counter.name, Fixture.counter.source)
    try await expectAsOneRun("mutate counter.swift --strict", shards: 2, shares: [1, 1])
    let counts = try (1...2).map { try #require(try results(of: $0)[0]["mutants"] as? [Any]).count }
    #expect(counts[0] - counts[1] <= 1 && counts[1] > 0)
  }

  @Test func whatIsNoWholeJobIsRefused() async throws {
    #expect(try await merged("verdicts.swift --model holds --model step", shards: 2).code == 12)
    try workspace.write("changed/verdicts.swift", Fixture.verdicts.source + "// changed\n")
    _ = try await workspace.shell(
      """
      shard() { "$distcheck" "$@" --model holds --model step --json; }
      shard changed/verdicts.swift --shard 2/2 > changed.json
      shard verdicts.swift --shard 2/2 --max-depth 2 > bounded.json
      shard verdicts.swift --shard 2/3 > third.json
      shard verdicts.swift > plain.json
      head -1 2.json > killed.json; tail -1 2.json > gap.json; : > empty.json
      """)
    let cases: [(String, Int32, String)] = [
      ("", 64, "shard 2/2 is missing"), ("2.json 2.json", 64, "shard 2/2 appears twice"),
      ("changed.json", 64, "checked a different specification"), ("bounded.json", 64, "ran with --max-depth 2"),
      ("third.json", 64, "a different shard count"), ("plain.json", 65, "plain.json:1: this line was not written by"),
      ("killed.json", 65, "has no closing line"), ("gap.json", 65, "wrote 1 result, but the file has 0"),
      ("empty.json", 65, "is empty"), ("none.json", 65, "cannot be read"),
    ]
    for (files, code, text) in cases {
      let outcome = try await workspace.shell("\"$distcheck\" merge 1.json \(files)")
      #expect(outcome.code == code && outcome.output.isEmpty, "\(files)")
      #expect(outcome.errors.contains(text) && outcome.errors.count(where: \.isNewline) == 1, "\(outcome.errors)")
    }
  }
}
