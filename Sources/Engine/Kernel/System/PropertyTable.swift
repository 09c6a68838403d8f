/// One property of a specification.
@usableFromInline
package struct PropertyTable {
  @usableFromInline
  package enum Predicate {
    /// Holds in every reachable state.
    case always((UnsafeRawPointer) -> Bool)
    /// Holds for every transition, from the state before to the state after.
    case step((_ before: UnsafeRawPointer, _ after: UnsafeRawPointer) -> Bool)
    /// Holds in some reachable state.
    case sometimes((UnsafeRawPointer) -> Bool)
    /// Can be reached from every reachable state.
    case possible((UnsafeRawPointer) -> Bool)
    /// Holds for every fair behaviour.
    case temporal(TemporalProperty)
  }

  @usableFromInline package var name: String
  @usableFromInline package var location: SourceLocation
  @usableFromInline package var predicate: Predicate
  /// Whether the property exists only to help prove other properties.
  @usableFromInline package var isStrengthening: Bool
  /// Whether the property is about whole behaviours.
  package var isTemporal: Bool { if case .temporal = predicate { true } else { false } }
  /// The abstract specification and the mapping, if the predicate checks a refinement.
  @usableFromInline package var refinement: Refinement?
  /// The original predicate of a step property, if lowering has wrapped it in one that recomputes the successors.
  package var writtenPredicate: Predicate?

  @usableFromInline
  package init(
    name: String, location: SourceLocation, predicate: Predicate, isStrengthening: Bool = false,
    refinement: Refinement? = nil
  ) {
    self.name = name
    self.location = location
    self.predicate = predicate
    self.isStrengthening = isStrengthening
    self.refinement = refinement
  }
}
