import DistCheckSystem

/// How much a lossy search is expected to have missed.
public struct Loss: Equatable, Sendable {
  public enum Kind: String, Sendable {
    case hashCompaction = "hash-compaction"
    case bitstate
  }

  public var kind: Kind
  /// The number of bits in a signature (hash compaction) or in the whole array (bitstate hashing).
  public var bits: Int
  /// The expected number of new states that were mistaken for visited ones.
  ///
  /// Each inserted state had some probability s of being recognised as new, so it stands for (1 − s) / s others that
  /// were not. With random hash functions, the sum of these terms has the same expectation as the number of omitted
  /// states. The estimate excludes states that are reachable only through omitted ones, because those were never looked
  /// up.
  public var expectedOmissions: Double
  /// How full the table or the array was at the end, from 0 to 1.
  public var fill: Double

  public init(kind: Kind, bits: Int, expectedOmissions: Double, fill: Double) {
    self.kind = kind
    self.bits = bits
    self.expectedOmissions = expectedOmissions
    self.fill = fill
  }

  /// The probability that at least one state was omitted, 1 − e^−expected: omissions are rare and nearly independent.
  public var omissionProbability: Double { -expm1(-expectedOmissions) }
}
