import DistCheck
import DistCheckKernel
import DistCheckSearch
import TestSupport
import Testing

/// A finite recursion that overflows the stack. It has two calls, so the compiler cannot turn it into a loop.
@inline(never) @_optimize(none)
private func endless(_ depth: Int) -> Int { depth < 0 ? 0 : endless(depth &+ 1) &+ endless(depth &+ 2) }

private enum Kind: CaseIterable {
  case overflow, inlineArrayIndex, arrayIndex, failedPrecondition, division, missingValue, fullLog, badIdentity, memory,
    recursion

  /// Traps unless `number` is small. The number comes from the state, so the compiler cannot predict it.
  @inline(never)
  func happen(_ number: Int) {
    guard number >= 3 else { return }
    switch self {
    case .overflow: keep(UInt8(number) + 250 + UInt8(number))
    case .inlineArrayIndex: keep(InlineArray<3, Int> { $0 }[number])
    case .arrayIndex: keep([1, 2, 3][number])
    case .failedPrecondition: precondition(number < 3, "too large")
    case .division: keep(7 / (number - 3))
    case .missingValue: keep((number == 0 ? 1 : nil)!)
    case .fullLog:
      var log = Log<2, Int>()
      for k in 0..<number { log.append(k) }
      keep(log.count)
    case .badIdentity: keep(ID<Kind, 3>(number).index)
    case .memory: keep(UnsafePointer<Int>(bitPattern: 8 * (number + 1))!.pointee)
    case .recursion: keep(endless(number))
    }
  }

  private func keep(_ value: some FixedWidthInteger) { sink = Int(truncatingIfNeeded: value) }

  var message: String {
    switch self {
    case .fullLog: "a log of capacity 2 is full"
    case .badIdentity: "there is no identity 3; valid indices are 0 to 2"
    case .memory: "invalid memory access"
    case .recursion: "stack overflow (infinite recursion?)"
    default: "arithmetic overflow, index out of range or failed precondition"
    }
  }
}

/// Receives results, so that the optimiser cannot remove their computation.
nonisolated(unsafe) private var sink = 0

/// An evaluation error in a specification is reported, and the process survives.
@Suite(.timed) struct FaultTests {
  init() { QuietTraps.enable() }

