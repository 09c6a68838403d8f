import DistCheck
import DistCheckKernel
import DistCheckSearch
import Foundation
import TestSupport
import Testing

/// To confirm that dropped requests have no effect, the search runs their handler even in states where no request can
/// arrive. These tests cover handlers that misbehave in such states.
@Suite(.timed) struct RequestProbeTests {
  init() { QuietTraps.enable() }

  /// A directory that is either opened or cancelled. The client calls only an open directory, and the handler
  /// misbehaves only in a cancelled one.
  struct Directory: Specification {
    enum Misbehaviour: CaseIterable { case none, loops, traps, isSlow }
    var misbehaviour = Misbehaviour.none
    /// The number of "wait" steps before "cancel" is enabled. The random walks that precede the search
    /// never wait this long.
    var delay = 14

    struct State: Variables {
      var clock = 0
      var isOpen = false
      var isCancelled = false
      var client = Single.Processes<NoLocals>()
      var directory = Single.Processes<NoLocals>()
      var find = Method<Single, 2, Void, Void>()
    }

    var actions: Actions<State> {
      Action("wait") { s in
        !s.isOpen && s.clock < delay + (s.isCancelled ? 20 : 0)
      } then: { s in
        s.clock += 1
      }
      Action("open") { s in
        !s.isOpen && !s.isCancelled
      } then: { s in
        s.isOpen = true
      }
      Action("cancel") { s in
        !s.isOpen && !s.isCancelled && s.clock == delay
      } then: { s in
        s.isCancelled = true
      }
      Role(\.client) {
        Await("is open") { s, me in s.isOpen }
        Call("ask", to: \.find, attempts: 2)
      }
      Role(\.directory) { Handle("find", \.find) { s, me, _ in if s.isCancelled { misbehave() } } }
    }

    func mayStop(_ s: State) -> Bool { s.isCancelled }

    private func misbehave() {
      precondition(misbehaviour != .traps)
      while misbehaviour == .loops {}

      let end = Self.processorMilliseconds() + (misbehaviour == .isSlow ? 50 : 0)
      while Self.processorMilliseconds() < end {}
    }

    private static func processorMilliseconds() -> Int {
      var time = timespec()
      clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
      return time.tv_sec * 1_000 + time.tv_nsec / 1_000_000
    }
  }

  private func search(_ directory: Directory, drops: Bool) throws -> CheckResult {
    // The threads of the test runner block the signal that interrupts an evaluation, and workers inherit their mask.
    var none = sigset_t()
    var mask = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, &mask)
    defer { pthread_sigmask(SIG_SETMASK, &mask, nil) }

    // The timeout is only a safeguard in case the search hangs.
    let system = try Model("", directory).accepting(.realClock).lowered()
    var options = SearchOptions(threads: 1)
    options.dropsLateRequests = drops
    return Checker(system, bounds: Bounds(timeout: .seconds(120)), options: options).check()
  }

  @Test func aWellBehavedHandlerHasItsLateRequestsDropped() throws {
    let reduced = try search(Directory(), drops: true)
    #expect(reduced.holds && reduced.facts.droppedRequests == ["find"])
    #expect(try reduced.distinctStates < search(Directory(), drops: false).distinctStates)
  }

  static let misbehaviours: [(Directory.Misbehaviour, Int)] = [(.loops, 14), (.loops, 0), (.traps, 14), (.isSlow, 14)]

  @Test(arguments: Scale.every(small: 2, of: misbehaviours))
  func theSearchKeepsTheRequestsOfAHandlerThatMisbehaves(misbehaviour: Directory.Misbehaviour, delay: Int) throws {
    let directory = Directory(misbehaviour: misbehaviour, delay: delay)
    let result = try search(directory, drops: true)
    #expect(result.holds && result.facts.droppedRequests.isEmpty)
    #expect(try result.distinctStates == search(directory, drops: false).distinctStates)
  }
}
