internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// The table of a `CompactStore`. It holds keys of up to 56 bits, each with a nonzero 8-bit label.
///
/// An *entry* is a word with the label above the key. A slot holds that word, or half a word if the table is large
/// enough for keys of that length (`QuotientSlots`). In both forms, larger hashes have higher slots.
///
/// All workers can find and insert at the same time, in O(1) expected time. The table must never be full.
struct KeyTable {
  static var keyMask: UInt64 { (1 << 56) - 1 }

  let size: Size
  private let memory: PagedMemory
  private let permutation: KeyPermutation
  private let quotients: QuotientSlots?

  /// The number of slots in a table, and the quantities derived from it.
  struct Size {
    let keyBits: Int
    let slots: Int

    /// Rounds down to whole cache lines if the slots are half words.
    init(keyBits: Int, slots: Int) {
      self.keyBits = Swift.max(1, keyBits)
      self.slots = slots < QuotientSlots.leastSlots(hashBits: keyBits) ? slots : slots - slots % QuotientSlots.lineSlots
    }

    private var leastHalved: Int { QuotientSlots.leastSlots(hashBits: keyBits) }
    var isHalved: Bool { slots >= leastHalved }
    var slotBytes: Int { isHalved ? 4 : 8 }
    var byteCount: Int { slots * slotBytes }
    var capacity: Int { slots / 5 * 4 }

    /// This size, repeatedly grown by a third until it holds the given number of entries.
    func holding(_ entries: Int) -> Size {
      var size = self
      while size.capacity < entries {
        let slots = size.slots + Swift.max(size.slots / 3, QuotientSlots.lineSlots)
        // A table of half-word slots can have twice as many slots in the same memory.
        size = Size(keyBits: keyBits, slots: 2 * slots < leastHalved ? slots : Swift.max(slots, leastHalved))
      }
      return size
    }

    /// This size, or the largest one within the limits.
    func limited(toBytes bytes: Int, slots maxSlots: Int) -> Size {
      let halved = Size(keyBits: keyBits, slots: Swift.min(slots, maxSlots, bytes / 4))
      return halved.isHalved ? halved : Size(keyBits: keyBits, slots: Swift.min(slots, maxSlots, bytes / 8))
    }
  }

  init(_ size: Size, _ thresholds: StorageThresholds) throws(OutOfMemory) {
    guard let memory = PagedMemory(byteCount: size.byteCount) else { throw OutOfMemory() }
    self.size = size
    self.memory = memory
    permutation = KeyPermutation(bits: size.keyBits)
    quotients = size.isHalved ? QuotientSlots(memory, hashBits: size.keyBits, attempts: thresholds.lineAttempts) : nil
    if size.isHalved && quotients == nil {
      memory.release()
      throw OutOfMemory()
    }
  }

  func release() {
    quotients?.deallocate()
    memory.release()
  }

  var byteCount: Int { memory.byteCount }

  // MARK: By key

  private var words: Slots { Slots(memory, areLines: true) }

  @inline(__always)
  private func wordHash(_ key: UInt64) -> UInt64 { permutation.hash(key) &<< (64 &- permutation.bits) }

  @inline(__always)
  func prefetch(_ key: UInt64) {
    guard let quotients else { return words.prefetch(wordHash(key)) }
    quotients.prefetch(quotients.home(permutation.hash(key)))
  }

  /// The label and slot of a key. The label is 0 if the key is absent or has too many bits.
  @inline(__always)
  func find(_ key: UInt64) -> (label: UInt64, slot: Int) {
    if key > permutation.mask { return (0, 0) }
    if let quotients { return quotients.find(quotients.home(permutation.hash(key))) }
    let found = words.find(wordHash(key)) { $0 & Self.keyMask == key }
    return (found.entry &>> 56, found.slot)
  }

  /// All cache lines are prefetched before the first is read.
  func findUnknown(_ block: SuccessorBlock, count: Int) {
    let keys = block.keys
    let unknown = block.unknown
    guard let quotients else {
      for index in 0..<count { block.unknownKeys[index] = keys[unknown[index]] }
      return ce_label_keys(wordTable, block.unknownKeys, count, block.foundLabels)
    }

    for index in 0..<count {
      block.quotientHomes[index] = quotients.home(permutation.hash(keys[unknown[index]]))
      quotients.prefetch(block.quotientHomes[index])
    }

    @inline(__always)
    func note(_ index: Int, _ label: UInt64) {
      block.foundLabels[index] = UInt8(truncatingIfNeeded: ce_choose(keys[unknown[index]] > permutation.mask, 0, label))
    }

    var postponedCount = 0
    for index in 0..<count {
      if let label = quotients.labelAtOnce(block.quotientHomes[index]) {
        note(index, label)
      } else {
        block.postponed[postponedCount] = index
        postponedCount &+= 1
      }
    }
    for k in 0..<postponedCount {
      note(block.postponed[k], quotients.find(block.quotientHomes[block.postponed[k]]).label)
    }
  }

  /// - Returns: 0 if the key was inserted, or its label if it was already present.
  @inline(__always)
  func insert(_ key: UInt64, label: UInt64) -> UInt64 {
    if let quotients { return quotients.insert(permutation.hash(key), label: label) }
    return words.insert(label &<< 56 | key, wordHash(key)) { $0 & Self.keyMask == key } &>> 56
  }

