internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime

/// A store that keeps every packed state uncompressed, indexed by an open-addressing table.
///
/// The frontier entries are the states themselves, `width` words each. An entry of the table is 64 bits: 16 bits of the
/// hash, to reject nearly every other state without looking at it, 8 bits of depth, and 40 bits of index. The table
/// grows by half when it is three quarters full, and is then rebuilt from the states in one sequential pass, so the old
/// and the new table are never in memory together.
///
/// Insertion and lookup take O(1) expected time. A state takes `8 × width` bytes, plus 11 to 16 in the table.
struct FullStore: NumberedStore {
  let width: Int
  private let arena: FrontierArena
  private let workers: Int
  private let shared: UnsafeMutablePointer<Shared>

  private struct Shared {
    var table: PagedMemory
    var claims = Claims()
  }

  init(
    width: Int, arena: FrontierArena, workers: Int, _ thresholds: StorageThresholds = StorageThresholds()
  ) throws(OutOfMemory) {
    self.width = width
    self.arena = arena
    self.workers = workers
    let slots = max(thresholds.tableSlots, 4 * workers * SuccessorBlock.capacity)
    guard let table = PagedMemory(byteCount: slots * 8) else { throw OutOfMemory() }
    shared = .filled(with: Shared(table: table))
  }

  func deallocate() {
    shared.pointee.table.release()
    shared.deallocate()
  }

  var frontierEntryWords: Int { width }
  var memoWidth: Int { 0 }
  var keepsFrontiers: Bool { true }
  var byteCount: Int { shared.pointee.table.byteCount }

  func probe(worker: Int) -> FullProbe {
    FullProbe(states: arena.base, width: width, table: shared.pointee.table)
  }

  func checkInvariants(states: Int, frontier: [FrontierRun]) {
    assert(shared.pointee.claims.count == states, "a worker did not release its unused table reservation")
    assert(states * 8 < byteCount, "the table has no free slot")
    for run in frontier {
      let label = probe(worker: 0).find(key: hash(run.entries, width: width), run.entries)
      assert(label == DepthLabel.label(depth: run.depth), "a frontier state is stored with the wrong depth")
    }
  }

  // MARK: Numbers

  /// This store numbers states by their index in the arena.
  var numberLimit: Int { arena.entryLimit }

  func forEachNumber(frontierRuns: [FrontierRun], slice: Int, of slices: Int, _ body: (Int) -> Bool) {
    for run in frontierRuns[frontierRuns.count * slice / slices..<frontierRuns.count * (slice + 1) / slices] {
      let first = (run.entries - arena.base) / width
      for number in first..<first + run.count {
        if !body(number) { return }
      }
    }
  }

  // MARK: Growth

  func claim(_ states: Int) -> Bool {
    shared.pointee.claims.claim(states, limit: TableGrowth.threshold(bytes: shared.pointee.table.byteCount))
  }

  func settle(_ claimed: Int, inserted: Int, worker: Int) { shared.pointee.claims.giveBack(claimed - inserted) }

  func grow(frontierRuns: [FrontierRun], _ work: StoreWork) throws(OutOfMemory) {
    let old = shared.pointee.table.byteCount
    let bytes = TableGrowth.bytes(from: old, entries: shared.pointee.claims.count + workers * SuccessorBlock.capacity)
    guard bytes > old else { return }
    guard bytes <= work.maxBytes else { throw OutOfMemory() }
    // The new table is filled from the states, so the old table can be released first.
    let isLarger = shared.pointee.table.replace(byteCount: bytes)
    let isFilled = fill(frontierRuns, work)
    if !isLarger || !isFilled { throw OutOfMemory() }
  }

  /// The size of a table with room for 50% more than the given number of states.
  static func tableBytes(states: Int) -> Int { states * 2 * 8 }

  /// The store must be empty.
  func reserve(_ states: Int) throws(OutOfMemory) {
    try shared.pointee.table.enlarge(byteCount: Self.tableBytes(states: states))
    shared.pointee.claims = Claims(states)
  }

