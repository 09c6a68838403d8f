/// Restricts lemmas to those that can hold at every size: they name no index, and no number of an open range but the first.
package struct Generality {
  /// Texts of lemmas that fail at another size.
  var rejected: Set<String>
  var hasRing: Bool
  /// Whether lemmas are inferred and nothing is proved. A network takes much longer at one size than for all sizes.
  package var onlySuggests: Bool = false

  package init(rejected: [String], hasRing: Bool) { (self.rejected, self.hasRing) = (Set(rejected), hasRing) }
}
