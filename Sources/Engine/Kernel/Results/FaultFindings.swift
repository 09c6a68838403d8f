/// The fault budget of a search, and the fewest faults that break a property.
@usableFromInline
package struct FaultFindings: Equatable, Sendable {
  @usableFromInline package var budget: FaultBudget
  /// Whether the budget prevented any fault. If it did not, the verdict holds for any number of faults.
  @usableFromInline package var isLimited: Bool
  /// The minimal combinations of faults that violate a property: with one fault fewer of any kind, nothing is violated.
  /// Nil if the search did not look for them.
  @usableFromInline package var fewest: [FaultCount]?
  /// The kinds of faults that can occur at all.
  @usableFromInline package var occurring: [FaultKind]

  @usableFromInline
  package init(budget: FaultBudget, isLimited: Bool, fewest: [FaultCount]? = nil, occurring: [FaultKind] = []) {
    self.budget = budget
    self.isLimited = isLimited
    self.fewest = fewest
    self.occurring = occurring
  }
}
