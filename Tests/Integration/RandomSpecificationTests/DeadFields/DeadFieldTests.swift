import Foundation
import TestSupport
import Testing

/// A search that resets dead fields must agree with an unreduced search on random protocols, and each
/// of its counterexamples must replay.
///
/// `DISTCHECK_RANDOM_SEED` sets the first seed, and `DISTCHECK_RANDOM_COUNT` sets the number of protocols. Every tenth
/// seed generates a `Conversation`, and the others generate a `Workshop`.
@Suite(.timed) struct DeadFieldTests {
  private static func variable(_ name: String) -> Int? {
    ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_\(name)"].flatMap { Int($0) }
  }

  /// These seeds detect the bugs that `Tests/Scripts/Mutation/seed-faults` injects. `first-tests.toml` in the same
  /// folder says which seed detects which bug.
  private static let tellingSeeds = [1, 3, 5, 14, 22, 34]

  @Test func aReducedSearchAgreesWithThePlainOne() async throws {
    let chosen = Self.variable("SEED").map { Array($0..<$0 + (Self.variable("COUNT") ?? 1)) }
    let all = chosen ?? Self.tellingSeeds + (100..<100 + 10 * (Scale.factor - 1))
    let seeds = Seeds(all, time: nil)
    let count = all.count
    async let one = Self.compare(seeds)
    async let other = Self.compare(seeds)
    let counts = Dictionary(try await (one + other).map { ($0, 1) }, uniquingKeysWith: +)
    print("dead fields: \(count) seeds; \(counts.map { "\($1) \($0)" }.sorted().joined(separator: ", "))")
    let events = ["dead-fields", "holds", "replayed", "fewer states"]
    let required: [String] = chosen != nil && count < 20 ? [] : events
    #expect(required.allSatisfy { counts[$0] != nil }, "\(counts)")
  }

  /// Compares reduced and unreduced searches, and returns the reductions and outcomes that occurred.
  private static func compare(_ seeds: Seeds) async throws -> [String] {
    let command = try Command()
    var events: [String] = []
    while let batch = await seeds.next(10) {
      let texts = Dictionary(
        uniqueKeysWithValues: batch.map { ($0, $0 % 10 == 1 ? Conversation(seed: $0).text : Workshop(seed: $0).text) })
      let file = "import DistCheck\n" + batch.compactMap { texts[$0] }.joined()
      try Data(file.utf8).write(to: command.folder.appending(path: "random.swift"))
      func search(_ options: [String]) async throws -> [String: Answer] {
        let outcome = try await command.run(["random.swift", "--json", "--no-self-check"] + options)
        let answers = Answer.all(in: outcome.output)
        #expect(answers.count == file.ranges(of: "Model(").count, "seeds \(batch): \(outcome.errors)")
        return answers
      }

      // The reduced search comes first, because one compilation then yields both the program and its IR.
      let threads = "\(1 + batch[0] / 10 % 2)"
      let reduced = try await search(["--reduce", "--analyze-first", "--threads", threads])
      let plain = try await search([])

      for (model, given) in reduced {
        let right = try #require(plain[model])
        let seed = try #require(Int(model.filter(\.isNumber)))
        let text = try #require(texts[seed])
        // The search may find either the violation or the evaluation error first.
        let isEither =
          text.contains("Overflow") && [right, given].allSatisfy { ["violated", "spec-error"].contains($0.verdict) }
        if given.verdict != right.verdict && !isEither { print("differs: seed \(seed): \(given.summary)") }
        #expect(given.verdict == right.verdict || isEither, "\(model): \(given.summary), not \(right.summary)\n\(text)")
        let reductions = (given.json["reductions"] as? [String] ?? []).filter { $0.hasPrefix("dead") }
        events += reductions + (reductions.isEmpty ? [] : [given.verdict])
        if right.isComplete && given.isComplete {
          #expect(given.verdicts == right.verdicts && given.distinctStates <= right.distinctStates, "\(model)\n\(text)")
          if given.distinctStates < right.distinctStates && !reductions.isEmpty { events.append("fewer states") }
        }
        for property in given.json["properties"] as? [[String: Any]] ?? [] where !reductions.isEmpty {
          guard let token = (property["trace"] as? [String: Any])?["token"] as? String else { continue }
          let replay = try await command.run(["random.swift", "--model", model, "--replay", token, "--json"])
          let violated = Answer.all(in: replay.output)[model]?.json["violated"] as? [String] ?? []
          #expect(violated.contains(property["name"] as? String ?? ""), "\(model): \(replay.output)\n\(text)")
          events.append("replayed")
        }
      }
    }
    return events
  }
}
