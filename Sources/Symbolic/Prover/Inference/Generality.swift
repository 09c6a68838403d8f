/// Restricts inference to lemmas that can hold at every size. Such a lemma mentions no index, and no number from a
/// range of symbolic size except the first.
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
