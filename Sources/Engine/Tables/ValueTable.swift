internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Assigns consecutive numbers to the values of selected bits of a state, in order of first appearance.
///
/// Only one thread at a time may add values. Other threads can look up and write values meanwhile, because values and
/// indices never move.
struct ValueTable {
  private struct Word {
    var index: Int
    var mask: UInt64
  }

  private let words: UnsafeMutableBufferPointer<Word>
  private let memory: PagedMemory
  /// Every hash index built so far. The index with n slots begins at slot n. Slot 0 holds the size of the latest index,
  /// and slot 1 holds the number of published values.
  private let indices: PagedMemory
  private(set) var count = 0
  let capacity: Int

  private var values: UnsafeMutablePointer<UInt64> { memory.base.assumingMemoryBound(to: UInt64.self) }

  private var slots: UnsafeMutablePointer<UInt32> { indices.base.assumingMemoryBound(to: UInt32.self) }

  /// - Parameter bits: A mask for each word of a state.
  init(bits: [UInt64], capacity: Int) throws(OutOfMemory) {
    let bytes = 8 * max(1, bits.count { $0 != 0 })
    memory = try PagedMemory.reserve(values: capacity, bytes: bytes)
    do { indices = try PagedMemory.reserve(values: capacity, bytes: 32) } catch {
      memory.release()
      throw error
    }
    self.capacity = min(capacity, memory.byteCount / bytes, indices.byteCount / 32)
    words = .copy(of: bits.indices.filter { bits[$0] != 0 }.map { Word(index: $0, mask: bits[$0]) })
    slots[0] = 64
  }

  func deallocate() {
    words.deallocate()
    memory.release()
    indices.release()
  }

  /// The average number of bytes per value, including its slots in all indices.
  var bytesPerValue: Int { 8 * words.count + 24 }

  /// Returns nil if the state's value is new.
  @inline(__always)
  func number(in state: UnsafePointer<UInt64>) -> Int? {
    let size = Int(ce_load32(slots))
    var slot = hash { state[words[$0].index] & words[$0].mask }
    while case let number = Int(ce_load32(slots + (size | slot & (size &- 1)))) &- 1, number >= 0 {
      let count = words.count
      var difference: UInt64 = 0
      for k in 0..<count { difference |= state[words[k].index] & words[k].mask ^ values[number &* count &+ k] }
      if difference == 0 { return number }
      slot &+= 1
    }
    return nil
  }

  /// The table must have room.
  mutating func add(_ state: UnsafePointer<UInt64>) -> Int {
    EngineBug.require(count < capacity, "a value table in the transition cache is full")
    for k in words.indices { values[count * words.count + k] = state[words[k].index] & words[k].mask }
    count += 1
    let grows = 2 * count > slots[0]
    let size = Int(slots[0]) * (grows ? 2 : 1)
    for number in (grows ? 0 : count - 1)..<count {
      var slot = hash { values[number * words.count + $0] } & (size - 1)
      while slots[size + slot] != 0 { slot = (slot + 1) & (size - 1) }
      ce_store32(slots + size + slot, UInt32(number + 1))
    }
    ce_store32(slots, UInt32(size))
    return count - 1
  }

  /// Tells other threads that the keys and images of all values so far have been written.
  func publish() { ce_store32(slots + 1, UInt32(count)) }

  var publishedCount: Int { Int(ce_load32(slots + 1)) }

  @inline(__always)
  private func hash(_ word: (Int) -> UInt64) -> Int {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    for k in 0..<words.count { hash = mix(hash, word(k)) }
    return Int(truncatingIfNeeded: hash)
  }

  /// A hash that is independent of the value's slot in the index.
  func hash(of number: Int) -> UInt64 { DistCheckRuntime.hash(hash { values[number &* words.count &+ $0] }.word) }

  func words(of number: Int) -> UnsafePointer<UInt64> { UnsafePointer(values + number &* words.count) }

  /// Leaves the other bits of the state unchanged.
  @inline(__always)
  func write(_ number: Int, to state: UnsafeMutablePointer<UInt64>) {
    // Check against the reserved memory, because another thread may be changing `count`.
    assert(number >= 0 && 8 * (number + 1) * words.count <= memory.byteCount)
    let value = values + number &* words.count
    for k in 0..<words.count { state[words[k].index] = state[words[k].index] & ~words[k].mask | value[k] }
  }
}

extension PagedMemory {
  /// Reserves address space for an array that grows in place. The reservation is smaller if the system refuses the full
  /// size.
  static func reserve(values: Int, bytes: Int) throws(OutOfMemory) -> PagedMemory {
    guard let memory = reserve(max(1 << 24, values * bytes), largePages: false) else { throw OutOfMemory() }
    return memory
  }
}
