/// The memory that one path sees. A function's allocations, the state and its successor are regions with one term for
/// each byte. Everything else is the memory of this process, which is treated as read-only.
struct Memory {
  private(set) var regions: [Int: [Term]] = [:]

  /// Regions are 4 GB apart, in a range where no process has memory.
  static func address(of region: Int) -> UInt64 { 1 << 60 + UInt64(region) << 32 }

  static func region(at address: UInt64) -> (number: Int, offset: Int)? {
    guard (1 << 60..<1 << 61).contains(address) else { return nil }
    return (Int((address - 1 << 60) >> 32), Int(address & 0xFFFF_FFFF))
  }

  /// The region that an address points into, even if the address is slightly outside the region's bounds.
  static func region(near address: UInt64) -> Int? { region(at: address &+ 1 << 31)?.number }

  subscript(region: Int) -> [Term]? {
    get { regions[region] }
    set { regions[region] = newValue }
  }

  mutating func store(_ bytes: [Term], region: Int, at offset: Int) {
    regions[region]!.replaceSubrange(offset..<offset + bytes.count, with: bytes)
  }

  /// `isFirst` is true on the path that `self` belongs to.
  func joined(_ other: Memory, isFirst: Term, _ all: Terms) -> Memory {
    var result = self
    for (number, bytes) in other.regions {
      guard let own = regions[number] else {
        result.regions[number] = bytes
        continue
      }
      if own == bytes { continue }
      result.regions[number] = zip(own, bytes).map { all.choose(isFirst, $0, $1) }
    }
    return result
  }
}
