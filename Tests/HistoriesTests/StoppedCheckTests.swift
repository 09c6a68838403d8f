import TestSupport
import Testing

@testable import DistCheckHistories

@Suite(.timed) struct StoppedCheckTests {
  /// The last transaction sees the second, but not the first, which the second has read. So only causality is broken.
  private static let transactions = ["[[:w 1 1]]", "[[:r 1 1] [:w 2 1]]", "[[:r 2 1] [:r 1 nil]]"]

  @Test(arguments: [
    ("0 add 1; 0 final-read nil -> 1", "eventual"), ("0 add 1; 0 read nil -> [1]", "set-full"),
    ("0 enqueue 1; 0 drain nil -> [1]", "total-queue"), ("0 read nil -> {0 1}", "read-committed"),
    ("0 send [[:send 1 2]]; 0 poll [[:poll]] -> [[:poll {1 [[0 2]]}]]", "kafka"),
  ]) func eachWorkloadCanBeStopped(script: String, model: String) throws {
    let checker = HistoryChecker(try Script.history(script))
    #expect(checker.verdict(for: ConsistencyModel(model)) { true }.isOpen)
    #expect(checker.verdict(for: ConsistencyModel(model)) { false }.isHolding)
  }

  /// A map is identified by a node index, which also shows how many nodes have been allocated.
  @Test func theVersionsOfAMapShareTheirMemory() {
    var maps = PersistentMaps(capacity: 1000)
    var map = 0
    for key in 0...1000 { maps.set(key, to: 100_000 + key, in: &map) }
    #expect(map <= 10 * 1001 && maps.entries(in: 511..<513, of: map).map(\.value) == [100_511, 100_512])
  }

  @Test func aViolatedModelNeverHoldsWhereverItsCheckIsStopped() throws {
    let lines = Self.transactions.enumerated().flatMap { process, value in
      ["invoke", "ok"].map { "{:process \(process) :type :\($0) :f :txn :value \(value)}" }
    }
    let history = try RecordedHistory(parsing: lines.joined(separator: "\n"))
    let violated = Lattice.models(of: history).entries.map(\.model).filter {
      HistoryChecker(history).verdict(for: $0) { false }.violation != nil
    }
    #expect(violated.map(\.name).contains("transactional-causal"))
    for model in violated {
      for limit in 0..<20 {
        var questions = 0
        let verdict = HistoryChecker(history).verdict(for: model) {
          questions += 1
          return questions > limit
        }
        if case .holds = verdict { Issue.record("\(model.name) holds if it is stopped at question \(limit)") }
      }
    }
  }
}
