internal import CDistCheckEngine

/// An invertible hash function for keys: a permutation of the integers that have `bits` bits.
///
/// The hash has two rounds. Each round folds the upper half of the bits into the lower half, and multiplies by an odd
/// number. Folding is its own inverse, and odd numbers have inverses modulo a power of two. The factors are those of
/// MurmurHash3's finalizer (Appleby, 2011).
struct KeyPermutation {
  let bits: UInt64
  /// The greatest key, and the greatest hash.
  let mask: UInt64
  private let half: UInt64

  /// - Parameter bits: 1 to 56.
  init(bits: Int) {
    self.bits = UInt64(bits)
    mask = 1 << self.bits - 1
    half = (self.bits + 1) / 2
  }

  @inline(__always)
  func hash(_ key: UInt64) -> UInt64 { ce_permute_key(key, mask, half) }

  @inline(__always)
  func key(_ hash: UInt64) -> UInt64 {
    fold((fold((hash &* 0x9CB4_B2F8_1293_37DB) & mask) &* 0x4F74_430C_22A5_4005) & mask)
  }

  @inline(__always)
  private func fold(_ value: UInt64) -> UInt64 { value ^ value &>> half }
}
