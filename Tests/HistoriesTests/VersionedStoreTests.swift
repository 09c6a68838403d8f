import TestSupport
import Testing

@testable import DistCheckHistories

/// Compares the checks for conditional updates, and each of their shortcuts, with a brute-force checker.
@Suite(.timed) struct VersionedStoreTests {
  private static let kinds: [String] = ["counter", "increasing", "opaque"]

  @Test(arguments: kinds) func linearizabilityAgreesWithBruteForce(kind: String) throws {
    var counts: [String: Int] = [:]
    for seed in Scale.first(small: 40, ci: 300, of: 0..<30_000) {
      let sample = VersionedSample(kind: kind, count: 4 + seed % 9, faults: seed % 4, seed: seed)
      let history = try sample.history()
      let isPossible = sample.isPossible(inRealTime: true)
      #expect(isPossible || seed % 4 > 0, "the store of seed \(seed) is correct")
      let verdict = ObjectChecks().verdict(of: history, for: ConsistencyModel("linearizable"))
      #expect(verdict.holds == isPossible, "seed \(seed):\n\(sample.text)")
      counts[isPossible ? "holds" : verdict.violation?.anomaly ?? "violated", default: 0] += 1

      let objects = try #require(ObjectHistory(history))
      var areKeysPossible = true
      for part in objects.parts() {
        var check = ConditionalCheck(KeyHistory(part, of: objects))
        check.patience = 1
        check.excerptLength = 1 + seed % 3
        if case .impossible = check.answer(isStopped: { false }) { areKeysPossible = false }

        // No excerpt of a correct history is refuted, wherever it ends.
        for entry in check.key.entries where entry.interval.isRequired {
          guard let conflict = check.conflict(until: entry.interval.end, maxVisits: .max, { false }) else { continue }
          #expect(!isPossible, "seed \(seed):\n\(sample.text)")
          if conflict.excerpt.initial.value == Names.unknown { counts["excerpt", default: 0] += 1 }
        }
      }
      #expect(areKeysPossible == isPossible, "seed \(seed):\n\(sample.text)")
    }
    let reached = ["holds", "violated", "lost update", "excerpt"].allSatisfy { counts[$0, default: 0] >= 5 }
    #expect(Scale.isSmall || reached, "\(counts)")
  }

  @Test(arguments: kinds) func sequentialConsistencyAgreesWithBruteForce(kind: String) throws {
    var counts: [String: Int] = [:]
    for seed in Scale.first(small: 20, ci: 250, of: 0..<30_000) {
      let sample = VersionedSample(kind: kind, count: 4 + seed % 5, faults: 1 + seed % 3, seed: seed)
      let objects = try #require(ObjectHistory(try sample.history()))
      let isPossible = sample.isPossible(inRealTime: false)
      let verdict = ObjectChecks().verdict(of: objects.history, for: ConsistencyModel("sequential"))
      #expect(verdict.holds == isPossible, "seed \(seed):\n\(sample.text)")

      var schedule = StaleReadSchedule(objects) { false }
      if schedule?.finishes() == true {
        #expect(isPossible, "seed \(seed):\n\(sample.text)")
        if !sample.isPossible(inRealTime: true) { counts["schedule", default: 0] += 1 }
      }
      if VersionOrder(objects).violation() != nil {
        #expect(!isPossible, "seed \(seed):\n\(sample.text)")
        counts["cycle", default: 0] += 1
      }
    }
    #expect(Scale.isSmall || ["schedule", "cycle"].allSatisfy { counts[$0, default: 0] >= 3 }, "\(counts)")
  }

  /// The number of search states is a measure of time that does not depend on the machine.
  @Test(arguments: kinds) func aLongCorrectHistoryNeedsLittleSearch(kind: String) throws {
    for seed in Scale.first(small: 1, ci: 3, of: 0..<6) {
      let sample = VersionedSample(kind: kind, count: 600, faults: 0, seed: seed)
      let objects = try #require(ObjectHistory(try sample.history()))
      for part in objects.parts() {
        var key = KeyHistory(part, of: objects)
        key.resolve()
        var search = ConditionalSearch(key, supply: .greedy)
        #expect(search.run(maxVisits: 30 * 600) { false } == .possible, "seed \(seed)")
      }
    }
  }
}
