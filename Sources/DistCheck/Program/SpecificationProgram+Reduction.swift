import CDistCheckEngine
import DistCheckCore
import DistCheckLanguage
import DistCheckMessages
import DistCheckReporting
import DistCheckSymbolic

extension Program {
  /// The system with what a reduced search has to know of its steps.
  func reduced(
    _ system: TransitionSystem, _ model: Model, of entry: SpecificationProgram.Entry, _ request: Request.Check
  ) throws(Event.Failure) -> TransitionSystem {
    guard let path = request.reductionCode else { return system }
    try refuseChance(in: system, for: "--reduce")
    if !request.leavesTemporalOut, let property = system.properties.first(where: { $0.isTemporal }) {
      throw refusal("\"\(property.name)\" speaks of whole behaviours; leave such properties out with --safety")
    }
    guard let program = ProgramCode(path: path, specification: self.request.path) else {
      throw refusal("needs a compiled specification that can read its own file")
    }
    if let problem = SolverLibrary.problem { throw Event.Failure(status: .internalFault, message: problem) }
    let start = ContinuousClock.now
    let deadline = request.timeoutMilliseconds.map { start + .milliseconds($0) }
    channel.beginSearch(timeoutMilliseconds: request.timeoutMilliseconds)
    // A budget for faults lies around the actions. Those that take from it exclude each other.
    let plain = system.faultLimits == nil ? system : try lower(model.faults(.unlimited), of: entry)
    do throws(StepAnalysis.Obstacle) {
      let relation = try StepAnalysis.relation(of: plain, program) {
        ce_interrupted() || deadline.map { ContinuousClock.now > $0 } ?? false
      }
      var result = system
      result.relation = system.faultLimits == nil ? relation : relation.sharingBudget(of: system)
      return result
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
      for step in actions[number].first..<end { faults.insert(step) }
    }
    for step in 0..<count where faults.contains(step) { result.conflicts[step].formUnion(faults) }
    return result
  }
}
