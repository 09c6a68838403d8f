import DistCheckLogs
import TestSupport
import Testing

@testable import DistCheckHistories

/// Tests conditional writes whose conditions, versions and refusals are recorded in unusual ways.
@Suite(.timed) struct HiddenConditionTests {
  /// Records in which each step, such as `put x a` or `get x a, 'note': 1`, runs after the one before.
  private func history(_ steps: [String], _ options: String = "") throws(LogError) -> RecordedHistory {
    let lines = steps.enumerated().map { index, step in
      let head = step.prefix { $0 != "," }.split(separator: " ")
      let value = head.count > 2 ? "'\(head[2])'" : "null"
      return "{'client': \(index % 2), 'op': '\(head[0])', 'key': '\(head[1])', 'value': \(value), "
        + "'start': \(2 * index + 1), 'end': \(2 * index + 2)\(step.drop { $0 != "," })}"
    }
    var reading = ReadingOptions()
    for option in TriedAdvice.suggestions(in: options).joined() { reading.apply(option) }
    return try RecordedHistory(parsing: lines.joined(separator: "\n").replacing("'", with: "\""), options: reading)
  }

  private func answer(_ steps: [String], _ options: String = "") throws -> String {
    try history(steps, options).answer("linearizable")
  }

  /// Each printed reading, with the verdict that it leads to.
  private func readings(_ steps: [String], _ given: String = "") throws -> [String] {
    try history(steps, given).report("linearizable").gaps.flatMap(\.readings).map { reading in
      let options = reading.map(\.description).joined(separator: " ")
      return "\(options): \(try answer(steps, "\(given) \(options)"))"
    }
  }

  // MARK: Conditions without a role

  @Test(arguments: [
    ("'q': '$'", "q"), ("'q': ['$']", "q"), ("'q': [{'w': 1, 'z': '$'}]", "q"), ("'q': 'tag = $'", "q"),
    ("'a': {'b': {'q': '$'}}", "a.b.q"),
  ])
  func aLostUpdateIsNoticedIfEveryWriteHasACondition(template: String, field: String) throws {
    func steps(_ last: String) -> [String] {
      let puts = [
        ("x a", "-"), ("y b", "-"), ("y c", "7d4"), ("x d", "9f1"), ("y e", "3c7"), ("x f", "e52"), ("x g", last),
      ]
      return puts.map { "put \($0), \(template.replacing("$", with: $1))" } + ["get x g"]
    }
    #expect(try answer(steps("b08")) == "holds")
    #expect(try answer(steps("e52")) == "inconclusive")
    #expect(try history(steps("e52")).repeatedTokens == [RepeatedToken(field: field, lines: [6, 7])])
    #expect(try answer(steps("e52"), "--ignore \(field)") == "holds")
  }

  @Test(arguments: [2, 5, 12]) func aSettingOfWritesIsNoToken(choices: Int) throws {
    var random = SplitMix64(seed: 1)
    let puts = (0..<120).map { "put k\($0 % 40) v\($0), 'q': 's\(Int.random(in: 0..<choices, using: &random))'" }
    #expect(try history(puts + ["get k0 v80"]).repeatedTokens.isEmpty)
  }

  @Test(arguments: [("'q': 't1'", "--field if-version=q --field version=r"), ("'q': 'a'", "--field expected=q")])
  func aDeleteMayBeTheOnlyConditionalUpdate(condition: String, options: String) throws {
    let steps = ["put x a", "get x a, 'r': 't1'", "put x b", "get x b, 'r': 't2'", "delete x, \(condition)"]
    #expect(try readings(steps).first == "\(options): violated")
  }

