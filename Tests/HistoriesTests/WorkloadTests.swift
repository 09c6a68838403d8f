import DistCheckHistories
import TestSupport
import Testing

/// The cheap checks find each kind of anomaly, and name its witnesses.
@Suite(.timed) struct WorkloadTests {
  @Test(arguments: [
    ("0 add 1; 0 add 2; 0 add 3 ?; 1 read nil -> [1]", "set-full", "violated", ["lost 1: 2"]),
    ("0 add 1; 1 read nil -> []; 1 read nil -> [1]", "set-full", "holds", ["stale 1: 1"]),
    ("0 add 1 ?; 1 read nil -> [1]; 1 read nil -> []", "set-full", "violated", ["lost 1: 1"]),
    ("0 add 1; 0 add 2 !; 1 read nil -> [1 1 2]", "set-full", "violated", ["duplicated 1: 1", "unexpected 1: 2"]),
    ("0 add 2; 0 add 1; 0 remove 1 ?; 1 read nil -> [2]", "set-full", "holds", []),
    ("0 add 1; 0 remove 1; 0 add 1; 1 final-read nil -> []", "set-full", "violated", ["lost 1: 1"]),
    ("0 add 1; 0 remove 1; 1 final-read nil -> [1]", "eventual", "violated", ["revived 1: 1"]),
    ("0 add 1; 2 remove 1; 1 final-read nil -> [1]", "eventual", "holds", []),
    (
      "0 add 1 :key 1; 0 add 1 :key 2; 0 read nil :key 2 -> [] ; 0 final-read nil :key 1 -> [1]", "eventual",
      "inconclusive", ["lost 1: 1 of 2"]
    ),
    ("0 enqueue 1; 0 dequeue nil; 0 dequeue nil ?", "total-queue", "holds", []),
    ("0 add 1 (; 1 add 1; 0 add 1 ); 0 remove 1; 1 final-read nil -> [1]", "eventual", "holds", []),
    (
      "0 add 1; 0 remove 1; 1 final-read nil -> []; 1 final-read nil -> [1]", "set-full", "violated",
      ["revived 1: 1", "diverged 1: #4"]
    ),
    ("0 dequeue nil; 0 enqueue 1", "total-queue", "inconclusive", []),
    ("0 enqueue 1; 0 drain nil -> []; 0 dequeue nil ?", "total-queue", "violated", ["lost 1: 1"]),
    ("0 add 1; 0 remove 2", "set-full", "inconclusive", []),
    ("0 enqueue 1; 0 enqueue 2; 1 drain nil -> [2]", "total-queue", "violated", ["lost 1: 1"]),
    ("0 enqueue 1; 0 enqueue 2; 2 dequeue nil ?; 1 drain nil -> [2]", "total-queue", "holds", []),
    ("0 enqueue 1; 0 enqueue 2; 2 dequeue nil ?; 1 drain nil -> []", "total-queue", "violated", ["lost 1: 1, 2"]),
    ("0 enqueue 1; 0 enqueue 2; 2 drain nil ?; 1 drain nil -> []", "total-queue", "holds", []),
    ("0 enqueue 1; 0 enqueue 2; 1 dequeue nil -> 2", "total-queue", "inconclusive", []),
    ("0 enqueue 1; 1 dequeue nil; 1 drain nil -> [1]", "total-queue", "holds", ["stale 1: 1"]),
    ("0 enqueue 1; 1 drain nil -> [1 1]", "total-queue", "holds", ["duplicated 1: 1"]),
    ("0 enqueue 1; 1 drain nil -> []; 0 enqueue 2; 1 dequeue nil -> 2", "total-queue", "violated", ["lost 1: 1"]),
    (
      "0 enqueue 3 (; 1 enqueue 3; 1 dequeue nil -> 3; 1 dequeue nil (; 0 enqueue 3 ); 1 dequeue nil )", "linearizable",
      "holds", []
    ),
    ("0 enqueue 1; 0 enqueue 2; 1 drain nil -> #{2 1}", "linearizable", "holds", []),
    ("0 enqueue 1 !; 1 drain nil -> [1]", "total-queue", "violated", ["unexpected 1: 1"]),
    ("0 add 2; 2 add 3 ?; 3 add -1 ?; 1 read nil -> 1; 1 read nil -> 5", "counter", "holds", []),
    ("0 add 2; 2 add 3 ?; 1 read nil -> 1; 1 read nil -> 6", "counter", "violated", ["out-of-bounds 2: #3, #4"]),
    ("0 generate nil -> 7; 1 generate nil -> 8", "unique-ids", "holds", []),
    ("0 generate nil -> 7; 1 generate nil -> 8; 1 generate nil -> 7", "unique-ids", "violated", ["duplicated 1: 7"]),
    (
      "0 read nil -> {0 5, 1 5}; 0 read nil -> {0 5, 1 6}; 0 read nil -> [4 6]", "snapshot-isolation", "violated",
      ["wrong-total 1: T2"]
    ),
    ("0 read nil -> {0 5, 1 5}; 0 read nil -> {0 5, 1 6}", "read-committed", "holds", []),
    ("0 read nil -> {0 5, 1 5}; 0 read nil -> {0 4, 1 6}", "serializable", "holds", []),
    ("0 read nil -> {0 5, 1 5}; 0 read nil -> {0 10}", "read-committed", "violated", ["missing-account 1: T2"]),
    ("0 read nil -> {0 -1, 1 5}", "strict-serializable", "violated", ["negative-balance 1: T1"]),
  ])
  func anomalies(script: String, model: String, answer: String, listed: [String]) throws {
    let history = try Script.history(script)
    #expect(history.answer(model) == answer)
    #expect(history.report(model).listed == listed)
    #expect(history.report().contradictions() == [])
  }

  @Test func latencies() throws {
    let path = HistoryReaderTests.fixtures.appending(path: "../../../Examples/Histories/lost-elements.edn").path
    let notes = try RecordedHistory(reading: path).report().notes
    #expect(notes.count == 1 && notes[0].contains("50 % within 0 ns") && notes[0].hasSuffix("all within 5 ms."))
  }
}
