import DistCheckLogs
import TestSupport
import Testing

@testable import DistCheckHistories

/// A verdict stands only if it does not depend on a value that has no role.
@Suite(.timed) struct UnexplainedValueTests {
  /// Records in which a client runs each step, such as `put a` or `get a, 'note': 1`, after the one before.
  private static func records(_ steps: [String], valueOfReads: String = "value") -> String {
    steps.enumerated().map { index, step in
      let head = step.prefix { $0 != "," }.split(separator: " ")
      let value = head.count > 1 ? "'\(head[1])'" : "null"
      let times = "'start': \(2 * index + 1), 'end': \(2 * index + 2)"
      let name = head[0] == "get" ? valueOfReads : "value"
      return "{'client': 0, 'op': '\(head[0])', 'key': 'x', '\(name)': \(value), \(times)\(step.drop { $0 != "," })}"
    }.joined(separator: "\n").replacing("'", with: "\"")
  }

  private func history(_ text: String, _ options: String = "") throws(LogError) -> RecordedHistory {
    var reading = ReadingOptions()
    for option in TriedAdvice.suggestions(in: options).joined() { reading.apply(option) }
    return try RecordedHistory(parsing: text, options: reading)
  }

  /// Each printed reading, with the verdict that it leads to.
  private func readings(_ text: String) throws -> [String] {
    let report = try history(text).report("linearizable")
    #expect(report.summary == .inconclusive)
    return try report.gaps.flatMap(\.readings).map { reading in
      let options = reading.map(\.description).joined(separator: " ")
      return "\(options): \(try history(text, options).answer("linearizable"))"
    }
  }

