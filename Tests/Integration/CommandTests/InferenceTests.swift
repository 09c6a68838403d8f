import Foundation
import TestSupport
import Testing

/// Tests invariant inference in `distcheck prove`. `Benchmarks/inference` runs it on all of `Benchmarks/proofs`.
@Suite(.timed, .needs(.z3)) struct InferenceTests {
  private static let folder = Checkout.root.appending(path: "Benchmarks/proofs")

  /// The time limit is generous, so the result does not depend on the machine's speed.
  @Test(
    .needs(.deep), arguments: Scale.first(1, of: ["toy-consensus", "lock-server", "sharded-kv", "two-phase-commit"]))
  func lemmasAreTriedAtTheNextSizeAndCanBePasted(_ name: String) async throws {
    let workspace = try Workspace()
    let source = try String(contentsOf: Self.folder.appending(path: "\(name).swift"), encoding: .utf8)
    try workspace.write("spec.swift", source)
    let found = try await workspace.shell("exec \"$distcheck\" prove spec.swift -D nodes=3...4 --timeout 1h")
    #expect(found.code == 0, "\(found.output)\(found.errors)")
    #expect(found.output.contains("found for nodes=3 are enough for nodes=3; nodes=4\n"), "\(found.output)")
    #expect(found.output.hasSuffix("other values were not checked\n"))

    let lemmas = found.output.split(separator: "\n").filter { $0.contains("Inductive(") }
    #expect((1...10).contains(lemmas.count))
    let head = "var properties: Properties<State> {"
    try workspace.write("spec.swift", source.replacing(head, with: ([head[...]] + lemmas).joined(separator: "\n")))
    let pasted = try await workspace.shell("exec \"$distcheck\" prove spec.swift --no-inference")
    #expect(pasted.code == 0, "\(pasted.output)\(pasted.errors)")
    #expect(pasted.output.contains("with the help of \"lemma 1\""))
  }

  /// Each property needs a lemma about a value whose Swift name differs from its name in the layout.
  @Test(.needs(.deep)) func lemmasAboutOddPartsCompile() async throws {
    let workspace = try Workspace()
    let source = """
      import DistCheck
      struct Odd: Specification {
        enum Nodes {}
        typealias Node = ID<Nodes, 2>
        struct State: BitwiseCopyable {
          var pair = (false, false)
          var links = Node.Links()
          var level: Bounded<0, 100> = 0
          var seen = Subset<Bounded< -1, 1>>()
          var known = Subset<Bounded< -1, 1>>()
          var holder: Node? = nil
          var busy = Node.Set()
          var isBad = false
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Pair") { _ in true } then: { s in s.pair = (true, true) }
          Action("Cut", for: Node.self) { _, _ in true } then: { s, n in s.links.cut(n, n.next) }
          Action("Rise") { s in s.level < 4 } then: { s in s.level += 2 }
          Action("See", for: Bounded< -1, 1>.self) { _, v in v < 1 } then: { s, v in s.seen.insert(v); s.known.insert(v) }
          Action("Take", for: Node.self) { s, _ in s.holder == nil } then: { s, n in s.holder = n; s.busy.insert(n) }
          Action("Break", for: Node.self) { s, n in
            s.pair.0 && !s.pair.1 || !s.links.connects(n, n) || s.level > 40 || !s.seen.isSubset(of: s.known)
              || s.holder == n && !s.busy.contains(n)
          } then: { s, _ in s.isBad = true }
        }
        var properties: Properties<State> {
          Always("good") { s in !s.isBad }
          // lemmas
        }
        static var models: Models { Model("odd", Odd()) }
      }
      """
    try workspace.write("odd.swift", source)
    let found = try await workspace.shell("exec \"$distcheck\" prove odd.swift --timeout 1h")
    let lemmas = found.output.split(separator: "\n").filter { $0.contains("Inductive(\"lemma") }
    #expect(lemmas.count >= 5, "\(found.output)\(found.errors)")
    try workspace.write("odd.swift", source.replacing("// lemmas", with: lemmas.joined(separator: "\n")))
    let pasted = try await workspace.shell("exec \"$distcheck\" prove odd.swift --no-inference")
    #expect(pasted.code == 0, "\(pasted.output)\(pasted.errors)")
  }

  /// A combination lock needs 40 correct digits in a row. Switches with 2⁴⁰ settings make it too large to search.
  @Test(.needs(.nightly)) func aViolationTooDeepForASearch() async throws {
    let workspace = try Workspace()
    try workspace.write(
      "lock.swift",
      """
      import DistCheck
      struct CombinationLock: Specification {
        enum Switches {}
        typealias Switch = ID<Switches, 40>
        typealias Digit = Bounded<0, 9>
        struct State: BitwiseCopyable { var position: Bounded<0, 40> = 0; var on = Switch.Set() }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Flip", for: Switch.self) { s, k in !s.on.contains(k) } then: { s, k in s.on.insert(k) }
          Action("Dial", for: Digit.self) { s, _ in s.position < 40 } then: { s, digit in
            if Int(digit) == Int(s.position) * 7 % 10 { s.position += 1 } else { s.position = 0 }
          }
        }
        func mayStop(_ s: State) -> Bool { true }
        var properties: Properties<State> { Always("closed") { s in s.position < 40 } }
        static var models: Models { Model("lock", CombinationLock()) }
      }
      """)
    let outcome = try await workspace.shell("exec \"$distcheck\" prove lock.swift --timeout 1h")
    #expect(outcome.code == 12, "\(outcome.output)\(outcome.errors)")
    #expect(outcome.output.contains("position: 39 → 40"))
  }

  @Test func questionsOfSeveralProofsAreRefused() async throws {
    let outcome = try await Workspace().shell("exec \"$distcheck\" prove any.swift -D nodes=3...4 --smt questions.smt2")
    #expect(outcome.code == 64)
    #expect(outcome.errors.contains("--smt writes the SMT queries of a single proof"))
  }
}
