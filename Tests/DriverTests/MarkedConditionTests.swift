import Testing

@testable import DistCheckDriver

/// Marks must never change what a guard means, so an expression is only split where `&&` is its outermost operator.
@Suite struct MarkedConditionTests {
  @Test(arguments: [
    ("a && b", 2), ("a &&\n b\n && c", 3), ("a?.b == nil && !c! && d[0 ..< 1].e", 3), ("(a || b) && c", 2),
    ("a && b || c", 1), ("a && N < 3 || b > 2", 1), ("a && b ? c : d", 1), ("a && b ==> c", 1), ("a && b ⇒ c", 1),
    ("a.contains { b && c }", 1), ("\"&&\" == a && b == \"}\"", 2), ("true", 0),
    ("guard a, let b = c else { return false }\n return d", 4), ("guard a else { return true }\n return b", 1),
    ("switch a {\n case .b: c && d\n default: false }", 3), ("if a { b } else { c }", 2),
  ]) func conditions(body: String, marks: Int) {
    let source = "Action(\"A\") { s in \(body) } then: { s in s.a = b && c }\n"
    let marked = MarkedConditions.texts(for: [source])[0]
    #expect(marked.ranges(of: "SpecificationProgram.condition(").count == marks, "\(marked)")
    #expect(marked.count { $0 == "\n" } == source.count { $0 == "\n" })
  }
}
