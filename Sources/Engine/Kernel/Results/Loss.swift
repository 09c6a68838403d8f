import DistCheckSystem

/// How much a lossy search is expected to have missed.
@usableFromInline
package struct Loss: Equatable, Sendable {
  @usableFromInline
  package enum Kind: String, Sendable {
    case hashCompaction = "hash-compaction"
    case bitstate
  }

  @usableFromInline package var kind: Kind
  /// The number of bits in a signature (hash compaction) or in the whole array (bitstate hashing).
  @usableFromInline package var bits: Int
  /// The expected number of new states that were mistaken for visited ones.
  ///
  /// Each inserted state had some probability s of being recognised as new, so it stands for (1 − s) / s others that
  /// were not. With random hash functions, the sum of these terms has the same expectation as the number of omitted
  /// states. The estimate excludes states that are reachable only through omitted ones, because those were never looked
  /// up.
  @usableFromInline package var expectedOmissions: Double
  /// How full the table or the array was at the end, from 0 to 1.
  @usableFromInline package var fill: Double

  @usableFromInline
  package init(kind: Kind, bits: Int, expectedOmissions: Double, fill: Double) {
    self.kind = kind
    self.bits = bits
    self.expectedOmissions = expectedOmissions
    self.fill = fill
  }

  /// The probability that at least one state was omitted, 1 − e^−expected: omissions are rare and nearly independent.
  package var omissionProbability: Double { -expm1(-expectedOmissions) }
}
