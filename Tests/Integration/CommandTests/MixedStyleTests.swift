import Foundation
import TestSupport
import Testing

/// One file has bounded types and Swift's collections, under the second name of the module.
@Suite(.timed) struct MixedStyleTests {
  private static let specification: String = """
    import DistCheckSwift

    typealias Node = ID<Nodes, 2>

    struct Lenient: Specification {
      var takesFirst = false
      struct State {
        var count = Node.Map<Int>(0)
        var full: [Int] = []
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("add", for: Node.self) { s, n in
          s.count[n] = min(2, s.count[n] + 1)
          s.full = []
          for (node, count) in s.count.entries where count == 2 { s.full.append(node.index) }
          if takesFirst { s.full = Array(Set(s.full).prefix(1)) }
        }
      }
      static var models: Models {
        Model("loops", Lenient()).mayStopAnywhere().expects(.holds, distinctStates: 9)
        Model("a temporary set", Lenient(takesFirst: true)).mayStopAnywhere().expects(.fails)
      }
    }

    struct Temporary: Specification {
      struct State: Variables { var picked = 0; var unused: Queue<1, Bool> = [] }
      var actions: Actions<State> { Action("pick") { s in s.picked = Set(1...4).first! } }
      static var models: Models { Model("a temporary set and a bounded state", Temporary()).mayStopAnywhere().expects(.fails) }
    }

    struct Flags<let nodes: Int>: Specification {
      typealias Owner = ID<Nodes, nodes>
      struct State: Variables { var up = Owner.Set(); var seen = Owner.Set() }
      var actions: Actions<State> { Action("raise", for: Owner.self) { s, n in s.up.insert(n); s.seen.insert(n) } }
      var properties: Properties<State> { Always("seen") { s in s.up.isSubset(of: s.seen) } }
      static var models: Models { Model("flags", Flags<2>()).mayStopAnywhere() }
    }
    """

  @Test func everyModelMeetsItsExpectation() async throws {
    let workspace = try Workspace()
    try workspace.write("mixed.swift", Self.specification)
    let outcome = try await workspace.run("mixed.swift", "--json")

    #expect(outcome.code == 0)
    #expect(outcome.output.contains("depends on the iteration order"))
  }

  @Test func aCollectionIsNotBitwiseCopyable() async throws {
    let workspace = try Workspace()
    try workspace.write("mixed.swift", Self.specification.replacing("State {", with: "State: BitwiseCopyable {"))
    let outcome = try await workspace.run("mixed.swift")

    #expect(outcome.code == 65 && outcome.errors.contains("remove that conformance"), "\(outcome)")
  }

  @Test(.needs(.z3)) func aBoundedSpecificationInSuchAFileCanBeProved() async throws {
    let workspace = try Workspace()
    try workspace.write("mixed.swift", Self.specification)
    let outcome = try await workspace.run("prove", "mixed.swift", "--any-size", "--model", "flags")

    #expect(outcome.output.contains("proves \"seen\" for all sizes"))
  }
}
