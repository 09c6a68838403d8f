import DistCheckRuntime

/// One worker's scratch memory for processing the trees of a group of states, node by node. A set of these states is a
/// bit mask in one word.
struct TreeScratch {
  static var capacity: Int { 64 }

  struct State {
    var packed: UnsafePointer<UInt64>
    /// A similar state, which shares most tree nodes with this one. `memo` has its node numbers.
    var source: UnsafePointer<UInt64>
    var memo: UnsafePointer<UInt32>
    var key: UnsafeMutablePointer<UInt64>
  }

  let states: UnsafeMutablePointer<State>
  /// For each word and each node, the set of states that differ from their sources there.
  let changedWords: UnsafeMutablePointer<UInt64>
  let changedNodes: UnsafeMutablePointer<UInt64>
  /// A bit for each pair that has a changed child, and has not been numbered yet.
  let waitingPairs: UnsafeMutablePointer<UInt64>
  /// The states for which the current node has to be looked up, each with the node's value.
  let missed: UnsafeMutablePointer<(index: Int, value: UInt64)>
  private let ids: UnsafeMutablePointer<UInt32>

  /// - Parameter memoWidth: At least the number of nodes.
  init(memoWidth: Int, in memory: ScratchMemory) {
    states = memory.allocate(Self.capacity)
    changedWords = memory.allocate(memoWidth)
    changedNodes = memory.allocate(memoWidth)
    waitingPairs = memory.allocate(memoWidth / 64 + 1)
    missed = memory.allocate(Self.capacity)
    ids = memory.allocate(Self.capacity * memoWidth)
  }

  /// The numbers of a changed node, indexed by state.
  @inline(__always)
  func ids(of node: Int) -> UnsafeMutablePointer<UInt32> { ids + node &* Self.capacity }
}
