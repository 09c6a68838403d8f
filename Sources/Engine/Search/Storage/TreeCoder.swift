internal import CDistCheckEngine
import DistCheckRuntime

/// Turns packed states into the keys of their trees and back, for one worker.
///
/// A group of states is encoded node by node, so that the memory latencies of one node's lookups overlap. Only the
/// nodes that differ from those of a similar state are visited.
struct TreeCoder {
  private static var idMask: UInt64 { 1 << 28 - 1 }
  private static var none: UInt32 { NodeTable.Probe.none }

  let shape: TreeShape
  let nodes: NodeTable.Probe
  let memoWidth: Int

  // MARK: From keys

  /// - Parameter memo: Receives the number of each node.
  @inline(__always)
  func load(_ key: UInt64, into packed: UnsafeMutablePointer<UInt64>, memo: UnsafeMutablePointer<UInt32>) {
    split(key, shape.root.left, shape.root.right, into: memo)
    for pair in shape.pairs.reversed() { split(nodes.value(memo[pair.node]), pair.left, pair.right, into: memo) }
    for word in 0..<shape.width { packed[word] = 0 }
    for leaf in 0..<shape.leafCount { shape.put(value(of: leaf, memo), leaf, into: packed) }
  }

  /// Loads up to `TreeScratch.capacity` states, as differences from the first.
  func load(
    _ keys: UnsafePointer<UInt64>, count: Int, into packed: UnsafeMutablePointer<UInt64>,
    memos: UnsafeMutablePointer<UInt32>, _ scratch: TreeScratch
  ) {
    load(keys[0], into: packed, memo: memos)
    guard count > 1 else { return }
    for k in 1..<count {
      (packed + k &* shape.width).update(from: packed, count: shape.width)
      (memos + k &* memoWidth).update(from: memos, count: shape.nodeCount)
    }

    @inline(__always)
    func descend(to left: Int, _ right: Int, in states: UInt64, _ value: (Int) -> UInt64) {
      var changedLeft: UInt64 = 0
      var changedRight: UInt64 = 0
      for k in states.bits {
        let memo = memos + k &* memoWidth
        split(value(k), left, right, into: memo)
        changedLeft |= Self.set(k, if: memo[left] != memos[left])
        changedRight |= Self.set(k, if: memo[right] != memos[right])
        if shape.isNumbered(left) { nodes.prefetchValue(UInt64(memo[left])) }
        if shape.isNumbered(right) { nodes.prefetchValue(UInt64(memo[right])) }
      }
      scratch.changedNodes[left] = changedLeft
      scratch.changedNodes[right] = changedRight
    }

    descend(to: shape.root.left, shape.root.right, in: UInt64.max >> (64 - count)) { keys[$0] }
    for pair in shape.pairs.reversed() {
      descend(to: pair.left, pair.right, in: scratch.changedNodes[pair.node]) {
        nodes.value(memos[$0 &* memoWidth &+ pair.node])
      }
    }

    for leaf in 0..<shape.leafCount {
      let first = value(of: leaf, memos)
      for k in scratch.changedNodes[leaf].bits {
        shape.put(first ^ value(of: leaf, memos + k &* memoWidth), leaf, into: packed + k &* shape.width)
      }
    }
  }

  @inline(__always)
  func prefetch(_ key: UInt64) {
    if shape.isNumbered(shape.root.left) { nodes.prefetchValue(key & Self.idMask) }
    if shape.isNumbered(shape.root.right) { nodes.prefetchValue(key &>> 28) }
  }

  @inline(__always)
  private func split(_ pair: UInt64, _ left: Int, _ right: Int, into memo: UnsafeMutablePointer<UInt32>) {
    memo[left] = UInt32(truncatingIfNeeded: pair & Self.idMask)
    memo[right] = UInt32(truncatingIfNeeded: pair &>> 28)
  }

  @inline(__always)
  private func value(of leaf: Int, _ memo: UnsafePointer<UInt32>) -> UInt64 {
    shape.isDirect(leaf) ? UInt64(memo[leaf]) : nodes.value(memo[leaf])
  }

  @inline(__always)
  private static func set(_ state: Int, if isMember: Bool) -> UInt64 {
    UInt64(truncatingIfNeeded: ce_one_if(isMember) &<< state)
  }

  // MARK: To keys

