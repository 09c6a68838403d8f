import TestSupport
import Testing

@testable import DistCheckHistories

/// Compares the verdict on a run in a random layout with the verdict on the same run in the manual's format.
@Suite(.timed) struct RandomLayoutTests {
  /// Whether a user can reach a verdict by pasting printed options, one after another, in a few attempts.
  private func isReachable(_ verdict: String, in text: String) throws -> Bool {
    var queue: [Set<HistoryGap.Option>] = [[]]
    for attempt in 0..<30 where attempt < queue.count {
      var options = ReadingOptions()
      for option in queue[attempt] { options.apply(option) }
      let report = try RecordedHistory(parsing: text, options: options).report("linearizable")
      if report.summary.rawValue == verdict { return true }
      let readings = report.gaps.flatMap { $0.readings + [$0.options] }.map(queue[attempt].union)
      queue.insert(contentsOf: readings.filter { !queue.contains($0) }, at: attempt + 1)
    }
    return false
  }

  @Test func noLayoutGetsAWrongVerdict() throws {
    var counts: [String: Int] = [:]
    for seed in Scale.first(small: 10, ci: 60, of: 0..<2_000) {
      var random = SplitMix64(seed: seed)
      let run = RandomRun(
        count: [8, 16, 40].randomElement(using: &random)!, failures: [0, 10, 30].randomElement(using: &random)!,
        RandomRun.Condition.allCases.randomElement(using: &random)!,
        RandomRun.Bug.allCases.randomElement(using: &random)!,
        using: &random)
      let truth = try RecordedHistory(parsing: run.standardText).answer("linearizable")
      guard truth == "holds" || truth == "violated", Self.showsContrasts(run) else { continue }

      let text = RandomLayout(using: &random).text(of: run)
      let answer = try RecordedHistory(parsing: text).answer("linearizable")
      counts["\(truth): \(answer)", default: 0] += 1
      #expect(answer == truth || answer == "inconclusive", "seed \(seed) is \(truth):\n\(text)")
      guard answer == "inconclusive" else { continue }
      #expect(try isReachable(truth, in: text), "seed \(seed) is \(truth):\n\(text)")
    }
    // Each verdict is reached both at once and through options.
    #expect(counts.count >= Scale.size(small: 2, ci: 4), "\(counts)")
  }

  /// If all writes have failed, or all have a condition of which the file says nothing else, no value sets any apart.
  private static func showsContrasts(_ run: RandomRun) -> Bool {
    run.operations.contains { $0.isWrite && $0.ending == .ok }
      && run.operations.contains { $0.isWrite && $0.condition == nil }
      && run.operations.contains { !$0.isWrite && $0.value != nil }
  }

  @Test func idsAndHostsLeaveVerdictsAlone() throws {
    var verdicts: Set<String> = []
    for seed in Scale.first(small: 6, ci: 30, of: 0..<500) {
      var random = SplitMix64(seed: seed)
      let run = RandomRun(count: 30, failures: 0, .none, seed % 2 == 0 ? .none : .staleRead, using: &random)
      let truth = try RecordedHistory(parsing: run.standardText).answer("linearizable")
      let text = RandomLayout(using: &random).text(of: run)
      #expect(try RecordedHistory(parsing: text).answer("linearizable") == truth, "seed \(seed):\n\(text)")
      verdicts.insert(truth)
    }
    #expect(verdicts == ["holds", "violated"])
  }
}
