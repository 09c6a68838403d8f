import TestSupport
import Testing

@testable import DistCheckDriver

@Suite(.timed) struct DeclaredTypesTests {
  private func storesCollections(_ fields: String, others: String) -> Bool {
    let source = """
      struct A: Specification {
        var names = ["ann", "bob"]
        struct State { \(fields) }
        \(others)
      }
      """
    return DeclaredTypes(in: [source]).storesCollections
  }

  @Test(arguments: [
    ("var a: [Int] = []", ""), ("var a = [1, 2]", ""), ("var n = 0, a = [Int: Bool]()", ""), ("var a = \"x\"", ""),
    ("var a, b: Set<Int>", ""), ("let a: String?", ""), ("var a = Array(repeating: 0, count: 2)", ""),
    ("var a = Node.Map<[Int]>([])", ""), ("var a = Node.Map([0])", ""), ("var a = (0..<2).map { _ in 0 }", ""),
    ("var a =\n  Set<Int>()", ""), ("var a: [Int] = [] { didSet {} }", ""),
    ("var a = Entries()", "typealias Entries = [Int]"), ("var a = Node.Map(Peer())", "struct Peer { var log = [0] }"),
    ("var a = Network<2, Packet<Node, M>>(.fifo)", "enum M { case ping, put(key: String) }"),
    ("var a = M.ping", "enum M { case ping; case put([Int]) }"), ("var a: T", "indirect enum T { case n(T?) }"),
    ("var a = A.empty", "static let empty: [Int] = []"), ("var a = A.make()", "static func make() -> [Int] { [] }"),
    ("", "struct Locals: Variables { var seen: [Int] = [] }"), ("", "enum M: NetworkMessage { case m(String) }"),
  ])
  func aCollectionInTheStateIsEvident(fields: String, others: String) {
    #expect(storesCollections(fields, others: others))
  }

  @Test(arguments: [
    ("var a: Node.Set = []", ""), ("var a = Node.Set([0])", ""), ("var a = Node.Map<Node.Set>([])", ""),
    ("var a: [2 of Int] = [0, 0]", ""), ("var a = [1, 2].count", ""), ("var a = \"x\".count", ""),
    ("var a: [Int] { [] }", ""), ("static let a = [1]", ""), ("func f() { var a = [1] }", ""),
    ("var a: Kind", "enum Kind: String { case a = \"x\" }"), ("var a: A.Node", ""), ("var a: ID<A, 2>", ""),
    ("var a = Phase.names", "enum Phase { case names }"), ("var a = Queue<2, Int>([1])", ""),
    ("var a = 0 // [Int]", "struct Helper { var all: [Int] }"), ("var a: Set", "typealias Set = Node.Set"),
  ])
  func aBoundedStateHasNoCollection(fields: String, others: String) {
    #expect(!storesCollections(fields, others: others))
  }

  @Test func importsAreFound() {
    let source = "@testable import A\n// import B\n@_spi(X) public import C.D; import func E.f\nlet g = \"import H\""

    #expect(SourceOutline(source).modules == ["A", "C", "E"])
  }
}
