import DistCheckRuntime
import DistCheckTables

extension CompactStore: SavedStore {
  var newEntryCount: Int {
    table.entries.count { $0 >> 56 != DepthLabel.duplicate }
  }

  var checkpointFormat: CheckpointFile.Format { encoding.stepCache == nil ? .plain : .stepCache }

  func save(to writer: inout CheckpointWriter) throws(FileError) {
    if let cache = encoding.stepCache {
      try cache.save(to: &writer)
    } else {
      try writer.put(shapeSplitPoints.map { UInt64($0) })
      try writer.put(nodes?.entryCount ?? 0)
      try nodes?.save(to: &writer)
    }
    try writer.put(entryCount)
    for entry in table.entries { try writer.put(entry) }
  }

  func restore(from reader: inout CheckpointReader) throws(FileError) {
    let memory = ScratchMemory()
    defer { memory.deallocate() }
    let isState =
      if let cache = encoding.stepCache { try cache.restore(from: &reader) } else {
        try restoreTrees(from: &reader, memory)
      }

    let count = try reader.readCount("the number of states in memory")
    do throws(OutOfMemory) { try reserve(count) } catch { throw reader.outOfMemory }
    for _ in 0..<count {
      let entry = try reader.read()
      let label = entry >> 56
      let key = entry & (1 << 56 &- 1)
      guard label != 0, isState(key) else { throw reader.damaged("\(entry) is not a valid state") }
      guard table.insert(key, label: label) == 0 else { throw reader.damaged("a state occurs twice") }
    }
  }

  /// Returns a test of whether a key stands for a state.
  private func restoreTrees(from reader: inout CheckpointReader, _ memory: ScratchMemory) throws(FileError)
    -> (UInt64) -> Bool
  {
    var splitPoints: [Int] = []
    for word in try reader.readWords() {
      guard word < UInt64(bits) else { throw reader.damaged("\(word) is not a valid split point") }
      splitPoints.append(Int(word))
    }
    guard
      splitPoints == shapeSplitPoints
        || TreeShape.isShape(splitPoints, width: width, bits: bits) && !shapeSplitPoints.isEmpty
    else {
      throw reader.damaged("the split points \(splitPoints) are not valid")
    }
    do throws(OutOfMemory) { try adopt(splitPoints: splitPoints) } catch { throw reader.outOfMemory }

    let nodeCount = try reader.readCount("the number of nodes", words: 2)
    guard nodes != nil || nodeCount == 0 else { throw reader.damaged("the number of nodes is \(nodeCount)") }
    guard let nodes else { return { $0 >> UInt64(bits) == 0 } }

    do throws(OutOfMemory) { try nodes.reserve(nodeCount) } catch { throw reader.outOfMemory }
    var seen = BitSet()
    for _ in 0..<nodeCount {
      let id = try reader.readNumber("the ID of a tree node", atMost: (1 << NodeTable.idBits) - 2)
      let value = try reader.read()
      guard seen.insert(id), nodes.probe(worker: 0).find(value) == NodeTable.Probe.none else {
        throw reader.damaged("node \(id) occurs twice")
      }
      nodes.restore(id, value)
    }
    return TreeCheck(
      shape: shared.pointee.shape, nodes: nodes.probe(worker: 0), numbers: seen, memo: memory.allocate(memoWidth),
      packed: memory.allocate(width)
    ).isState
  }
}

/// Validates the keys in a checkpoint: all nodes of a key's tree must exist, and may set only bits that belong to a
/// state.
private struct TreeCheck {
  let shape: TreeShape
  let nodes: NodeTable.Probe
  let numbers: BitSet
  let memo: UnsafeMutablePointer<UInt32>
  let packed: UnsafeMutablePointer<UInt64>

  func isState(_ key: UInt64) -> Bool {
    func split(_ value: UInt64, _ left: Int, _ right: Int) {
      memo[left] = UInt32(value & (1 << UInt64(NodeTable.idBits) &- 1))
      memo[right] = UInt32(value >> UInt64(NodeTable.idBits))
    }
    split(key, shape.root.left, shape.root.right)
    for pair in shape.pairs.reversed() {
      guard numbers.contains(Int(memo[pair.node])) else { return false }
      let value = nodes.value(memo[pair.node])
      guard value >> 56 == 0 else { return false }
      split(value, pair.left, pair.right)
    }
    packed.update(repeating: 0, count: shape.width)
    for leaf in 0..<shape.leafCount {
      guard shape.isDirect(leaf) || numbers.contains(Int(memo[leaf])) else { return false }
      shape.put(value(leaf), leaf, into: packed)
    }
    return (0..<shape.leafCount).allSatisfy { shape.value($0, in: packed) == value($0) }
  }

  private func value(_ leaf: Int) -> UInt64 {
    shape.isDirect(leaf) ? UInt64(memo[leaf]) : nodes.value(memo[leaf])
  }
}

extension TreeShape {
  fileprivate static func isShape(_ splitPoints: [Int], width: Int, bits: Int) -> Bool {
    var rest = splitPoints[...]
    var ranges = [0..<bits]
    var nodes = 0
    while let range = ranges.popLast() {
      nodes += 1
      if range.count <= 64 && nodes > 1 { continue }
      guard let splitPoint = rest.popFirst(), range.dropFirst().contains(splitPoint), nodes <= nodeLimit(width: width)
      else {
        return false
      }
      ranges += [splitPoint..<range.upperBound, range.lowerBound..<splitPoint]
    }
    return rest.isEmpty && nodes <= nodeLimit(width: width)
  }
}
