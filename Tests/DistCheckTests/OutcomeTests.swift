import DistCheck
import DistCheckSearch
import TestSupport
import Testing

@Suite(.timed) struct OutcomeTests {
  struct Once: Specification {
    struct State: Variables { var isDone = false }
    var actions: Actions<State> { Action("Do") { s in s.isDone = true } }
    var properties: Properties<State> { Eventually("done") { s in s.isDone } }
  }

  @Test func anEventuallyGoalIsAnOutcomeIfThereIsNoOther() throws {
    let found = try Checker(Once().lowered()).outcomes(of: []) { false }
    #expect(found.valences.map(\.goals) == [["done"]])
  }
}
