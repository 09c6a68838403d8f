import DistCheckLogs
import TestSupport
import Testing

@testable import DistCheckHistories

/// Every option that a refusal or a gap prints leads further, and an option that cannot be obeyed is refused.
@Suite(.timed) struct AdviceTests {
  private func history(_ text: String, _ added: [HistoryGap.Option] = []) throws(LogError) -> RecordedHistory {
    var options = ReadingOptions()
    for option in added { options.apply(option) }
    return try RecordedHistory(parsing: text, options: options)
  }

  @Test func aWriteThatReturnsFalseMayHaveTakenEffect() throws {
    let text = Script.edn("0 write 1 -> false; 1 read nil -> 1")
    let reason = #expect(throws: LogError.self) { try history(text) }?.reason ?? ""
    let verdicts = try TriedAdvice.suggestions(in: reason).map { try history(text, $0).answer("linearizable") }
    #expect(verdicts == ["holds", "violated"])
  }

  @Test func aGapKeepsOnlyTheOptionsThatHelp() {
    let gap = HistoryGap(
      "a gap; pass --field value=q; or pass --allow cut-off", acceptedBy: [.init("--allow", "cut-off")])
    func tried(helpful: String) -> HistoryGap {
      TriedAdvice.gap(gap, file: "") { $0.map(\.name) == [helpful] ? nil : LogError(gap.reason, file: "") }
    }
    #expect(TriedAdvice.suggestions(in: tried(helpful: "--allow").reason) == [gap.options])
    #expect(tried(helpful: "--allow").options == gap.options)
    #expect(TriedAdvice.suggestions(in: tried(helpful: "--field").reason) == [[.init("--field", "value=q")]])
    #expect(tried(helpful: "--field").options.isEmpty)
  }

  @Test func aFieldThatCannotHoldTheResultsIsNotRecommended() throws {
    let text = Script.edn("0 add 1; 1 read nil").replacing(":type :ok, :f :read", with: ":type :ok, :f :read, :out 1.5")
    let gap = try #require(history(text, [.init("--type", "counter")]).gaps.first)
    #expect(TriedAdvice.suggestions(in: gap.reason) == [[.init("--ignore", "out")]])
  }

  @Test func theRefusalOfAnOptionRecommendsOnlyWhatFits() {
    func reason(_ script: String) -> String? {
      #expect(throws: LogError.self) { try history(Script.edn(script), [.init("--versions", "counter")]) }?.reason
    }
    #expect(reason("0 write 1")?.hasSuffix("pass --type versioned") == true)
    #expect(reason("0 enqueue 1") == "--versions: the history has no condition on a version")
  }

  @Test func aUserDefinedTypeGetsNoConditions() throws {
    var options = ReadingOptions()
    options.workload = .object
    let text = Script.edn("0 put 1; 0 put 2; 0 put 3").replacing(":value 2", with: ":value 2, :if-absent true")
    #expect(try RecordedHistory(parsing: text, options: options).marks.first?.field == "if-absent")

    options.apply(.init("--outcome", "if-absent:if-absent=true"))
    let error = #expect(throws: LogError.self) { try RecordedHistory(parsing: text, options: options) }
    #expect(error?.reason.contains("no field of this history can hold a condition") == true)
  }

  @Test(arguments: [
    (#""value":"a""#, #""value":null"#, "no read a result"),
    (#""value":null"#, #""value":null,"output":"a""#, "no write a value"),
  ])
  func aMappingThatOverlooksTheValuesIsRefused(write: String, read: String, reason: String) {
    let error = #expect(throws: LogError.self) { try mapped(write: write, read: read) }
    #expect(error?.reason.hasPrefix("the mapping has given \(reason)") == true)
  }

  @Test func aMappingMayFindThatEveryValueIsLost() throws {
    #expect(try mapped(write: #""value":"a""#, read: #""output":null"#).answer("linearizable") == "violated")
  }

  private func mapped(write: String, read: String) throws(LogError) -> RecordedHistory {
    let records = [#"{"f":"put","start":1,"end":2,\#(write)}"#, #"{"f":"get","start":3,"end":4,\#(read)}"#]
    let lines = records.enumerated().map { MappedLine(.operation, number: $0 + 1, text: Array($1.utf8)) }
    return try RecordedHistory(mapped: [("log", lines)], name: "log", options: ReadingOptions()) { false }
  }

  @Test func etcdsFormatRefusesRulesForOutcomes() throws {
    let text =
      #"{"ClientId":0,"Input":{"Type":"range","Range":{"Start":"k"}},"Call":5,"Output":{"Revision":1},"Return":6}"#
    #expect(try history(text).typeName == "etcd")
    let error = #expect(throws: LogError.self) { try history(text, [.init("--outcome", "info:q=no")]) }
    #expect(error?.reason.hasPrefix("--outcome info:q=no: the outcomes in etcd's format are fixed") == true)
  }
}
