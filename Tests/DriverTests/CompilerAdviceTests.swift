import Foundation
import TestSupport
import Testing

@testable import DistCheckDriver

/// Tests the hints added to Swift 6.3's error messages. In each source, `^` marks the position of the error.
@Suite(.timed) struct CompilerAdviceTests {
  private static let constant: String = "cannot assign to property: 's' is a 'let' constant"
  private static let immutable: String = "left side of mutating operator isn't mutable: 'self' is immutable"

  private func advice(_ source: String, _ message: String) -> String {
    let rows = source.prefix { $0 != "^" }.components(separatedBy: "\n")
    let error = "a.swift:\(rows.count):\(rows[rows.count - 1].utf8.count + 1): error: \(message)"
    return CompilerAdvice.lines(for: error, sources: ["a.swift": source.replacing("^", with: "")]).joined()
  }

  private static let advised: [(String, String, Int, String)] = [
    ("Action(a) { s in s.^n = 1 } then: { s in }", constant, 1, "can only read"),
    ("func f(_ s: State) {\ns.^n = 1 }", constant, 1, "s: inout State"),
    ("struct A: Specification { var n = 0\nfunc f() { n ^+= 1 } }", immutable, 2, "write s.n"),
    ("struct State { var n = 0 }\nAction(a) { s in ^n = 1 }", "cannot find 'n' in scope", 2, "write s.n"),
    ("enum E { case a, added }\nf(.^aded)", "type 'A<n>.E' has no member 'aded'", 2, "did you mean added?"),
    ("Action(a) { s in true }^ then { s in }", "consecutive statements on a line", 1, "} then: {"),
    ("var n = Network<2, M>(^)", "missing argument for parameter #1 in call", 1, "(.unordered)"),
    ("var q = ^Queue<Int>()", "generic type 'Queue' specialized with too few", 1, "q needs a capacity"),
    ("var q = ^Queue<2, String>()", "'String' does not conform to protocol 'BitwiseCopyable'", 1, "write [String]"),
    ("var s = ^Store<K, 1, [Int], 2>()", "'[Int]' does not conform to protocol 'BitwiseCopyable'", 1, "fixed size"),
    ("enum M: Equatable {}\n^x", "'A.M' does not conform to protocol 'NetworkMessage'", 1, "Equatable, NetworkMessage"),
    ("^x", "type 'Int' does not conform to protocol 'NetworkMessage'", 1, "case value(Int)"),
    ("enum C { case a }\n^Action()", "requires that 'A.C' conform to 'Finite'", 1, "enum C: Enumeration"),
    (
      "struct ^S: Variables { var a: Int?; var b: Int { 1 }\nvar c: [Int: Job] }",
      "type 'A.S' does not conform to protocol 'Variables'", 2, "var c: [Int: Job] = [:]"
    ),
    (
      "struct ^A: Specification {\nstruct State {} }", "type 'A' does not conform to protocol 'Specification'", 2,
      "struct State: Variables"
    ),
  ]

  private static let returned: String =
    "cannot convert return expression of type 'A.State' to return type 'Initial<A.State>'"
  private static let processes: String = "var p = Node.Processes<L>()\n"

