import DistCheckRuntime

/// Assigns consecutive numbers to fixed-width keys, in insertion order. Concurrent lookups are safe as long as no
/// thread is inserting.
struct KeyNumbers {
  let width: Int
  private let keys: FlatList<UInt64> = FlatList()
  /// A hash table with linear probing, whose size is a power of two. An empty slot holds -1.
  private let slots: FlatList<Int32> = FlatList()

  init(width: Int) {
    self.width = width
    slots.append(repeating: -1, count: 2)
  }

  func deallocate() {
    keys.deallocate()
    slots.deallocate()
  }

  var count: Int { keys.count / width }
  var byteCount: Int { keys.byteCount + slots.byteCount }

  subscript(number: Int) -> UnsafePointer<UInt64> {
    assert(number >= 0 && (number + 1) * width <= keys.count)
    return UnsafePointer(keys.base + number &* width)
  }

  func number(of key: UnsafePointer<UInt64>) -> Int? {
    let number = Int(slots[position(of: key)])
    return number < 0 ? nil : number
  }

  @discardableResult @inline(never)
  func insert(_ key: UnsafePointer<UInt64>) -> (number: Int, isNew: Bool) {
    let position = position(of: key)
    if slots[position] >= 0 { return (Int(slots[position]), false) }

    let number = count
    slots[position] = Int32(number)
    keys.append(key, count: width)
    if 2 * number >= slots.count { grow() }
    return (number, true)
  }

  @inline(never)
  private func position(of key: UnsafePointer<UInt64>) -> Int {
    var position = slot(hash: hash(key, width: width), of: slots.count)
    while slots[position] >= 0 && !equal(self[Int(slots[position])], key, width: width) {
      position = (position &+ 1) & (slots.count &- 1)
    }
    return position
  }

  private func grow() {
    let size = 2 * slots.count
    slots.removeAll()
    slots.append(repeating: -1, count: size)
    for number in 0..<count { slots[position(of: self[number])] = Int32(number) }
  }
}
