import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Target {
  /// The test for all hidden inputs, which unlike the library's includes initialisers, globals and hash values.
  ///
  /// Flat code is first compared with the reference, on which the test then runs.
  ///
  /// - Parameters:
  ///   - searched: The target's system, without reductions.
  ///   - isBeforeRun: Whether nothing has evaluated the system yet.
  ///   - willTest: Called before the tests begin, if the model needs any.
  func hiddenInputs(in searched: TransitionSystem, isBeforeRun: Bool = false, willTest: @escaping () -> Void = {})
    -> HiddenInputs.Test
  {
    { scope, steps, budget in
      let reference = referenceSystem()
      let difference = reference.flatMap {
        FlatComparison.difference(of: searched, to: $0, scope, steps, within: budget)
      }
      let system = reference ?? searched
      var found = model.hiddenInputs(
        in: system, scope, steps, within: budget, declare: { try? program.mapped(subject).model },
        flat: reference != nil && difference == nil ? searched : nil, isBeforeRun: isBeforeRun, willTest: willTest)
      // A hidden input explains the difference, and would be reported for Swift's own collections too.
      if let difference, found.fault == nil { flatCode?.objection = "the rewritten \(difference) has other results" }
      if reference == nil { flatCode?.objection = "the model cannot be set up again" }
      guard found.fault == nil, scope.isReachable || model.script != nil && !scope.isFailure,
        ProgramTraits.hashSeedCount > 0
      else { return found }
      budget.run(.hashValues) { HashValueCheck(target: self, system: system, budget: budget, limit: $0).run(&found) }
      return found
    }
  }

  /// The system for a run that is not a search. It samples its steps if a test for hidden inputs may need them.
  func sampling(_ system: TransitionSystem) -> TransitionSystem {
    model.needsSample(of: system) ? system.sampling() : system
  }

  /// Throws if the model depends on a hidden input, or if the test is stopped or cannot run. This is for tasks whose reports have
  /// no place for such an error.
  ///
  /// - Returns: The notes for the task's report.
  func refuseHiddenInputs(in system: TransitionSystem, _ scope: HiddenInputs.Scope, _ steps: StepSample? = nil)
    throws(Event.Failure) -> [String]
  {
    let budget = SideBudget.current
    // Such a run may well end with Ctrl-C or at its time limit, and has a result even so.
    if !scope.isReachable && budget.isExhausted { budget.allow(.seconds(1)) }
    let found = hiddenInputs(in: system, isBeforeRun: scope.isReachable)(scope, steps, budget)

    if let fault = found.fault {
      var failure = Event.Failure.evaluation(fault.fault, in: fault.place, model: model)
      failure.line = fault.location?.line
      failure.file = fault.location?.companion(of: program.channel.request.path)
      throw failure
    }
    if let stopped = budget.unfinished.first(where: \.withdrawsVerdict) {
      throw .specification(.inconclusive, stopped.note, model: model)
    }
    return found.notes(budget)
  }
}
