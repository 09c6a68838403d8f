/// The result of looking for a dependence on anything but the state: a `HiddenInput`, the iteration order of a set, or a
/// bit field. A run sees only one value of each.
package struct HiddenInputs {
  package typealias Test = (Scope, StepSample?, SideBudget) -> HiddenInputs
  package typealias Remark = (location: SourceLocation, text: String)

  package enum SearchedStates {
    case reachable(in: TransitionSystem)
    /// These need not be reachable, so they have no traces.
    case listed(AnySequence<[UInt64]>)
  }

  package enum Scope {
    /// The reachable states, or some of them and the run's `StepSample`.
    case reachable
    /// The same, but code that can see an iteration order is tested in all states of the search.
    case searched(SearchedStates)
    /// Only the run's `StepSample`.
    case visited
    /// The same, and only `TakenInstances`.
    case logged
    case traces([Trace])
    /// The run has failed, perhaps because of a hidden input.
    case failure(Trace?)
    /// No state is tested, because those of the run depend on timing.
    case nothing

    package var isFailure: Bool { if case .failure = self { true } else { false } }
    package var isReachable: Bool {
      switch self {
      case .reachable, .searched: true
      default: false
      }
    }
  }

  /// The part of the specification that depends on a hidden input, if one was found.
  package var fault: CheckResult.Fault?
  /// The hidden inputs that leave the result of the run open.
  package var uses: [HiddenInputUse] = []
  /// What any result of the run has to be read with.
  package var warnings: [Remark] = []
  /// What a result without a violation assumes.
  package var assumptions: [Remark] = []
  /// Which states and orders the test has left out. These matter only to a run that has explored all states.
  package var gaps: [Remark] = []

  package init() {}

  /// The remarks for a run that has not explored all states, and the tests that it has not finished.
  package func notes(_ budget: SideBudget) -> [String] {
    (warnings + assumptions).map(\.text) + budget.unfinished.notes
  }
}

extension [SideWork.Unfinished] {
  /// A sentence for each test that a verdict lacks. One sentence covers those that only the command can run.
  package var notes: [String] {
    let own = filter { $0.work.guardsVerdict && $0.reason != .inLibrary }.map(\.note)
    return own + [first { $0.reason == .inLibrary }?.note].compactMap(\.self)
  }
}

extension CheckResult {
  /// Withdraws the verdict if it depends on a hidden input, or if the test for those was stopped or cannot run.
  ///
  /// Only states that do not depend on the timing of threads are tested, so that the verdict is repeatable.
  package mutating func check(_ test: HiddenInputs.Test, within budget: SideBudget) {
    let start = ContinuousClock.now
    let scope = scopeOfHiddenInputs
    let found = test(scope, sample, budget)
    elapsed += .now - start
    sample = nil
    searched = nil
    facts.unfinishedWork = budget.unfinished
    if found.fault == nil {
      facts.hiddenInputs = found.uses
      remarks += found.warnings + (holds ? found.assumptions + found.gaps : [])
    }
    let lacksTest = (holds || scope.isReachable) && budget.unfinished.contains(where: \.withdrawsVerdict)
    let isOpen = !found.uses.isEmpty && (verdict == .holds || verdict == .violated)
    guard found.fault != nil || isOpen || lacksTest else { return }

    fault = found.fault
    isEngineFault = false
    verdict = fault == nil ? .inconclusive : .specificationError
    if fault == nil { stopReason = budget.stopReason } else { isComplete = false }
    for index in properties.indices where properties[index].verdict != .leftOut {
      properties[index].verdict = .inconclusive
      properties[index].trace = nil
    }
  }

  private var scopeOfHiddenInputs: HiddenInputs.Scope {
    let traces = violated.compactMap(\.trace) + [scenarioTrace].compactMap(\.self)
    return switch verdict {
    case .holds, .violated: traces.isEmpty ? searched.map { .searched($0) } ?? .reachable : .traces(traces)
    case .inconclusive: stopReason == .maxDepth || stopReason == nil ? .visited : .nothing
    case .specificationError: .failure(fault?.trace)
    }
  }
}

extension SimulationResult {
  /// Reports an evaluation error if the walks depend on a hidden input.
  package mutating func check(_ test: HiddenInputs.Test, on sample: StepSample?, within budget: SideBudget) {
    let scope: HiddenInputs.Scope =
      if stopReason == .interrupt {
        .nothing
      } else if let fault {
        .failure(fault.trace)
      } else {
        counterexample.map { .traces([$0]) } ?? .reachable
      }
    let found = test(scope, sample, budget)
    guard found.fault != nil else {
      notes = found.uses.map(\.note) + found.notes(budget)
      hiddenInputs = found.uses
      if verdict == .inconclusive && budget.stopReason == .interrupt { stopReason = .interrupt }
      return
    }

    fault = found.fault
    verdict = .specificationError
    origin = nil
    for index in properties.indices where properties[index].verdict == .violated {
      properties[index].verdict = .inconclusive
      properties[index].trace = nil
    }
  }
}

extension TransitionSystem {
  /// The same system, for a search that should not end with the test for hidden inputs.
  package var withoutHiddenInputTest: Self {
    var system = self
    system.findHiddenInputs = nil
    return system
  }
}