  @Test func aRealCrashStillPrintsItsMessage() async {
    let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
      QuietTraps.enable()
      ignoringTraps { fatalError("a caught trap") }
      fatalError("a real crash")
    }
    let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
    #expect(errors.contains("Fatal error: a real crash"))
  }

  /// The Swift runtime records each access to a class property on the stack. An access that stayed open after an
  /// evaluation error would conflict with the next access.
  @Test func failureEndsTheAccessesInProgress() {
    final class Box { var number = 0 }
    @inline(never) func change(_ number: inout Int, fails: Bool) {
      if fails { specificationFailure("on purpose") }
      number += 1
    }
    let box = Box()
    for round in 0..<6 { ignoringTraps { change(&box.number, fails: round % 2 == 0) } }
    #expect(box.number == 3)
  }

  /// Checks a system that counts to 4, and has an evaluation error when the counter is 3.
  private func check(
    guards: @escaping (Int, Int) -> Void = { _, _ in },
    effects: @escaping (Int, Int) -> Void = { _, _ in }, invariant: @escaping (Int) -> Void = { _ in },
    step: @escaping (Int) -> Void = { _ in }, goal: @escaping (Int) -> Void = { _ in },
    constraint: @escaping (Int) -> Void = { _ in }, mayStop: @escaping (Int) -> Void = { _ in }
  ) throws -> (result: CheckResult, system: TransitionSystem) {
    let specification = Sketch(
      0,
      constraint: {
        constraint($0)
        return true
      },
      mayStop: {
        mayStop($0)
        return true
      }
    ) {
      Action("Next") { s in
        s < 3
      } then: { s in
        s += 1
      }
      Action("Fail", for: Bounded<4, 6>.self, ID<Kind, 2>.self) { s, k, flag in
        guards(s, k.value + flag.index)
        return s == 3 && k == 5 && flag == 1
      } then: { s, k, flag in
        effects(s, k.value + flag.index)
        s = 4
      }
    } properties: {
      Always("invariant") { s in
        invariant(s)
        return true
      }
      Step("step") { _, after in
        step(after)
        return true
      }
      Sometimes("goal") { s in
        goal(s)
        return false
      }
    }

    let system = try specification.lowered()
    let result = Checker(system).check()

    // There is only one path, so every strategy gives the same result.
    for strategy in [SearchOptions.Strategy.depthFirst, .iterativeDeepening] {
      let other = Checker(system, options: SearchOptions(strategy: strategy)).check()
      #expect(other.verdict == result.verdict, "\(strategy)")
      #expect(other.fault?.place == result.fault?.place, "\(strategy)")
      #expect(other.fault?.fault.message == result.fault?.fault.message, "\(strategy)")
      #expect(other.fault?.trace?.token == result.fault?.trace?.token, "\(strategy)")
    }

    return (result, system)
  }

  private func expect(
    _ outcome: (result: CheckResult, system: TransitionSystem), _ kind: Kind, place: String, steps: Int,
    lastTitle: String, sourceLocation: Testing.SourceLocation = #_sourceLocation
  ) throws {
    let result = outcome.result
    #expect(result.verdict == .specificationError, "\(kind)", sourceLocation: sourceLocation)
    #expect(!result.isComplete, "\(kind)", sourceLocation: sourceLocation)
    let fault = try #require(result.fault, "\(kind)", sourceLocation: sourceLocation)
    #expect(fault.fault.message == kind.message, "\(kind)", sourceLocation: sourceLocation)
    #expect(fault.fault.isTrap == (kind != .fullLog && kind != .badIdentity), sourceLocation: sourceLocation)
    #expect(fault.place == place, "\(kind)", sourceLocation: sourceLocation)
    let trace = try #require(fault.trace, "\(kind)", sourceLocation: sourceLocation)
    #expect(trace.steps.count == steps, "\(kind)", sourceLocation: sourceLocation)
    #expect(trace.steps.last?.title == lastTitle, "\(kind)", sourceLocation: sourceLocation)
    // The token replays the same steps.
    let token = try #require(ReplayToken(trace.token.description))
    let replay = try Checker(outcome.system).replay(token)
    #expect(replay.trace.steps.map(\.title) == trace.steps.map(\.title), sourceLocation: sourceLocation)
    if place.hasPrefix("action") {
      #expect(trace.steps.last?.state == nil, "\(kind)", sourceLocation: sourceLocation)
      #expect(replay.fault?.message == kind.message, "\(kind)", sourceLocation: sourceLocation)
    }
    // The process can still run another search.
    #expect(try DistCheck.check(chain(to: 300)).distinctStates == 301, sourceLocation: sourceLocation)
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inAGuard(_ kind: Kind) throws {
    let outcome = try check(guards: { s, k in if k == 6 { kind.happen(s) } })
    // Instances are tried with the first parameter changing fastest.
    try expect(outcome, kind, place: "action Fail(6, 0)", steps: 5, lastTitle: "Fail(6, 0)")
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inAnEffect(_ kind: Kind) throws {
    let outcome = try check(effects: { s, _ in kind.happen(s) })
    try expect(outcome, kind, place: "action Fail(5, 1)", steps: 5, lastTitle: "Fail(5, 1)")
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inAProperty(_ kind: Kind) throws {
    try expect(
      check(invariant: { kind.happen($0) }), kind, place: "property \"invariant\"", steps: 4, lastTitle: "Next")
    try expect(check(step: { kind.happen($0) }), kind, place: "property \"step\"", steps: 4, lastTitle: "Next")
    try expect(check(goal: { kind.happen($0) }), kind, place: "property \"goal\"", steps: 4, lastTitle: "Next")
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inTheConstraint(_ kind: Kind) throws {
    try expect(
      check(constraint: { kind.happen($0) }), kind, place: "state constraint", steps: 4, lastTitle: "Next")
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inMayStop(_ kind: Kind) throws {
    // The deadlock check needs `mayStop` only in state 4. Subtracting one gives 3, the value that fails.
    let outcome = try check(mayStop: { kind.happen($0 - 1) })
    try expect(outcome, kind, place: "mayStop", steps: 5, lastTitle: "Fail(5, 1)")
  }

  @Test(arguments: Scale.every(small: 4, of: Kind.allCases))
  fileprivate func inAnInitialStatesProperty(_ kind: Kind) throws {
    let outcome = try check(invariant: { kind.happen($0 + 3) })
    try expect(outcome, kind, place: "property \"invariant\"", steps: 1, lastTitle: "Initial state")
  }

  @Test func inATemporalProperty() throws {
    // The predicate would fail after `Leave` too, but that state is outside the constraint.
    let specification = Sketch(0, constraint: { $0 < 9 }) {
      Action("Leave") { s in
        s == 2
      } then: { s in
        s = 9
      }
      Action("Next", fairness: .weak) { s in s = (s + 1) % 4 }
    } properties: {
      AlwaysEventually("home") { s in
        Kind.fullLog.happen(s)
        return s == 0
      }
    }
    let fault = try #require(try DistCheck.check(specification).fault)
    #expect(fault.place == "property \"home\"")
    #expect(fault.trace?.steps.dropFirst().map(\.title) == ["Next", "Next", "Next"])
  }

  /// A specification with an evaluation error at `place`. Unlike `Sketch`, it computes its initial states, actions and
  /// assumptions only when the checker asks for them.
  private struct Failing: Specification {
    var kind = Kind.overflow
    var place = "initial"
    var initial: Initial<Int> {
      if place == "initial" { kind.happen(three) }
      return [0]
    }
    var assumptions: Assumptions {
      Assume("sane") {
        if place == "assumption" { kind.happen(three) }
        return place != "false assumption"
      }
    }
    var actions: Actions<Int> {
      if place == "actions" { let _ = kind.happen(three) }
      Action("Next") { _ in
        true
      } then: { _ in
      }
    }
    private var three: Int { place.utf8.count > 100 ? 0 : 3 }
  }

  @Test(arguments: ["initial", "actions", "assumption"]) func beforeTheFirstStep(place: String) throws {
    for kind in Kind.allCases {
      do {
        _ = try DistCheck.check(Failing(kind: kind, place: place))
        Issue.record("\(kind) in \(place) is not noticed")
      } catch SpecificationError.fault(let fault) {
        #expect(fault.message == kind.message, "\(place)")
      }
      #expect(try DistCheck.check(chain(to: 3)).holds)
    }
  }

  /// A node counts to 2, where the property or the action traps. In the canonical state, a different
  /// node has that count.
  private struct Climbers: Specification {
    var failsInAction = false
    typealias Node = ID<Kind, 3>
    struct State: Variables { var height = Node.Map<Bounded<0, 2>>(0), round = Counter() }
    var interchangeable: Interchangeable { Node.self }
    var actions: Actions<State> {
      Action("Wait") { s in s.round.makeLargest() }
      Action("Climb", for: Node.self) { s, n in s.height[n] += failsInAction ? 2 : 1 }
    }
    var properties: Properties<State> {
      Step("low") { _, after in
        if !failsInAction { Kind.fullLog.happen(after.height.max.value + 1) }
        return true
      }
    }
    static var models: Models {}
  }

  @Test(arguments: [false, true]) func inAStepProperty(isSymmetric: Bool) throws {
    for failsInAction in [false, true] {
      let model = Model("climbers", Climbers(failsInAction: failsInAction))
      let fault = try #require(try DistCheck.check(isSymmetric ? model.symmetric() : model).fault)
      let titles = try #require(fault.trace).steps.dropFirst().map(\.title)
      #expect(titles.count == 2 && titles[0] == titles[1] && titles[0].hasPrefix("Climb"), "\(titles)")
      #expect(fault.place == (failsInAction ? "action \(titles[0])" : "property \"low\""))
    }
  }

  @Test func falseAssumption() {
    do {
      _ = try DistCheck.check(Failing(place: "false assumption"))
      Issue.record("the assumption is not noticed")
    } catch {
      #expect(error.description == "the assumption \"sane\" is false")
    }
  }

  /// The report names the failing action instance, even if earlier instances have already filled a block of successors.
  @Test func afterAFullBlock() throws {
    typealias Leaf = Bounded<0, 999>
    let result = try DistCheck.check(
      Sketch(Leaf(0)) {
        Action("Go", for: Leaf.self) { s, _ in
          s == 0
        } then: { s, to in
          if to == 800 { Kind.fullLog.happen(3) }
          s = to
        }
      })
    #expect(result.verdict == .specificationError)
    #expect(result.fault?.place == "action Go(800)")
    #expect(result.fault?.trace?.steps.map(\.title) == ["Initial state", "Go(800)"])
  }

  @Test func overAndOver() throws {
    for round in Scale.first(10, of: 0..<200) {
      let kind = Kind.allCases[round % Kind.allCases.count]
      let result = try check(effects: { s, _ in kind.happen(s) }).result
      #expect(result.fault?.fault.message == kind.message, "round \(round)")
    }
  }

  @Test func violationBeforeTheFault() throws {
    let result = try DistCheck.check(
      Sketch(0) {
        Action("Next") { s in
          Kind.overflow.happen(s)
          return true
        } then: { s in
          s += 1
        }
      } properties: {
        Always("not 2") { s in s != 2 }
      })
    #expect(result.verdict == .violated)
    #expect(result.counterexample?.steps.count == 3)
  }
}
