internal import CDistCheckEngine
import DistCheckTables

/// One worker's access to a `CompactStore`.
struct CompactProbe: NumberedProbe {
  static var hasExactKeys: Bool { true }
  /// The placeholder key for a state that contains a new tree node. It has more than 56 bits, so it matches no table
  /// entry.
  static let noKey = UInt64.max

  private let shape: TreeShape
  /// Nil if states are not compressed to trees.
  private let trees: TreeCoder?
  let partKeys: PartKeys?
  let contentKeys: ContentKeys?
  private let table: KeyTable

  init(
    shape: TreeShape, nodes: NodeTable.Probe?, table: KeyTable, memoWidth: Int, encoding: KeyEncoding, worker: Int
  ) {
    self.shape = shape
    trees = encoding.isPlain ? nodes.map { TreeCoder(shape: shape, nodes: $0, memoWidth: memoWidth) } : nil
    partKeys = encoding.tables.map { PartKeys($0, worker: worker, nodes: nodes, table: table) }
    contentKeys = encoding.stepCache.map { ContentKeys(worker: $0.workers[worker], table: table) }
    self.table = table
  }

  // MARK: Keys

  @inline(__always)
  func load(
    _ frontierEntry: UnsafePointer<UInt64>, into packed: UnsafeMutablePointer<UInt64>,
    memo: UnsafeMutablePointer<UInt32>
  ) {
    if let trees { return trees.load(frontierEntry[0], into: packed, memo: memo) }
    if let contentKeys { return contentKeys.worker.restore(frontierEntry[0], into: packed) }
    if let partKeys { partKeys.restore(frontierEntry[0], into: packed) } else { packed[0] = frontierEntry[0] }
  }

  func loadTogether(_ frontierEntries: UnsafePointer<UInt64>, count: Int, into block: SuccessorBlock) -> Bool {
    guard let trees else { return false }
    for first in stride(from: 0, to: count, by: TreeScratch.capacity) {
      trees.load(
        frontierEntries + first, count: min(TreeScratch.capacity, count - first),
        into: block.packedSources + first * shape.width,
        memos: block.memos + first * trees.memoWidth, block.treeScratch)
    }
    return true
  }

