import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting

extension Target {
  /// The test for all hidden inputs, which unlike the library's includes the initialisers of constants and globals.
  ///
  /// Flat code is first compared with the reference, on which the test then runs.
  ///
  /// - Parameters:
  ///   - searched: The target's system, without reductions.
  ///   - willTest: Called before the tests begin, and again before a test that can take longer than the search.
  func hiddenInputs(in searched: TransitionSystem, willTest: @escaping (_ isLong: Bool) -> Void = { _ in })
    -> HiddenInputs.Test
  {
    { scope, steps, budget in
      let reference = referenceSystem()
      let difference = reference.flatMap {
        FlatComparison.difference(of: searched, to: $0, scope, steps, within: budget)
      }
      let isAllFlat = reference != nil && flatCode?.hasUsedReference == false
      let found = model.hiddenInputs(
        in: reference ?? searched, scope, steps, within: budget, declare: { try? program.mapped(subject).model },
        flat: difference != nil ? .differs : isAllFlat ? .throughout(searched) : .none, willTest: willTest)
      // An iteration order explains the difference, and would be reported for Swift's own collections too.
      if let difference, found.fault == nil { flatCode?.objection = "the rewritten \(difference) has other results" }
      if reference == nil { flatCode?.objection = "the model cannot be set up again" }
      return found
    }
  }

  /// The system for a run that is not a search. It samples its steps if a test for hidden inputs may need them.
  func sampling(_ system: TransitionSystem) -> TransitionSystem {
    model.needsSample(of: system) ? system.sampling() : system
  }

  /// Throws if there are any, for a task that has found nothing wrong.
  func refuse(_ uses: [HiddenInputUse]) throws(Event.Failure) {
    guard let use = uses.first else { return }
    let error = EvaluationError(message: use.note, frames: use.frames, isTrap: false)
    throw .evaluation(error, in: "inconclusive", model: model, status: .inconclusive)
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
    let found = hiddenInputs(in: system)(scope, steps, budget)

    if let fault = found.fault {
      var failure = Event.Failure.evaluation(fault.fault, in: fault.place, model: model)
      failure.line = fault.location?.line
      failure.file = fault.location?.companion(of: program.channel.request.path)
      throw failure
    }
    try refuse(found.uses)
    if let stopped = budget.unfinished.first(where: \.withdrawsVerdict) {
      throw .specification(.inconclusive, stopped.note, model: model)
    }
    return found.notes(budget)
  }
}
