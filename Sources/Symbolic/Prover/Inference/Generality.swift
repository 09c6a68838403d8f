/// Restricts inference to lemmas that can hold for every model size. Such a lemma cannot mention a specific index, or
/// any value but the first of a range whose size varies.
package struct Generality {
  /// The source text of lemmas that turned out to be false for another model size.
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
