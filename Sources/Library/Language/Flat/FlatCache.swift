import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The part of a thread's `ValueCache` that only flat code uses.
///
/// The collections that are fields of a state differ in nearly every state, and are needed only while the search works
/// on one block. They get a little memory of their own, so that they stay in the processor's cache. Their entries occur
/// in many states, and are kept for longer.
struct FlatCache {
  private static var fieldBytes: Int { 1 << 18 }

  /// A table in which each key has one slot, and a new key replaces an old one.
  struct Memo {
    private typealias Slot = (key: UInt64, owner: UInt64, value: UInt64)

    private let slots: UnsafeMutableBufferPointer<Slot>

    init(count: Int) {
      slots = .allocate(capacity: count)
      removeAll()
    }

    func deallocate() { slots.deallocate() }
    func removeAll() { slots.initialize(repeating: (0, 0, 0)) }

    /// The owner tells the keys of different types apart, and is not 0.
    @inline(__always)
    func value(for key: UInt64, owner: UInt64, compute: () -> UInt64) -> UInt64 {
      let index = Int(truncatingIfNeeded: ((key &+ owner) &* 0x9E37_79B9_7F4A_7C15) &>> 40) & (slots.count &- 1)
      if slots[index].key == key && slots[index].owner == owner { return slots[index].value }
      let value = compute()
      slots[index] = (key, owner, value)
      return value
    }
  }

  /// The handle for the number in a state's field.
  let fields: Memo = Memo(count: 1 << 11)
  /// The address of the decoded element for the place of an entry.
  let elements: Memo = Memo(count: 1 << 14)
  /// The number for a set that is a mask.
  let masks: Memo = Memo(count: 1 << 9)
  var lastState: LastState = LastState()
  private let memory: UnsafeMutableRawPointer = .allocate(byteCount: fieldBytes, alignment: 16)
  private var usedBytes: Int = 0

  func deallocate() {
    for memo in [fields, elements, masks] { memo.deallocate() }
    lastState.deallocate()
    memory.deallocate()
  }

  /// No decoded field may be in use.
  @inline(__always)
  mutating func makeRoom() {
    guard usedBytes > Self.fieldBytes / 8 * 7 else { return }
    fields.removeAll()
    lastState.forget()
    usedBytes = 0
  }

  /// Memory for a field, or nil if there is no room.
  @inline(__always)
  mutating func allocate(_ size: Int) -> UnsafeMutableRawPointer? {
    guard usedBytes &+ size <= Self.fieldBytes else { return nil }
    defer { usedBytes &+= size }
    return memory + usedBytes
  }

  mutating func removeAll() {
    for memo in [fields, elements, masks] { memo.removeAll() }
    lastState.forget()
    usedBytes = 0
  }
}
