import DistCheckCore

/// All that is found out about a model for a reduced search.
package struct Reduction {
  package var relation: StepRelation
  package var deadFields: [DeadField] = []
  /// What the analysis has given up, each as a sentence for the report.
  package var shortfalls: [String]
  /// Whether Z3 was there to be asked.
  package var hasSolver: Bool

  /// - Parameter system: Without a budget for faults.
  package init(
    of system: TransitionSystem, _ program: ProgramCode, isStopped: @escaping () -> Bool
  ) throws(StepAnalysis.Obstacle) {
    var analysis = StepAnalysis(system, program, isStopped)
    relation = try analysis.findRelation()
    (shortfalls, hasSolver) = (analysis.shortfalls, analysis.translation.formulas.solver.isAvailable)
    // Roles reset their own locals, and what else is erased changes the layout.
    guard system.erasure == nil && system.abstractView == nil else { return }
    try findDeadFields(analysis.translation, isStopped)
    if isStopped() { throw .stopped }
  }

  private mutating func findDeadFields(
    _ translation: Translation, _ isStopped: @escaping () -> Bool
  ) throws(StepAnalysis.Obstacle) {
    if let gap = translation.gaps.first?.gap {
      return shortfalls.append("no field is taken for dead, since \(gap.name) has no translation: \(gap.reason)")
    }
    let found: (dead: [DeadField], givenUp: [String])
    do { found = try DeadFieldAnalysis.fields(of: translation, isStopped: isStopped) } catch {
      return shortfalls.append("no field is taken for dead: \(error.reason)")
    }
    if !found.givenUp.isEmpty {
      shortfalls.append("it took too long to find out where these are dead: \(found.givenUp.joined(separator: ", "))")
    }
    guard !found.dead.isEmpty else { return }
    let trial = DeadFieldTrial(translation.system, isStopped: isStopped)
    deadFields = trial.worthwhile(found.dead)
    if let flaw = deadFields.lazy.compactMap(trial.flaw).first { throw .disagreement(flaw) }
  }
}
