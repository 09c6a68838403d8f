import DistCheckFormulas
import DistCheckKernel

/// The dependencies of steps and the dead fields of a model, for a reduced search.
package struct Reduction {
  /// Nil if the state has a network.
  package var relation: StepRelation?
  package var deadFields: DeadFields
  /// Notes for the report, one for each part of the analysis that was abandoned.
  package var shortfalls: [String]
  package var hasSolver: Bool

  /// Analyses a model for partial-order reduction, and finds its dead fields.
  ///
  /// - Parameters:
  ///   - system: A system without a fault budget.
  ///   - mayStopAnywhere: Whether the model has replaced `mayStop` with library code that reads nothing.
  package init(
    of system: TransitionSystem, _ program: ProgramCode, mayStopAnywhere: Bool, isStopped: @escaping () -> Bool
  ) throws(StepAnalysis.Obstacle) {
    var analysis = StepAnalysis(system, program, isStopped)
    let unvalidated = try analysis.validate()
    let dead = try Self.deadFields(in: analysis.translation, mayStopAnywhere: mayStopAnywhere, isStopped)
    deadFields = dead.fields
    if !deadFields.isEmpty { deadFields.unvalidatedParts = unvalidated }

    // All steps that receive from a network depend on each other, so too few steps could be postponed to gain time.
    if system.layout.networks.isEmpty {
      relation = try analysis.findRelation(unvalidated: unvalidated, deadBytes: Set(dead.fields.all.flatMap(\.bytes)))
      shortfalls = analysis.shortfalls
    } else if system.layout.has({ $0 == .service }) {
      shortfalls = ["no partial-order reduction, because the program has calls; only the merging of calls can help it"]
    } else {
      shortfalls = ["no partial-order reduction, because the state has a network; give each receiver a Queue instead"]
    }
    shortfalls += [dead.shortfall].compactMap(\.self)
    hasSolver = analysis.translation.formulas.solver.isAvailable
  }

  /// Finds the dead fields, and keeps those that occur in a sample of reachable states.
  ///
  /// - Parameter translation: A validated translation.
  private static func deadFields(
    in translation: TranslatedSystem, mayStopAnywhere: Bool, _ isStopped: @escaping () -> Bool
  ) throws(StepAnalysis.Obstacle) -> (fields: DeadFields, shortfall: String?) {
    if let obstacle = obstacleToDeadFields(in: translation, mayStopAnywhere: mayStopAnywhere) {
      return (DeadFields(), obstacle)
    }
    let circuit: SystemCircuit
    do { circuit = try SystemCircuit(translation, isStopped: isStopped) } catch {
      if isStopped() { throw .stopped }
      return (DeadFields(), "dead fields are not reset: \(error.reason)")
    }

    let bounds = GateBounds(circuit.circuit, preferring: Set(circuit.places.keys))
    let found = DeadFieldAnalysis.fields(of: translation.formulas, circuit, bounds, isStopped: isStopped)
    var fields = DeadFields()
    if !found.dead.isEmpty {
      let trial = DeadFieldTrial(translation.system, isStopped: isStopped)
      fields = trial.occurring(found.dead)
      if let flaw = trial.flaw(of: fields) { throw .disagreement(flaw) }
    }
    if isStopped() { throw .stopped }

    let givenUp = found.givenUp.withoutRepetitions.joined(separator: ", ")
    return (fields, givenUp.isEmpty ? nil : "the analysis timed out while looking for dead values in \(givenUp)")
  }

  private static func obstacleToDeadFields(in translation: TranslatedSystem, mayStopAnywhere: Bool) -> String? {
    let system = translation.system
    // Roles already reset their own local variables. With counters or a view, the search modifies the state after each
    // step, and the formulas do not describe that modification.
    guard !system.layout.has({ $0.isCounter || $0 == .processes || $0 == .service }),
      system.reductions.abstractView == nil
    else {
      return "dead fields are not reset in a specification with roles, services, counters or a view"
    }
    if let property = system.properties.first(where: { $0.refinement != nil }) {
      return "dead fields are not reset because of the Refines property \"\(property.name)\""
    }
    let gap = translation.gaps.first { $0.part != .mayStop || !mayStopAnywhere }?.gap
    return gap.map { "dead fields are not reset: \($0.name) cannot be translated into formulas: \($0.reason)" }
  }
}