  /// Inserts an entry that is known to be absent.
  @inline(__always)
  func enter(_ entry: UInt64) { _ = insert(entry & Self.keyMask, label: entry &>> 56) }

  // MARK: Many keys

  private var wordTable: ce_key_table { ce_key_table(slots: words.base, count: words.count, keyBits: size.keyBits) }

  /// No key may have too many bits.
  func find(_ keys: UnsafePointer<UInt64>, count: Int, labels: UnsafeMutablePointer<UInt8>) {
    guard quotients != nil else { return ce_label_keys(wordTable, keys, count, labels) }
    for k in 0..<count { prefetch(keys[k]) }
    for k in 0..<count { labels[k] = UInt8(truncatingIfNeeded: find(keys[k]).label) }
  }

  /// Looks up the label of each key, and inserts the absent keys. Copies those to `new`, and returns their number.
  ///
  /// - Parameter new: A buffer with room for all keys.
  func insert(
    _ keys: UnsafePointer<UInt64>, count: Int, labels: UnsafeMutablePointer<UInt8>, label: UInt64,
    new: UnsafeMutablePointer<UInt64>
  ) -> Int {
    guard let quotients else { return ce_insert_keys(wordTable, keys, count, labels, label, new) }

    let group = 256
    let permutation = permutation
    var newCount = 0
    withUnsafeTemporaryAllocation(of: (home: QuotientSlots.LinePosition, index: Int).self, capacity: group) { open in
      for first in stride(from: 0, to: count, by: group) {
        let size = Swift.min(group, count &- first)
        for k in 0..<size {
          open[k] = (quotients.home(permutation.hash(keys[first &+ k])), first &+ k)
          quotients.prefetch(open[k].home)
        }

        // The processor cannot predict whether a key is new, so this loop does not branch on it.
        var openCount = 0
        for k in 0..<size {
          let known = quotients.labelInFirstLine(open[k].home)
          labels[first &+ k] = UInt8(truncatingIfNeeded: known)
          open[openCount] = open[k]
          openCount &+= ce_one_if(known == 0)
        }

        for k in 0..<openCount {
          let known = quotients.insert(at: open[k].home, label: label)
          labels[open[k].index] = UInt8(truncatingIfNeeded: known)
          new[newCount] = keys[open[k].index]
          newCount &+= ce_one_if(known == 0)
        }
      }
    }
    return newCount
  }

  func keys(in slots: Range<Int>, label: UInt64) -> [UInt64] {
    guard quotients == nil else { return self[slots].filter { $0 >> 56 == label }.map { $0 & Self.keyMask } }
    return Array(unsafeUninitializedCapacity: slots.count) { keys, count in
      count = ce_select_keys(words.base + slots.lowerBound, slots.count, label, keys.baseAddress)
    }
  }

  // MARK: By slot

  /// The other table must have the same key length.
  func enter(_ slots: Range<Int>, of other: KeyTable) {
    if let quotients, let others = other.quotients { return quotients.enter(slots, of: others) }
    if quotients == nil && other.quotients == nil {
      return ce_enter_slots(wordTable, other.words.base + slots.lowerBound, slots.count)
    }
    for slot in slots where !other.isFree(slot) { enter(other[slot]) }
  }

  @inline(__always)
  func isFree(_ slot: Int) -> Bool { quotients?.isFree(slot) ?? (words[slot] == 0) }

  func setLabel(_ label: UInt64, at slot: Int) {
    if let quotients { return quotients.setLabel(label, at: slot) }
    words.base[slot] = label << 56 | words[slot] & Self.keyMask
  }

  /// Frees slots and releases their pages. Unless the range covers all slots, lookups no longer work afterwards.
  func clear(_ slots: Range<Int>) {
    let own = slots.clamped(to: 0..<size.slots)
    memory.clear(own.lowerBound * size.slotBytes..<own.upperBound * size.slotBytes)
    quotients?.clearList(slots)
  }
}

/// The table's entries, indexed by slot, with 0 for a free slot. An insertion can increase the number of slots.
extension KeyTable: RandomAccessCollection {
  var startIndex: Int { 0 }
  var endIndex: Int { quotients?.count ?? size.slots }

  @inline(__always)
  subscript(slot: Int) -> UInt64 {
    guard let quotients else { return words[slot] }
    let (label, hash) = quotients[slot]
    return label == 0 ? 0 : label &<< 56 | permutation.key(hash)
  }
}

extension KeyTable {
  /// The entries in some slots, without the free ones. Unoptimised code reads these much faster than a slice.
  struct Entries: Sequence, IteratorProtocol {
    fileprivate let table: KeyTable
    fileprivate var slot: Int
    fileprivate let end: Int

    @inline(__always)
    mutating func next() -> UInt64? {
      while slot < end {
        let entry: UInt64 = table[slot]
        slot &+= 1
        if entry != 0 { return entry }
      }
      return nil
    }
  }

  var entries: Entries { entries(in: indices) }

  func entries(in slots: Range<Int>) -> Entries { Entries(table: self, slot: slots.lowerBound, end: slots.upperBound) }
}
