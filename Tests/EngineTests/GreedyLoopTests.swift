import DistCheck
import DistCheckKernel
import TestSupport
import Testing

@testable import DistCheckSearch

/// Tests the greedy construction of a counterexample's loop, which takes over when the search for the shortest loop
/// runs out of budget.
@Suite(.timed) struct GreedyLoopTests {
  /// Two fair components, and a step from the first to the second. Only the second has a strongly fair action.
  struct TwoComponents: Specification {
    struct State: Variables { var isLate = false, x = false, y = false }
    var actions: Actions<State> {
      Action("Leave") { s in
        !s.isLate
      } then: { s in
        s.isLate = true
      }
      Action("X", fairness: .weak) { s in s.x.toggle() }
      Action("Y", fairness: .strong) { s in
        s.isLate
      } then: { s in
        s.y.toggle()
      }
    }
    var properties: Properties<State> { Eventually("never") { s in s.y && !s.isLate } }
  }

  @Test(arguments: 0...3) func loopStaysInItsComponent(budget: Int) throws {
    let system = try TwoComponents().lowered()
    var options = SearchOptions(threads: 1)
    options.searchThresholds.loopPairs = budget
    let result = Checker(system, options: options).check()
    #expect(result.fault == nil)
    let token = try #require(result.properties[0].trace?.token)
    let lasso = Lasso(path: token.path, loop: try #require(token.loop))
    #expect(try LassoCheck(lasso, of: system, FairnessConditions(system)).isFair)
    #expect(try Checker(system).replay(token).violated == ["never"])
  }
}
