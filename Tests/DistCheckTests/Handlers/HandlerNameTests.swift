import DistCheck
import DistCheckEngine
import TestSupport
import Testing

/// What the name of a step means in scenarios and formulas.
@Suite(.timed) struct HandlerNameTests {
  private struct TwoRequests: Specification {
    typealias Client = ID<Clients, 2>
    struct Locals: Variables { @PerRequest var value = 0 }
    struct State: Variables {
      var client = Client.Processes<NoLocals>(), server = Single.Processes<Locals>()
      var put = Method<Single, 2, Int, Void>()
      var first = 0
    }

    var forbidden = 2

    var actions: Actions<State> {
      Role(\.client) { Call("ask", to: \.put) { s, me in me.id.index + 1 } }
      Role(\.server) {
        Handle("put", \.put, into: \.value, concurrency: 2) {
          Line("save") { s, me in if s.first == 0 { s.first = me.value } }
          Reply(to: \.put) { s, me in }
        }
      }
    }

    var properties: Properties<State> { Always("order") { s in s.first != forbidden } }
  }

  @Test(arguments: [1, 2]) func aScenarioPrefersTheThreadThatHasTheName(forbidden: Int) throws {
    let scenario = Scenario("overlap", TwoRequests(forbidden: forbidden)) {
      "ask(c0)"
      "put"
      "ask(c1)"
      "put#2"
      "put.save"
    }
    #expect(try check(scenario).verdict == (forbidden == 1 ? .violated : .holds))
  }

  private struct Crashing: Specification {
    struct State: Variables {
      var client = Single.Processes<NoLocals>(), server = Single.Processes<NoLocals>()
      var put = Method<Single, 2, Void, Void>()
      var effects = 0
    }

    var isOneStep = false

    var actions: Actions<State> {
      Role(\.client, fairness: .weak) { Call("ask", to: \.put) }
      Role(\.server, crashes: .anywhere, fairness: .weak) {
        if isOneStep {
          Handle("put", \.put) { s, me, _ in s.effects += 1 }
        } else {
          Handle("put", \.put) { Reply(to: \.put) { s, me in s.effects += 1 } }
        }
      }
    }

    func mayStop(_ s: State) -> Bool { true }

    var properties: Properties<State> {
      Temporal(
        "answered unless it crashes",
        eventually(taken("crash")) || eventually(now { (s: borrowing State) in s.client.process.isDone }))
    }
  }

  @Test(arguments: [false, true]) func aCrashBeforeAReplyIsACrash(isOneStep: Bool) throws {
    #expect(try check(Model("crashing", Crashing(isOneStep: isOneStep))).holds)
  }
}
