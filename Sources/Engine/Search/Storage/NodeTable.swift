internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// Assigns numbers to 64-bit values, which are the nodes of compressed state trees. Each value is stored once, however
/// many states share it.
///
/// Up to 2²⁸ values are stored in the order of their numbers. The index has 32-bit slots, with a 28-bit number and 4
/// bits of hash, and is never more than half full. A value takes 16 to 24 bytes.
struct NodeTable {
  static var idBits: Int { StorageThresholds.nodeBits }
  private static let idMask: UInt32 = (1 << 28) - 1

  private let shared: UnsafeMutablePointer<Shared>
  private let cursors: UnsafeMutablePointer<Cursor>
  private let workers: Int

  private struct Shared {
    var values: PagedMemory
    var index: PagedMemory
    var claims = Claims()
    var nextChunk: UInt64 = 0
  }

  /// How many node IDs a worker reserves at a time. `limit`, the maximum number of values, allows for reserved IDs that
  /// are never used.
  private let chunk: Int
  private let limit: Int

  /// The node IDs that one worker has reserved but not yet assigned.
  struct Cursor {
    var next = 0
    var end = 0
    /// The number of values that this worker has added since it last called `settle`.
    var made = 0
    /// Padding that keeps different workers' cursors in different cache lines.
    private let gap = CacheLineGap()
  }

  /// A value that a worker has found recently. Looking it up in the index again would cost two cache misses.
  fileprivate struct Recent {
    var value: UInt64
    var id: UInt32
  }
  private let recent: UnsafeMutablePointer<Recent>
  private static var recentCount: Int { Int(CE_RECENT_KEYS) }

  /// - Parameters:
  ///   - room: How many values a worker may claim at once.
  ///   - expected: About how many values there will be.
  init(workers: Int, room: Int, expected: Int = 0, _ thresholds: StorageThresholds) throws(OutOfMemory) {
    let slots = max(thresholds.nodeSlots, 4 * workers * room, 2 * expected)
    guard let values = PagedMemory.reserve(8 << Self.idBits) else { throw OutOfMemory() }
    guard let index = PagedMemory(byteCount: slots * 4) else {
      values.release()
      throw OutOfMemory()
    }
    self.workers = workers
    chunk = thresholds.nodeChunk
    limit = min(values.byteCount / 8, thresholds.nodeLimit) - (workers + 1) * chunk
    shared = .filled(with: Shared(values: values, index: index))
    cursors = .filled(with: Cursor(), count: workers)
    recent = .filled(with: Recent(value: 0, id: Probe.none), count: workers * Self.recentCount)
  }

  func deallocate() {
    shared.pointee.values.release()
    shared.pointee.index.release()
    shared.deallocate()
    cursors.deallocate()
    recent.deallocate()
  }

  /// The number of node IDs that are assigned or reserved.
  var count: Int { shared.pointee.claims.count }
  var byteCount: Int { Int(ce_load(nextChunk)) * chunk * 8 + shared.pointee.index.byteCount }

  func probe(worker: Int) -> Probe {
    Probe(
      values: shared.pointee.values.base.assumingMemoryBound(to: UInt64.self),
      slots: shared.pointee.index.base.assumingMemoryBound(to: UInt32.self),
      slotCount: shared.pointee.index.byteCount / 4, nextChunk: nextChunk, chunk: chunk, cursor: cursors + worker,
      recent: recent + worker * Self.recentCount)
  }

  private var nextChunk: UnsafeMutablePointer<UInt64> {
    (UnsafeMutableRawPointer(shared) + MemoryLayout<Shared>.offset(of: \.nextChunk)!)
      .assumingMemoryBound(to: UInt64.self)
  }

  // MARK: Growth

  func claim(_ values: Int) -> Bool {
    shared.pointee.claims.claim(values, limit: min(shared.pointee.index.byteCount / 8, limit))
  }

  func settle(_ claimed: Int, worker: Int) {
    assert(worker >= 0 && worker < workers)
    shared.pointee.claims.giveBack(claimed - cursors[worker].made)
    cursors[worker].made = 0
  }

