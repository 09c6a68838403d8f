/// xoshiro256** (Blackman, Vigna: Scrambled Linear Pseudorandom Number Generators, 2021), seeded by SplitMix64.
///
/// Each walk has its own generator, derived from the seed and the walk's number, so the walk depends on nothing else.
package struct RandomSource {
  @usableFromInline var words: (UInt64, UInt64, UInt64, UInt64)

  package init(seed: Int, walk: Int) {
    // Mix twice, or different seeds would produce the same walks in a different order.
    var state = mix(mix(0x9E37_79B9_7F4A_7C15, UInt64(truncatingIfNeeded: seed)), UInt64(truncatingIfNeeded: walk))
    func next() -> UInt64 {
      state &+= 0x9E37_79B9_7F4A_7C15
      var word = state
      word = (word ^ word >> 30) &* 0xBF58_476D_1CE4_E5B9
      word = (word ^ word >> 27) &* 0x94D0_49BB_1331_11EB
      return word ^ word >> 31
    }
    words = (next(), next(), next(), next())
  }

  @inlinable @inline(__always)
  package mutating func next() -> UInt64 {
    let product = words.1 &* 5
    let result = (product &<< 7 | product &>> 57) &* 9
    let shifted = words.1 &<< 17
    words.2 ^= words.0
    words.3 ^= words.1
    words.1 ^= words.2
    words.0 ^= words.3
    words.2 ^= shifted
    words.3 = words.3 &<< 45 | words.3 &>> 19
    return result
  }

  /// A random number from 0 to `count - 1`. The probabilities of two numbers differ by at most `count` in 2⁶⁴.
  @inlinable @inline(__always)
  package mutating func below(_ count: Int) -> Int {
    Int(truncatingIfNeeded: next().multipliedFullWidth(by: UInt64(truncatingIfNeeded: count)).high)
  }

  /// A random number that is at least 0 and less than 1.
  @inlinable @inline(__always)
  package mutating func fraction() -> Double { Double(next() &>> 11) * 0x1p-53 }
}
