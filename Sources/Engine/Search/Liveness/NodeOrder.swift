internal import CDistCheckEngine
import DistCheckRuntime

/// The status of each node of a product, in four bytes. A node is unvisited, or has a position on the path of a search
/// (counted from 1), or has a result.
///
/// Several searches can share the nodes. A node on the path of one search is `taken` for the others.
struct NodeOrder {
  /// The results of a finished node: `dead` if it is on no fair cycle, and `fair` if it is on one.
  static var dead: UInt32 { .max }
  static var fair: UInt32 { .max - 1 }
  static var taken: UInt32 { .max - 2 }
  /// How many bits hold the position when searches share the nodes. The bits above hold the number of the search.
  private static var positionBits: UInt32 { 26 }
  static var maxSearches: Int { 62 }
  /// An exclusive upper bound on node numbers.
  private static var nodeLimit: Int { Int(UInt32.max) - 2 }

  private let memory: PagedMemory
  private let words: UnsafeMutablePointer<UInt32>
  /// The number of the search, in the bits above the position. It is 0 if the nodes are not shared.
  private let owner: UInt32
  let maxPosition: UInt32

  init(nodes: Int) throws(OutOfMemory) {
    self.init(try Self.array(nodes: nodes), owner: 0, maxPosition: Self.taken - 1)
  }

  private init(_ memory: PagedMemory, owner: UInt32, maxPosition: UInt32) {
    self.memory = memory
    words = memory.base.assumingMemoryBound(to: UInt32.self)
    self.owner = owner
    self.maxPosition = maxPosition
  }

  static func array(nodes: Int) throws(OutOfMemory) -> PagedMemory {
    guard nodes < nodeLimit, let memory = PagedMemory(byteCount: max(8, nodes * 4)) else { throw OutOfMemory() }
    return memory
  }

  /// A view of the same nodes for one of the searches that share them.
  func shared(by search: Int) -> NodeOrder {
    assert(search >= 0 && search < Self.maxSearches)
    return NodeOrder(memory, owner: UInt32(search + 1) << Self.positionBits, maxPosition: 1 << Self.positionBits - 1)
  }

  func release() { memory.release() }

  var byteCount: Int { memory.byteCount }

  @inline(__always)
  func prefetch(_ node: Int) { ce_prefetch(words + node) }

  /// The status of a node: 0 if unvisited, its position on this search's path, or `dead`, `fair` or `taken`.
  @inline(__always)
  subscript(node: Int) -> UInt32 {
    let word = ce_load32(words + node)
    if word == 0 || word > Self.taken { return word }
    let position = word ^ owner
    return position <= maxPosition ? position : Self.taken
  }

  /// Puts an unvisited node at a position on this search's path. Returns false if another search was faster.
  @inline(__always)
  func take(_ node: Int, to position: UInt32) -> Bool { write(owner | position, where: node) }

  /// Records that an unvisited node is on no cycle. Returns false if another search was faster.
  @inline(__always)
  func dismiss(_ node: Int) -> Bool { write(Self.dead, where: node) }

  /// Sets the status of a node, provided that the node is unvisited or reserved for this search.
  @inline(__always)
  private func write(_ new: UInt32, where node: Int) -> Bool {
    let word = ce_load32(words + node)
    return (word == 0 || word == owner) && ce_compare_exchange32(words + node, word, new) == word
  }

  @inline(__always)
  func close(_ node: Int, as result: UInt32) { ce_store32(words + node, result) }

  /// Forgets the position of a node on this search's path. Other searches still cannot take the node.
  func reserve(_ node: Int) { ce_store32(words + node, owner) }

  /// Releases a node from this search's path, so that any search can take it.
  func leave(_ node: Int) { ce_store32(words + node, 0) }

  /// One plus the number of the search that has a node on its path, or 0 if no search does.
  func owner(of node: Int) -> UInt32 {
    let word = ce_load32(words + node)
    return word > Self.taken ? 0 : word >> Self.positionBits
  }

  /// Whether this search has a lower number than the given owner.
  func isBefore(_ other: UInt32) -> Bool { owner >> Self.positionBits < other }
}
