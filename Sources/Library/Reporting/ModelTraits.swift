/// The settings of a model that its report does not show.
package struct ModelTraits: ReflectedCodable, Sendable {
  /// The name of its specification. A file can have several.
  package var specification: String
  /// The constants with their defaults. Sizes have none.
  package var defaults: JSON
  /// How many properties it names for checking; 0 if it checks all.
  package var checkedCount: Int
  /// The names of these properties. Nil in the shards of earlier releases.
  package var checkedNames: [String]?
  package var hasOtherFairness: Bool
  /// Whether it does not look for deadlocks.
  package var mayStop: Bool

  package init(specification: String, defaults: JSON, checkedCount: Int, hasOtherFairness: Bool, mayStop: Bool) {
    (self.specification, self.defaults, self.checkedCount) = (specification, defaults, checkedCount)
    (self.hasOtherFairness, self.mayStop) = (hasOtherFairness, mayStop)
  }

  /// In a few words each.
  package var notes: [String] {
    (checkedCount == 0 ? [] : [counted(checkedCount, "property", "properties")])
      + (hasOtherFairness ? ["other fairness"] : [])
  }
}