  /// Makes room for another claim by every worker. No worker may be running.
  ///
  /// - Parameters:
  ///   - claim: How many values a worker claims at a time.
  ///   - maxBytes: The memory limit of the table.
  ///   - stripe: How many slots a worker goes through at a time.
  /// - Throws: `OutOfMemory` if numbers or memory have run out, or the growth was interrupted. The table is then
  ///   unchanged.
  func grow(claim: Int, maxBytes: Int, stripe: Int, _ work: StoreWork) throws(OutOfMemory) {
    let wanted = count + workers * claim
    guard wanted <= limit else { throw OutOfMemory() }
    var bytes = shared.pointee.index.byteCount
    while bytes / 8 < wanted { bytes *= 2 }
    guard bytes > shared.pointee.index.byteCount else { return }
    guard byteCount + bytes <= maxBytes, let larger = PagedMemory(byteCount: bytes) else { throw OutOfMemory() }

    let old = shared.pointee.index
    shared.pointee.index = larger
    let slots = old.base.assumingMemoryBound(to: UInt32.self)
    let isDone = work.pool.forEachRange(of: old.byteCount / 4, by: stripe) { worker, range in
      let probe = probe(worker: worker)
      for slot in range where slots[slot] != 0 { probe.enter(Int(slots[slot] & Self.idMask) - 1) }
      return worker > 0 || !work.shouldAbort()
    }

    if isDone {
      old.release()
    } else {
      shared.pointee.index = old
      larger.release()
      throw OutOfMemory()
    }
  }

  // MARK: Checkpoints

  private var slots: UnsafeBufferPointer<UInt32> {
    UnsafeBufferPointer(
      start: shared.pointee.index.base.assumingMemoryBound(to: UInt32.self), count: shared.pointee.index.byteCount / 4)
  }

  var entryCount: Int { slots.reduce(0) { $0 + ($1 != 0 ? 1 : 0) } }

  func save(to writer: inout CheckpointWriter) throws(FileError) {
    let values = shared.pointee.values.base.assumingMemoryBound(to: UInt64.self)
    for slot in slots where slot != 0 {
      let id = Int(slot & Self.idMask) - 1
      try writer.put(id)
      try writer.put(values[id])
    }
  }

  /// The table must be empty.
  func reserve(_ count: Int) throws(OutOfMemory) {
    var bytes = shared.pointee.index.byteCount
    while bytes / 8 < count { bytes *= 2 }
    try shared.pointee.index.enlarge(byteCount: bytes)
    shared.pointee.claims = Claims(count)
  }

  func restore(_ id: Int, _ value: UInt64) {
    assert(id >= 0 && id < Int(Self.idMask))
    shared.pointee.values.base.assumingMemoryBound(to: UInt64.self)[id] = value
    shared.pointee.nextChunk = max(shared.pointee.nextChunk, UInt64(id / chunk + 1))
    // Count whole chunks, because their unused numbers also count towards the limit.
    shared.pointee.claims = Claims(max(count, Int(shared.pointee.nextChunk) * chunk))
    probe(worker: 0).enter(id)
  }

  /// One worker's access to the table, for finding and assigning numbers. It is valid until the table grows.
  struct Probe {
    fileprivate let values: UnsafeMutablePointer<UInt64>
    fileprivate let slots: UnsafeMutablePointer<UInt32>
    fileprivate let slotCount: Int
    fileprivate let nextChunk: UnsafeMutablePointer<UInt64>
    fileprivate let chunk: Int
    fileprivate let cursor: UnsafeMutablePointer<Cursor>
    fileprivate let recent: UnsafeMutablePointer<Recent>

    @inline(__always)
    func value(_ id: UInt32) -> UInt64 {
      assert(id <= NodeTable.idMask)
      return values[Int(id)]
    }

    @inline(__always)
    func prefetchValue(_ id: UInt64) { ce_prefetch(values + Int(truncatingIfNeeded: id)) }

    static var none: UInt32 { UInt32.max }

