import Testing

@testable import DistCheckDriver

/// Marks must never change what a guard means, so an expression is only split where `&&` is its outermost operator.
@Suite struct MarkedConditionTests {
  @Test(arguments: [
    ("a && b", 2), ("a &&\n b\n && c", 3), ("a?.b == nil && !c! && d[0 ..< 1].e", 3), ("(a || b) && c", 2),
    ("a && b || c", 1), ("a && N < 3 || b > 2", 1), ("a && b ? c : d", 1), ("a && b ?.init(c) : d", 1),
    ("a && b ==> c", 1), ("a && b ⇒ c", 1),
    ("a.contains { b && c }", 1), ("\"&&\" == a && b == \"}\"", 2), ("true", 0),
    ("guard a, let b = c else { return false }\n return d", 4), ("guard a else { return true }\n return b", 1),
    ("switch a {\n case .b: c && d\n default: false }", 3), ("if a { b } else { c }", 2),
  ]) func conditions(body: String, marks: Int) {
    let source = "Action(\"A\") { s in \(body) } then: { s in s.a = b && c }\n"
    let marked = MarkedConditions.texts(for: [source])[0]
    #expect(marked.ranges(of: "SpecificationProgram.condition(").count == marks, "\(marked)")
    #expect(marked.count { $0 == "\n" } == source.count { $0 == "\n" })
  }

  private func marked(_ body: String, after declarations: String = "") -> String {
    MarkedConditions.texts(for: [declarations, "Action(\"A\") { s, k in \(body) } then: { _, _ in }\n"])[1]
  }

  @Test func anOperatorMayHaveAnotherPrecedence() {
    #expect(marked("a && b ^ c", after: "infix operator ^ : LogicalDisjunctionPrecedence").contains("a && b ^ c) "))
  }

  /// The tabs of a description separate the position, the text and the paths.
  @Test(arguments: [
    ("\n// why\n\"a  b\" == s.name", #"\t\"a  b\" == s.name\tname""#),
    ("s.a // one\r\n || s.b", #"\ts.a || s.b\ta\tb""#),
    ("if s.a { return false }\nouter: for x in s.b { }\nreturn true", #"\t!(s.a)\ta""#),
    ("let mine = s.a[k], other = s.b\nreturn mine.c", #"\ta.#0.c", keys: [k]"#),
    ("let mine = s.a[k]\nlet k = 1\nreturn mine.c", #"\ta.*.c", keys: []"#),
    ("var i = 0\nlet mine = s.a[i]\ni += 1\nreturn mine.c", #"\ta.*\t?", keys: []"#),
    ("var s = s\ns.a += 1\nreturn s.a > 0", #"\ts.a > 0\t?\t"#),
    ("if case .idle = s.a { return s.b }\nreturn false", #"\tcase .idle = s.a\ta""#),
  ]) func descriptions(body: String, expected: String) { #expect(marked(body).contains(expected), "\(marked(body))") }
}
