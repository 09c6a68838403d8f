import DistCheckHistories
import DistCheckLogs
import TestSupport
import Testing

/// Tests each anomaly of a Kafka-like log, and similar histories that are valid.
@Suite(.timed) struct KafkaTests {
  /// Checks a history written in a compact notation. In `1 +a0 ?b2c5 !`, process 1 sends a at offset 0, polls b and c
  /// at offsets 2 and 5, and fails. Other steps use `Script` notation.
  private func report(_ text: String) throws -> HistoryReport {
    let steps = text.split(separator: "; ").map { step -> String in
      let parts = step.matches(of: /([+?])([a-z-][a-z\d]*)/)
      guard !parts.isEmpty else { return String(step) }
      let begun = parts.map { $0.1 == "+" ? "[:send :x :\($0.2.prefix(1))]" : "[:poll]" }
      let ended = parts.map { part in
        let records = part.2.matches(of: /([a-z])(\d?)/).map { "[\($0.2.isEmpty ? "nil" : $0.2) :\($0.1)]" }.joined()
        return part.1 == "+" ? "[:send :x \(records)]" : "[:poll {:x [\(records)]}]"
      }
      return "\(step.prefix(1)) txn [\(begun.joined())] -> [\(ended.joined())]\(step[parts.last!.range.upperBound...])"
    }
    return try Script.history(steps.joined(separator: ";")).report("kafka")
  }

  private static let seek = "1 assign [:x] :seek-to-beginning? true"

  @Test(arguments: [
    ("0 +a0 +b2; 1 ?a0; 1 ?b2", "holds"), ("0 +a0 +b2; 1 ?b2", "lost"), ("0 +a0; 1 ?a0a1", "duplicated"),
    ("0 +a0; 2 +b0; 1 ?a0", "inconsistent-offsets"), ("0 +a0 +b1 +c2; 1 ?a0c2; 2 ?b1", "skipped"),
    ("0 +a0; 1 ?a0; 1 ?a0", "out-of-order"), ("0 +a; 0 +b; 1 ?b0a1", "out-of-order"), ("1 ?a0", "unexpected"),
    ("0 +a0; 0 +a1; 0 +b2; 1 ?a1b2", "lost"),
    // Consumers that change their assignment or position.
    ("0 +a0; 1 ?a0; 1 assign [:y]; 1 assign [:x]; 1 ?a0", "holds"),
    ("0 +a0; 1 ?a0; 1 assign [:y] !; 1 ?a0", "out-of-order"),
    ("0 +a0; 1 subscribe [:x]; 1 ?a0; 1 ?a0", "holds"), ("0 +a0; 1 subscribe [:x]; 1 ?a0 ?a0", "out-of-order"),
    ("0 +a0; 1 ?a0 ?a0 :rebalance-log [{:keys [:x]}]", "holds"), ("0 +a0 +b1; 2 ?a0; \(seek); 1 ?b1", "skipped"),
    // Operations that abort.
    ("0 +a !; 1 ?a0", "G1a"), ("0 +a !; 1 ?a0 !", "G1a"), ("0 +a0 !; 0 +b0; 1 ?b0", "holds"),
    ("0 +a0 +b1 +c2; 1 ?a0; 1 ?b1 !; 1 ?b1c2", "holds"), ("0 +a0 +b1 +c2; 1 ?a0; 1 ?b1 !; 1 ?c2", "skipped lost"),
    // Operations that time out.
    ("0 +a0 ?; 2 +b0; 1 ?b0", "holds"), ("0 +a +b ?; 1 ?a0b1", "holds"), ("0 +a0 +b1 ?; 1 ?b1", "torn"),
    ("0 +a +b ?; 1 ?a0", "inconclusive"), ("0 +a +b ?; \(seek); 1 ?a0; 1 ?-", "torn"),
    // Messages at the end of the log that no consumer has read.
    ("0 +a0 +b1; 1 ?a0; 1 ?-", "inconclusive"), ("0 +a0 +b1; \(seek); 1 ?-; 1 ?a0", "inconclusive"),
    ("0 +a0 +b1; 1 debug-topic-partitions [:x]; \(seek); 1 ?a0; 1 ?-", "unseen"),
    ("0 +a0 +b1; \(seek); 1 ?a0; 1 poll [[:poll]]", "inconclusive"), ("0 +a0; 2 ?a0; \(seek); 1 ?-", "inconclusive"),
    ("0 +a0 +b1; \(seek); 1 poll [[:poll]] ?; 1 ?b1; 1 ?-", "inconclusive"),
    ("0 +a0 +b1; 1 ?b1; 1 poll [[:poll]] ?", "lost"), ("0 +a0 +b1; \(seek); 1 ?a0; 1 ?-; 1 subscribe [:x]", "unseen"),
    // Polls that come too early.
    ("1 ?a0; 0 +a0", "premature"), ("0 +a0 ?a0", "precommitted-read"), ("0 +a0 (; 1 ?a0; 0 +a0 )", "holds"),
    ("0 +a0 ?b1 (; 1 +b1 ?a0; 0 +a0 ?b1 )", "G1c"), ("0 +a0 ?b1 (; 1 ?a0; 2 +b1; 0 +a0 ?b1 )", "premature"),
    ("0 send [[:send :x [5 6]]] ?; 1 poll [[:poll]] -> [[:poll {:x [[0 [5 6]]]}]]", "holds"),
  ]) func anomalies(text: String, expected: String) throws {
    let report = try report(text)
    #expect(
      (report.summary == .violated ? report.anomalies.map(\.name).joined(separator: " ") : report.summary.rawValue)
        == expected)
  }

  @Test(arguments: ["[[:send :x [0 :b]]]", "[[:send :y [0 :a]]]", "[]", "[[:send :x [-2 :a]]]"])
  func aCompletionKeepsItsSends(reply: String) {
    #expect(throws: LogError.self) { try Script.history("0 send [[:send :x :a]] -> \(reply)") }
  }
}
