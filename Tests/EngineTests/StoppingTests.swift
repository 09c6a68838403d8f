import DistCheck
import TestSupport
import Testing

@testable import DistCheckKernel
@testable import DistCheckSearch

/// Tests what a search learns about `mayStop`: whether the deadlock check could have failed, and
/// whether a state with enabled steps is a deadlock.
@Suite(.timed) struct StoppingTests {
  private struct Token: Variables {
    enum Kind {}
    var holder: ID<Kind, 3> = 0
  }

  private struct Versioned: Variables {
    var version = Counter()
  }

  private struct Crashing: Variables {
    var worker = Single.Processes<NoLocals>()
  }

  private struct Ring: Specification {
    typealias Node = ID<Token.Kind, 3>
    var initial: Initial<Token> { Node.all.map { Token(holder: $0) } }
    var interchangeable: Interchangeable { Node.self }
    var actions: Actions<Token> { Action("Pass", for: Node.self) { s, node in s.holder = node } }
  }

  /// Counts to 300. At the end, "Count" is disabled or returns early.
  private func counter(returnsEarly: Bool, mayStop: @escaping (Int) -> Bool) throws -> TransitionSystem {
    try Sketch(0, mayStop: mayStop) {
      Action<Int>("Count") { s in
        returnsEarly || s < 300
      } then: { s in
        guard s < 300 else { return }
        s += 1
      }
    }.lowered()
  }

  /// Runs four searches: breadth-first, depth-first, distributed over three ranks, and resumed from depth 200.
  private func results(_ system: TransitionSystem) throws -> [CheckResult] {
    let workspace = try Workspace()
    defer { withExtendedLifetime(workspace) {} }
    let folder = workspace.folder.path
    let saving = SearchOptions(checkpoint: CheckpointOptions(folder: folder))
    let stopped = Checker(system, bounds: Bounds(maxDepth: 200), options: saving).check()
    try #require(stopped.checkpoint?.isWritten == true)

    return [
      Checker(system).check(),
      Checker(system, options: SearchOptions(strategy: .depthFirst)).check(),
      try Ranks(3, batch: 2, credits: 2).check { system },
      try Checker(system, options: saving).resume(from: folder),
    ]
  }

  private func deadlocks(_ result: CheckResult) -> Bool { result.violated.map(\.kind) == [.deadlock] }

  @Test func aConditionThatIsAlwaysTrueChecksNothing() throws {
    for result in try results(counter(returnsEarly: false) { $0 >= 0 }) {
      #expect(result.holds)
      #expect(result.facts.mayStopEverywhere)
    }
  }

  @Test(arguments: Scale.every(small: 3, of: [0, 1, 150, 299]))
  func oneStateThatMayNotStopIsEnough(state: Int) throws {
    for result in try results(counter(returnsEarly: false) { $0 != state }) {
      #expect(result.holds)
      #expect(!result.facts.mayStopEverywhere)
    }
  }

  /// The deadlock check needs `mayStop` only in the last state.
  @Test func anErrorInAStateWithStepsIsNoFinding() throws {
    let system = try counter(returnsEarly: false) { state in
      if state == 100 { specificationFailure("not here") }
      return true
    }
    for result in try results(system) { #expect(result.holds, "\(result)") }
  }

  @Test(arguments: [true, false]) func anEarlyReturnIsADeadlockUnlessTheSystemMayStop(mayStop: Bool) throws {
    for result in try results(counter(returnsEarly: true) { mayStop && $0 == 300 }) {
      #expect(mayStop ? result.holds : deadlocks(result))
      #expect(result.violated.first?.trace?.steps.count == (mayStop ? nil : 301))
      #expect(result.remarks.contains { $0.text.hasPrefix("\"Count\" is enabled in the deadlock") } == !mayStop)
    }
  }

  @Test func anErrorInMayStopCountsWhereNoStepChangesAnything() throws {
    let system = try counter(returnsEarly: true) { state in
      if state == 300 { specificationFailure("not here") }
      return false
    }
    for result in try results(system) { #expect(result.fault?.place == "mayStop") }
  }

  @Test func aDeadlockThatAnOldCheckpointHasPassedIsReported() throws {
    let system = try counter(returnsEarly: false) { $0 == 300 }
    var result = Checker(system).check()
    StoppingFacts(notes: ["stopping=1,7,0"]).add(to: &result, system)
    #expect(deadlocks(result))
  }

  /// The view hides all changes, so the search stores only a state that leads to the deadlock.
  @Test func aViewThatHidesADeadlockIsRefused() throws {
    let system = try Sketch(0, mayStop: { _ in false }) {
      Action<Int>("Settle") { s in s = min(s + 1, 3) }
    } properties: {
      View("nothing") { (s: inout Int) in s = 0 }
    }.lowered()
    #expect(Checker(system).check().fault?.fault.message.contains("mayStop tells them apart") == true)
  }

  @Test func aStepOutOfTheConstraintIsAChange() throws {
    let system = try Sketch(0, constraint: { $0 < 5 }, mayStop: { _ in false }) {
      Action<Int>("Count") { s in s += 1 }
      Action<Int>("Wait") { _ in }
    }.lowered()
    #expect(Checker(system).check().holds)
  }

  @Test func aCrashIsNoWayToGoOn() throws {
    let system = try Sketch(Crashing(), mayStop: { _ in false }) {
      Role(\Crashing.worker, crashes: .anywhere) {
        Loop { Line("spin") { _, _ in } }
      }
    }.lowered()
    #expect(deadlocks(Checker(system).check()))
  }

  /// In each of these systems, the search stores one state, whose only steps lead back to it.
  @Test func aChangeThatTheSearchDoesNotStoreIsAChange() throws {
    let viewed = try Sketch(0, mayStop: { _ in false }) {
      Action<Int>("Tick") { s in s += 1 }
    } properties: {
      View("relative") { (s: inout Int) in s = 0 }
    }.lowered()
    var start = Versioned()
    start.version.makeLargest()
    let renumbered = try Sketch(start, mayStop: { _ in false }) {
      Action<Versioned>("Renew") { s in s.version.makeLargest() }
    }.lowered()

    for system in [try Ring().lowered().symmetric(), viewed, renumbered] {
      let result = Checker(system).check()
      #expect(result.holds)
      #expect(result.distinctStates == 1)
    }
  }
}
