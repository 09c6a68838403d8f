import DistCheckKernel
import DistCheckScenarios
import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct ValueConditionTests {
  private func evaluate(_ text: String) throws -> Bool {
    var state = JobBoard.State()
    state.post("*]\"")
    state.post("load")

    let system = try JobBoard().lowered()
    return try FieldCondition(text, of: system.shownShape).isTrue(of: system.layout.value(of: state))
  }

  @Test(arguments: [
    #"last == "load""#, #""load" == last"#, #"last != "last""#, #"last.hasPrefix("lo")"#, #"last contains "oa""#,
    "last.count == 4", #"last < "m""#, #"last == "\u{6C}oad""#, #"seen.contains("*]\"")"#, #"!(seen contains "oa")"#,
    "slots == [0, 0]", "slots[1] == 0", "slots.count == 2", #"jobs["x"] == nil"#, "jobs[last]?.tries == 0",
    "jobs.keys == seen", "jobs != [:]", #"jobs == ["load": (tries: 0), _: _]"#, "jobs.contains { $0.key == last }",
    "jobs.values.allSatisfy { $0.owner == nil }", #"(jobs[last]?.owner ?? "x") == "x""#, "load == 1", "load / 2 == 0.5",
    "load > -1e-3", #"chain == .link("load", _)"#, #"chain == .link(_, .link("*]\"", .end))"#,
    #"chain contains "*]\"""#,
  ])
  func trueConditions(text: String) throws {
    #expect(try evaluate(text))
    #expect(try !evaluate("!(\(text))"))
  }

  @Test(arguments: [
    ("last == ab", "not a quoted string"), ("last < 1", "not a quoted string"), ("last.first == 1", "on a string"),
    ("load % 2 == 0", "needs two integers"), ("slots[0.5] == 0", "not an integer"), ("jobs == []", "not a dictionary"),
    ("chain == .link(_, .link(_, _))", "_ cannot be used inside"), (#"last == "a\""#, "missing closing"),
  ])
  func mistakes(text: String, reason: String) {
    let mistake = #expect(throws: FieldCondition.Mistake.self) { try evaluate(text) }
    #expect(mistake?.reason.contains(reason) == true)
  }

  @Test(arguments: [
    (#"Post( "a b" )"#, 1), (#"Post("ab")"#, 1), (#"Post("*]\"")"#, 1), (#"Post("*")"#, 0), ("Post(*)", 3),
  ])
  func stringsInScenarioStepsAreLiteral(step: String, count: Int) throws {
    #expect(try GuidedExecution(of: JobBoard().lowered()).successors(matching: step).count == count)
  }

  /// The type contains itself by way of an enum's payload, which must not make its shape infinite.
  struct Folders: Specification {
    enum Content: Hashable { case empty, folders([Folder]) }
    struct Folder: Hashable { var content: Content }
    struct State: Variables { var roots = [Folder(content: .folders([Folder(content: .empty)]))] }
    var actions: Actions<State> { Action("Empty") { s in s.roots[0].content = .empty } }
  }

  @Test(arguments: [("roots[0].content == .folders(_)", true), ("roots[0].content == .empty", false)])
  func aTypeThatContainsItself(text: String, isTrue: Bool) throws {
    let system = try Folders().lowered()
    let state = system.layout.value(of: Folders.State())
    #expect(try FieldCondition(text, of: system.shownShape).isTrue(of: state) == isTrue)
  }

  @Test func bracketsInKeysAreText() {
    #expect(Value.field(of: #"jobs["]\"[["].tries"#) == "jobs.tries")
  }
}
