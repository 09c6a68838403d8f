import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// State reductions and process crashes must not hide any behaviour.
@Suite(.timed) struct HiddenStepTests {
  /// A fair choice between finishing and a step whose change the search does not store.
  struct Spinning: Specification {
    enum Change { case nothing, local, counter, viewed }
    var change = Change.nothing
    struct Locals: Variables { var coin = false }
    struct State: Variables {
      var epoch = Counter(), copy = Counter(), now = 0
      var worker = Single.Processes<Locals>()
    }
    var actions: Actions<State> {
      Role(\.worker, fairness: .weak) {
        Loop {
          Either {
            Line("spin", for: Bool.self) { s, me, coin in
              switch change {
              case .nothing: break
              case .local: me.coin = coin
              case .counter:
                s.epoch.makeLargest()
                s.copy = s.epoch
              case .viewed: s.now += 1
              }
            }
          } or: {
            Line("leave") { s, me in }
            Break()
          }
        }
      }
    }
    var properties: Properties<State> {
      Eventually("done") { s in s.worker.process.isDone }
      if change == .viewed { View("no time") { s in s.now = 0 } }
    }
  }

  @Test func stutteringIsNotFair() throws { #expect(try check(Spinning()).holds) }

  @Test(arguments: [Spinning.Change.local, .counter, .viewed])
  func aStepThatChangesSomethingIsFair(_ change: Spinning.Change) throws {
    let trace = try #require(try check(Spinning(change: change)).counterexample)
    #expect(trace.steps.last?.action == "spin")
    #expect(try Checker(try Spinning(change: change).lowered()).replay(trace.token).violated == ["done"])
  }

  /// A specification with an unsound view. The search never evaluates `mayStop`, and evaluates the
  /// goal only in the initial state.
  struct Overlooked: Specification {
    var hasGoal = false, traps = false, bound = 5
    struct State: Variables { var time = Bounded<0, 5>(0), isBegun = false }
    var actions: Actions<State> {
      Action("Tick") { s in
        s.isBegun = true
        if s.time < 5 { s.time += 1 }
      }
    }
    func failsOnceBegun(_ s: State) -> Bool { Bounded<0, 1>(s.isBegun ? 2 + s.time.value : 0) == 0 }
    func constraint(_ s: State) -> Bool { s.time <= bound }
    func mayStop(_ s: State) -> Bool { hasGoal || failsOnceBegun(s) }
    var properties: Properties<State> {
      Always("early") { s in traps ? Bounded<0, 2>(s.time.value) >= 0 : s.time < 3 }
      if hasGoal { Sometimes("start") { s in failsOnceBegun(s) } }
      View("no time") { s in s.time = 0 }
    }
  }

  @Test(arguments: [false, true], [false, true]) func aFailureThatTheSearchNeverMeetsHidesNoFalseView(
    hasGoal: Bool, traps: Bool
  ) throws {
    // With the lower bound, the invariant is false only outside the constraint.
    for bound in [2, 5] {
      let result = Checker(try Overlooked(hasGoal: hasGoal, traps: traps, bound: bound).lowered()).check()
      #expect(result.fault?.fault.message.contains(#"property "early" tells them apart"#) == true)
    }
  }

  /// A specification whose goal holds only in the view's representative of a state outside the state constraint.
  struct Mirage: Specification {
    struct State: Variables { var isOver = false, isMarked = false }
    var actions: Actions<State> { Action("End") { s in s = State(isOver: true, isMarked: true) } }
    func constraint(_ s: State) -> Bool { !s.isOver }
    var properties: Properties<State> {
      Sometimes("unmarked") { s in s.isOver && !s.isMarked }
      View("no mark") { s in s.isMarked = false }
    }
  }

  @Test func aViewReachesNoGoalOutsideTheConstraint() throws {
    let result = Checker(try Mirage().lowered()).check()
    #expect(result.fault?.fault.message.contains(#"property "unmarked" tells them apart"#) == true)
  }

  /// Each worker takes its own lock, and then waits for the other worker's lock.
  struct Embrace: Specification {
    typealias Worker = ID<Workers, 2>
    struct State: Variables {
      var locked = Worker.Set()
      var worker = Worker.Processes<NoLocals>()
    }
    var crashes = Crashes.anywhere
    var actions: Actions<State> {
      Role(\.worker, crashes: crashes) {
        Line("lock") { s, me in s.locked.insert(me.id) }
        Line("pass") { s, me in
          !s.locked.contains(me.id.next)
        } then: { s, me in
          s.locked.remove(me.id)
        }
        OnCrash { s, me in s.locked.remove(me.id) }
      }
    }
  }

  @Test(arguments: [Crashes.anywhere, .restarting])
  func nobodyHasToCrash(_ crashes: Crashes) throws {
    let trace = try #require(try check(Embrace(crashes: crashes)).counterexample)
    #expect(trace.steps.dropFirst().map(\.action) == ["lock", "lock"])
    #expect(try Checker(try Embrace(crashes: crashes).lowered()).replay(trace.token).violated == ["deadlock"])
  }

  /// Any fault beyond the budget would overflow `crashes` or the service's capacity.
  struct Tight: Specification {
    struct State: Variables {
      var crashes: Bounded<0, 1> = 0, epoch = Counter()
      var client = Single.Processes<NoLocals>()
      var bank = Service<Single, 1, Bool, Bool>(.unordered)
    }
    var actions: Actions<State> {
      Action("Crash", fault: .crash) { s in s.crashes += 1 }
      Role(\.client) { Call("pay", to: \.bank, attempts: .max) { s, me in true } }
      Serve("charge", \.bank) { s, caller, request in request }
    }
    var properties: Properties<State> { Step("steady") { old, new in old.epoch == new.epoch } }
  }

  @Test func aFaultBeyondTheBudgetHasNoEffect() throws {
    let result = try check(Model("", Tight()).faults([.crash: 1]))
    #expect(result.holds, "\(result)")
    // There are four phases, each with and without a crash: before the call, request sent, reply
    // sent, and after the call.
    #expect(result.distinctStates == 8)
  }
}
