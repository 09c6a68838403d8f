import DistCheckKernel
import DistCheckReporting
import DistCheck
import TestSupport
import Testing

/// Tests the values that `-D` reads.
@Suite(.timed) struct ConstantParserTests {
  enum Policy { case never, after(Int), named(String, tries: Int) }
  struct Edge { var from = 0, to = "" }

  struct Settings: Specification {
    var names: [String] = []
    var members: Set<Int> = []
    var quorums: Set<Set<String>> = []
    var weights: [Int: [Double]] = [:]
    var title = ""
    var lease = Duration.zero
    var limit: Int? = 1
    var owner: String? = "a"
    var voters = Member.Set()
    var edges: [Edge] = []
    var policy = Policy.never
    var range = 0..<1

    struct State: Variables { var log: [Int] = [] }
    var actions: Actions<State> { Action("Rest") { _ in } }
  }

  private func value(of name: String, setTo text: String) throws -> Value {
    let system = try Model("settings", Settings()).setting([(name, text)]).lowered()
    return try #require(system.constants.first { $0.name == name }).value
  }

  @Test(arguments: [
    ("names", "[ann, bob]", #"["ann", "bob"]"#), ("names", "[]", "[]"),
    ("names", #"["a,]", "\"\\\n\u{1}é"]"#, #"["a,]", "\"\\\n\u{01}é"]"#),
    ("members", "[3, -1]", "{-1, 3}"), ("quorums", "{{b, a}, {}}", #"{{"a", "b"}, {}}"#),
    ("weights", "[2: [0.5], 1: []]", "[1: [], 2: [0.5]]"), ("weights", "[:]", "[:]"),
    ("title", "two words: 1", #""two words: 1""#), ("title", "nil", #""nil""#),
    ("lease", "200ms", "0.2 seconds"), ("lease", "2m", "120.0 seconds"),
    ("limit", "nil", "nil"), ("limit", "Int.max", "\(Int.max)"), ("owner", "nil", "nil"), ("owner", "b", #""b""#),
    ("voters", "{n0, 3}", "{n0, n3}"), ("edges", "[(1, b)]", #"[(from: 1, to: "b")]"#),
    ("policy", "after(2)", "after(2)"), ("policy", "named(x, 2)", #"named("x", tries: 2)"#),
    ("policy", "never", "never"),
  ])
  func readsWhatReportsPrint(name: String, text: String, printed: String) throws {
    let expected = try value(of: name, setTo: text)
    #expect(expected.description == printed)
    #expect(try value(of: name, setTo: printed) == expected)
    #expect(try value(of: name, setTo: JSON(expected).description) == expected)
  }

  @Test(arguments: [
    ("ann", "owner=ann"), ("nil", #"owner="nil""#), ("", #"owner="""#), ("a,b", #"owner="a,b""#),
    ("1...3", #"owner="1...3""#), ("it's [x]", #"owner="it's [x]""#), ("a\nb", #"owner="a\nb""#),
  ])
  func readsTheSettingsOfAReport(string: String, printed: String) throws {
    #expect(JSON.Member(key: "owner", value: .string(string)).setting == printed)
    #expect(try value(of: "owner", setTo: String(printed.dropFirst(6))).description == string.debugDescription)
  }

  @Test func theLargestIntegerHasAName() {
    #expect(JSON.Member(key: "limit", value: JSON(Value.integer(.max))).setting == "limit=Int.max")
  }

  @Test(arguments: [
    ("names", "ann", #""ann" is not an array"#), ("names", "[a,,b]", "is not an array"),
    ("names", "['a']", "is not a string"), ("names", #"["a" "b"]"#, "is not a string"),
    ("names", "[[a]]", "is not a string"), ("title", #""\q""#, "is not a string"),
    ("members", "{1, 1}", "contains 1 twice"), ("members", "{1, x}", #""x" is not an integer"#),
    ("weights", "[1]", "is not a dictionary"), ("lease", "3", "is not a duration"),
    ("voters", "{4}", "is not one of n0, n1, n2, n3"), ("edges", "[(to: b, from: 1)]", "(from: …, to: …)"),
    ("policy", "after", "is not one of"), ("range", "0..<2", "cannot be set by -D"),
  ])
  func refusesOtherTexts(name: String, text: String, reason: String) {
    let error = #expect(throws: ConstantError.self) { try Model("settings", Settings()).setting([(name, text)]) }
    #expect(error?.reason.contains(reason) == true, "\(error?.reason ?? "")")
  }
}
