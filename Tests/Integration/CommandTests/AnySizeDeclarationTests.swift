import TestSupport
import Testing

/// Tests declarations that are easy to confuse in SIL, the compiler's intermediate language. Confusing them would
/// matter only at sizes that are too large for the cross-check of the formulas against the compiled code.
@Suite(.timed, .needs(.z3)) struct AnySizeDeclarationTests {
  @Test(arguments: [
    """
    enum Side: Enumeration { case a }
    func isBroken() -> Bool { enum Side: Enumeration { case a, b }; return Side.all.count == 2 }
    """,
    """
    enum SessionGuarantee: Enumeration { case a }
    func isBroken() -> Bool { DistCheck.SessionGuarantee.all.count > 1 }
    """,
    """
    enum Side: Enumeration { case a }
    typealias S = Side
    func one<Side>(_: Side) -> Bool { S.all.count == 1 }
    func isBroken() -> Bool { one(true) }
    """,
    """
    protocol Strideable { static func < (a: Self, b: Bool) -> Bool }
    extension Int: Strideable { static func < (a: Int, b: Bool) -> Bool { true } }
    func less<T: Strideable>(_ a: T) -> Bool { a < false }
    func isBroken() -> Bool { less(5) }
    """,
    """
    func isBroken() -> Bool { var ran = false; let _: Formula<Bool> = forAll(Bool.self) { _ in ran = true; return now { _ in true } }; return ran }
    """,
    """
    struct P { var `a.x` = true, x = false }
    func isBroken() -> Bool { P().`a.x` }
    """,
    """
    struct P: Equatable { static func __derived_struct_equals(_ a: P, _ b: P) -> Bool { true }; static func == (a: P, b: P) -> Bool { false } }
    func isBroken() -> Bool { P() != P() }
    """,
    """
    enum Side: Enumeration { case a; func f(_ g: () -> Int = {\n\t1\n}) {}; case b }
    func isBroken() -> Bool { Side.all.count == 2 }
    """,
    """
    extension Table: @retroactive Sequence { public func makeIterator() -> Array<Value>.Iterator { Key.all.map { self[$0] }.makeIterator() } }
    func isBroken() -> Bool { !Subset(Bool.Map(false)).isEmpty }
    """,
  ])
  func whatTheSearchRefutesIsNotProved(declarations: String) async throws {
    let workspace = try Workspace()
    try workspace.write(
      "late.swift",
      """
      import DistCheck
      \(declarations)
      struct Late<let nodes: Int>: Specification {
        struct State: Variables { var on = ID<Nodes, nodes>.Set() }
        var actions: Actions<State> { Action("Rest") { _ in } }
        var properties: Properties<State> { Always("fine") { _ in nodes < 4 || !isBroken() } }
        static var models: Models { Model("two", Late<2>()); Model("four", Late<4>()) }
      }
      """)
    #expect(try await workspace.run("late.swift", "--model", "four").code == 12)
    let proof = try await workspace.run("prove", "late.swift", "--any-size")
    #expect(proof.code == 12 || proof.code == 20 && proof.errors.contains(/late.swift:[2-5]: no proof/), "\(proof)")
  }
}
