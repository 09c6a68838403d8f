import DistCheck
import TestSupport
import Testing

/// A proof always uses the `Inductive` properties, whichever properties the model selects. A search never checks them.
@Suite(.timed) struct StrengtheningTests {
  private struct Twins: Specification {
    struct State: BitwiseCopyable { var first = false, second = false }
    var initial: Initial<State> { State() }
    var actions: Actions<State> {
      Action("Set") { _ in
        true
      } then: { s in
        s = State(first: true, second: true)
      }
    }
    var properties: Properties<State> {
      Always("wanted") { s in s.first || !s.second }
      Always("unwanted") { s in !s.first }
      Inductive("equal") { s in s.first == s.second }
    }
    static var models: Models { Model("twins", Twins()).checking("wanted") }
  }

  @Test func checkingKeepsThemForProofsOnly() throws {
    let model = Twins.models[0]
    #expect(try model.withStrengthenings().lowered().properties.map(\.name) == ["wanted", "equal"])
    #expect(try model.lowered().properties.map(\.name) == ["wanted"])
  }
}
