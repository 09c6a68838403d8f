import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckProofs
import DistCheckReporting
import DistCheckSymbolic

extension Program {
  /// The system with what a reduced search has to know of it, and what the report is to say of that.
  func reduced(
    _ system: TransitionSystem, _ model: Model, of entry: SpecificationProgram.Entry, _ request: Request.Check
  ) throws(Event.Failure) -> (TransitionSystem, notes: [String]) {
    guard request.reductionCode != nil || request.reductionFile != nil else { return (system, []) }
    try refuseChance(in: system, for: "--reduce")
    if !request.leavesTemporalOut, let property = system.properties.first(where: { $0.isTemporal }) {
      throw refusal("\"\(property.name)\" speaks of whole behaviours; leave such properties out with --safety")
    }
    guard let code = request.reductionCode else { return (system, []) }
    let isTried = request.reducesOnlyForGain ?? false
    let whole = try lower(model.faults(.unlimited), of: entry)
    let stored = request.reductionFile.flatMap { StoredReduction(contentsOf: $0, for: whole) }
    let analysis =
      if let stored, stored.summary.isFinal || isTried { stored } else {
        try analyzeForReduction(
          model, of: entry, code: code, keepingIn: request.reductionFile,
          timeoutMilliseconds: request.timeoutMilliseconds)
      }
    var (result, notes) = (system, analysis.summary.shortfalls)
    if analysis.summary.leavesOutSteps || !isTried {
      result.relation = system.faultLimits == nil ? analysis.relation : analysis.relation.sharingBudget(of: system)
    }
    if analysis.summary.leavesOutValues || !isTried { result.deadValues = analysis.deadValues }
    // Where one instance of a field is given up and another is not, the states of an orbit would get different successors.
    if system.isSymmetric && !result.deadValues.isEmpty {
      result.deadValues = DeadValues()
      notes.insert(ReductionSummary.symmetryNote, at: 0)
    }
    // The relation holds for the values that can follow the start. The representative of an orbit can have others.
    if system.isSymmetric && system.start != nil && result.relation != nil {
      result.relation = nil
      notes.insert("a search with symmetry and --from takes all steps", at: 0)
    }
    // To lose a dead message uses up the budget, and that can be what leads to a deadlock.
    if system.faultLimits != nil && !result.deadValues.messages.isEmpty {
      result.deadValues.messages = []
      notes.insert("a search with a budget for faults keeps dead messages", at: 0)
    }
    return (result, notes)
  }

  /// - Parameter path: A file of the cache.
  func analyzeForReduction(
    _ model: Model, of entry: SpecificationProgram.Entry, code: String, keepingIn path: String?,
    timeoutMilliseconds: Int?
  ) throws(Event.Failure) -> StoredReduction {
    // A budget for faults lies around the actions. Those that take from it exclude each other.
    let system = try lower(model.faults(.unlimited), of: entry)
    try refuseChance(in: system, for: "--reduce")
    let reduction = try reduction(of: system, model, code: code, timeoutMilliseconds: timeoutMilliseconds)
    let trial = ReductionTrial(system)
    let summary = ReductionSummary(
      leavesOutSteps: trial.pays(reduction.relation), leavesOutValues: trial.pays(reduction.deadValues),
      shortfalls: reduction.shortfalls, isFinal: reduction.hasSolver)
    let stored = StoredReduction(summary: summary, relation: reduction.relation, deadValues: reduction.deadValues)
    // A search does without the cache.
    if let path, !ce_interrupted() { try? stored.write(to: path, for: try lower(model.faults(.unlimited), of: entry)) }
    return stored
  }

  private func reduction(
    of system: TransitionSystem, _ model: Model, code: String, timeoutMilliseconds: Int?
  ) throws(Event.Failure) -> Reduction {
    guard let program = ProgramCode(path: code, specification: request.path) else {
      throw refusal("needs a compiled specification that can read its own file")
    }
    if let problem = SolverLibrary.problem { throw Event.Failure(status: .internalFault, message: problem) }
    let deadline = timeoutMilliseconds.map { ContinuousClock.now + .milliseconds($0) }
    channel.beginSearch(timeoutMilliseconds: timeoutMilliseconds)
    do throws(StepAnalysis.Obstacle) {
      return try Reduction(of: system, program, mayStopAnywhere: model.mayStop) {
        ce_interrupted() || deadline.map { ContinuousClock.now > $0 } ?? false
      }
    } catch {
      switch error {
      case .untranslatable(let part, let reason, let line):
        throw refusal("\(part)\(line.map { " (line \($0))" } ?? "") has no translation: \(reason)")
      case .disagreement(let flaw):
        throw Event.Failure(
          status: .internalFault,
          message: "--reduce: the formulas are not what the compiled code does: \(flaw)")
      case .stopped:
        throw Event.Failure(status: .inconclusive, message: ce_interrupted() ? "interrupted" : "stopped by --timeout")
      }
    }
  }

  private func refusal(_ reason: String) -> Event.Failure {
    Event.Failure(status: .usage, message: "--reduce: \(reason)")
  }
}

extension PropertyTable {
  fileprivate var isTemporal: Bool { if case .temporal = predicate { true } else { false } }
}

extension StepRelation {
  /// The same where faults have a budget: each can be the last that there may be.
  fileprivate func sharingBudget(of system: TransitionSystem) -> StepRelation {
    var result = self
    var faults = Steps(of: count)
    for (number, action) in system.actions.enumerated() where action.fault != nil {
      let end = number + 1 < actions.count ? actions[number + 1].first : count
      for step in actions[number].first..<end {
        faults.insert(step)
        // Whether a time-out is a fault depends on messages that its code does not read. So any step may enable or disable it.
        guard action.isFaulty != nil, action.fault != .duplication else { continue }
        result.enablers[step] = Steps(of: count, all: true)
        result.conflicts[step] = result.enablers[step]
        for other in 0..<count { result.conflicts[other].insert(step) }
      }
    }
    for step in 0..<count where faults.contains(step) { result.conflicts[step].formUnion(faults) }
    return result
  }
}
