internal import CDistCheckEngine
import DistCheckRuntime

/// Assigns consecutive numbers to fixed-width sequences of words as they are added. Several threads can perform lookups
/// concurrently, as long as no thread is adding a sequence.
final class StateNumbers {
  let width: Int
  private let words = Column<UInt64>()
  /// A hash table with linear probing. An entry holds the low 32 bits of the hash in its upper half, and the number
  /// plus 1 in its lower half.
  @exclusivity(unchecked) private var slots = UnsafeMutablePointer<UInt64>.allocate(capacity: 64)
  @exclusivity(unchecked) private var slotCount = 64
  @exclusivity(unchecked) private(set) var count = 0

  init(width: Int) {
    self.width = width
    slots.initialize(repeating: 0, count: slotCount)
  }

  deinit {
    words.deallocate()
    slots.deallocate()
  }

  @inline(__always)
  subscript(number: Int) -> UnsafePointer<UInt64> {
    assert(number >= 0 && number < count)
    return UnsafePointer(words.start + number &* width)
  }

  @inline(__always) func prefetch(_ hash: UInt64) { ce_prefetch(slots + slot(hash: hash, of: slotCount)) }

  /// - Returns: The state's number or, if the state is new, the bitwise complement of the slot that it would get.
  @inline(__always)
  func find(_ state: UnsafePointer<UInt64>, hash: UInt64) -> Int {
    var position = slot(hash: hash, of: slotCount)
    while slots[position] != 0 {
      let number = Int(slots[position] & 0xFFFF_FFFF) &- 1
      if slots[position] >> 32 == hash & 0xFFFF_FFFF && equal(self[number], state, width: width) { return number }
      position = position &+ 1 == slotCount ? 0 : position &+ 1
    }
    return ~position
  }

  @inline(__always)
  func number(of state: UnsafePointer<UInt64>) -> Int {
    let hash = hash(state, width: width)
    let found = find(state, hash: hash)
    guard found < 0 else { return found }
    words.extend(by: width).update(from: state, count: width)
    count &+= 1
    slots[~found] = hash << 32 | UInt64(count)
    if 4 &* count > 3 &* slotCount { grow() }
    return count &- 1
  }

  @inline(never)
  private func grow() {
    slots.deallocate()
    slotCount *= 2
    slots = .allocate(capacity: slotCount)
    slots.initialize(repeating: 0, count: slotCount)
    for number in 0..<count {
      if number + 8 < count { prefetch(hash(self[number + 8], width: width)) }
      let hash = hash(self[number], width: width)
      slots[~find(self[number], hash: hash)] = hash << 32 | UInt64(number + 1)
    }
  }
}