    /// Returns `none` if the value is absent.
    @inline(__always)
    func find(_ value: UInt64) -> UInt32 { number(value) { _, _ in Self.none } }

    /// Returns `none` unless this worker has found the value recently.
    @inline(__always)
    func recentID(_ value: UInt64) -> UInt32 {
      let slot = recent + ce_recent_slot(value)
      return UInt32(truncatingIfNeeded: ce_choose(slot.pointee.value == value, UInt64(slot.pointee.id), .max))
    }

    @inline(__always)
    func findAndRemember(_ value: UInt64) -> UInt32 {
      let id = find(value)
      recent[ce_recent_slot(value)] = Recent(value: value, id: id)
      return id
    }

    @inline(__always)
    func addAndRemember(_ value: UInt64) -> UInt32 {
      let id = id(value)
      recent[ce_recent_slot(value)] = Recent(value: value, id: id)
      return id
    }

    @inline(__always)
    func prefetchSlot(_ value: UInt64) { ce_prefetch(slots + slot(hash: hash(value), of: slotCount)) }

    /// Prefetches the first stored value that a lookup of `value` would examine.
    @inline(__always)
    func prefetchCandidate(_ value: UInt64) {
      let entry = ce_load32(slots + slot(hash: hash(value), of: slotCount))
      ce_prefetch(values + (Int(entry & NodeTable.idMask) &- 1))
    }

    /// Assigns a number if the value has none. The caller must have claimed room.
    @inline(__always)
    func id(_ value: UInt64) -> UInt32 { number(value) { insert(value, tag: $0, at: $1) } }

    /// Returns the number of a value. If the value is absent, calls `otherwise` with its tag and the free slot at which
    /// the probe ended.
    @inline(__always)
    private func number(_ value: UInt64, otherwise: (_ tag: UInt32, _ index: Int) -> UInt32) -> UInt32 {
      let hash = hash(value)
      let tag = UInt32(truncatingIfNeeded: hash) << UInt32(NodeTable.idBits)
      var index = slot(hash: hash, of: slotCount)
      while true {
        let entry = ce_load32(slots + index)
        if entry == 0 { return otherwise(tag, index) }
        if (entry ^ tag) & ~NodeTable.idMask == 0 {
          let id = (entry & NodeTable.idMask) &- 1
          if values[Int(id)] == value { return id }
        }
        index = next(index)
      }
    }

    @inline(__always)
    private func next(_ index: Int) -> Int { index &+ 1 == slotCount ? 0 : index &+ 1 }

    @inline(never)
    private func insert(_ value: UInt64, tag: UInt32, at index: Int) -> UInt32 {
      if cursor.pointee.next == cursor.pointee.end {
        cursor.pointee.next = Int(ce_add(nextChunk, 1)) * chunk
        cursor.pointee.end = cursor.pointee.next + chunk
      }
      let new = cursor.pointee.next
      assert(new < Int(NodeTable.idMask))
      values[new] = value

      var index = index
      while true {
        var entry = ce_load32(slots + index)
        if entry == 0 {
          entry = ce_compare_exchange32(slots + index, 0, tag | UInt32(truncatingIfNeeded: new + 1))
          if entry == 0 {
            cursor.pointee.next = new + 1
            cursor.pointee.made &+= 1
            return UInt32(truncatingIfNeeded: new)
          }
        }
        let id = (entry & NodeTable.idMask) &- 1
        if (entry ^ tag) & ~NodeTable.idMask == 0 && values[Int(id)] == value { return id }
        index = next(index)
      }
    }

    fileprivate func enter(_ id: Int) {
      let hash = hash(values[id])
      let tag = UInt32(truncatingIfNeeded: hash) << UInt32(NodeTable.idBits)
      var index = slot(hash: hash, of: slotCount)
      let entry = tag | UInt32(truncatingIfNeeded: id + 1)
      while ce_load32(slots + index) != 0 || ce_compare_exchange32(slots + index, 0, entry) != 0 { index = next(index) }
    }
  }
}
