import TestSupport
import Testing

/// `distcheck diff` compares the states and steps themselves, regardless of how they are declared.
@Suite(.timed) struct DiffTests {
  /// The new version declares fields and cases in the opposite order, and two of its models behave differently.
  private static func version(isNew: Bool) -> String {
    func ordered(_ declarations: String...) -> String {
      (isNew ? declarations.reversed() : declarations).joined(separator: "; ")
    }
    return """
      import DistCheck

      struct Paint: Specification {
        enum Color: Enumeration { \(ordered("case red", "case green")) }
        struct Stroke: BitwiseCopyable { \(ordered("var color = Color.red", "var isWide = false")) }
        struct State: BitwiseCopyable {
          \(ordered(
            "var used = Subset<Color>()", "var isDry = Map<Color, 2, Bool>(true)", "var last = Stroke()",
            "var first: Stroke? = nil", "var all = ValueSet<2, Stroke>()"))
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Paint", for: Color.self) { s, c in !s.used.contains(c) } then: { s, c in
            s.used.insert(c)
            s.isDry[c] = false
            s.last.color = c
            s.first = s.first ?? s.last
            s.all.insert(s.last)
          }
          Action("Look", each: \\.all) { s, stroke in true } then: { s, stroke in s.last = stroke }
        }
        static var models: Models { Model("reordered", Paint()) }
      }

      struct Counter: Specification {
        var start = 0
        var wraps = true
        struct State: BitwiseCopyable { var n: Bounded<0, 3> = 0 }
        var initial: Initial<State> { State(n: Bounded(start)) }
        var actions: Actions<State> {
          Action("Up") { s in true } then: { s in if wraps && s.n == 3 { s.n = 0 } else { s.n += 1 } }
        }
        static var models: Models {
          Model("begins elsewhere", Counter(start: \(isNew ? 2 : 0)))
          Model("overflows", Counter(wraps: \(!isNew)))
        }
      }

      """
  }

  /// The output of one `diff` run, which several tests share.
  private static let output = Task {
    let workspace = try Workspace()
    try workspace.write("old.swift", version(isNew: false))
    try workspace.write("new.swift", version(isNew: true))
    let outcome = try await workspace.run("diff", "old.swift", "new.swift")
    return outcome.output + outcome.errors
  }

  @Test func theOrderOfDeclarationsMeansNothing() async throws {
    let output = try await Self.output.value
    #expect(output.contains("reordered: the same, holds\n"), "\(output)")
  }

  @Test func anotherInitialState() async throws {
    let output = try await Self.output.value
    #expect(
      output.contains(
        """
        begins elsewhere:
          1 state is initial only in new.swift:
            1. Initial state
                 n: 2
          1 state is initial only in old.swift:
            1. Initial state
                 n: 0
        overflows:

        """), "\(output)")
  }

  @Test func aVersionThatFails() async throws {
    let output = try await Self.output.value
    #expect(output.contains("overflows:\n  holds → fails\n"), "\(output)")
    #expect(output.contains("\n  the states are not compared, because new.swift fails: "), "\(output)")
    #expect(!output.contains("too many states"))
  }
}
