import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct FlatRewriterTests {
  private func rewritten(_ source: String) -> String {
    let code = SourceTokens(source)
    return FlatRewriter(source, code, DeclaredNames(in: [code]), DeclaredTypes(in: [source], [code])).flat()
  }

  private func obstacle(_ source: String) -> String? {
    let code = SourceTokens(source)
    return FlatVocabulary(source, code, DeclaredNames(in: [code])).obstacle?.reason
  }

  @Test(arguments: [
    ("func f(_ x: [Int]) -> [String: [Node.Set?]]", "func f(_ x: Array<Int>) -> Dictionary<String, Array<Node.Set?>>"),
    ("f([(term: Int, ID<Nodes, size>)]())", "f(Array<(term: Int, ID<Nodes, size>)>())"),
    ("{ var a = [1], b = [x ? 1 : 2] }", "{ var a = ([1] as Array), b = ([x ? 1 : 2] as Array) }"),
    (#"{ let a = ["k": [0]] }"#, #"{ let a = (["k": ([0] as Array)] as Dictionary) }"#),
    ("{ static let a = f(), n = 3 }", "{ static let a = FlatConstant() <~~  f(), n = 3 }"),
    ("let a: Set<Int> =\n[1]\nfunc f() {}", "let a: Set<Int> = FlatConstant() <~~ \n[1]\nfunc f() {}"),
    ("{ static private let a: Set<Int>=f() >= 1 }", "{ static private let a: Set<Int>= FlatConstant() <~~ f() >= 1 }"),
    ("extension Set { func f(_ a: Set<Int>) -> [Set] }", "extension Set { func f(_ a: Set<Int>) -> Array<Self> }"),
    ("let a = 3 as Members", "let a = FlatConstant() <~~  3 as Members"),
    ("let a: Members = 3, b: Int = 3", "let a: Members = FlatConstant() <~~  3, b: Int = 3"),
    ("let n = 3\n.times(), (a, b) = f()", "let n = FlatConstant() <~~  3\n.times(), (a, b) = FlatConstant() <~~  f()"),
    ("{ var a: [Int]?; s.a = Kind.allCases }", "{ var a: Array<Int>?; s.a = Kind.allCases.map({ $0 }) }"),
    (#"a.map(\.b?.c).count(where: \.d)"#, "a.map({ $0.b?.c }).count(where: { $0.d })"),
    (
      #"{ var jobs: Set<Int> }; Action("x", for: ID<A, 2>.self, 0..<2, each: \.jobs)"#,
      #"{ var jobs: Set<Int> }; Action("x", for: ID<A, 2>.self, 0..<2, each: { s, _, _ in s.jobs })"#
    ),
  ])
  func changes(source: String, expected: String) { #expect(rewritten(source) == expected) }

  @Test(arguments: [
    "{ let N = 3; f(a[N], [N], [Int.max], [Node.self]) }", "enum Role { case Up, Down }; f([Role.Down])",
    #"f(["a", Name], "[Int]") // [Int]"#, "{ var a: [3 of Bool] }", "{ let a: Set = [1]; let b = [1].count }",
    "func f() -> [Action<State>]", "struct Raft<let servers: Int> { var a = f() }",
    #"{ var net = Network<4, M>(.fifo) }; Action("x", each: \.net)"#, #"Action("x", receiving: \.net)"#,
  ])
  func leavesAlone(source: String) { #expect(rewritten(source) == source) }

  @Test(arguments: [
    ("import Collections", "imports Collections"), ("import Foundation\nlet a = Data()", "uses Data"),
    ("static func == (a: Self, b: Self) -> Bool", "its own =="),
    ("func hash(into hasher: inout Hasher)", "uses Hasher"), ("x as? [Int]", "tests the type"),
    ("var e: any Error", "existential"), ("var nodes = Processes<Int>()", "uses Processes"),
    ("extension Array { var last: Int { 0 } }", "overloads a member"), ("a.randomElement()", "uses randomElement"),
    ("func f(_ a: [Int]) {}; func f(_ a: some Sequence) {}", "generic overload"), (#""\(a.hashValue)""#, "a hash"),
    ("nonisolated(unsafe) var calls = 0", "outside the state"), ("struct Set {}", "declares Set"),
    ("a.firstRange(of: [])", "uses firstRange"),
  ])
  func refuses(source: String, reason: String) { #expect(obstacle(source)?.contains(reason) == true) }

  @Test func aStringThatNamesATypeHasALine() {
    let source = "let a = 1\nlet b = \"\\(type(of: a))\"\nlet c = 3"
    let code = SourceTokens(source)
    #expect(FlatVocabulary(source, code, DeclaredNames(in: [code])).obstacle?.index.map(code.line) == 2)
  }

  @Test func acceptsWhatTheFileDeclares() {
    let source = """
      import DistCheck
      import Foundation
      struct Clock: ExpressibleByDictionaryLiteral {}
      extension Set { var pairs: [Set] { [] } }
      enum Role { case Leader, Follower }
      struct Box<Item: Hashable> { let N = 1, M = 2; var role = Role.Follower, item: Item }
      """
    #expect(obstacle(source) == nil)
  }
}