  @Test(arguments: ["if-value", "expected"]) func expectingNullMayRequireAnAbsentKey(field: String) throws {
    let steps = ["put x a, '\(field)': null", "put x b, '\(field)': null", "put x c, '\(field)': 'b'", "get x c"]
    #expect(
      try readings(steps) == ["--outcome ok:\(field)=null: holds", "--outcome if-absent:\(field)=null: violated"])
  }

  @Test func aCorrectHistoryIsOfferedTheRoleOfItsCondition() throws {
    let steps = ["put x a", "get x a, 'r': 't1'", "put x b, 'q': 't1'", "get x b, 'r': 't2'"]
    #expect(try readings(steps) == ["--field if-version=q --field version=r: holds", "--ignore q: holds"])

    let error = #expect(throws: LogError.self) { try history(steps + ["put x c, 'q': 't1', 'result': false"]) }
    #expect(error?.reason.contains("pass --field if-version=q --field version=r;") == true)
  }

  @Test func anUnknownFunctionMayRequireAnAbsentKey() throws {
    let steps = ["create x a", "create x b", "get x b"]
    let reason = #expect(throws: LogError.self) { try history(steps) }?.reason ?? ""
    let verdicts = try TriedAdvice.suggestions(in: reason).prefix(2).map {
      "\($0[0]): \(try answer(steps, "\($0[0])"))"
    }
    #expect(verdicts == ["--function create=write-if-absent: violated", "--function create=write: holds"])
  }

  @Test(arguments: ["'result': false", "'error': 'compare failed'", "'status': 412"])
  func theRefusalOfACreationIsChecked(refusal: String) throws {
    let option = "--function create=write-if-absent"
    let steps = ["create x a", "get x a", "put x b", "create x c, \(refusal)", "get x b"]
    #expect(try answer(steps, option) == "holds")
    #expect(try answer(steps + ["create y d, \(refusal)"], option) == "violated")
  }

  @Test func aCreationNeedsNoNamedFields() throws {
    var options = ReadingOptions()
    options.setFunction("setnx", to: "write-if-absent")
    let text = "0 :invoke :setnx 1\n0 :ok :setnx 1\n1 :invoke :setnx 2\n1 :ok :setnx 2"
    #expect(try RecordedHistory(parsing: text, options: options).answer("linearizable") == "violated")
  }

  // MARK: Values that every write has

  @Test(arguments: ["true", "false", "NX"]) func aFlagOnEveryWriteMayRequireAnAbsentKey(flag: String) throws {
    let field = "'q': " + (flag == "NX" ? "'NX'" : flag)
    let steps = ["put x a, \(field)", "put y b, \(field)", "put z d, \(field)", "get x a"]
    #expect(try answer(steps) == "holds")
    #expect(
      try readings(steps + ["put x c, \(field)", "get x c"]) == [
        "--outcome if-absent:q=\(flag): violated", "--ignore q: holds",
      ])
  }

  @Test func aFlagIsHarmlessIfOverwritingIsNormal() throws {
    func steps(failures: Int, _ ending: String) -> [String] {
      (0..<20).map { "put k\($0 % 2) v\($0), 'q': true" } + (0..<failures).map { "put k0 w\($0), 'q': true, \(ending)" }
        + ["get k0 v18"]
    }
    #expect(try answer(steps(failures: 0, "")) == "holds")
    #expect(try answer(steps(failures: 2, "'status': 'fail'")) == "holds")
    #expect(try answer(steps(failures: 20, "'status': 'fail'")) == "inconclusive")
    #expect(try answer(steps(failures: 1, "'error': 'compare failed'")) == "inconclusive")
  }

  @Test func aFlagThatReadsHaveTooIsNoCondition() throws {
    #expect(try answer(["put x a", "put x b", "get x b"].map { "\($0), 'q': true" }) == "holds")
  }

  @Test func clientsThatRaceToCreateAKeyDoNotMakeOverwritingNormal() throws {
    let writes = (0..<8).map {
      #"{"client": \#($0), "cmd": "SET", "args": ["x", "v\#($0)", "NX"], "start": 1, "end": 2}"#
    }
    let read = #"{"client": 0, "cmd": "GET", "args": ["x"], "reply": "v3", "start": 3, "end": 4}"#
    let report = try RecordedHistory(parsing: (writes + [read]).joined(separator: "\n")).report("linearizable")
    #expect(report.gaps.flatMap(\.readings).map { "\($0[0])" } == ["--outcome if-absent:args.2=NX", "--ignore args.2"])
  }

  // MARK: Nested fields

  @Test func aRoleCanBeDeepInsideAReply() throws {
    func steps(_ code: Int) -> [String] {
      [
        "put x a, 'r': {'m': {'c': 200}}", "put x b, 'r': {'m': {'c': \(code)}}",
        "get x, 'r': {'m': {'c': 200}, 'items': [{'v': 'a'}]}",
      ]
    }
    let options = "--field status=r.m.c --field result=r.items.0.v"
    #expect(try answer(steps(503), options) == "holds")
    #expect(try answer(steps(200), options) == "violated")
  }

  @Test func aVersionIsFoundAtAnyDepth() throws {
    let steps = [
      "put x a", "get x a, 'o': {'m': {'r': 't1'}}", "put x b, 'p': {'m': {'q': 't1'}}",
      "get x b, 'o': {'m': {'r': 't2'}}",
    ]
    let option = "--field if-version=p.m.q --field version=o.m.r"
    #expect(try readings(steps).first == "\(option): holds")
    #expect(try readings(steps + ["put x c, 'p': {'m': {'q': 't1'}}"]).contains("\(option): violated"))
  }

  @Test func aResultDeepInsideAReplyIsOffered() {
    let steps = ["put x a, 'output': {'m': {'c': 1}}", "get x, 'output': {'m': {'c': 1}, 'item': {'v': 'a'}}"]
    let reason = #expect(throws: LogError.self) { try history(steps) }?.reason ?? ""
    #expect(TriedAdvice.suggestions(in: reason) == [[.init("--field", "result=output.item.v")]])
  }

  @Test func fieldsThatAreMissingTogetherNeedOneQuestion() throws {
    let fields = "'s': {'a': 1, 'b': 2}"
    let steps = ["put x a, \(fields)", "get x a, \(fields)", "put x b", "get x b, \(fields)"]
    #expect(try history(steps).marks.count == 1)
    #expect(try readings(steps).last == "--ignore s.a --ignore s.b: holds")
  }

  @Test func aFieldThatRepeatsTheKeyIsHarmless() throws {
    let puts = ["x a", "x b", "y c", "x d"].map { "put \($0), 'm': {'q': '\($0.prefix(1))'}" }
    #expect(try answer(puts + ["get y c", "get x d"]) == "holds")
  }

  @Test func aFieldCalledVersionMayBeTheCondition() throws {
    let steps = [
      "create x a", "get x a, 'version': 0", "put x b, 'version': 0", "get x b, 'version': 1", "put x c, 'version': 1",
    ]
    #expect(try readings(steps, "--function create=write-if-absent").first == "--field if-version=version: holds")
  }

  // MARK: Spellings

  @Test func aStarRequiresAnAbsentKey() throws {
    #expect(try answer(["put x a, 'q': '*'", "put x b, 'q': '*'", "get x b"], "--field if-absent=q") == "violated")
  }

  @Test(arguments: ["'-'", "'none'", "false"]) func aPlaceholderIsNoVersion(text: String) throws {
    let steps = ["put x a, 'if-version': \(text), 'version': 1", "put x b, 'if-version': \(text), 'version': 2"]
    #expect(try answer(steps) == "holds")
    #expect(try answer(["get x", "get x"] + steps) == "violated")
  }

  @Test(arguments: ["'e1'", #"'W/\'e1\''"#, "['e1']"]) func aVersionMayBeSpeltInSeveralWays(text: String) throws {
    let steps = [#"put x a, 'version': '\'e1\''"#, "put x b, 'if-version': \(text), 'version': 'e2'"]
    #expect(try answer(steps) == "holds")
    #expect(try answer(steps + [#"put x c, 'if-version': '\'e1\'', 'version': 'e3'"#]) == "violated")
  }

  @Test func aVersionMayBeTheOnlyThingInAReply() throws {
    let steps = ["put x a, 'response': {'r': 't1'}", "get x a, 'response': {'r': 't1'}"]
    #expect(try answer(steps) == "holds")
  }

  // MARK: Refusals

  @Test(arguments: [("result", "'OK'"), ("version", "1")])
  func aMissingReplyMayBeARefusal(field: String, reply: String) throws {
    let steps = ["put x a, 'if-absent': true, '\(field)': \(reply)", "put x b, 'if-absent': true", "get x a"]
    #expect(
      try readings(steps) == [
        "--outcome info:put:\(field)=null: holds", "--outcome mismatch:put:\(field)=null: holds",
        "--outcome ok:put:\(field)=null: violated",
      ])
  }

  @Test func aRefusalMayFollowASuccessfulAttempt() throws {
    func steps(retries: Int) -> [String] {
      ["put x a, 'version': 1, 'q': 0", "put x b, 'if-version': 1, 'error': 'BadVersion', 'q': \(retries)", "get x b"]
    }
    #expect(try answer(steps(retries: 0)) == "violated")
    #expect(try readings(steps(retries: 1)) == ["--outcome info:q=1: holds", "--ignore q: violated"])
  }

  // MARK: Reports

  @Test func aCounterexampleShowsThePutThatCannotHaveSucceeded() throws {
    let history = try history(["put x a, 'if-version': 7, 'version': 8", "get x a, 'version': 8"])
    #expect(history.report("sequential").findings.first?.verdict.violation?.core == [0, 1])
    #expect(!history.remarks.contains { $0.hasPrefix("Unused fields") })
  }

  @Test func remarksDescribeOnlyWhatTheFileHas() throws {
    let remarks = try history(
      ["put x a, 'q': 'nx'", "put x b, 'q': 'nx', 'r': 'no'", "get x a"],
      "--outcome if-absent:q=nx --outcome mismatch:r=no"
    ).remarks
    #expect(remarks.contains("--outcome if-absent:q=nx applies to 2 operations."))
    #expect(!remarks.contains { ["Versions", "Errors", "Unused"].contains(where: $0.hasPrefix) })
  }
}
