import DistCheck
import TestSupport
import Testing

/// Tests how scenarios and formulas refer to a handler's steps by name.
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

  /// A driver written for version 0.4.1. It throws on the action "crash before sending", which it does not know.
  private struct EarlierDriver: Driver {
    struct UnknownAction: Error {}
    var effects = 0

    mutating func reset(seed: Int, initial: LogValue) -> Reply {
      effects = 0
      return [:]
    }

    mutating func take(_ action: String, _ arguments: [LogValue]) throws -> Reply {
      if action.hasSuffix("crash before sending") { throw UnknownAction() }
      if action == "put.reply" { effects += 1 }
      return ["state": ["effects": effects]]
    }
  }

  @Test func aDriverIsOnlyAskedForACrashBeforeSendingIfItHasAWeight() throws {
    let model = Model("crashing", Crashing())
    let name = "put.reply: crash before sending"
    var options = DriveOptions(walks: 10)

    let report = try drive(model, EarlierDriver(), options)
    #expect(report.agrees, "\(report)")
    #expect(report.notes.contains { $0.contains("--weight \"\(name)=") })

    options.weights[name] = 1
    #expect(try drive(model, EarlierDriver(), options).replay?.contains(name) == true)
  }
}
