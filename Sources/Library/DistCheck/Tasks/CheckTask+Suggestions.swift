import DistCheckKernel
import DistCheckLanguage
import DistCheckReporting
import DistCheckSearch
import DistCheckStateSpace

extension CheckTask {
  /// Looks for a field that grows forever, in a system of its own, so that its steps leave no mark on the search.
  func growth(within time: Duration) -> GrowthWalk.Growth? {
    SideBudget.current.run(.growth, atMost: time) { limit in
      (try? target.duringSearch.system()).flatMap { GrowthWalk.run(on: $0) { limit.isReached } }
    }
  }

  func addGrowth(to result: inout CheckResult, within time: Duration) {
    guard let growth = growth(within: time), growth.field != result.facts.growingField else { return }
    result.facts.size?.advice.insert(growth.remark, at: 0)
  }

  /// A search with symmetry cannot use network sets, which gain far more.
  func addAdviceOnSymmetry(to result: inout CheckResult, _ checker: Checker, within time: Duration) {
    let system = checker.system
    guard system.interchangeable.isEmpty, result.facts.size != nil, result.distinctStates >= 1_000,
      result.facts.networkSets.map({ $0.obstacle != nil }) ?? true
    else { return }
    let lines = SideBudget.current.run(.size, atMost: time) { limit in
      DraftSample(system, until: limit)
        .adviceOnSymmetry(specification: target.specificationName, hasSizes: target.hasSizes)
    }
    result.facts.size?.advice += lines
    if !lines.isEmpty, !system.layout.networks.isEmpty, result.facts.networkSets == nil {
      let obstacle = checker.plan.reason(against: .networkSets).map { "; this search had none, because \($0)" } ?? ""
      result.facts.size?.advice.append("network sets may be faster still, but symmetry turns them off\(obstacle)")
    }
  }

  /// Finds out whether a stopped search would finish with network sets, if symmetry or quantities have ruled them out.
  func tryNetworkSets(after result: CheckResult, _ checker: Checker) -> Checker.NetworkSetTrial? {
    guard let reason = result.stopReason, [.timeout, .interrupt, .memory].contains(reason),
      result.verdict == .inconclusive, !result.isComplete, result.distinctStates >= 1_000,
      checker.mayFinishWithNetworkSets
    else { return nil }
    if reason != .memory { SideBudget.current.allow(.seconds(reason == .interrupt ? 1 : 4)) }
    return checker.tryNetworkSets(within: .seconds(5))
  }

  func addAdvice(on trial: Checker.NetworkSetTrial, to result: inout CheckResult) {
    let changes = [trial.checksSafetyOnly ? "with --safety" : nil, trial.dropsSymmetry ? "without symmetry" : nil]
    let time = formatted(seconds: trial.time / .seconds(1))
    let outcome =
      trial.isFinished
      ? "would finish: a trial took \(time) for \(counted(trial.states, "state"))"
      : "may finish: a trial of \(time) was too short to tell, and found \(counted(trial.states, "state"))"
    result.facts.size?.advice.insert(
      "\(changes.compactMap(\.self).joined(separator: " and ")), the search can use network sets, and \(outcome)", at: 0
    )
    if !trial.dropsSymmetry {
      let effect = "check all but the temporal properties and quantities, for all networks of a state at once"
      result.facts.size?.suggestions.insert(Suggestion(effect: effect, options: ["--safety"]), at: 0)
    }
  }

  /// Suggests options that would reduce the number of states. The `distcheck` command adds the suggestion of an open
  /// sweep.
  func suggestions(for checker: Checker) -> [Suggestion] {
    checker.suggestions { try? target.duringSearch.system() } + [tighterBound(in: checker.system)].compactMap(\.self)
  }

  /// Suggests lowering the largest bound that `-D` can set. Constants that are bounds are recognised by their names.
  private func tighterBound(in system: TransitionSystem) -> Suggestion? {
    // With `--from`, the steps that lead to the starting state may not exist in a smaller model.
    guard system.start == nil else { return nil }

    var largest: (name: String, value: Int)?
    for (name, constant) in system.constants where name.hasPrefix("max") {
      // `Int.max` means that there is no bound.
      guard case .integer(let value) = constant, value > largest?.value ?? 1, value < .max else { continue }
      // An assumption may rule the smaller value out.
      let smaller = unlessFailing { [model] in try? model.setting([(name: name, text: "\(value - 1)")]).lowered() }
      if smaller != nil { largest = (name, value) }
    }
    return largest.map {
      Suggestion(
        effect: "check a model with a tighter bound, which can hide a bug",
        options: ["-D", "\($0.name)=\($0.value - 1)"])
    }
  }
}
