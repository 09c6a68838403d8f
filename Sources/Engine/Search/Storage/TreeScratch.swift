import DistCheckRuntime

/// The memory in which one worker goes through the trees of a group of states, node by node. A set of these states is a word.
struct TreeScratch {
  static var capacity: Int { 64 }

  struct State {
    var packed: UnsafePointer<UInt64>
    /// The state from which it differs in few nodes, and the numbers of that one's nodes.
    var source: UnsafePointer<UInt64>
    var memo: UnsafePointer<UInt32>
    var key: UnsafeMutablePointer<UInt64>
  }

  let states: UnsafeMutablePointer<State>
  /// By word and by node, the states that differ there from their sources.
  let changedWords: UnsafeMutablePointer<UInt64>
  let changedNodes: UnsafeMutablePointer<UInt64>
  /// The states for which the node at hand has to be looked up, with its value.
  let missed: UnsafeMutablePointer<(index: Int, value: UInt64)>
  private let ids: UnsafeMutablePointer<UInt32>

  /// - Parameter memoWidth: No less than the number of nodes.
  init(memoWidth: Int, in memory: ScratchMemory) {
    states = memory.allocate(Self.capacity)
    changedWords = memory.allocate(memoWidth)
    changedNodes = memory.allocate(memoWidth)
    missed = memory.allocate(Self.capacity)
    ids = memory.allocate(Self.capacity * memoWidth)
  }

  /// By state, the number of a node that has changed.
  @inline(__always)
  func ids(of node: Int) -> UnsafeMutablePointer<UInt32> { ids + node &* Self.capacity }
}
