import DistCheck
import DistCheckKernel
import DistCheckReporting
import TestSupport
import Testing

/// Reports describe programs as the user wrote them.
@Suite(.timed) struct ProgramWordsTests {
  struct Doors: Specification {
    typealias Worker = ID<Workers, 2>
    struct State: Variables {
      var porter = Single.Processes<NoLocals>()
      var worker = Worker.Processes<NoLocals>()
      var isOpen = Worker.Map(false)
      var bell = Service<Single, 1, Void, Bool>()
    }
    var actions: Actions<State> {
      Role(\.porter) {
        Routine("idle", daemon: true) { Loop { Answer("listen", \.bell) { s, me, caller, _ in true } } }
        Routine("busy", daemon: true) {
          Line("rise") { s, me in }
          Await("sleep") { s, me in false }
        }
        Routine("short") { Call("ring", to: \.bell) { s, me in } }
      }
      Role(\.worker) {
        Line("knock") { s, me in }
        Await("enter") { s, me in s.isOpen[me.id] }
        Line("sit") { s, me in }
      }
    }
  }

  struct Tries: Specification {
    struct Locals: Variables { var isLucky = false }
    struct State: Variables { var worker = ID<Workers, 2>.Processes<Locals>() }
    var actions: Actions<State> {
      Role(\.worker, fairness: .weak) { While({ me in !me.isLucky }) { Line("try") { s, me in me.isLucky = true } } }
    }
    var properties: Properties<State> { Eventually("all end") { s in s.worker.done == .all } }
  }

  @Test func deadlock() throws {
    #expect(
      try check(Model("", Doors())).counterexample?.reasons == [
        "worker[w0] waits at \"enter\", and could continue if isOpen[w0] were true",
        "worker[w1] waits at \"enter\", and could continue if isOpen[w1] were true", "porter.busy waits at \"sleep\"",
      ])
  }

  @Test func noImplicitAction() throws {
    let result = try check(Model("", Tries()))
    #expect(result.properties[0].temporal?.needs == ["weak fairness of worker (try) for each of the Workers"])
    let report = Report(result, specification: "", model: "", expectation: .init(outcome: "holds", mismatches: []))
    #expect(report.published["actions"].array.map { $0["name"] } == ["try"])
  }
}
