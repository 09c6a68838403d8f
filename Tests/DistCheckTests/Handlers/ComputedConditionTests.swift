import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// Tests race detection for unnamed conditions that use computed properties.
@Suite(.timed) struct ComputedConditionTests {
  init() { QuietTraps.enable() }

  private struct Quota: Specification {
    typealias Client = ID<Clients, 2>
    struct Locals: Variables {
      var used = 0
      @PerRequest var value = 0
      var isWrite: Bool { value > 0 }
      var free: Int {
        get { 1000 - used }
        set { used = 1000 - newValue }
      }
    }
    struct State: Variables {
      var client = Client.Processes<NoLocals>(), server = Single.Processes<Locals>()
      var put = Method<Single, 2, Int, Void>()
      var warnings = 0
    }

    var testsQuota = false

    var actions: Actions<State> {
      Role(\.client) { Call("ask", to: \.put) { s, me in 60 } }
      Role(\.server) {
        Handle("put", \.put, into: \.value, concurrency: 2) {
          Line("add") { s, me in me.free -= me.value }
          if testsQuota { If({ me in me.free < 900 }) { Line("warn") { s, me in s.warnings += 1 } } }
          Reply(to: \.put) { s, me in }
          if !testsQuota { If({ me in me.isWrite }) { Line("audit") { s, me in s.warnings += 1 } } }
        }
      }
    }
  }

  /// A worker whose `isBig` property traps if `job` is nil. The worker can be at its first line without a job.
  private struct Worker: Specification {
    struct Locals: Variables {
      var job: Bounded<0, 3>?
      var hasTicked = false
      var isBig: Bool { job! > 1 }
    }
    struct State: Variables {
      var node = Single.Processes<Locals>()
      var pending: Bounded<0, 3>? = 2
      var wasBig = false
    }

    var actions: Actions<State> {
      Role(\.node) {
        Routine("work") {
          Loop {
            Line("poll") { s, me in
              me.job = s.pending
              s.pending = nil
            }
            If({ me in me.job != nil }) {
              Line("run") { s, me in s.wasBig = false }
              If({ me in me.isBig }) { Line("report") { s, me in s.wasBig = true } }
            }
          }
        }
        Routine("clock") { Line("tick") { s, me in me.hasTicked = true } }
      }
    }

    func mayStop(_ s: State) -> Bool { s.pending == nil }
  }

  /// A tank whose `If` condition reads `level` only when `mode` is 77, so small sample values do not reveal the read.
  /// The invariant reads both locals, so neither is ever reset.
  private struct Tank: Specification {
    struct Locals: Variables {
      var mode = 0
      var level = 0
    }
    struct State: Variables {
      var node = Single.Processes<Locals>()
      var hasWarned = false
    }

    var actions: Actions<State> {
      Role(\.node) {
        Routine("watch") {
          Line("arm") { s, me in me.mode = 77 }
          If({ me in me.mode == 77 && me.level > 100 }) { Line("warn") { s, me in s.hasWarned = true } }
        }
        Routine("pump") { Line("add") { s, me in me.level += 600 } }
      }
    }

    var properties: Properties<State> { Always("fits") { s in s.node.process.mode + s.node.process.level <= 677 } }
  }

  @Test func aRaceIsFoundWithoutDeadLocals() throws {
    let result = Checker(try Tank().lowered()).check()
    #expect(result.fault?.fault.message.contains("another thread tests") == true, "\(result)")
  }

  @Test func aRaceThroughASetterIsFound() throws {
    let result = Checker(try Quota(testsQuota: true).lowered()).check()
    #expect(result.fault?.fault.message.contains("another thread tests") == true, "\(result)")
  }

  @Test func aConditionThatCannotBeEvaluatedAgainGetsARemarkAndNoError() throws {
    for system in [try Quota().lowered(), try Worker().lowered()] {
      #expect(Checker(system).check().holds)
      #expect(system.presentation.remarks.contains { $0.text.contains("may go unnoticed") })
    }
  }
}
