internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Chooses the edge for an action instance that has touched an unknown dimension.
///
/// These are heuristics. The child row traces the instance again, so a poor choice only makes more rows.
extension RowFiller {
  /// Chooses the dimension on which the decision tree branches next for an action instance. This is usually the part of
  /// the state that the instance accessed. But an instance that reads one field of several identities gets a projection
  /// of that field, because the same combination of whole parts seldom recurs.
  ///
  /// - Parameter atom: The first unknown atom that `run` has touched.
  mutating func dimension(for atom: Int, of instance: Instances, _ run: Tracer.Run, _ known: UInt64) -> Int {
    let part = atoms[atom].part
    guard part >= 0 else {
      // The instance accesses a whole split list rather than single elements, so this row cannot be cached.
      row.discard()
      return 0
    }

    let belongsToIdentity = siblings[part] != 0
    guard belongsToIdentity else { return part }
    // A row has to know the whole of a part that a step changes, so a projection would not help.
    let changesPart = run.ordinal != nil && (changedDimensions >> part) & 1 == 1
    if changesPart { return part }

    let isElement = atoms[atom].element != nil
    guard isElement || mayReadSiblings(of: atom, instance, known) else { return part }
    return projectionDimension(for: atom) ?? part
  }

  /// Whether an instance seems to read the field of `atom` in other identities too. This may trace the instance again,
  /// which overwrites the tracer's successor and taints.
  private mutating func mayReadSiblings(of atom: Int, _ instance: Instances, _ known: UInt64) -> Bool {
    let part = atoms[atom].part
    let field = atoms[atom].field
    let siblingsOnPath = siblings[part] & known & ~tables.constantParts
    if siblingsOnPath != 0 { return true }

    // A second trace shows whether the instance reads this field of other identities. That is worth its cost only at
    // the root of the decision tree.
    let isRoot = known == tables.constantParts
    guard isRoot else { return false }
    tracer.ignoreAtoms { [atoms] other in
      let isWholeSplitList = atoms[other].part < 0
      let isFieldOfOtherPart = atoms[other].field == field && atoms[other].part != part
      return !isWholeSplitList && !isFieldOfOtherPart
    }
    return tracer.run(instance.action, from: instance.first, to: instance.first + 1).unknownAtom != nil
  }

  /// The dimension of a projection that has `atom`, and all elements of the same field that the last run has looked up.
  /// If there is no such projection, this returns nil, and may request one for later lookups.
  private mutating func projectionDimension(for atom: Int) -> Int? {
    let part = atoms[atom].part
    let field = atoms[atom].field
    let isElement = atoms[atom].element != nil
    let projections = tables.projections
    // The first projections belong to the predicates.
    let existing = projections[tables.code.predicates.count...].firstIndex { $0.contains(atom) }
    let askedElements = isElement ? tracer.askedAtoms.filter { atoms[$0].field == field } : []
    if let existing, projections[existing].isSuperset(of: askedElements) { return partCount + existing }

    let hasRoom = existing != nil || projections.count < numbers.projectionCount
    guard isExploring, hasRoom else { return nil }
    if !isElement {
      requestChange(.instancesRead(tables.partition.atoms(ofField: field)))
    } else if existing != nil || askedElements.contains(where: { atoms[$0].part != part }) {
      // Elements of a single part are not worth a new projection.
      requestChange(.instancesRead(Set(askedElements)))
    }
    return nil
  }
}
