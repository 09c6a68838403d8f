internal import CDistCheckEngine
import DistCheckTables

/// One worker's view of the keys of a `CompactStore` while the transition cache is on. It is valid until the store
/// grows.
///
/// The cache encodes a state by numbering the values of its parts. A short encoding is used directly as the key. A
/// longer one is split into two halves, which are interned in the node table. The highest bit of a key distinguishes
/// the two forms, so stored keys never change.
struct PartKeys {
  static var nodeCount: Int { 2 }
  static var nodeBits: Int { 27 }
  private static var halvedFlag: UInt64 { 1 << 55 }

  unowned(unsafe) let tables: TransitionTables
  unowned(unsafe) let worker: TableWorker
  let table: KeyTable
  /// Nil if every state fits directly in a key.
  private let nodes: NodeTable.Probe?
  private let halves: UnsafePointer<(ce_numbers, ce_numbers)>
  private let directLimit: UInt64

  init(_ tables: TransitionTables, worker: Int, nodes: NodeTable.Probe?, table: KeyTable) {
    self.tables = tables
    self.worker = tables.workers[worker]
    self.nodes = nodes
    self.table = table
    halves = tables.halves
    directLimit = 1 << tables.directBits
  }

  @inline(__always)
  private func isDirect(_ state: ce_numbers) -> Bool { state.high == 0 && state.low < directLimit }

  /// - Parameter adds: Whether to number new halves, for which room must have been reserved. If false, a state with a
  ///   new half has no key.
  @inline(__always)
  func key(of state: ce_numbers, adds: Bool) -> UInt64 {
    guard !isDirect(state), let nodes else { return state.low }
    let first = ce_extract_number(state, halves.pointee.0)
    let second = ce_extract_number(state, halves.pointee.1)
    return key(ofHalves: first, second, nodes, adds: adds)
  }

  @inline(__always)
  private func key(ofHalves first: UInt64, _ second: UInt64, _ nodes: NodeTable.Probe, adds: Bool) -> UInt64 {
    @inline(__always)
    func id(_ half: UInt64) -> UInt32 {
      var id = nodes.recentID(half)
      if id == NodeTable.Probe.none { id = nodes.findAndRemember(half) }
      return id == NodeTable.Probe.none && adds ? nodes.id(half) : id
    }
    let left = id(first)
    let right = id(second)
    guard left | right != NodeTable.Probe.none else { return CompactProbe.noKey }
    return Self.halvedFlag | UInt64(left) &<< Self.nodeBits | UInt64(right)
  }

  func key(of packed: UnsafePointer<UInt64>, adds: Bool) -> UInt64 {
    worker.numbers(of: packed).map { key(of: $0, adds: adds) } ?? CompactProbe.noKey
  }

  /// Computes the keys of the successors from the worker's latest cache lookup. Room must have been reserved.
  func makeKeys() {
    let descent = worker.descent
    guard let nodes, descent.pointee.hasLongSuccessor else { return }
    let states = descent.pointee.successors!
    let count = descent.pointee.stepCount

    // Process the states in groups, so that their cache misses overlap.
    let group = 64
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: 4 * group) { memory in
      let all = memory.baseAddress!
      let missed = memory.baseAddress! + 2 * group
      for first in stride(from: 0, to: count, by: group) {
        let size = min(group, count - first)
        ce_extract_halves(states + first, size, halves.pointee.0, halves.pointee.1, all)
        var missedCount = 0
        for k in 0..<2 * size {
          missed[missedCount] = all[k]
          missedCount &+= ce_one_if(
            nodes.recentID(all[k]) == NodeTable.Probe.none && !isDirect(states[first &+ k >> 1]))
        }

        for k in 0..<missedCount { nodes.prefetchSlot(missed[k]) }
        for k in 0..<missedCount { nodes.prefetchCandidate(missed[k]) }
        for k in 0..<missedCount { _ = nodes.findAndRemember(missed[k]) }
        for k in 0..<size where !isDirect(states[first &+ k]) {
          descent.pointee.keys[first &+ k] = key(ofHalves: all[2 &* k], all[2 &* k &+ 1], nodes, adds: true)
        }
      }
    }
  }

  @inline(__always)
  func state(of key: UInt64) -> ce_numbers {
    guard let nodes, key & Self.halvedFlag != 0 else { return ce_numbers(low: key, high: 0) }
    var state = ce_deposit_number(nodes.value(UInt32(left(of: key))), halves.pointee.0)
    state.formUnion(ce_deposit_number(nodes.value(UInt32(right(of: key))), halves.pointee.1))
    return state
  }

  @inline(__always)
  func state(inSlot slot: Int) -> ce_numbers { state(of: table[slot] & KeyTable.keyMask) }

  private func left(of key: UInt64) -> UInt64 { (key & ~Self.halvedFlag) &>> Self.nodeBits }
  private func right(of key: UInt64) -> UInt64 { key & (1 << Self.nodeBits - 1) }

  func load(_ keys: UnsafePointer<UInt64>, count: Int) {
    guard worker.load(keys, count: count) & Self.halvedFlag != 0 else { return }
    if let nodes {
      for k in 0..<count where keys[k] & Self.halvedFlag != 0 {
        nodes.prefetchValue(left(of: keys[k]))
        nodes.prefetchValue(right(of: keys[k]))
      }
    }
    let sources = worker.descent.pointee.sources!
    for k in 0..<count { sources[k] = state(of: keys[k]) }
  }

  func restore(_ key: UInt64, into packed: UnsafeMutablePointer<UInt64>) {
    worker.restore(state(of: key), into: packed)
  }

  /// Lists the steps of a stored state that change something, in the order of exploration, with the slots of their
  /// successors. The slot of a state that is not stored is -1. The search must have no symmetry.
  ///
  /// - Parameter components: Pass this if only cycles matter. A step that is not on any cycle then gets the slot -1
  ///   too.
  /// - Returns: The number of steps, or nil if the transition cache cannot list them or they may exceed `capacity`.
  func steps(
    ofSlot slot: Int, within components: PartComponents?, atMost capacity: Int, actions: UnsafeMutablePointer<Int32>,
    ordinals: UnsafeMutablePointer<UInt32>, slots: UnsafeMutablePointer<Int>
  ) -> Int? {
    let source = state(inSlot: slot)
    guard let outcomes = worker.outcomes(of: source), outcomes.count <= capacity else { return nil }

    var count = 0
    for listed in outcomes where listed.kind != CE_UNCHANGED {
      let outcome = worker.descent.pointee.outcome(at: listed.outcome)
      let isWanted = listed.kind == CE_STEP && components?.mayLieOnCycle(from: source, to: listed.successor) ?? true
      let key = isWanted ? key(of: listed.successor, adds: false) : CompactProbe.noKey
      table.prefetch(key)
      var index = count
      while index > 0, (actions[index - 1], ordinals[index - 1]) > (Int32(outcome.action), outcome.ordinal) {
        actions[index] = actions[index - 1]
        ordinals[index] = ordinals[index - 1]
        slots[index] = slots[index - 1]
        index &-= 1
      }
      actions[index] = Int32(outcome.action)
      ordinals[index] = outcome.ordinal
      slots[index] = Int(truncatingIfNeeded: key)
      count &+= 1
    }

    for k in 0..<count {
      let found = table.find(UInt64(truncatingIfNeeded: slots[k]))
      slots[k] = found.label == 0 ? -1 : found.slot
    }
    return count
  }
}
