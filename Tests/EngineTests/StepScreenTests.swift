import DistCheck
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// A walk on a grid in which every step but one takes a new ticket. That step can be detected only
/// before the counters are renumbered.
private struct Tickets: Specification {
  var lapse = 0
  struct State: Variables {
    var x: Bounded<0, 3> = 0
    var y: Bounded<0, 3> = 0
    var ticket = Counter()
  }
  var actions: Actions<State> {
    Action("Right") { s in
      s.x < 3
    } then: { s in
      s.ticket.makeLargest()
      s.x += 1
    }
    Action("Up") { s in
      s.y < 3
    } then: { s in
      if 4 * s.y.value + s.x.value != lapse { s.ticket.makeLargest() }
      s.y += 1
    }
  }
  var properties: Properties<State> { Step("tickets grow") { s, t in s.ticket < t.ticket } }
  func mayStop(_ s: State) -> Bool { true }
}

struct StepScreenTests {
  @Test(arguments: [1, 2, 3, 64]) func everyStepIsJudged(size: Int) throws {
    var options = SearchOptions(threads: 1)
    options.searchThresholds.sources = size
    options.searchThresholds.successors = size
    for lapse in 0...12 {
      let system = try Tickets(lapse: lapse).lowered()
      #expect(system.renumbersLast)
      let result = Checker(system, options: options).check()
      #expect(result.verdict == (lapse < 12 ? .violated : .holds))
      #expect(result.properties[0].trace?.path.choices.count == (lapse < 12 ? lapse / 4 + lapse % 4 + 1 : nil))
    }
  }
}
