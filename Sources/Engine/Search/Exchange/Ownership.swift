import DistCheckRuntime

/// Assigns each state to the rank that owns it. Each rank gets an equal slice of the hash values (Stern and Dill,
/// "Parallelizing the Murφ Verifier", 1997).
///
/// Checkpoints rely on this function, so it must not change.
struct Ownership {
  let rank: Int
  let size: Int

  /// A store chooses slots by the upper bits of the same hash. Without another mixing step, a rank would fill only a
  /// part of its table.
  @inline(__always)
  func owner(ofHash hash: UInt64) -> Int { slot(hash: mix(hash, 0x243F_6A88_85A3_08D3), of: size) }

  @inline(__always)
  func owner(of packed: UnsafePointer<UInt64>, width: Int) -> Int { owner(ofHash: hash(packed, width: width)) }

  /// Whether a state can belong to both owners. The other owner may come from a search with a different number of
  /// ranks.
  func overlaps(_ other: Ownership) -> Bool {
    rank * other.size < (other.rank + 1) * size && other.rank * size < (rank + 1) * other.size
  }
}
