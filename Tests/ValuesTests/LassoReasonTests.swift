import DistCheck
import TestSupport
import Testing

@Suite(.timed) struct LassoReasonTests {
  struct State {
    var stored = [0, 0]
    var isAcked = false
    var light = "off"
    var isFixed = false
  }

  private func reasons(@PropertiesBuilder<State> _ claims: @escaping () -> Properties<State>) throws -> [String]? {
    let machine = Machine(State()) {
      Action("Store", for: 0..<2) { s, b in s.stored[b] = 2 }
      Action("Ack") { s in
        s.stored == [2, 2]
      } then: { s in
        s.isAcked = true
      }
      Action("Blink", fairness: .weak) { s in s.light = s.light == "on" ? "off" : "on" }
    } claims: {
      claims()
    }
    return try check(machine).counterexample?.reasons
  }

  @Test func theGoalNeverOccursInTheBehaviour() throws {
    #expect(try reasons { Eventually("stored") { s in s.stored == [2, 2] } } == ["because stored = [0, 0] forever"])
    #expect(
      try reasons { Eventually("both") { s in s.isAcked && s.stored[0] == 2 } }
        == ["because stored[0] = 0 and isAcked = false forever"])
  }

  @Test func onlyTheFieldsThatTheGoalReadsAreShown() throws {
    struct Node { var term = 0, isUp = false, beats = false }
    let machine = Machine(Holder(field: [Node(), Node()])) {
      Action("Start") { s in s.field[1] = Node(term: 1, isUp: true) }
      Action("Beat", fairness: .weak) { s in s.field[1].beats.toggle() }
    } claims: {
      Eventually("started") { s in s.field[1].isUp && s.field[1].term == 1 }
    }
    #expect(
      try check(machine).counterexample?.reasons == ["because field[1].term = 0 and field[1].isUp = false forever"])
  }

  @Test func aResponseIsExplainedByItsGoal() throws {
    let found = try reasons {
      LeadsTo("acked") { s in
        s.stored[0] == 2
      } then: { s in
        s.isAcked
      }
    }
    #expect(found == ["because isAcked = false forever"])
  }

  @Test func aGoalThatNoStateSatisfies() throws {
    let found = try reasons {
      LeadsTo("fixed") { s in
        s.light == "on"
      } then: { s in
        s.isFixed
      }
    }
    #expect(found == ["because isFixed = false forever"])
  }

  @Test func aConditionThatKeepsFailing() throws {
    let found = try reasons { EventuallyAlways("dark") { s in s.light == "off" } }
    #expect(found == [#"because light = "on" after step 2, which repeats forever"#])
  }
}
