import Foundation
import TestSupport
import Testing

/// A search without dead fields and dead messages must agree with the plain one on random protocols, and each of its
/// counterexamples must replay.
///
/// `DISTCHECK_RANDOM_SEED` is the first seed, and `DISTCHECK_RANDOM_COUNT` the number of protocols.
@Suite(.timed) struct DeadValueTests {
  private static func variable(_ name: String) -> Int? {
    ProcessInfo.processInfo.environment["DISTCHECK_RANDOM_\(name)"].flatMap { Int($0) }
  }

  @Test(.needs(.deep)) func aReducedSearchAgreesWithThePlainOne() async throws {
    let (first, count) = (Self.variable("SEED") ?? 1, Self.variable("COUNT") ?? 2 * Scale.factor)
    let seeds = Seeds(first..<first + count, time: nil)
    async let one = Self.compare(seeds)
    async let other = Self.compare(seeds)
    let counts = Dictionary(try await (one + other).map { ($0, 1) }, uniquingKeysWith: +)
    print("dead values: \(count) seeds; \(counts.map { "\($1) \($0)" }.sorted().joined(separator: ", "))")
    let required =
      count < 20 ? ["fewer states"] : ["dead-fields", "dead-messages", "holds", "replayed", "fewer states"]
    #expect(required.allSatisfy { counts[$0] != nil }, "\(counts)")
  }

  /// - Returns: What has occurred in reduced searches.
  private static func compare(_ seeds: Seeds) async throws -> [String] {
    let command = try Command()
    var events: [String] = []
    while let conversation = await seeds.next(1)?.first.map(Conversation.init) {
      let text = "import DistCheck\n\(conversation.text)"
      try Data(text.utf8).write(to: command.folder.appending(path: "random.swift"))
      func search(_ options: [String]) async throws -> [String: Answer] {
        let outcome = try await command.run(["random.swift", "--json", "--no-self-check"] + options)
        let answers = Answer.all(in: outcome.output)
        #expect(answers.count == conversation.models.count, "seed \(conversation.seed): \(outcome.errors)\n\(text)")
        return answers
      }
      let plain = try await search([])
      let threads = "\(1 + conversation.seed % 2)"
      for (model, given) in try await search(["--reduce", "--analyze-first", "--threads", threads]) {
        let right = try #require(plain[model])
        // Of a violation and a failure, either can come first.
        let isEither = text.contains("Overflow") && right.verdict != "holds" && given.verdict != "holds"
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
