import CDistCheckEngine
import DistCheckFormulas
import DistCheckKernel
import DistCheckLanguage
import DistCheckMessages
import DistCheckReductions

/// Analyses the code of a model for a reduced search.
struct ReductionTask: ModelTask {
  let target: Target
  /// The file with the LLVM IR.
  let code: String
  var timeoutMilliseconds: Int?

  /// The system with the results of the analysis, and notes on the parts that the analysis gave up on. The search plan
  /// decides which results are used.
  func reduced(_ system: TransitionSystem, _ request: Request.Check) throws(Event.Failure) -> (
    TransitionSystem, notes: [String]
  ) {
    let onlyIfWorthwhile = request.reducesOnlyForGain
    let whole = try target.unlimited.system()
    let stored = request.reductionFile.flatMap { StoredReduction(contentsOf: $0, for: whole) }
    let analysis =
      if let stored, stored.summary.isFinal || onlyIfWorthwhile { stored } else {
        try analyze(keepingIn: request.reductionFile)
      }
    var result = system
    if analysis.summary.leavesOutSteps || !onlyIfWorthwhile {
      result.reductions.relation =
        system.faultLimits == nil ? analysis.relation : analysis.relation?.sharingBudget(of: system)
    }
    // The analysis does not see the fields that a timeout reads to decide whether it counts against the fault budget.
    let hasUnseenReads = system.faultLimits != nil && system.actions.contains(where: \.hasWrittenFaultCondition)
    if (analysis.summary.leavesOutValues || !onlyIfWorthwhile) && !hasUnseenReads {
      result.reductions.deadFields = analysis.deadFields
    }
    return (result, analysis.summary.shortfalls)
  }

  /// - Parameter path: The cache file in which to store the analysis.
  func analyze(keepingIn path: String?) throws(Event.Failure) -> StoredReduction {
    let system = try target.unlimited.system().translatable(for: "--reduce")
    let reduction = try reduction(of: system)
    let trial = ReductionTrial(system)
    let summary = ReductionSummary(
      leavesOutSteps: reduction.relation.map(trial.pays) ?? false, leavesOutValues: trial.pays(reduction.deadFields),
      shortfalls: reduction.shortfalls, isFinal: reduction.hasSolver)
    let stored = StoredReduction(summary: summary, relation: reduction.relation, deadFields: reduction.deadFields)
    // The search goes on even if the cache cannot be written.
    if let path, !ce_interrupted() { try? stored.write(to: path, for: target.unlimited.system()) }
    return stored
  }

  private func reduction(of system: TransitionSystem) throws(Event.Failure) -> Reduction {
    guard let program = programCode(at: code) else {
      throw .usage("--reduce: the compiled specification cannot read its own executable")
    }
    if let problem = SolverLibrary.problem { throw .internalError(problem) }
    let isStopped = channel.beginSearch(timeoutMilliseconds: timeoutMilliseconds)
    do throws(StepAnalysis.Obstacle) {
      return try Reduction(of: system, program, mayStopAnywhere: model.mayStop) { isStopped() }
    } catch {
      switch error {
      case .untranslatable(let part, let reason, let line):
        throw .usage(
          "--reduce: \(part)\(line.map { " (line \($0))" } ?? "") cannot be translated into a formula: \(reason)")
      case .disagreement(let flaw):
        throw .internalError("--reduce: the formulas disagree with the compiled code: \(flaw)")
      case .stopped where ce_interrupted(): throw .stopped
      case .stopped:
        throw .specification(
          .inconclusive, "the analysis for --reduce was stopped by --timeout; allow more time, or drop --analyze-first",
          model: model)
      }
    }
  }
}

extension StepRelation {
  /// The relation adapted to a fault budget. Faults conflict with each other, because any of them may use up the
  /// budget.
  fileprivate func sharingBudget(of system: TransitionSystem) -> StepRelation {
    var result = self
    var faults = Steps(of: count)
    for (number, action) in system.actions.enumerated() where action.fault != nil {
      let end = number + 1 < actions.count ? actions[number + 1].first : count
      for step in actions[number].first..<end {
        faults.insert(step)
        // Whether such a step counts as a fault can depend on values that its own code does not read. So assume that
        // any step can enable or disable it.
        guard action.isFaulty != nil else { continue }
        result.enablers[step] = Steps(of: count, all: true)
        result.conflicts[step] = result.enablers[step]
        for other in 0..<count { result.conflicts[other].insert(step) }
      }
    }
    for step in 0..<count where faults.contains(step) { result.conflicts[step].formUnion(faults) }
    return result
  }
}