  @Test func aMarkedWriteThatWasReadMayHaveFailed() throws {
    let text = Self.records(["put a, 'q': 'fine'", "get a, 'q': 'fine'", "put b, 'q': 'odd'", "get b, 'q': 'fine'"])
    #expect(
      try readings(text) == [
        "--outcome info:q=odd: holds", "--outcome fail:q=odd: violated", "--outcome if-absent:q=odd: violated",
        "--ignore q: holds",
      ])
  }

  @Test(arguments: [
    ("'errors': []", "'errors': ['timeout']"), ("'err': null", "'err': {}"), ("'level': 'info'", "'level': 'error'"),
    ("'a': {'b': {'c': 1}}", "'a': {'b': {'c': 2}}"), ("'node': 'n1'", "'node': null"),
  ])
  func aMarkMayExplainAViolation(usual: String, marked: String) throws {
    let text = Self.records(["put a, \(usual)", "put b, \(marked)", "get, \(marked)", "get a, \(usual)"])
    let readings = try readings(text)
    #expect(readings.first?.hasSuffix("holds") == true && readings.last?.hasSuffix("violated") == true)
  }

  @Test func aViolationAmongUnmarkedOperationsStands() throws {
    let text = Self.records(["put a", "get a", "put b, 'why': 'lost'", "put c", "put d", "put e", "get a"])
    #expect(try history(text).answer("linearizable") == "violated")
  }

  @Test func theRareValueMayBeTheOneForSuccess() throws {
    let text = Self.records(["put a, 'q': 'fine'"] + (1...9).map { "put b\($0)" } + ["get a"])
    #expect(try readings(text).contains("--outcome info:put:q=null: holds"))
  }

  @Test func twoFieldsMayExplainAViolationTogether() throws {
    let text = Self.records(["put a", "get a", "put b, 'p': 'lost'", "put c, 'q': 'lost'", "get a"])
    #expect(try readings(text).first == "--outcome info:p=lost --outcome info:q=lost: holds")
  }

  @Test func aSingleMarkAfterTheSampleIsFound() throws {
    let steps = (0..<600).map { "\($0 % 2 == 0 ? "put" : "get") v\($0 / 2), 'note': 'request \($0) done'" }
    var options = ReadingOptions()
    options.sampleSize = 10
    let clean = try RecordedHistory(parsing: Self.records(steps), options: options)
    #expect(clean.marks.isEmpty && clean.answer("linearizable") == "holds")

    let failure = ["put w, 'note': 'request 600 failed'", "get v299, 'note': 'request 601 done'"]
    let marked = try RecordedHistory(parsing: Self.records(steps + failure), options: options)
    #expect(marked.marks.map(\.description) == ["note=request * failed"])
  }

  @Test func aReplyMayBeARefusal() throws {
    let steps = ["put a, 'reply': 'OK'", "put b, 'reply': 'REJECTED'", "get REJECTED", "get b"]
    let readings = try readings(Self.records(steps, valueOfReads: "reply"))
    #expect(readings.first == "--outcome info:put:reply=REJECTED --outcome info:get:reply=REJECTED: holds")
  }

  @Test func aReplyMayBeThePreviousValue() throws {
    let steps = ["put a, 'reply': null", "put b, 'reply': 'a'", "put c, 'reply': 'b'", "get a"]
    #expect(try history(Self.records(steps, valueOfReads: "reply")).answer("linearizable") == "violated")
  }

  @Test func aLostUpdateDoesNotPass() throws {
    let text = Self.records(["put a", "put b, 'expected': 'a'", "put c, 'expected': 'a'", "get c"])
    #expect(try history(text).answer("linearizable") == "violated")
    #expect(try readings(text.replacing("expected", with: "q")).first == "--field expected=q: violated")

    let versions = Self.records([
      "put a", "get a, 'r': 't1'", "put b, 'q': 't1'", "put c, 'q': 't1'", "get c, 'r': 't3'",
    ])
    #expect(try readings(versions).first == "--field if-version=q --field version=r: violated")
  }

  @Test(arguments: [("SET", #""x", "a", "EX", "600""#), ("SETEX", #""x", "600", "a""#)])
  func theReadsShowWhichArgumentIsTheValue(command: String, arguments: String) throws {
    let text = """
      {"client": 0, "cmd": "\(command)", "args": [\(arguments)], "reply": "OK", "start": 1, "end": 2}
      {"client": 1, "cmd": "GET", "args": ["x"], "reply": "a", "start": 3, "end": 4}
      """
    #expect(try history(text, "--function SETEX=write").answer("linearizable") == "holds")
  }

  @Test(arguments: [
    ("a*c", "abc", true), ("a*c", "ac", false), ("*", "", false), ("", "", true), ("* x *", "a x b x c", true),
    ("-*", "11", false), ("null", nil, true), ("*", nil, false),
  ])
  func patterns(pattern: String, text: String?, matches: Bool) {
    #expect(OutcomeRule.matches(pattern, text) == matches)
  }

  // MARK: Options

  @Test(arguments: ["FAIL", "fail", "failed"]) func aStatusHasTheMeaningThatTheUserGivesIt(word: String) throws {
    let text = Self.records([
      "put a, 'status': 'ok'", "put b, 'status': '\(word)', 'error': 'timeout'", "get b, 'status': 'ok'",
    ])
    #expect(try Set(readings(text)) == ["--error \(word)=fail: violated", "--error \(word)=info: holds"])
  }

  @Test(arguments: [
    ("--field key=k", "--field key=k: there is no such field"),
    ("--field time=start", "--field time=start: a record has a start and an end"),
    ("--field status=q --field error=q", "--field error=q: the field already has the role status"),
    ("--ignore key", "--ignore key: the field has a role"),
    ("--keys pairs", "--keys pairs: the keys are in the field key"),
  ])
  func anOptionIsObeyedOrRefused(options: String, refusal: String) {
    let text = Self.records(["put a, 'q': 'ok'", "get a, 'q': 'ok'"])
    #expect(#expect(throws: LogError.self) { try history(text, options) }?.reason.hasPrefix(refusal) == true)
  }

  @Test func aFormatWithoutFieldsRefusesThem() {
    let error = #expect(throws: LogError.self) { try history("0 :invoke :read nil\n0 :ok :read nil", "--field key=k") }
    #expect(error?.reason == "--field key=k: the file's format has no named fields; leave the option out")
  }

  @Test func adviceThatLeadsNowhereIsWithdrawn() {
    let text = ["put_start", "put_ok", "get_start", "get_ok"].map { #"{"client": 0, "event": "\#($0)", "value": 1}"# }
    let error = #expect(throws: LogError.self) { try history(text.joined(separator: "\n")) }
    #expect(error?.reason == "the event has no type; \(TriedAdvice.mapping)")
  }

  @Test func noRowIsDropped() throws {
    let error = #expect(throws: LogError.self) { try history("client,op,value,start,end\n0,write,1,,2\n1,read,1,3,4") }
    #expect(error?.reason.hasPrefix("the record has no call time") == true && error?.line == 2)

    let rows = ["\"put\"", "null", "\"get\""].enumerated().map {
      #"{"worker": 0, "cmd": \#($1), "key": "x", "value": 1, "t0": \#(2 * $0), "t1": \#(2 * $0 + 1)}"#
    }
    #expect(try history(rows.joined(separator: "\n")).answer("linearizable") == "inconclusive")
  }
}
