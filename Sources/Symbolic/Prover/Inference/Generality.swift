/// Restricts inference to lemmas that can hold at every size. Such a lemma mentions no specific index. From a range
/// whose size is symbolic, it may mention only the first number.
package struct Generality {
  /// Texts of lemmas that fail at another size.
  var rejected: Set<String>
  var hasRing: Bool
  /// Whether to infer lemmas without proving anything. With a network, a proof at one size takes much longer than a
  /// proof for all sizes.
  package var onlySuggests: Bool = false

  package init(rejected: [String], hasRing: Bool) {
    self.rejected = Set(rejected)
    self.hasRing = hasRing
  }
}
