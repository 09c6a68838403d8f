internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Evaluates predicates for the cache lookup. Predicate 0 is the state constraint. The invariants and goals follow, and
/// the step properties start at `firstStepProperty`.
///
/// The lookup caches an answer under the key of the predicate's projection. So an answer is final only if the predicate
/// has read nothing outside that projection. A *direct* predicate has no projection, and is evaluated every time.
extension RowFiller {
  // MARK: Cached predicates

  /// Evaluates a predicate after an outcome, or in the source state if `outcome` is 0.
  mutating func evaluate(_ predicate: Int, after outcome: UInt32) -> ce_answer {
    guard outcome == 0 || take(outcome) else { return CE_NO_ANSWER }
    evaluations[predicate] &+= 1
    let isStep = predicate >= tables.code.firstStepProperty
    if !isStep { renumber?(tracer.successor) }

    let projectionDimension = partCount &+ predicate
    tracer.know(1 << projectionDimension)
    let evaluation = tracer.evaluate(predicate, isStep: isStep)
    if evaluation.unknownAtom == nil { return finalAnswer(to: predicate, holds: evaluation.holds, after: outcome) }

    guard isExploring else { return CE_NO_ANSWER }
    let holds = requestLargerProjection(for: predicate, isStep: isStep, after: evaluation)
    // Return a provisional answer, so that the lookup continues and collects all requested changes to the cache in one
    // pass. The answer is discarded when those changes are applied.
    let isProperty = predicate > 0
    return holds || isProperty ? CE_YES : CE_NO
  }

  /// The answer for a predicate that has read only its projection. `CE_YES` means that there is nothing to report.
  private mutating func finalAnswer(to predicate: Int, holds: Bool, after outcome: UInt32) -> ce_answer {
    if holds == tables.code.predicates[predicate].isUsuallyTrue { return CE_YES }
    let isConstraint = predicate == 0
    if isConstraint { return CE_NO }
    guard outcome != 0, noteFinding(predicate) else { return CE_NO_ANSWER }
    return CE_NO
  }

  /// Requests a projection with all the fields that a predicate reads in this state. A trace reports only one unknown
  /// atom, so the predicate is evaluated again for each further field.
  ///
  /// - Returns: Whether the predicate held in the last evaluation.
  private mutating func requestLargerProjection(
    for predicate: Int, isStep: Bool, after firstEvaluation: (holds: Bool, unknownAtom: Int?)
  ) -> Bool {
    var evaluation = firstEvaluation
    var wanted = Set<Int>()
    while let atom = evaluation.unknownAtom, !wanted.contains(atom) {
      wanted.formUnion(tables.partition.atoms(ofField: atoms[atom].field))
      let isWholeSplitList = atoms[atom].part < 0
      if isWholeSplitList { break }
      tracer.ignoreAtoms(where: wanted.contains)
      evaluation = tracer.evaluate(predicate, isStep: isStep)
    }

    // Give up if the projection already has these fields, because the same request would be repeated forever.
    if wanted.isSubset(of: tables.projections[predicate]) { tables.giveUp() }
    requestChange(.predicate(predicate, reads: wanted))
    return evaluation.holds
  }

  // MARK: Direct predicates

  /// Evaluates the direct step properties for every listed outcome, and the other direct properties for the outcomes
  /// that leave the constraint. Returns false if the compiled code has to explore the block.
  mutating func evaluateListed() -> Bool {
    let direct = tables.directPredicates
    let hasStepProperties = (direct >> tables.code.firstStepProperty) != 0
    let outcomes = UnsafeBufferPointer(start: descent.pointee.listed, count: descent.pointee.listedCount)
    for listed in outcomes where hasStepProperties || listed.kind == CE_OUTSIDE {
      guard take(listed.outcome), evaluate(directly: direct, areOfSteps: true) else { return false }
      guard listed.kind == CE_OUTSIDE else { continue }
      renumber?(tracer.successor)
      guard evaluate(directly: direct, areOfSteps: false) else { return false }
    }
    return true
  }

  /// Evaluates either the step properties among `predicates`, or all the others. Returns false at the first finding
  /// that cannot be recorded.
  mutating func evaluate(directly predicates: UInt64, areOfSteps: Bool) -> Bool {
    let stepProperties = UInt64.max << tables.code.firstStepProperty
    let selected = predicates & (areOfSteps ? stepProperties : ~stepProperties)
    for predicate in selected.bits {
      let holds = tracer.evaluate(predicate, isStep: areOfSteps, isTraced: false).holds
      if holds == tables.code.predicates[predicate].isUsuallyTrue { continue }
      guard noteFinding(predicate) else { return false }
    }
    return true
  }

  // MARK: Successors and findings

  /// Recomputes the successor of an outcome. Returns false if the specification turns out to be nondeterministic.
  private mutating func take(_ offset: UInt32) -> Bool {
    let outcome = descent.pointee.outcome(at: offset)
    let action = Int(outcome.action)
    let ordinal = Int(outcome.ordinal)
    guard tracer.run(action, from: ordinal, to: ordinal &+ 1, isTraced: false).ordinal != nil else { return false }
    packing.clearUnusedPayloads(tracer.successor)
    return true
  }

  /// Records that the successor violates an invariant or reaches a goal. Returns false for a step property, because
  /// that violation must identify the action instance relative to the canonical form of the source state.
  private mutating func noteFinding(_ predicate: Int) -> Bool {
    guard predicate < tables.code.firstStepProperty, let property = tables.code.predicates[predicate].property else {
      return false
    }
    let successor = Array(UnsafeBufferPointer(start: tracer.successor, count: packing.stateWords))
    findings.append((property, successor))
    return true
  }
}
