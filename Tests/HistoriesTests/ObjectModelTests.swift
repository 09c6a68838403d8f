import DistCheckHistories
import Foundation
import TestSupport
import Testing

/// Tests histories whose verdicts are known without the oracle.
@Suite(.timed) struct ObjectModelTests {
  /// For each model that is strictly stronger than another, checks a smallest history that tells the two apart.
  /// `consistency.py --witnesses` prints these histories.
  @Test func witnesses() throws {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/witnesses.ndjson")
    var count = 0
    for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
      let witness = try JSONSerialization.jsonObject(with: Data(line.utf8)) as! [String: Any]
      let history = OracleHistory(line: line).history
      for (key, expected) in [("holds", true), ("fails", false)] {
        let name = witness[key] as! String
        let verdict = ObjectChecks().verdict(of: history, for: ConsistencyModel(name))
        #expect(verdict.holds == expected, "\(name): \(line)")
      }
      count += 1
    }
    #expect(count == 25)
  }

  /// Checks regression histories against the oracle's verdicts.
  @Test func regressions() throws {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/regressions.ndjson")
    for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
      #expect(OracleHistory(line: line).differences() == [], "\(line)")
    }
  }

  /// Operations that take effect atomically between their start and end satisfy all models. One stale
  /// read breaks linearizability.
  @Test(arguments: ["register", "kv", "cas-register", "set", "queue", "stack", "mutex", "counter"])
  func construction(kind: String) {
    for seed in Scale.first(1, of: 0..<20) {
      var generator = SplitMix64(seed: seed)
      let history = Simulation.history(kind, operations: 300, processes: 5, using: &generator)
      for model in Lattice.models(for: history.type).entries.map(\.model) {
        #expect(ObjectChecks().verdict(of: history, for: model).holds == true, "\(kind) \(seed) \(model.name)")
      }
      guard ["register", "kv"].contains(kind), let wrong = Simulation.stale(history) else { continue }
      guard case .violated(let violation) = ObjectChecks().verdict(of: wrong, for: ConsistencyModel("linearizable"))
      else {
        Issue.record("\(kind) \(seed): not found")
        continue
      }
      #expect(violation.core.count <= 6, "\(kind) \(seed)")
      #expect(
        ObjectChecks().verdict(of: wrong.only(violation.core), for: ConsistencyModel("linearizable")).holds == false)
    }
  }

  /// The first key has 40 pushes with unknown outcome before a wrong pop, so its search cannot finish.
  @Test func aHardKeyHidesNoViolation() throws {
    let pushes = (1...40).map { "\($0) push [:x \($0)] ?" } + (1...40).map { "\(40 + $0) pop [:x nil] ?" }
    let later = (1...40).map { "0 pop [:x nil] -> [:x \($0)]" }
    let script = pushes + ["0 pop [:x nil] -> [:x 0]"] + later + ["0 pop [:y nil] -> [:y 1]"]
    #expect(try Script.history(script.joined(separator: ";")).answer("linearizable") == "violated")
  }

  /// The violation is explained by three operations, although the history is far longer than the search for an
  /// explanation may visit. Repeated values force the general search.
  @Test func aLongHistoryHasAShortExplanation() throws {
    let steps = (0..<Scale.size(1000, nightly: 30_000)).map { "0 write \($0 % 3); 1 read nil -> \($0 % 3)" }
    let history = try Script.history(
      (steps + ["0 cas [nil 7] !", "0 write 1", "0 write 2", "1 read nil -> 1"]).joined(separator: ";"))
    guard case .violated(let violation) = ObjectChecks().verdict(of: history, for: ConsistencyModel("linearizable"))
    else {
      Issue.record("linearizable")
      return
    }
    #expect(violation.core == Array(history.count - 3..<history.count))
  }

  /// Three operations explain a stale read: the write whose value it returned, the next write, and the read itself.
  @Test func staleRead() throws {
    let lines: [[String: Any]] = [("write", 1), ("write", 2), ("write", 3), ("read", 3), ("read", 2), ("read", 3)]
      .enumerated()
      .flatMap { place, step in
        ["invoke", "ok"].map { ["process": place, "type": $0, "f": step.0, "value": step.1] as [String: Any] }
      }
    let history = OracleHistory.history("register", lines)
    guard case .violated(let violation) = ObjectChecks().verdict(of: history, for: ConsistencyModel("linearizable"))
    else {
      Issue.record("linearizable")
      return
    }
    #expect(violation.core == [1, 2, 4])
    #expect(violation.breaksAt == 4)
    #expect(ObjectChecks().versionsStale(of: history) == .atMost(2))
  }
}

extension Verdict {
  /// Nil if the verdict is unknown.
  var holds: Bool? {
    switch self {
    case .holds: true
    case .violated: false
    case .unknown: nil
    }
  }
}
