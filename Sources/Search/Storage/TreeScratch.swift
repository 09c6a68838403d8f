/// The memory in which one worker numbers the nodes of many states at a time.
struct TreeScratch {
  static var capacity: Int { 128 }

  /// Each state's place in its block, and that of its source.
  let states = UnsafeMutablePointer<(place: Int, source: Int)>.allocate(capacity: capacity)
  /// The states for which the node at hand has to be looked up, with its value.
  let missed = UnsafeMutablePointer<(index: Int, value: UInt64)>.allocate(capacity: capacity)
  private let ids: UnsafeMutablePointer<UInt32>

  init(nodeCount: Int) { ids = .allocate(capacity: Self.capacity * nodeCount) }

  func deallocate() {
    states.deallocate()
    missed.deallocate()
    ids.deallocate()
  }

  /// By state, the number of a node.
  @inline(__always)
  func ids(of node: Int) -> UnsafeMutablePointer<UInt32> { ids + node &* Self.capacity }
}
