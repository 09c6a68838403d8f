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

  @Test func relaxedDeclarationsAreAdded() async throws {
    let workspace = try Workspace()
    try workspace.write("dialects.swift", Self.specification)
    let outcome = try await workspace.run("dialects.swift", "--json")

    #expect(outcome.code == 0)
    #expect(outcome.output.contains("depends on the iteration order"))
  }

  /// Generic code for version 0.4.1, which puts values into a `Queue` and also declares conformances.
  private static let released: String = """
    import DistCheck

    typealias Node = ID<Nodes, 2>
    protocol Titled { var title: Int { get } }
    extension Titled { var title: Int { 0 } }
    extension Map: Titled {}
    extension Map { var title: Int { 1 } }
    extension Map { func queue(_ key: Key) -> Queue<1, Value> { var q = Queue<1, Value>(); q.enqueue(self[key]); return q } }
    func first<V>(_ map: Node.Map<V>) -> Queue<1, V> { map.queue(0) }
    struct Tagged<Body: BitwiseCopyable>: BitwiseCopyable { var body: Body }
    extension Tagged: NetworkMessage where Body: Equatable {}
    func title(of value: some Titled) -> Int { value.title }

    struct Released: Specification {
      struct State: Variables { var isOn = Node.Map(false); var network = Network<1, Tagged<Bool>>(.unordered) }
      var actions: Actions<State> { Action("flip", for: Node.self) { s, n in s.isOn[n].toggle() } }
      var properties: Properties<State> { Always("as before") { s in first(s.isOn).count == title(of: s.isOn) } }
      static var models: Models { Model("released", Released()).expects(.holds, distinctStates: 4) }
    }
    """

  @Test func releasedGenericCodeKeepsItsMeaning() async throws {
    let workspace = try Workspace()
    try workspace.write("released.swift", Self.released)
    let outcome = try await workspace.run("released.swift")

    #expect(outcome.code == 0, "\(outcome)")
  }

  @Test func aConformanceThatNeedsTheOldConstraintGetsItsChange() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "released.swift",
      Self.released.replacing("Map: Titled {}", with: "Map: Titled { var q: Queue<1, Value>? { nil } }"))
    let outcome = try await workspace.run("released.swift")

    #expect(outcome.code == 65 && outcome.errors.contains("extension Map: Titled where Value: Finite"), "\(outcome)")
  }

  @Test(.needs(.z3)) func aBoundedSpecificationInSuchAFileCanBeProved() async throws {
    let workspace = try Workspace()
    try workspace.write("dialects.swift", Self.specification)
    let outcome = try await workspace.run("prove", "dialects.swift", "--any-size", "--model", "flags")

    #expect(outcome.output.contains("proves \"seen\" for all sizes"))
  }
}
