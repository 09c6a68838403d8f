import TestSupport
import Testing

@testable import DistCheckHistories

/// Host names in a field with a meaningless name leave a verdict alone, even if no read shows that they are harmless.
@Suite(.timed) struct HostNameTests {
  enum Workload: CaseIterable { case registers, lists, lock }

  /// A correct run in which each operation has the given value in the field `q`.
  private func history(_ workload: Workload, count: Int, isEarly: Bool = false, q: (Int) -> String) throws
    -> RecordedHistory
  {
    let lines = (0..<count).map { (index: Int) -> String in
      let earlier = (0..<index).map(String.init)
      let function: String = workload != .lock ? "txn" : index % 2 == 0 ? "acquire" : "release"
      func value(reading result: String) -> String {
        workload == .lock ? "nil" : "[[:r :x \(result)] [\(workload == .lists ? ":append" : ":w") :x \(index)]]"
      }
      let call: String = value(reading: "nil")
      let reply: String = value(
        reading: workload == .lists ? "[\(earlier.joined(separator: " "))]" : earlier.last ?? "nil")
      let head = "{:process \(index / 2 % 3), :f :\(function)"
      let field = ", :q \"\(q(index))\""
      return
        "\(head), :type :invoke, :value \(call)\(isEarly ? field : "")}\n\(head), :type :ok, :value \(reply)\(field)}"
    }
    return try RecordedHistory(parsing: lines.joined(separator: "\n"))
  }

  private func answer(_ history: RecordedHistory) -> String {
    history.answer(history.hasTransactions ? "serializable" : "linearizable")
  }

  @Test(arguments: Workload.allCases) func namesThatDifferInALetterAreAlike(workload: Workload) throws {
    #expect(try answer(history(workload, count: 4) { ["db-a", "db-b", "db-c"][$0 % 3] }) == "holds")
  }

  @Test(arguments: Workload.allCases) func aNameInTheInvocationIsNoOutcome(workload: Workload) throws {
    #expect(try answer(history(workload, count: 4, isEarly: true) { ["oak", "elm", "elm"][$0 % 3] }) == "holds")
  }

  @Test(arguments: Workload.allCases, [["oak", "elm", "elm"], ["oak", "elm", "fir"]])
  func namesWhoseOperationsTakeEffectAreHarmless(workload: Workload, names: [String]) throws {
    #expect(try answer(history(workload, count: 18) { names[$0 % 3] }) == "holds")
  }

  @Test func aNameMayStillBeTheKeyThatExplainsAViolation() throws {
    let text = Script.edn(#"0 acquire nil :q "oak"; 1 acquire nil :q "elm"; 0 release nil :q "oak""#)
    let readings = try RecordedHistory(parsing: text).report("linearizable").gaps.flatMap(\.readings)
    #expect(readings.contains([.init("--field", "key=q")]))
  }

  @Test(arguments: Workload.allCases) func aRareWordMayStillMarkAFailure(workload: Workload) throws {
    let history = try history(workload, count: 18) { $0 == 6 ? "gone" : ["oak", "elm", "fir"][$0 % 3] }
    #expect(answer(history) == "inconclusive")
    #expect(history.marks.map(\.description) == ["q=gone"])
  }
}
