/// Remembers the configurations that a search has seen, by a 128-bit fingerprint of each.
///
/// Two configurations count as equal if their fingerprints are. Among a billion different configurations, the chance of
/// any collision is less than 10⁻²⁰. Each fingerprint takes sixteen bytes, and the table is at most half full.
struct FingerprintSet {
  struct Fingerprint: Hashable {
    var first: UInt64 = 0
    var second: UInt64 = 0

    func hash(into hasher: inout Hasher) { hasher.combine(first) }

    /// Adds a number to the fingerprinted set if it is absent, and removes it if it is present.
    @inline(__always) mutating func toggle(_ number: Int, _ role: UInt64 = 0) {
      let mixed = Self.mix(UInt64(bitPattern: Int64(number)) &+ (role &+ 1) &* 0x9e37_79b9_7f4a_7c15)
      first ^= mixed
      second ^= Self.mix(mixed &+ 0xd1b5_4a32_d192_ed03)
    }

    /// The SplitMix64 finaliser.
    @inline(__always) private static func mix(_ number: UInt64) -> UInt64 {
      var number = number
      number = (number ^ number >> 30) &* 0xbf58_476d_1ce4_e5b9
      number = (number ^ number >> 27) &* 0x94d0_49bb_1331_11eb
      return number ^ number >> 31
    }
  }

  private(set) var count = 0
  private var slots = [Fingerprint](repeating: Fingerprint(), count: 64)

  /// Returns whether the fingerprint was new.
  mutating func insert(_ fingerprint: Fingerprint) -> Bool {
    var fingerprint = fingerprint
    // The all-zero fingerprint marks an empty slot, so it cannot be stored as it is.
    if fingerprint == Fingerprint() { fingerprint.first = 1 }
    guard store(fingerprint) else { return false }
    count += 1
    if count * 2 > slots.count {
      let old = slots
      slots = [Fingerprint](repeating: Fingerprint(), count: old.count * 2)
      for known in old where known != Fingerprint() { _ = store(known) }
    }
    return true
  }

  private mutating func store(_ fingerprint: Fingerprint) -> Bool {
    let mask = slots.count - 1
    var slot = Int(truncatingIfNeeded: fingerprint.second) & mask
    while slots[slot] != Fingerprint() {
      if slots[slot] == fingerprint { return false }
      slot = (slot + 1) & mask
    }
    slots[slot] = fingerprint
    return true
  }
}
