internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import Synchronization

/// Numbers the different lists of messages that states have. A list's number is its position in memory, in words.
///
/// Only one thread at a time may add lists. Other threads can look lists up meanwhile, because lists never move.
struct ListNumbers {
  /// A slot holds the upper bits of a list's hash, and below them the list's number.
  private static var numberMask: UInt64 { 1 << StepCache.numberBits - 1 }
  private static var firstSlotCount: Int { 64 }

  private struct Counts {
    var slots: UInt64
    let gap: CacheLineGap = CacheLineGap()
    var lists: Int = 0
    /// Word 0 is not used, so that an empty slot can be 0.
    var words: Int = 1
  }

  private let memory: PagedMemory
  /// The index with n slots begins at slot n, so a larger index can be built while threads read the current one.
  private let indices: PagedMemory
  /// Two words for each word of `memory`, and so half a word for each message; see `shorter(than:without:)`.
  private let removals: PagedMemory
  private let counts: UnsafeMutablePointer<Counts>
  private let wordLimit: Int

  private var words: UnsafeMutablePointer<UInt64> { memory.base.assumingMemoryBound(to: UInt64.self) }
  private var slots: UnsafeMutablePointer<UInt64> { indices.base.assumingMemoryBound(to: UInt64.self) }
  private var slotCount: Int { Int(truncatingIfNeeded: ce_load(&counts.pointee.slots)) }

  init() throws(OutOfMemory) {
    let reserved = [8, 32, 16].compactMap { PagedMemory.reserve($0 << StepCache.numberBits) }
    guard reserved.count == 3 else {
      for memory in reserved { memory.release() }
      throw OutOfMemory()
    }
    memory = reserved[0]
    indices = reserved[1]
    removals = reserved[2]
    wordLimit = min(memory.byteCount / 8, indices.byteCount / 32, removals.byteCount / 16)
    counts = .filled(with: Counts(slots: UInt64(Self.firstSlotCount)))
  }

  func deallocate() {
    memory.release()
    indices.release()
    removals.release()
    counts.deallocate()
  }

  var count: Int { counts.pointee.lists }
  /// All lists, one after another. The first has the number 1.
  var allWords: UnsafeBufferPointer<UInt64> { UnsafeBufferPointer(start: words + 1, count: counts.pointee.words - 1) }
  var byteCount: Int { 8 * (3 * counts.pointee.words + slotCount) }

  @inline(__always)
  subscript(number: Int) -> MessageList { MessageList(words: words + number) }

  @inline(__always)
  func prefetch(_ number: Int) {
    ce_prefetch(words + number)
    ce_prefetch(shorter(than: number, without: 0))
  }

  /// The number of the list that a list becomes when it loses the message at a position, or 0 if that is not known yet.
  ///
  /// Most steps do no more than that to their list, and many states share a list. This saves them both cache misses of a
  /// lookup. Any thread may store the number.
  @inline(__always)
  func shorter(than number: Int, without position: Int) -> UnsafePointer<Atomic<UInt32>> {
    UnsafePointer(removals.base.assumingMemoryBound(to: Atomic<UInt32>.self) + (4 &* number &+ position))
  }

  /// A lookup takes two cache misses. `prefetchSlot` and then `prefetchList` let those of many lookups overlap.
  @inline(__always)
  func prefetchSlot(hash: UInt64) {
    let count = slotCount
    ce_prefetch(slots + (count &+ slot(hash: hash, of: count)))
  }

  @inline(__always)
  func prefetchList(hash: UInt64) {
    let count = slotCount
    var index = slot(hash: hash, of: count)
    while case let entry = ce_load(slots + (count &+ index)), entry != 0 {
      if (entry ^ hash) & ~Self.numberMask == 0 {
        return ce_prefetch(words + Int(truncatingIfNeeded: entry & Self.numberMask))
      }
      index = (index &+ 1) & (count &- 1)
    }
  }

  /// Returns nil if the list is new.
  @inline(__always)
  func number(of list: MessageList, hash: UInt64) -> Int? {
    while true {
      let count = slotCount
      var index = slot(hash: hash, of: count)
      while case let entry = ce_load(slots + (count &+ index)), entry != 0 {
        let number = Int(truncatingIfNeeded: entry & Self.numberMask)
        if (entry ^ hash) & ~Self.numberMask == 0 && list.equals(self[number]) { return number }
        index = (index &+ 1) & (count &- 1)
      }
      // An index is cleared when it has been replaced, so the list may be in the new one.
      if count == slotCount { return nil }
    }
  }

  /// Adds the list only if it is new. Returns nil if there is no room for it.
  func add(_ list: MessageList, hash: UInt64) -> Int? {
    if let known = number(of: list, hash: hash) { return known }
    let number = counts.pointee.words
    guard number + list.width <= wordLimit else { return nil }

    (words + number).update(from: list.words, count: list.width)
    counts.pointee.words += list.width
    counts.pointee.lists += 1
    if 2 * counts.pointee.lists > slotCount { grow() }
    enter(hash & ~Self.numberMask | UInt64(number), inIndexOf: slotCount)
    return number
  }

  private func enter(_ entry: UInt64, inIndexOf count: Int) {
    var index = slot(hash: entry, of: count)
    while slots[count &+ index] != 0 { index = (index &+ 1) & (count &- 1) }
    ce_store(slots + (count &+ index), entry)
  }

  private func grow() {
    let old = slotCount
    for index in old..<2 * old where slots[index] != 0 { enter(slots[index], inIndexOf: 2 * old) }
    ce_store(&counts.pointee.slots, UInt64(2 * old))
    // Small indices stay, because a thread could read a slot that is only partly cleared.
    if old >= 1 << 16 { indices.clear(8 * old..<16 * old) }
  }
}
