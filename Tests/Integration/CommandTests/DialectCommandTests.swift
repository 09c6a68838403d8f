import Foundation
import TestSupport
import Testing

/// Tests files that compile only because the command adds declarations to them.
@Suite(.timed) struct DialectCommandTests {
  private static let specification: String = """
    import DistCheck

    typealias Node = ID<Nodes, 2>

    // Released generic code, which counts on requirements that the library has relaxed.
    struct Pair<Element: BitwiseCopyable>: BitwiseCopyable { var left, right: Element }
    extension Map { func pair(_ key: Key) -> Pair<Value> { Pair(left: self[key], right: self[key]) } }
    struct Tagged<Body: BitwiseCopyable>: BitwiseCopyable { var body: Body }
    extension Tagged: NetworkMessage where Body: Equatable {}

    struct Lenient: Specification {
      var takesFirst = false
      struct State: BitwiseCopyable {
        var count = Node.Map<Int>(0)
        var full: [Int] = []
      }
      var initial: Initial<State> { State() }
      var actions: Actions<State> {
        Action("add", for: Node.self) { s, n in
          s.count[n] = min(2, s.count.pair(n).left + 1)
          s.full = []
          for (node, count) in s.count where count == 2 { s.full.append(node.index) }
          if takesFirst { s.full = Array(Set(s.full).prefix(1)) }
        }
      }
      static var models: Models {
        Model("loops", Lenient()).expects(.holds, distinctStates: 9)
        Model("a temporary set", Lenient(takesFirst: true)).expects(.fails)
      }
    }

    struct Temporary: Specification {
      struct State: Variables { var picked = 0; var unused: Queue<1, Bool> = [] }
      var actions: Actions<State> { Action("pick") { s in s.picked = Set(1...4).first! } }
      static var models: Models { Model("a temporary set and a bounded state", Temporary()).expects(.fails) }
    }

    struct Flags<let nodes: Int>: Specification {
      typealias Owner = ID<Nodes, nodes>
      struct State: Variables { var up = Owner.Set(); var seen = Owner.Set() }
      var actions: Actions<State> { Action("raise", for: Owner.self) { s, n in s.up.insert(n); s.seen.insert(n) } }
      var properties: Properties<State> { Always("seen") { s in s.up.isSubset(of: s.seen) } }
      static var models: Models { Model("flags", Flags<2>()) }
    }
    """

  @Test func relaxedDeclarationsAreAdded() async throws {
    let workspace = try Workspace()
    try workspace.write("dialects.swift", Self.specification)
    let outcome = try await workspace.run("dialects.swift", "--json")

    #expect(outcome.code == 0)
    #expect(outcome.output.contains("depends on the iteration order"))
  }

  @Test(.needs(.z3)) func aBoundedSpecificationInSuchAFileCanBeProved() async throws {
    let workspace = try Workspace()
    try workspace.write("dialects.swift", Self.specification)
    let outcome = try await workspace.run("prove", "dialects.swift", "--any-size", "--model", "flags")

    #expect(outcome.output.contains("proves \"seen\" for all sizes"))
  }
}
