import DistCheckRuntime

/// Numbers for the values that some bits of a state have, in the order in which they come.
///
/// Not for several threads at once, except that any thread can `write` a value whose number it has heard of: values never move.
struct ValueTable {
  private struct Word {
    var index: Int
    var mask: UInt64
  }

  private let words: UnsafeMutableBufferPointer<Word>
  private let memory: PagedMemory
  private var index: UnsafeMutableBufferPointer<UInt32>
  private(set) var count = 0
  let capacity: Int

  private var values: UnsafeMutablePointer<UInt64> { memory.base.assumingMemoryBound(to: UInt64.self) }

  /// - Parameter bits: By word of a state.
  init(bits: [UInt64], capacity: Int) throws(OutOfMemory) {
    let bytes = 8 * max(1, bits.count { $0 != 0 })
    memory = try PagedMemory.reserve(values: capacity, bytes: bytes)
    self.capacity = min(capacity, memory.byteCount / bytes)
    words = .copy(of: bits.indices.filter { bits[$0] != 0 }.map { Word(index: $0, mask: bits[$0]) })
    index = .copy(of: Array(repeating: 0, count: 16))
  }

  func deallocate() {
    words.deallocate()
    memory.release()
    index.deallocate()
  }

  var byteCount: Int { count * words.count * 8 + index.count * 4 }

  /// The number of the value that a state has; nil for a new value.
  @inline(__always)
  func number(in state: UnsafePointer<UInt64>) -> Int? {
    var slot = home { state[words[$0].index] & words[$0].mask }
    while index[slot] != 0 {
      let (number, count) = (Int(index[slot]) &- 1, words.count)
      var difference: UInt64 = 0
      for k in 0..<count { difference |= state[words[k].index] & words[k].mask ^ values[number &* count &+ k] }
      if difference == 0 { return number }
      slot = (slot &+ 1) & (index.count &- 1)
    }
    return nil
  }

  /// Gives a new value the next number. There is room for it.
  mutating func add(_ state: UnsafePointer<UInt64>) -> Int {
    for k in words.indices { values[count * words.count + k] = state[words[k].index] & words[k].mask }
    count += 1
    if 2 * count > index.count {
      let slots = 2 * index.count
      index.deallocate()
      index = .allocate(capacity: slots)
      index.initialize(repeating: 0)
      for number in 0..<count - 1 { enter(number) }
    }
    enter(count - 1)
    return count - 1
  }

  private func enter(_ number: Int) {
    var slot = home { values[number * words.count + $0] }
    while index[slot] != 0 { slot = (slot + 1) & (index.count - 1) }
    index[slot] = UInt32(number + 1)
  }

  @inline(__always)
  private func home(_ word: (Int) -> UInt64) -> Int {
    var hash: UInt64 = 0x9E37_79B9_7F4A_7C15
    for k in 0..<words.count { hash = mix(hash, word(k)) }
    return Int(truncatingIfNeeded: hash) & (index.count &- 1)
  }

  /// Gives these bits of a state a value, and leaves its other bits alone.
  @inline(__always)
  func write(_ number: Int, to state: UnsafeMutablePointer<UInt64>) {
    let value = values + number &* words.count
    for k in 0..<words.count { state[words[k].index] = state[words[k].index] & ~words[k].mask | value[k] }
  }
}

extension PagedMemory {
  /// Address space for an array that grows in place; less where the system refuses that much.
  static func reserve(values: Int, bytes: Int) throws(OutOfMemory) -> PagedMemory {
    guard let memory = reserve(max(1 << 24, values * bytes), largePages: false) else { throw OutOfMemory() }
    return memory
  }
}
