/// Restricts inference to lemmas that can hold for every model size. Such a lemma cannot mention a specific index. If
/// the size of a range varies, the lemma can mention only the first value of that range.
package struct Generality {
  /// The source text of lemmas that turned out to be false for another model size.
  var rejected: Set<String>
  var hasRing: Bool
  /// Whether to infer lemmas without proving anything. If the model has a network, proving the lemmas for this one size
  /// would take much longer than the proof for all sizes.
  package var onlySuggests: Bool = false

  package init(rejected: [String], hasRing: Bool) {
    self.rejected = Set(rejected)
    self.hasRing = hasRing
  }
}
