import CDistCheckEngine
import DistCheckKernel
import DistCheckSystem

// Decides which hidden inputs leave a model's result open, and chooses the tests that the model needs.
extension Model {
  /// How a run has used flat code, which tests each of its evaluations in other iteration orders itself.
  package enum FlatUse {
    case none
    /// Flat code has run every evaluation, and has agreed with the reference.
    case throughout(TransitionSystem)
    case differs
  }

  /// Looks for a dependence on a `HiddenInput`, an iteration order or a bit field.
  ///
  /// - Parameters:
  ///   - system: This model's system, without reductions.
  ///   - declare: Evaluates this model's declaration again. Without it, the initialisers of constants are not tested.
  ///   - earlierUUIDs: The value of `ce_count_fixed_uuids` before the run.
  ///   - willTest: Called before the tests begin, and again before a test that can take longer than the search.
  package func hiddenInputs(
    in system: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample? = nil,
    within budget: SideBudget = SideBudget(), stepLimit: Int? = nil, declare: (() -> Model?)? = nil,
    earlierUUIDs: UInt64 = 0, flat: FlatUse = .none, willTest: @escaping (_ isLong: Bool) -> Void = { _ in }
  ) -> HiddenInputs {
    let faster: TransitionSystem? = if case .throughout(let system) = flat { system } else { nil }
    let check = HiddenInputCheck(
      self, system, scope, steps, budget, stepLimit: stepLimit ?? HiddenInputCheck.stepLimit, declare: declare,
      flat: faster)
    check.willTestAllStates = { willTest(true) }
    func comparingCopies(_ body: () -> Void) {
      SystemThread.withLargeStack { ValueCache.current.whileComparingCopies(body) }
    }

    let repeatsUUIDs = system.fixedInputs.contains(.fixedRandomNumbers) && ce_count_fixed_uuids() > earlierUUIDs
    var uses = system.unacceptedInputs
    // A counterexample is real for some time, some random numbers and some hash values. But a variable outside the state
    // may have been changed by steps that are not part of it.
    if case .traces(let traces) = scope, script == nil {
      uses.removeAll { $0.input != .variable }
      if !uses.isEmpty { comparingCopies { if check.repeatsInNewCopies(traces) { uses = [] } } }
    }

    var found = HiddenInputs()
    if case let tests = tests(of: system, scope, uses, flat), !tests.isEmpty {
      willTest(false)
      comparingCopies { found = check.run(tests) }
    }
    found.uses = uses
    // Without the list of variables, the tables in global constants keep their order.
    if system.codeFacts?.orders?.location != nil && ProgramTraits.hasGlobals && GlobalVariables.recorded == nil {
      budget.note(.init(.globalVariables, .unavailable))
    }

    if repeatsUUIDs { found.warnings.append((location, FixedRandomNumbers.sameUUIDs)) }
    if ProgramTraits.ownsProcess && ce_has_read_starting_time() {
      found.assumptions.append(
        (location, "the file reads the clock to set up a model; the verdict assumes that any starting time would do"))
    }
    return found
  }

  private func tests(
    of system: TransitionSystem, _ scope: HiddenInputs.Scope, _ uses: [HiddenInputUse], _ flat: FlatUse
  ) -> [HiddenInputCheck.Test] {
    if case .nothing = scope { return [] }
    if scope.isFailure { if case .differs = flat { return [.iterationOrder(inSample: true)] } else { return [] } }
    // Copies of such a model cannot be compared, and its result is open anyway.
    guard uses.isEmpty else { return uses.filter { $0.input == .clock }.prefix(1).map { .clock($0) } }

    let hasCStructs = system.layout.has { $0 == .paddedCStruct }
    let hasTables =
      system.hasPooledValues || ProgramTraits.hasHashTables || system.codeFacts?.orders?.location != nil
      || unlessFailing { !constantsWithHashTables.isEmpty } == true
    let tests: [HiddenInputCheck.Test] = hasCStructs ? [.bitFields] : []
    guard hasTables, !system.fixedInputs.contains(.fixedOrderEverywhere) else { return tests }

    // A counterexample among bounded states is real in some order. It is also repeatable if that order is fixed.
    if case .traces = scope, !system.hasPooledValues, !hasCStructs, script == nil, ce_hashes_deterministically() {
      return tests
    }
    if case .throughout = flat, system.codeFacts?.hasOrdersInSetup == false {
      return tests + [.iterationOrder(inSample: false)]
    }
    guard case .searched(let searched) = scope, let sight = system.codeFacts?.orders else {
      return tests + [.iterationOrder(inSample: true)]
    }
    return tests + [.iterationOrder(inSample: true), .allOrders(searched, sight)]
  }

  /// Whether a run that is not a search should sample its steps for `hiddenInputs`.
  package func needsSample(of system: TransitionSystem) -> Bool {
    system.hasPooledValues || ProgramTraits.hasHashTables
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

extension TransitionSystem {
  /// The hidden inputs that the code can reach or has read, and that the model does not accept. One use stands for each
  /// kind of input, and for each variable or function.
  package var unacceptedInputs: [HiddenInputUse] {
    guard let codeFacts else { return [] }
    // Imported code may well have a read that this model never gets to. So what it does is watched, where that is possible.
    var reachable = codeFacts.hiddenInputs.filter { !$0.isImported || !$0.input.canBeWatched }
    if let call = codeFacts.unreadCall, !HiddenInput.clock.canBeWatched || !HiddenInput.randomNumber.canBeWatched {
      reachable.append(call)
    }
    var read = AmbientReads.all.filter { $0.isInImportedCode || !codeFacts.printedInputs.contains($0.input) }
    if AmbientReads.hasReadOfAnotherProcess && !AmbientReads.hasOwnRead && codeFacts.printedInputs.isEmpty {
      read.append(HiddenInputUse(.externalCall, name: "a clock or a random number generator in another rank"))
    }

    var uses: [HiddenInputUse] = []
    for use in reachable + read where !accepts(use) {
      if !uses.contains(where: { $0.input == use.input && (use.name == nil || $0.name == use.name) }) {
        uses.append(use)
      }
    }
    return uses
  }

  private func accepts(_ use: HiddenInputUse) -> Bool {
    let fixesHashes =
      fixedInputs.contains(.fixedOrderEverywhere) || use.isImported && fixedInputs.contains(.fixedOrderInImportedCode)
    return fixedInputs.contains(use.input.acceptance) || use.input == .hashValue && fixesHashes
  }
}

extension HiddenInput {
  fileprivate var canBeWatched: Bool {
    self == .clock ? FixedClock.isAvailable : self == .randomNumber && FixedRandomNumbers.areAvailable
  }
}

extension HiddenInputUse {
  fileprivate var isInImportedCode: Bool { frames.isEmpty || frames.contains(where: ImportedCode.contains) }
}