  @inline(__always)
  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>) {
    if let trees {
      if block.excluded != nil { keys.update(repeating: Self.noKey, count: block.count) }
      trees.encode(block, into: keys, adds: false)
    } else if let partKeys {
      for k in 0..<block.count {
        keys[k] =
          block.excluded?[k] ?? false ? Self.noKey : partKeys.key(of: block.packed + k &* shape.width, adds: false)
      }
    } else if let contentKeys {
      for k in 0..<block.count {
        keys[k] = block.excluded?[k] ?? false ? Self.noKey : contentKeys.key(of: block.packed + k &* shape.width)
      }
    } else if let excluded = block.excluded {
      for k in 0..<block.count { keys[k] = excluded[k] ? Self.noKey : block.packed[k] }
    } else {
      for k in 0..<block.count { keys[k] = block.packed[k] }
    }
  }

  func completeKeys(of newCount: Int, in block: SuccessorBlock, _ encoding: EncodingBlock) {
    // For a small tree, `makeKey` is faster than finding the nodes that have changed.
    guard let trees, shape.leafCount > 4 else { return }
    block.hasFinalKey.update(repeating: true, count: encoding.count)
    for index in 0..<newCount where !block.isOutside[index] {
      block.hasFinalKey[block.newStates[index]] = block.keys[block.newStates[index]] != Self.noKey
    }
    var rest = encoding
    rest.excluded = UnsafePointer(block.hasFinalKey)
    trees.encode(rest, into: block.keys, adds: true)
  }

  /// Assigns numbers to any of the state's nodes that are new.
  @inline(never)
  func makeKey(_ packed: UnsafePointer<UInt64>) -> UInt64 {
    trees?.makeKey(packed) ?? partKeys?.key(of: packed, adds: true) ?? contentKeys?.key(of: packed) ?? packed[0]
  }

  /// Trees are encoded as differences from the first state in `block.packed`.
  func makeKeys(_ block: SuccessorBlock, count: Int) {
    for k in 0..<min(count, trees == nil ? count : 1) { block.keys[k] = makeKey(block.packed + k * shape.width) }
    guard let trees, count > 1 else { return }
    trees.load(block.keys[0], into: block.packedSources, memo: block.memos)
    block.runs[0] = SuccessorRun(end: count, source: 0, action: -1)
    let changes = EncodingBlock(
      count: count, packed: block.packed, sources: block.packedSources, memos: block.memos, runs: block.runs,
      scratch: block.treeScratch)
    trees.encode(changes, into: block.keys, adds: true)
  }

  /// Calls the body with every entry in a range of slots, and with a function that restores its state.
  func forEachState(slots range: Range<Int>, _ body: (UInt64, () -> UnsafePointer<UInt64>) -> Void) {
    forEachState(table.entries(in: range), body)
  }

  func forEachState(
    _ entries: some Sequence<UInt64>, _ body: (UInt64, () -> UnsafePointer<UInt64>) -> Void
  ) {
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: shape.width + 1) { packed in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: shape.nodeCount + 1) { memo in
        for entry in entries {
          body(entry) {
            var key = entry & KeyTable.keyMask
            load(&key, into: packed.baseAddress!, memo: memo.baseAddress!)
            return UnsafePointer(packed.baseAddress!)
          }
        }
      }
    }
  }

  func forEachFrontierEntry(
    _ frontierEntries: UnsafePointer<UInt64>, count: Int, _ body: (Int, UnsafePointer<UInt64>) -> Void
  ) {
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: shape.width + 1) { packed in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: shape.nodeCount + 1) { memo in
        for k in 0..<count {
          load(frontierEntries + k, into: packed.baseAddress!, memo: memo.baseAddress!)
          body(k, packed.baseAddress!)
        }
      }
    }
  }

  // MARK: Table

  @inline(__always)
  func prefetch(key: UInt64) { table.prefetch(key) }

  @inline(__always)
  func find(key: UInt64, _ packed: UnsafePointer<UInt64>) -> UInt64 { table.find(key).label }

  func findUnknown(_ block: SuccessorBlock, count: Int) { table.findUnknown(block, count: count) }

  @inline(__always)
  func insert(
    key: UInt64, _ packed: UnsafePointer<UInt64>, label: UInt64, frontierEntry: UnsafeMutablePointer<UInt64>
  ) -> UInt64 {
    let key = key == Self.noKey ? makeKey(packed) : key
    frontierEntry[0] = key
    return table.insert(key, label: label)
  }

  @inline(__always)
  func number(key: UInt64, _ packed: UnsafePointer<UInt64>) -> Int {
    let found = table.find(key)
    return found.label == 0 ? -1 : found.slot
  }

  @inline(__always)
  func prefetch(number: Int) { trees?.prefetch(table[number] & KeyTable.keyMask) }

  @inline(__always)
  func restore(_ number: Int, into packed: UnsafeMutablePointer<UInt64>, memo: UnsafeMutablePointer<UInt32>) {
    var key = table[number] & KeyTable.keyMask
    load(&key, into: packed, memo: memo)
  }

  /// Marks the states at depth `label` that also occur in the given entries from disk, and so are not new. Returns
  /// their number.
  func markDuplicates(_ entries: UnsafeBufferPointer<UInt64>, label: UInt64) -> Int {
    let distance = 16
    var marked = 0
    for index in 0..<entries.count {
      if index &+ distance < entries.count { prefetch(key: entries[index &+ distance] & KeyTable.keyMask) }
      let key = entries[index] & KeyTable.keyMask
      let found = table.find(key)
      if found.label == label {
        table.setLabel(DepthLabel.duplicate, at: found.slot)
        marked &+= 1
      }
    }
    return marked
  }

  func isDuplicate(_ key: UInt64) -> Bool { table.find(key).label == DepthLabel.duplicate }
}