  private static let guesses: [(String, String, Int, String)] = [
    ("var initial: Initial<State> { let n = 1\nreturn ^State(n: n) }", returned, 2, "remove the word return"),
    ("var initial: Initial<State> { if a { return ^x }\nreturn y }", returned, 1, "return […]"),
    ("var initial: Initial<State> { if a { return x }\nreturn ^y }", returned, 2, "return […]"),
    ("var properties: P { ^Never(a) { s in b } }", "no exact matches in call", 1, "!(condition)"),
    ("var properties: P { ^Invariant(a) { s in b } }", "cannot find 'Invariant' in scope", 1, "write Always("),
    ("var actions: A { ^Drop(a) }", "cannot find 'Drop' in scope", 1, "losing:"),
    ("Role(p) { ^Step(a) { s, me in } }", "cannot convert value of type 'Property<State>'", 1, "every Step"),
    ("Role(p) { ^Wait(a) { s, me in b } }", "cannot find 'Wait' in scope", 1, "write Await("),
    ("Always^ { s in b }", "missing argument for parameter #1 in call", 1, "needs a name"),
    ("LeadsTo(a) { s in b } to: ^{ s in c }", "extra trailing closure passed in call", 1, "then:"),
    ("Action(a) { s in }.fair(^)", "missing argument for parameter 'where' in call", 1, "fairness: .weak)"),
    ("On(a) { s in }.^fairness(.strong.each)", "has no member 'fairness'", 1, "On(…, fairness: .strong.each)"),
    (processes + "s.p.^map { f }", "'Processes<N, 2, L>' has no member 'map'", 2, "Node.all.map({ s.p[$0] })"),
    (processes + "s.p.count^(where: f)", "(have 'where:', expected 'at:')", 2, "Node.all.map"),
    (processes + "for q in s.^p {}", "for-in loop requires 'Processes<N, 2, L>'", 2, "Node.all.map"),
    ("On(a, \\.net) { s, m in\n}^", "missing argument for parameter 'then' in call", 1, "receiving: \\.net)"),
    ("On(a, \\.net, ^M.self, fairness: .weak) {}", "cannot convert", 1, "receiving: \\.net, fairness: .weak)"),
    ("enum M { case b(Int) }\n^On(a, \\.net, .b) {}", "that 'M' conform to 'AddressedMessage'", 2, "write M.b"),
    ("On(a, n, M.b) { ^s in }", "contextual closure type '(inout S)' expects 2 arguments, but 1 was", 1, "the case"),
    (
      "struct Job {}\na ^!= b",
      "operator function '!=' on 'BinaryInteger' requires that 'A.Job' conform to 'BinaryInteger'",
      1, "struct Job: Equatable"
    ),
    ("s.net.^append(m)", "value of type 'Network<2, M>' has no member 'append'", 1, "send(message)"),
    ("Network(.^lossy)", "type 'Transport' has no member 'lossy'", 1, ".unordered.losing"),
    ("for (k, v) in ^s.m {}", "for-in loop requires 'N.Map<Int>' to conform to 'Sequence'", 1, "map.entries"),
    ("s.m.^filter { f }", "type 'N.Map<P>' (aka 'Map<ID<K, 2>, 2, P>') has no member 'filter'", 1, ".values.filter"),
    ("a ^< b", "requires that 'N' (aka 'ID<K, 2>') conform to 'Comparable'", 1, "a.index < b.index"),
    ("(1, a) ^< (1, b)", "operator '<' cannot be applied to two '(Int, N)' (aka '(Int, ID<K, 2>)')", 1, "a.index"),
  ]

  private static let noInitializer: String = "'A.Step' cannot be constructed because it has no accessible initializers"

