import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests the cheap checks that run before an exponential search.
@Suite(.timed) struct EasyViolationTests {
  /// The histories are so short that the verdicts come from the search alone.
  @Test(arguments: [
    ("register", ["write V", "write V", "read nil -> V", "read nil", "delete nil"]),
    ("cas-register", ["write V", "cas [V V]", "cas [nil V]", "cas [V V] -> false", "read nil -> V", "read nil"]),
    (
      "kv",
      [#"put "V""#, #"append "V""#, #"append """#, #"get nil -> "V""#, #"get nil -> "VV""#, "get nil", "delete nil"]
    ),
    ("set", ["add V", "add V", "remove V", "contains V -> false", "read nil -> [V]", "read nil -> []"]),
    ("counter", ["add V", "add V", "add -1", "read nil -> V", "read nil -> 0"]),
    ("stack", ["push V", "push V", "pop nil -> V", "pop nil"]),
  ]) func cheapChecksAgreeWithTheSearch(type: String, steps: [String]) throws {
    var findings = [0, 0, 0]
    for seed in Scale.first(small: 48, ci: 300, of: 0..<20_000) {
      var random = SplitMix64(seed: seed)
      func pick(_ all: [String]) -> String { all.randomElement(using: &random)! }
      let script = (0...1 + seed % 6).map { _ in
        let key = " :key \(pick(["0", "0", "0", "1"]))"
        let step = pick(steps).map { $0 == "V" ? pick(["1", "2"]) : String($0) }.joined()
        return
          "\(pick(["0", "1"])) \(step.replacing(" ->", with: key + " ->"))\(key)\(pick(["", "", "", "", " ?", " !"]))"
      }.joined(separator: ";")

      let history = try Script.history(script, ReadingOptions(type: .init(rawValue: type)))
      let objects = try #require(ObjectHistory(history.rivals.last?.history ?? history))
      let check = SequentialCheck(objects: objects)
      let found = [
        SingleSessionCheck(objects: objects).violation(), check.singleKeyViolation { false },
        check.weakerModelViolation { false },
      ]
      for index in found.indices where found[index] != nil {
        findings[index] += 1
        #expect(check.search { false } == .impossible, "check \(index): \(script)")
      }
      let models =
        objects.hasRegisters ? ["causal-memory", "causal-convergence", "processor", "causal", "pram", "cache"] : []
      for cheap in [CheapCheck.singleSession, .weakerModel, .singleKey] + models.map(RegisterCheck.cheapCheck) {
        #expect(cheap.verdict(objects) { false }?.isOpen != true, "\(script)")
      }
      for model in objects.hasRegisters ? ["linearizable", "pram", "cache"] : ["linearizable"] where found[0] != nil {
        #expect(
          ObjectChecks().verdict(of: objects.history, for: ConsistencyModel(model)).holds == false,
          "\(model): \(script)")
      }
    }
    if !Scale.isSmall {
      #expect(findings.prefix(type.hasSuffix("register") ? 3 : 2).allSatisfy { $0 >= 10 }, "\(findings)")
    }
  }

  /// Each history satisfies its model, and is close to one that a cheap check refutes.
  @Test(arguments: [
    ("0 write 1; 1 write 1; 1 write 2; 1 read nil -> 1", "sequential"),
    ("0 write 1 :key 1; 0 read nil :key 2", "sequential"), ("0 write 1 ?; 1 read nil -> 1", "sequential"),
    ("0 cas [nil 1]; 0 read nil -> 1", "sequential"), ("0 cas [7 1] ?; 1 read nil", "sequential"),
    ("0 add 1; 1 remove 1; 0 read nil -> []", "sequential"), ("0 add 2; 1 add -1; 0 read nil -> 1", "sequential"),
    ("0 write 1 :key 1; 1 read nil :key 1 -> 1 :key 1; 1 write 1 :key 2", "sequential"),
    ("0 read nil -> 1; 0 write 2; 1 read nil -> 2; 1 write 1", "pram"),
  ]) func aGoodHistoryPassesTheCheapChecks(script: String, model: String) throws {
    let objects = try #require(ObjectHistory(try Script.history(script)))
    let checks: [CheapCheck] =
      model == "pram" ? [RegisterCheck.cheapCheck(for: model)] : [.singleSession, .weakerModel, .singleKey]
    for check in checks { #expect(check.verdict(objects) { false } == nil) }
  }

  @Test func aWrongCheapCheckIsNoticedInTheRun() throws {
    let script = (1...50).map { "\($0) write \($0)" } + ["0 write 99", "0 read nil -> 3"]
    let objects = try #require(ObjectHistory(try Script.history(script.joined(separator: ";"))))
    let wrong = CheapCheck { objects, _ in Violation(core: Array(objects.operations.indices.suffix(2)), summary: "") }
    #expect(wrong.verdict(objects) { false }?.isOpen == true)
  }

  /// With forty other clients, searching the whole history would take far too long.
  @Test(arguments: [
    ("0 write [:x 5]; 0 read [:x nil]", "pram"), ("0 write [:x 5]; 0 read [:x nil]", "sequential"),
    ("0 write [:x 5]; 0 cas [:x [5 6]]; 0 read [:x nil] -> [:x 5]", "sequential"),
    ("0 cas [:y [nil 1]]; 99 cas [:y [nil 2]]", "sequential"),
    ("0 cas [:x [8 9]]; 99 cas [:x [9 8]]", "sequential"),
  ]) func anEasyViolationNeedsNoLongSearch(script: String, model: String) throws {
    let others = (1...40).map { "\($0) write [:x \($0 % 3)]; \($0) read [:x nil] -> [:x \($0 % 3)]" }
    let history = try Script.history((others + [script]).joined(separator: ";"))
    var polls = 0
    let verdict = ObjectChecks().verdict(of: history, for: ConsistencyModel(model)) {
      polls += 1
      return polls > 500
    }
    #expect(verdict.violation?.core == [history.count - 2, history.count - 1])
  }
}
