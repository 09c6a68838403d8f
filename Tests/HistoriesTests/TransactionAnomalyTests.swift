import DistCheckHistories
import TestSupport
import Testing

/// The textbook example of each transaction anomaly is reported by name, and violates the isolation
/// levels that forbid it.
@Suite(.timed) struct TransactionAnomalyTests {
  /// A history of overlapping transactions, one per process. Each argument lists the operations and their results.
  private static func concurrent(_ transactions: String...) -> String {
    let steps = transactions.enumerated().map { "\($0) txn [\($1)]" }
    return (steps.map { "\($0) (" } + steps.map { "\($0) )" }).joined(separator: ";")
  }

  private static let writeSkew = concurrent("[:r :x nil] [:w :y 1]", "[:r :y nil] [:w :x 1]")
  private static let staleRead = "0 txn [[:append :x 1]]; 1 txn [[:r :x []]]; 1 txn [[:r :x [1]]]"

  /// Each case has a history, its anomalies, the weakest level that it violates, and the strongest
  /// lower level that holds.
  @Test(arguments: [
    (
      concurrent("[:append :x 1] [:append :y 1]", "[:append :x 2] [:append :y 2]", "[:r :x [1 2]]", "[:r :y [2]]"),
      ["G0 1", "G-single 1"], "read-uncommitted", "item-cut-isolation"
    ),
    ("0 txn [[:w :x 1]] !; 1 txn [[:r :x 1]]; 2 txn [[:r :x 1]]", ["G1a 2"], "read-committed", "read-uncommitted"),
    (concurrent("[:w :x 1] [:w :x 2]", "[:r :x 1]"), ["G1b 1"], "read-committed", "read-uncommitted"),
    (concurrent("[:w :x 1] [:r :y 1]", "[:w :y 1] [:r :x 1]"), ["G1c 1"], "read-committed", "read-uncommitted"),
    (
      concurrent("[:append :x 1] [:append :y 1]", "[:r :x [1]] [:append :y 2] [:r :y [2]]"), ["G1c 1"],
      "read-committed",
      "read-uncommitted"
    ),
    (
      concurrent("[:append :x 1]", "[:append :x 2] [:r :x [2]]", "[:r :x [1 2]]"), ["incompatible-order 1", "G0 1"],
      "read-uncommitted", "item-cut-isolation"
    ),
    (concurrent("[:append :x 1]", "[:r :x [1 1]]"), ["duplicate-elements 1"], "read-uncommitted", "item-cut-isolation"),
    (
      concurrent("[:r :x nil] [:w :x 1]", "[:r :x nil] [:w :x 2]"), ["lost-update 1", "G2-item 1"], "cursor-stability",
      "read-atomic"
    ),
    (concurrent("[:w :x 1] [:w :y 1]", "[:r :x nil] [:r :y 1]"), ["G-single 1"], "read-atomic", "cursor-stability"),
    (
      concurrent("[:w :x 1]", "[:w :y 1]", "[:r :x 1] [:r :y nil]", "[:r :x nil] [:r :y 1]"),
      ["long-fork 1", "G-nonadjacent 1"], "snapshot-isolation", "parallel-snapshot-isolation"
    ),
    (writeSkew, ["G2-item 1"], "repeatable-read", "snapshot-isolation"),
    (
      writeSkew + ";" + writeSkew.replacing(":x", with: ":a").replacing(":y", with: ":b"), ["G2-item 2"],
      "repeatable-read", "snapshot-isolation"
    ),
    (
      "0 txn [[:append :x 1]]; 0 txn [[:r :x []]]", ["G-single-process 1"], "strong-session-read-atomic", "serializable"
    ),
    (staleRead, ["G-single-realtime 1"], "strong-snapshot-isolation", "strong-session-serializable"),
  ])
  func listed(script: String, listed: [String], violated: String, holding: String) throws {
    let history = try Script.history(script)
    #expect(history.report().listed == listed)
    #expect([history.answer(violated), history.answer(holding)] == ["violated", "holds"])
  }

  @Test(arguments: [
    (writeSkew, "PL-SI", "holds"), (writeSkew, ":PL-2.99", "violated"), (writeSkew, "strong-serializable", "violated"),
    (writeSkew, "G2", "violated"), (writeSkew, "G-single", "holds"), (writeSkew, "g1c", "holds"),
    (writeSkew, "write-skew", "violated"), (writeSkew, "forward-consistent-view", "holds"),
    (writeSkew, "G-update", "inconclusive"), (staleRead, "G2-item", "holds"), (staleRead, "G2-realtime", "violated"),
    (staleRead, "strong-read-committed", "holds"),
    ("0 txn [[:r :x [1]]]; 1 txn [[:append :x 1]]", "strong-read-committed", "violated"),
    ("0 txn [[:r :x [1]]]; 1 txn [[:append :x 1]]", "strong-read-uncommitted", "holds"),
  ])
  func namesOfElle(script: String, name: String, expected: String) throws {
    #expect(try Script.history(script).answer(name) == expected)
  }
}
