import Foundation
import TestSupport
import Testing

/// Tests the advice that distcheck prints before the compiler's error message for common mistakes.
@Suite(.timed) struct AdviceTests {
  /// The part of the specification that contains the mistake.
  enum Place { case field, helper, action, property }

  struct Mistake: Sendable {
    var place: Place
    var text: String
    /// The line number of the mistake, followed by the start of the expected advice.
    var advice: String

    init(_ place: Place, _ text: String, _ advice: String) {
      self.place = place
      self.text = text
      self.advice = advice
    }
  }

  private static func specification(_ mistake: Mistake) -> String {
    func text(_ place: Place) -> String { place == mistake.place ? mistake.text : "// nothing" }
    return """
      import DistCheck

      struct Lock<let clients: Int>: Specification {
        var limit = 2
        enum Kind {}
        typealias Client = ID<Kind, clients>
        struct Request: NetworkMessage { var from: Client }
        struct State: BitwiseCopyable {
          var holder: Client?
          var waits = Client.Map<Bool>(false)
          var tries = Bounded<0, 3>(0)
          var network = Network<2, Request>(.unordered)
          \(text(.field))
        }
        var initial: Initial<State> { State() }
        var actions: Actions<State> {
          Action("Ask", for: Client.self) { s, c in !s.waits[c] } then: { s, c in s.waits[c] = true }
          \(text(.action))
        }
        var properties: Properties<State> {
          Always("few") { s in s.tries <= 3 }
          \(text(.property))
        }
        \(text(.helper))
        static var models: Models { Model("two", Lock<2>()) }
      }

      """
  }

  @Test(
    arguments: Scale.first(
      4,
      of: [
        Mistake(
          .action, "Action(\"Grant\") { s in true } then: { s in s.tries += 1; s.holdre = nil }",
          "18: State has no member holdre; did you mean holder?"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s, c in s.holder == nil }", "18: an action with a guard"
        ),
        Mistake(
          .helper, "func same(_ a: Request, _ b: Request) -> Bool { a != b }", "7: Request must conform to Equatable"),
        Mistake(
          .action, "Action(\"Grant\", receiving: \\.network) { s, m in true }", "18: an action with a guard"),
        Mistake(
          .action, "Action(\"Grant\") { s, c in s.holder == nil } then: { s, c in s.holder = c }",
          "18: the types of the closures' parameters are unknown"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s, c, d in true } then: { s, c, d in s.holder = c }",
          "18: the guard and the effect take the state, then"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s in true } then: { s in s.holder = nil }",
          "18: the guard and the effect take the state, then"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s, c in s.holder = c; return true } then: { s, c in }",
          "18: guards and properties can only read"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s, c in s.waits[c] = true; return true } then: { s, c in }",
          "18: guards and properties can only read"),
        Mistake(
          .action, "Action(\"Grant\", for: Client.self) { s, c in s.waits[c].toggle(); return true } then: { s, c in }",
          "18: guards and properties can only read"),
        Mistake(
          .action, "Action(\"Grant\") { s in s.tries += 1; return true } then: { s in s.holder = nil }",
          "18: guards and properties can only read"),
        Mistake(
          .action, "Action(\"Grant\") { s in s.network.removeAll(); return true } then: { s in s.holder = nil }",
          "18: guards and properties can only read"),
        Mistake(.property, "Always(\"free\") { s in s.holder = nil }", "22: a guard or a property must return a Bool"),
        Mistake(
          .action, "Action(\"Grant\", for: Int.self) { s, n in true } then: { s, n in s.holder = nil }",
          "18: Int has too many values"),
        Mistake(
          .field, "var number = Map<Int, 3, Bool>(false)", "13: a type after for:, the keys of a Map"),
        Mistake(
          .helper, "func waiting(_ s: borrowing State) -> Int { Client.all.count { s.waits[$0] } }",
          "24: if a helper's closures use the state, declare its parameter as `_ s: State`"),
        Mistake(
          .field, "func isLow() -> Bool { tries < limit }", "13: State cannot read the specification's constants"),
        Mistake(
          .action, "Action(\"Set\") { s in true } then: { s in s.tries = limit }",
          "18: convert the Int with Bounded(number)"
        ),
        Mistake(
          .action, "Action(\"Grant\", each: { s in s.network }) { s, m in true } then: { s, m in }",
          "18: each: and receiving: take a key path"),
        Mistake(.field, "var large = Network<clients + 2, Request>(.unordered)", "13: angle brackets take a number"),
        Mistake(
          .property, "Temporal(\"u\", now { s in s.tries == 0 } until now { s in s.tries == 1 })",
          "22: `until`, `weakUntil` and `release` must be called as functions"),
      ]))
  func whatToDo(_ mistake: Mistake) async throws {
    let workspace = try Workspace()
    try workspace.write("lock.swift", Self.specification(mistake))
    let outcome = try await workspace.run("lock.swift", "--no-self-check")
    #expect(outcome.code == 65)
    #expect(outcome.errors.hasPrefix("distcheck: lock.swift:\(mistake.advice)"), "\(outcome.errors)")
    #expect(outcome.errors.hasSuffix("\ndistcheck: lock.swift: does not compile\n"))
    // The errors must not refer to the library's source, which the user may never have seen.
    #expect(!outcome.errors.contains("/Sources/Library/DistCheck/"), "\(outcome.errors)")
  }

  /// The fixes that the advice suggests must compile.
  @Test(
    arguments: Scale.first(
      1,
      of: [
        Mistake(
          .action,
          "Action(\"Grant\", for: Client.self) { s, c -> Client? in s.holder } then: { s, c, h in s.holder = h }", ""),
        Mistake(.action, "Action(\"Free\") { s in s.holder = nil }", ""),
        Mistake(.helper, "func waiting(_ s: State) -> Int { Client.all.count { s.waits[$0] } }", ""),
        Mistake(.field, "func waiting() -> Int { Client.all.count { waits[$0] } }", ""),
        Mistake(.action, "Action(\"Set\") { s in s.tries < 1 } then: { s in s.tries = Bounded(limit) }", ""),
        Mistake(
          .action,
          "Action(\"Grant\", for: Client.self, finding: Client.self) { s, c in s.holder } then: { s, c, h in s.holder = h }",
          ""),
        Mistake(.property, "Temporal(\"u\", until(now { s in s.tries == 0 }, now { s in s.holder == nil }))", ""),
      ]))
  func whatIsRight(_ text: Mistake) async throws {
    let workspace = try Workspace()
    try workspace.write("lock.swift", Self.specification(text))
    let outcome = try await workspace.run("lock.swift", "--list")
    #expect(outcome.code == 0, "\(outcome.errors)")
    #expect(outcome.errors.isEmpty)
  }
}
