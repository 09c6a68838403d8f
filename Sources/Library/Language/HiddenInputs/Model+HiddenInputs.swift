import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

// Chooses the tests for hidden inputs that a model needs.
extension Model {
  /// Looks for a dependence on iteration order, a random number, the clock, a variable outside the state or a bit field.
  ///
  /// - Parameters:
  ///   - system: This model's system, without reductions.
  ///   - declare: Evaluates this model's declaration again. Without it, the initialisers of constants are not tested.
  ///   - earlierUUIDs: The value of `ce_count_fixed_uuids` before the run.
  ///   - flat: The system with flat code, if it has agreed with this one.
  ///   - isBeforeRun: Whether nothing has evaluated the system yet.
  ///   - willTest: Called before the tests begin, if the model needs any.
  package func hiddenInputs(
    in system: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample? = nil,
    within budget: SideBudget = SideBudget(), stepLimit: Int? = nil, declare: (() -> Model?)? = nil,
    earlierUUIDs: UInt64 = 0, flat: TransitionSystem? = nil, isBeforeRun: Bool = false, willTest: () -> Void = {}
  ) -> HiddenInputs {
    lazy var check = HiddenInputCheck(
      self, system, scope, steps, budget, stepLimit: stepLimit ?? HiddenInputCheck.stepLimit, declare: declare,
      flat: flat)
    func comparingCopies(_ body: () -> Void) {
      SystemThread.withLargeStack { ValueCache.current.whileComparingCopies(body) }
    }
    if isBeforeRun && (ProgramTraits.mayReadClock || ProgramTraits.namesRandomNumbers) {
      comparingCopies { check.revealAmbientInputs() }
    }

    let repeatsUUIDs = system.fixedInputs.contains(.fixedRandomNumbers) && ce_count_fixed_uuids() > earlierUUIDs
    let tests = tests(of: system, scope, steps)
    var found = HiddenInputs()
    if !tests.isEmpty {
      willTest()
      comparingCopies { found = check.run(tests) }
    }

    if repeatsUUIDs { found.warnings.append((location, FixedRandomNumbers.sameUUIDs)) }
    for work in Self.unavailableTests { budget.note(.init(work, .unavailable)) }
    if ProgramTraits.ownsProcess && ProgramTraits.mayReadClock && ce_has_started_thread() {
      found.assumptions.append(
        (location, "the model starts threads, so `DispatchTime` and their reads of the clock were not tested"))
    }
    if ProgramTraits.ownsProcess && ce_has_read_starting_time() {
      found.assumptions.append(
        (location, "the file reads the clock to set up a model; the verdict assumes that any starting time would do"))
    }
    return found
  }

  /// The tests for which the source gives a reason, but which cannot run on this system.
  private static var unavailableTests: [SideWork] {
    var missing: [SideWork] = []
    if ProgramTraits.namesClock && !FixedClock.isAvailable { missing.append(.clock) }
    if ProgramTraits.namesRandomNumbers && !FixedRandomNumbers.areAvailable { missing.append(.randomNumbers) }
    if ProgramTraits.hasGlobals && GlobalVariables.recorded == nil { missing.append(.globalVariables) }
    return missing
  }

  private func tests(of system: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample?)
    -> [HiddenInputCheck.Test]
  {
    if case .nothing = scope { return [] }
    let hasCStructs = system.layout.has { $0 == .paddedCStruct }
    let hasTables =
      system.hasPooledValues || ProgramTraits.hasHashTables
      || unlessFailing { !constantsWithHashTables.isEmpty } == true

    // In somebody else's process, the inputs may have been used by another model.
    let isSuspect =
      ProgramTraits.ownsProcess || hasTables || hasCStructs || scope.isFailure || steps?.hasReaders == true
    let ambient = AmbientInput.allCases.filter {
      isSuspect && $0.wasUsed && ($0 == .clock || !system.fixedInputs.contains(.fixedRandomNumbers))
    }
    var tests = ambient.map(HiddenInputCheck.Test.ambient)
    if scope.isFailure { return tests }

    if hasCStructs { tests.append(.bitFields) }
    // A counterexample among bounded states is real in some order. It is also repeatable if that order is fixed.
    if case .traces = scope, !system.hasPooledValues, !hasCStructs, script == nil, ce_hashes_deterministically() {
      return tests
    }
    if ProgramTraits.mayShareState { tests.append(.sharedState) }
    if hasTables && !system.fixedInputs.contains(.fixedOrderEverywhere) { tests.append(.iterationOrder) }
    return tests
  }

  /// Whether a run that is not a search should sample its steps for `hiddenInputs`.
  package func needsSample(of system: TransitionSystem) -> Bool {
    system.hasPooledValues || ProgramTraits.hasHashTables || ProgramTraits.mayShareState || ProgramTraits.mayReadClock
  }

  /// The test that the functions `check` and `simulate` run, which also says what only the command can test.
  func libraryTest(of system: TransitionSystem) -> HiddenInputs.Test {
    let earlierUUIDs = ce_count_fixed_uuids()
    return { scope, steps, budget in
      let found = hiddenInputs(in: system, scope, steps, within: budget, earlierUUIDs: earlierUUIDs)
      guard scope.isReachable || script != nil else { return found }
      for work in [SideWork.sharedState, .iterationOrder, .hashValues] { budget.note(.init(work, .inLibrary)) }
      return found
    }
  }
}