  private static let designs: [(String, String, Int, String)] = [
    ("enum Step {}\nvar properties: P { ^Step(a) { b, c in d } }", noInitializer, 2, "enum Step on line 1 hides"),
    ("struct A { struct Role {}\nvar actions: A {\nRole(p) {\n^Line(a) } } }", "cannot infer", 3, "DistCheck.Role"),
    ("struct A { enum Step {} }\nextension A { var properties: P { ^Step(a) {} } }", noInitializer, 2, "hides"),
    ("struct Packet {}\nvar n: Network<2, ^Packet<N, B>>", "cannot specialize non-generic type", 2, "DistCheck.Packet"),
    (
      "struct Packet {}\nn.^send(m, from: a, to: b)",
      "instance method 'send(_:from:to:)' requires the types 'A.Packet' and 'Packet<Int, A.Packet>' be equivalent", 2,
      "your own Packet hides"
    ),
    ("var p = ^Process<Locals>()", "cannot find 'Process' in scope", 1, "Single.Processes<Locals>"),
    ("var p = Node.^Process<L>()", "type 'A.Node' has no member 'Process'", 1, "write Node.Processes<L>"),
    ("Action(a) ^{ s in\nawait f() }", "to parameter expecting synchronous function type", 2, "cannot await"),
    ("var ^d = Door()", "struct 'State' has non-Copyable type 'Door'", 1, "~Copyable type Door"),
    ("var d: ^[Door]", "type 'Door' does not conform to protocol 'Copyable'", 1, "~Copyable type Door"),
    ("^Action(a, for: N.self, b, [c, d], each: f) {}", "cannot conform to 'Sequence'", 1, "Node.all"),
    ("Action(a, for: b, each: \\.c, each: ^\\.d) {}", "cannot convert key path", 1, "takes a closure"),
    (
      "^Action(a, for: b) { s, b in d } then: { s, b, e in }", "type '()' cannot conform to 'Sequence'", 1,
      "one parameter for each"
    ),
    ("^Action(a, for: b, c) { s, b, c in }", "the compiler is unable to type-check this expression", 1, "a: Int"),
    ("Action(a, for: e, each: b, each: c, ^each: d) {}", "extra argument", 1, "at most two each:"),
    ("Action(a, each: b, each: c, each: d, ^each: e) {}", "extra argument", 1, "at most three each:"),
    ("Action(a, each: \\.b, each: c, each: ^\\.d) {}", "cannot convert key path", 1, "takes a closure"),
    (
      "Action(a, for: b, c, each: ^{ s, b in d }) {}",
      "contextual closure type '(borrowing S, Int, Int) -> [Int]' expects 3 arguments, but 2 were used", 1,
      "all earlier parameters"
    ),
  ]

  @Test(arguments: advised + guesses + designs)
  func pointsAtTheLineToChange(source: String, message: String, line: Int, code: String) {
    let text = advice(source, message)
    #expect(text.hasPrefix("a.swift:\(line): ") && text.contains(code), "\(text)")
  }

  @Test(arguments: [
    ("Action(a) { s in true } then: { s in s.^n = 1 }", constant),
    ("Always(a) { t in let s = t; s.^n = 1 }", constant),
    ("func mayStop(_ s: State) -> Bool { s.^n = 1 }", constant),
    ("struct A: Specification { struct State { var n = 0; func f() { n ^+= 1 } } }", immutable),
    ("func f() -> Initial<State> { return ^State() }", returned),
    ("func Never() {}; var properties: P { ^Never(a) }", "no exact matches in call"),
    ("var properties: P { ^Step(a) { s, t in b } }", "no exact matches in call"),
    ("var actions: A { Action(a) { s in ^Rule(b) } }", "cannot find 'Rule' in scope"),
    ("Action(a) { s in }.fair(^for: N.self)", "missing argument for parameter 'where' in call"),
    ("var p = Node.Processes<L>(); s.p.^seen", "'Processes<N, 2, L>' has no member 'seen'"),
    ("On(a, \\.net, M.b) { s in ^x }", "cannot find 'x' in scope"),
    ("struct B { enum Step {} }; struct A { var properties: P { ^Step(a) {} } }", noInitializer),
    ("struct Step {}; var actions: A { Action(a) { s in ^Step(b) } }", noInitializer),
    ("Action(a, for: N.self, [b, c], each: f) { s, a, b, c in ^x }", "cannot find 'x' in scope"),
    ("func f() { ^s.n = 1 }", "cannot find 's' in scope"),
    ("let a = 1^ let b = 2", "consecutive statements on a line must be separated by ';'"),
    (
      "struct Job {}; a ^== 1",
      "operator function '==' on 'BinaryInteger' requires that 'Job' conform to 'BinaryInteger'"
    ),
  ])
  func isSilentAboutOtherCauses(source: String, message: String) { #expect(advice(source, message) == "") }

  @Test func isolatesEffectsWithNamedParameters() {
    let source = "Action(a) { s in g } then: { s in e }; On(b) { (s, m) in f }; Action(c) { $0.n = 1 }"
    let text = IsolatedStatements(source, statements: []).text
    #expect(text.matches(of: /distcheckEffect\(\) \{ (\S+)/).map(\.1) == ["e", "f"])
  }
}
