/// A hash table of pointers with linear probing, for one thread. It uses no reference counting.
struct PointerTable {
  private typealias Slot = (hash: UInt64, pointer: UnsafeMutableRawPointer?)

  private var slots: UnsafeMutablePointer<Slot>
  private var capacity: Int
  private var count: Int = 0

  /// - Parameter capacity: A power of two.
  init(capacity: Int = 16) {
    self.capacity = capacity
    slots = .allocate(capacity: capacity)
    slots.initialize(repeating: (0, nil), count: capacity)
  }

  func deallocate() { slots.deallocate() }

  @inline(__always)
  func find(_ hash: UInt64, where matches: (UnsafeMutableRawPointer) -> Bool) -> UnsafeMutableRawPointer? {
    var index = Int(truncatingIfNeeded: hash) & (capacity &- 1)
    while let pointer = slots[index].pointer {
      if slots[index].hash == hash && matches(pointer) { return pointer }
      index = (index &+ 1) & (capacity &- 1)
    }
    return nil
  }

  mutating func insert(_ pointer: UnsafeMutableRawPointer, hash: UInt64) {
    if 2 * count >= capacity {
      var larger = PointerTable(capacity: 2 * capacity)
      forEachEntry { larger.insert($0, hash: $1) }
      deallocate()
      self = larger
    }

    var index = Int(truncatingIfNeeded: hash) & (capacity &- 1)
    while slots[index].pointer != nil { index = (index &+ 1) & (capacity &- 1) }
    slots[index] = (hash, pointer)
    count += 1
  }

  func forEachEntry(_ body: (UnsafeMutableRawPointer, _ hash: UInt64) -> Void) {
    for index in 0..<capacity {
      if let pointer = slots[index].pointer { body(pointer, slots[index].hash) }
    }
  }
}