  /// The table must be empty. Returns false if interrupted.
  private func fill(_ frontierRuns: [FrontierRun], _ work: StoreWork) -> Bool {
    work.pool.forEachRange(of: frontierRuns.count, by: 1) { worker, range in
      let probe = probe(worker: worker)
      let block = 64
      withUnsafeTemporaryAllocation(of: UInt64.self, capacity: block) { keys in
        let run = frontierRuns[range.lowerBound]
        let label = DepthLabel.label(depth: run.depth)
        for first in stride(from: 0, to: run.count, by: block) {
          let last = min(first + block, run.count)
          for index in first..<last {
            keys[index - first] = hash(run.entries + index * width, width: width)
            probe.prefetch(key: keys[index - first])
          }
          for index in first..<last {
            probe.enter(key: keys[index - first], label: label, frontierEntry: run.entries + index * width)
          }
        }
      }
      return worker > 0 || !work.shouldAbort()
    }
  }
}

struct FullProbe: NumberedProbe {
  private let states: UnsafeMutablePointer<UInt64>
  private let width: Int
  private let slots: Slots

  private static let indexMask: UInt64 = (1 << 40) - 1
  private static let tagMask: UInt64 = 0xFFFF << 48

  fileprivate init(states: UnsafeMutablePointer<UInt64>, width: Int, table: PagedMemory) {
    self.states = states
    self.width = width
    slots = Slots(table)
  }

  @inline(__always)
  func load(
    _ frontierEntry: UnsafePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>,
    memo: UnsafeMutablePointer<UInt32>
  ) {
    for k in 0..<width { packed[k] = frontierEntry[k] }
  }

  /// In this store, a state's key is its hash.
  @inline(__always)
  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>) {
    block.hashStates(width: width, into: keys)
  }

  @inline(__always)
  func prefetch(key: UInt64) { slots.prefetch(key) }

  @inline(__always)
  func prefetchState(key: UInt64) {
    let entry = slots[slots.home(key)]
    if entry != 0 { ce_prefetch(state(entry)) }
  }

  /// Indices start at 1, so that an entry is never 0.
  @inline(__always)
  private func state(_ entry: UInt64) -> UnsafeMutablePointer<UInt64> {
    states + (Int(truncatingIfNeeded: entry & Self.indexMask) &- 1) &* width
  }

  /// The tag is the low bits of the hash, because the high bits choose the slot.
  @inline(__always)
  private func entry(key: UInt64, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>) -> UInt64 {
    key &<< 48 | label &<< 40 | UInt64(truncatingIfNeeded: (frontierEntry - states) / width &+ 1)
  }

  @inline(__always)
  private static func label(_ entry: UInt64) -> UInt64 { entry &>> 40 & 0xFF }

  /// Returns 0 if the state is absent.
  @inline(__always)
  private func entry(of key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64 {
    slots.find(key) { isEntry($0, of: key, packed) }.entry
  }

  @inline(__always)
  private func isEntry(_ entry: UInt64, of key: UInt64, _ packed: UnsafePointer<UInt64>) -> Bool {
    (entry ^ key &<< 48) & Self.tagMask == 0 && equal(state(entry), packed, width: width)
  }

  @inline(__always)
  func find(key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64 { Self.label(entry(of: key, packed)) }

  @inline(__always)
  func insert(
    key: UInt64, _ packed: UnsafePointer<UInt64>, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>
  ) -> UInt64 {
    for k in 0..<width { frontierEntry[k] = packed[k] }
    let new = entry(key: key, label: label, frontierEntry: frontierEntry)
    return Self.label(slots.insert(new, key) { isEntry($0, of: key, packed) })
  }

  /// Indices in entries start at 1, so an absent state gets the number -1.
  @inline(__always)
  func number(key: UInt64, _ packed: UnsafePointer<UInt64>) -> Int {
    Int(truncatingIfNeeded: entry(of: key, packed) & Self.indexMask) &- 1
  }

  @inline(__always)
  func restore(_ number: Int, into packed: UnsafeMutablePointer<UInt64>, memo: UnsafeMutablePointer<UInt32>) {
    load(states + number &* width, into: packed, memo: memo)
  }

  /// Inserts a state that is known to be absent from the table.
  @inline(__always)
  func enter(key: UInt64, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>) {
    slots.enter(entry(key: key, label: label, frontierEntry: frontierEntry), key)
  }
}
