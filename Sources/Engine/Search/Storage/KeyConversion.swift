internal import CDistCheckEngine
import DistCheckKernel
import DistCheckRuntime
import DistCheckTables

/// Computes new keys for all states of a store, and for all frontier entries that are still needed. The new keys come
/// from a different tree shape or from a cache.
///
/// The store's table, its nodes and the frontier entries do not change until `exchange` is called.
final class KeyConversion {
  private var table: KeyTable
  /// Nil if the keys need no tree nodes.
  private var nodes: NodeTable?
  private var encoding: KeyEncoding
  private(set) var convertedStates = 0
  private var shape: TreeShape
  private let nodesPerState: Int
  private let old: CompactStore
  private let slotCount: Int
  private let frontierRuns: [FrontierRun]
  /// The new keys of all frontier entries, one after another, and for each run the index of its first key.
  private let keys: PagedMemory
  private let firstKeys: [Int]
  private let frontierEntryCount: Int
  private let work: StoreWork
  private let block: Int

  init(
    _ store: CompactStore, to shape: TreeShape, encoding: KeyEncoding = .plain, _ frontierRuns: [FrontierRun],
    expectedNodes: Int, _ work: StoreWork
  ) throws(OutOfMemory) {
    old = store
    self.shape = shape
    self.encoding = encoding
    nodesPerState = encoding.isPlain ? shape.nodeCount : PartKeys.nodeCount
    self.frontierRuns = frontierRuns
    self.work = work
    block = store.thresholds.conversionBlock
    slotCount = store.table.count

    var first = 0
    firstKeys = frontierRuns.map { run in
      defer { first += run.count }
      return first
    }
    frontierEntryCount = first

    let table = try KeyTable(store.table.size, store.thresholds)
    guard let keys = PagedMemory(byteCount: max(1, frontierEntryCount) * 8) else {
      table.release()
      throw OutOfMemory()
    }
    self.table = table
    self.keys = keys

    do {
      var thresholds = store.thresholds
      if encoding.tables != nil { thresholds.nodeLimit = min(thresholds.nodeLimit, 1 << PartKeys.nodeBits) }
      nodes =
        store.bits <= CompactStore.directBits || encoding.stepCache != nil
        ? nil
        : try NodeTable(
          workers: store.workers, room: SuccessorBlock.capacity * nodesPerState, expected: expectedNodes, thresholds)
    } catch {
      table.release()
      keys.release()
      throw error
    }
  }

  private enum Signal { static let room: UInt64 = 1, giveUp: UInt64 = 2 }

  /// Returns false if the conversion ran out of time or memory, or if the search has to stop.
  func run(until deadline: ContinuousClock.Instant?) -> Bool {
    let memory = ScratchMemory()
    let signal: UnsafeMutablePointer<UInt64> = memory.zeros(2)
    let nextBlock = signal + 1
    // For each worker, the block whose nodes did not fit. The worker resumes that block once the node table has grown.
    let pending = memory.copy(of: [Range<Int>](repeating: 0..<0, count: work.pool.count))
    defer {
      convertedStates = Int(nextBlock.pointee) * block
      memory.deallocate()
    }

    let total = slotCount + frontierEntryCount
    while true {
      signal.pointee = 0
      work.pool.run(alone: total <= 4 * block) { worker in
        let probe = CompactProbe(
          shape: shape, nodes: nodes?.probe(worker: worker), table: table, memoWidth: old.memoWidth, encoding: encoding,
          worker: worker)
        let oldProbe = old.probe(worker: worker)
        let group = SuccessorBlock(
          stateWords: 0, width: old.width, memoWidth: old.memoWidth, capacity: TreeScratch.capacity)
        defer { group.deallocate() }
        while ce_load(signal) == 0 {
          if pending[worker].isEmpty {
            let first = Int(ce_add(nextBlock, 1)) * block
            guard first < total else { return }
            pending[worker] = first..<min(first + block, total)
          }
          let claimed = pending[worker].count * nodesPerState
          guard nodes?.claim(claimed) ?? true else { return ce_store(signal, Signal.room) }
          convert(pending[worker], from: oldProbe, to: probe, group)
          nodes?.settle(claimed, worker: worker)
          pending[worker] = 0..<0
          if worker == 0, work.shouldAbort() || deadline.map({ .now > $0 }) ?? false { ce_store(signal, Signal.giveUp) }
        }
      }

      if signal.pointee == Signal.giveUp || encoding.isExhausted { return false }
      if signal.pointee == 0 { return true }
      let most = work.maxBytes - old.byteCount - table.byteCount
      let stripe = old.thresholds.stripeSlots
      guard (try? nodes?.grow(claim: block * nodesPerState, maxBytes: most, stripe: stripe, work)) != nil else {
        return false
      }
    }
  }

  /// Converts a range of indices. The slots of the table are numbered first, followed by the frontier entries.
  private func convert(_ range: Range<Int>, from old: CompactProbe, to new: CompactProbe, _ group: SuccessorBlock) {
    assert(range.lowerBound >= 0 && range.upperBound <= slotCount + frontierEntryCount)
    let width = shape.width
    let table = table
    let slots = range.clamped(to: 0..<slotCount)
    for first in stride(from: slots.lowerBound, to: slots.upperBound, by: group.capacity) {
      let part = first..<min(first + group.capacity, slots.upperBound)
      var count = 0
      for slot in part { old.prefetch(number: slot) }
      old.forEachState(slots: part) { entry, packed in
        (group.packed + count * width).update(from: packed(), count: width)
        group.labels[count] = UInt8(entry >> 56)
        count += 1
      }
      new.makeKeys(group, count: count)
      for k in 0..<count { table.prefetch(group.keys[k]) }
      for k in 0..<count where group.keys[k] != CompactProbe.noKey {
        table.enter(UInt64(group.labels[k]) << 56 | group.keys[k])
      }
    }

    guard range.upperBound > slotCount else { return }
    let wanted = max(0, range.lowerBound - slotCount)..<(range.upperBound - slotCount)
    let keys = keys.base.assumingMemoryBound(to: UInt64.self)
    // The last run that begins at or before the first wanted entry.
    var low = firstKeys.lastIndex(ofPrefix: { $0 <= wanted.lowerBound })
    var next = wanted.lowerBound
    while next < wanted.upperBound {
      let run = frontierRuns[low]
      let offset = next - firstKeys[low]
      let count = min(run.count - offset, wanted.upperBound - next, group.capacity)
      old.forEachFrontierEntry(run.entries + offset, count: count) { index, packed in
        (group.packed + index * width).update(from: packed, count: width)
      }
      new.makeKeys(group, count: count)
      (keys + next).update(from: group.keys, count: count)
      next += count
      if offset + count == run.count { low += 1 }
    }
  }

  /// Exchanges the keys of the store and of the frontier entries with the converted ones. A second call undoes that.
  func exchange() {
    swap(&old.shared.pointee.table, &table)
    swap(&old.shared.pointee.nodes, &nodes)
    swap(&old.shared.pointee.shape, &shape)
    swap(&old.shared.pointee.encoding, &encoding)
    let keys = keys.base.assumingMemoryBound(to: UInt64.self)
    for (run, first) in zip(frontierRuns, firstKeys) {
      for k in 0..<run.count { swap(&run.entries[k], &keys[first + k]) }
    }
  }

  /// Releases the set of keys that the store is not using: the old set after an exchange, and otherwise the new one.
  func release() {
    table.release()
    nodes?.deallocate()
    shape.deallocate()
    keys.release()
  }
}
