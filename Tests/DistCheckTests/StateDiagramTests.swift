import DistCheck
import DistCheckKernel
import Testing

@Suite struct StateDiagramTests {
  /// The worker waits forever, but it can always crash and restart.
  struct Waiting: Specification {
    typealias Worker = ID<Clients, 1>
    struct Locals: Variables { var isReady = false }
    struct State: Variables { var worker = Worker.Processes<Locals>() }

    var actions: Actions<State> {
      Role(\.worker, crashes: .restarting) {
        Await("wait") { _, me in me.isReady }
      }
    }
  }

  @Test func aPossibleCrashDoesNotHideADeadlock() throws {
    let diagram = try StateDiagram(of: Waiting().lowered(), by: [], limit: 10)
    #expect(diagram.nodes.map(\.isDeadlock) == [true])
  }
}