  /// Returns the key of a single state, and numbers its new nodes. The caller must have claimed room for them.
  func makeKey(_ packed: UnsafePointer<UInt64>) -> UInt64 {
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: shape.nodeCount) { ids in
      for leaf in 0..<shape.leafCount {
        let value = shape.value(leaf, in: packed)
        ids[leaf] = shape.isDirect(leaf) ? UInt32(truncatingIfNeeded: value) : nodes.id(value)
      }
      for pair in shape.pairs { ids[pair.node] = nodes.id(UInt64(ids[pair.left]) | UInt64(ids[pair.right]) &<< 28) }
      return UInt64(ids[shape.root.left]) | UInt64(ids[shape.root.right]) &<< 28
    }
  }

  /// Writes the keys of the states that are not excluded.
  ///
  /// - Parameter adds: Whether to number new nodes, for which the caller must have claimed room. Otherwise a state with
  ///   a new node gets `noKey`.
  func encode(_ block: EncodingBlock, into keys: UnsafeMutablePointer<UInt64>, adds: Bool) {
    var run = block.runs
    var count = 0
    var orphans: UInt64 = 0
    for k in 0..<block.count {
      // Runs are never empty, so advancing by at most one run is enough.
      run += ce_one_if(k == run.pointee.end)
      let source = block.hasMemos ? run.pointee.source : -1
      let isWanted = !(block.excluded?[k] ?? false)
      block.scratch.states[count] = TreeScratch.State(
        packed: block.packed + k &* shape.width, source: block.sources + max(0, source) &* shape.width,
        memo: block.memos + max(0, source) &* memoWidth, key: keys + k)
      if source < 0 { orphans |= Self.set(count, if: isWanted) }
      count &+= ce_one_if(isWanted)
      guard count == TreeScratch.capacity else { continue }
      encode(count, orphans: orphans, block.scratch, adds: adds)
      count = 0
      orphans = 0
    }
    if count > 0 { encode(count, orphans: orphans, block.scratch, adds: adds) }
  }

  /// - Parameter orphans: The states without a source, all of whose nodes count as changed.
  private func encode(_ count: Int, orphans: UInt64, _ scratch: TreeScratch, adds: Bool) {
    let states = scratch.states

    @inline(__always)
    func pair(_ left: Int, _ right: Int, in state: Int) -> (bits: UInt64, isValue: Bool) {
      @inline(__always)
      func id(_ node: Int) -> UInt64 {
        ce_choose(
          scratch.changedNodes[node] &>> state & 1 == 1, UInt64(scratch.ids(of: node)[state]),
          UInt64(states[state].memo[node]))
      }
      return (id(left) | id(right) &<< 28, id(left) | id(right) != Self.none)
    }

    /// - Parameter value: The node's value in a given state. The node has no value if one of its children has no
    ///   number.
    @inline(__always)
    func number(_ node: Int, _ value: (Int) -> (bits: UInt64, isValue: Bool)) {
      let ids = scratch.ids(of: node)
      var missed = 0
      for state in scratch.changedNodes[node].bits {
        let value = value(state)
        let id = nodes.recentID(value.bits)
        ids[state] = value.isValue ? id : Self.none
        scratch.missed[missed] = (state, value.bits)
        missed &+= ce_one_if(value.isValue) & ce_one_if(id == Self.none)
      }
      let lookups = UnsafeBufferPointer(start: scratch.missed, count: missed)
      for lookup in lookups { nodes.prefetchSlot(lookup.value) }
      for lookup in lookups { nodes.prefetchCandidate(lookup.value) }
      for lookup in lookups {
        ids[lookup.index] = adds ? nodes.addAndRemember(lookup.value) : nodes.findAndRemember(lookup.value)
      }
    }

    @inline(__always)
    func noteChange(of node: Int, in states: UInt64) {
      scratch.changedNodes[node] = states
      scratch.waitingPairs[shape.parents[node] &>> 6] |= 1 &<< UInt64(truncatingIfNeeded: shape.parents[node])
    }

    @inline(__always)
    func visit(_ leaf: Int, _ field: TreeShape.BitField) {
      var changed = orphans
      for state in (scratch.changedWords[field.word] | scratch.changedWords[field.word &+ ce_one_if(field.spans)]).bits
      {
        let value = field.value(in: states[state].packed)
        changed |= Self.set(state, if: value != field.value(in: states[state].source))
        scratch.ids(of: leaf)[state] = UInt32(truncatingIfNeeded: value)
      }
      guard changed != 0 else { return }
      noteChange(of: leaf, in: changed)
      if !field.isDirect { number(leaf) { (field.value(in: states[$0].packed), true) } }
    }

    // A large state has hundreds of nodes, and the steps from one state change few of them.
    findChangedWords(count, orphans: orphans, scratch)
    scratch.changedNodes.update(repeating: 0, count: shape.nodeCount)
    scratch.waitingPairs.update(repeating: 0, count: shape.pairs.count &>> 6 &+ 1)
    var leaf = 0
    for word in 0..<shape.width where scratch.changedWords[word] != 0 {
      leaf = max(leaf, shape.firstLeaves[word])
      while leaf < shape.leafCount, case let field = shape.field(of: leaf), field.word <= word {
        visit(leaf, field)
        leaf &+= 1
      }
    }

    // A pair comes after its children.
    for word in 0...shape.pairs.count &>> 6 {
      while case let waiting = scratch.waitingPairs[word], waiting != 0 {
        scratch.waitingPairs[word] = waiting & (waiting &- 1)
        guard case let index = word &<< 6 &+ waiting.trailingZeroBitCount, index < shape.pairs.count else { break }
        let node = shape.pairs[index]
        noteChange(of: node.node, in: scratch.changedNodes[node.left] | scratch.changedNodes[node.right])
        number(node.node) { pair(node.left, node.right, in: $0) }
      }
    }

    for state in 0..<count {
      let root = pair(shape.root.left, shape.root.right, in: state)
      states[state].key.pointee = ce_choose(root.isValue, root.bits, CompactProbe.noKey)
    }
  }

  /// Compares four words at a time. Any leftover words are simply treated as changed, so small states skip the
  /// comparison.
  @inline(__always)
  private func findChangedWords(_ count: Int, orphans: UInt64, _ scratch: TreeScratch) {
    var word = 0
    while word &+ 4 < shape.width {
      var changed = orphans
      for state in 0..<count {
        var difference: UInt64 = 0
        for k in 0..<4 {
          difference |= scratch.states[state].packed[word &+ k] ^ scratch.states[state].source[word &+ k]
        }
        changed |= Self.set(state, if: difference != 0)
      }
      for k in 0..<4 { scratch.changedWords[word &+ k] = changed }
      word &+= 4
    }
    for k in 0..<4 { scratch.changedWords[word &+ k] = UInt64.max &>> (64 &- count) }
  }
}
