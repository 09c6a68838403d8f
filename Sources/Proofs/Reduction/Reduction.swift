import DistCheckCore

/// All that is found out about a model for a reduced search.
package struct Reduction {
  package var relation: StepRelation
  package var deadValues = DeadValues()
  /// What the analysis has given up, each as a sentence for the report.
  package var shortfalls: [String]
  /// Whether Z3 was there to be asked.
  package var hasSolver: Bool

  /// - Parameters:
  ///   - system: Without a budget for faults.
  ///   - mayStopAnywhere: Whether the model has replaced `mayStop` by code of the library, which reads nothing.
  package init(
    of system: TransitionSystem, _ program: ProgramCode, mayStopAnywhere: Bool, isStopped: @escaping () -> Bool
  ) throws(StepAnalysis.Obstacle) {
    var analysis = StepAnalysis(system, program, isStopped)
    relation = try analysis.findRelation()
    (shortfalls, hasSolver) = (analysis.shortfalls, analysis.translation.formulas.solver.isAvailable)
    // Roles reset their own locals. Counters and views change a state after each step, which no formula says.
    guard !system.layout.has({ $0.isCounter || $0 == .processes || $0 == .service }), system.abstractView == nil else {
      shortfalls.append("nothing is taken for dead in a specification with roles, services, counters or a view")
      return
    }
    if let property = system.properties.first(where: { $0.refinement != nil }) {
      shortfalls.append("nothing is taken for dead beside the Refines property \"\(property.name)\"")
      return
    }
    if let gap = analysis.translation.gaps.first(where: { $0.part != .mayStop || !mayStopAnywhere })?.gap {
      shortfalls.append("nothing is taken for dead: \(gap.name) has no translation: \(gap.reason)")
      return
    }
    let dead = try DeadValueAnalysis(analysis.translation, isStopped: isStopped)
    if isStopped() { throw .stopped }
    (deadValues, shortfalls) = (dead.values, shortfalls + dead.shortfalls)
  }
}
