import DistCheckRuntime

/// Describes how a packed state is compressed to 56 bits. Its bits are split into leaves, the leaves are numbered, and
/// the numbers are paired and numbered again until two are left.
///
/// The number of nodes depends on the split points: two halves that vary independently have few distinct values each.
/// So the split points are chosen from a sample of the states; see `init(width:bits:sample:_:)`.
struct TreeShape {
  /// A leaf of the tree, which covers at most 64 adjacent bits. A leaf of at most 28 bits is stored inline in its
  /// parent.
  struct BitField {
    var word: Int
    var shift: UInt64
    var spans: Bool
    var mask: UInt64
    var isDirect: Bool

    init(_ bits: Range<Int>) {
      word = bits.lowerBound / 64
      shift = UInt64(bits.lowerBound % 64)
      spans = word != (bits.upperBound - 1) / 64
      mask = UInt64.max >> UInt64(64 - bits.count)
      isDirect = bits.count <= NodeTable.idBits
    }

    @inline(__always)
    func value(in packed: UnsafePointer<UInt64>) -> UInt64 {
      var value = packed[word] &>> shift
      if spans { value |= packed[word &+ 1] &<< (64 &- shift) }
      return value & mask
    }
  }

  struct Pair {
    var node: Int
    var left: Int
    var right: Int
  }

  let width: Int
  let nodeCount: Int
  let leafCount: Int
  private let leafMemory: UnsafeMutablePointer<BitField>
  let pairs: UnsafeBufferPointer<Pair>
  let root: (left: Int, right: Int)
  /// For each node, the index in `pairs` of its parent, which is `pairs.count` for the root.
  let parents: UnsafeMutableBufferPointer<Int>
  /// For each word, the first leaf that has bits in it or after it.
  let firstLeaves: UnsafeMutableBufferPointer<Int>
  /// The split points in preorder: first the root, then the left subtree, then the right subtree.
  var splitPoints: [Int] { Array(splitPointMemory) }
  /// The split points are kept in a buffer to avoid reference counting, because every worker copies the shape for every
  /// block.
  private let splitPointMemory: UnsafeMutableBufferPointer<Int>
  private let memory: ScratchMemory

  static func nodeLimit(width: Int) -> Int { 16 * width }

  /// Creates a shape without a tree, for states that are small enough to be used directly as keys.
  init(directWidth: Int) {
    self.init(width: directWidth, leaves: [], pairs: [], root: (0, 0), splitPoints: [])
  }

  init(width: Int, bits: Int) { self.init(width: width, bits: bits) { ($0.lowerBound + $0.upperBound) / 2 } }

  /// The split points are in preorder.
  init(width: Int, bits: Int, splitPoints: [Int]) {
    var rest = splitPoints[...]
    self.init(width: width, bits: bits) { _ in rest.popFirst()! }
  }

  init(width: Int, bits: Int, split: (Range<Int>) -> Int) {
    var leaves: [Range<Int>] = []
    var splitPoints: [Int] = []
    indirect enum Tree {
      case leaf(Int)
      case pair(Tree, Tree)
    }
    func tree(_ range: Range<Int>, isRoot: Bool) -> Tree {
      if range.count <= 64 && !isRoot {
        leaves.append(range)
        return .leaf(leaves.count - 1)
      }
      let splitPoint = split(range)
      splitPoints.append(splitPoint)
      return .pair(
        tree(range.lowerBound..<splitPoint, isRoot: false), tree(splitPoint..<range.upperBound, isRoot: false))
    }
    guard case .pair(let left, let right) = tree(0..<bits, isRoot: true) else { preconditionFailure() }

    var pairs: [Pair] = []
    func number(_ tree: Tree) -> Int {
      switch tree {
      case .leaf(let index): return index
      case .pair(let left, let right):
        let halves = (left: number(left), right: number(right))
        pairs.append(Pair(node: leaves.count + pairs.count, left: halves.left, right: halves.right))
        return pairs.last!.node
      }
    }
    let root = (number(left), number(right))
    self.init(width: width, leaves: leaves, pairs: pairs, root: root, splitPoints: splitPoints)
  }

  private init(width: Int, leaves: [Range<Int>], pairs: [Pair], root: (Int, Int), splitPoints: [Int]) {
    self.width = width
    self.root = root
    memory = ScratchMemory()
    splitPointMemory = memory.copy(of: splitPoints)
    leafCount = leaves.count
    nodeCount = leaves.count + pairs.count
    leafMemory = memory.copy(of: leaves.map { BitField($0) }).baseAddress!
    self.pairs = UnsafeBufferPointer(memory.copy(of: pairs))

    parents = memory.copy(of: Array(repeating: pairs.count, count: nodeCount))
    for (index, pair) in pairs.enumerated() {
      parents[pair.left] = index
      parents[pair.right] = index
    }
    firstLeaves = memory.copy(
      of: (0..<width).map { word in leaves.indices.bisect { leaves[$0].upperBound > 64 * word } })
  }

  func deallocate() { memory.deallocate() }

  // MARK: Leaves

  @inline(__always)
  func isDirect(_ leaf: Int) -> Bool { leafMemory[leaf].isDirect }

  /// Whether a leaf or a pair gets its number from the node table.
  @inline(__always)
  func isNumbered(_ node: Int) -> Bool { node >= leafCount || !isDirect(node) }

  @inline(__always)
  func value(_ leaf: Int, in packed: UnsafePointer<UInt64>) -> UInt64 { leafMemory[leaf].value(in: packed) }

  @inline(__always)
  func field(of leaf: Int) -> BitField { leafMemory[leaf] }

  /// Flips bits of a leaf in a packed state.
  @inline(__always)
  func put(_ value: UInt64, _ leaf: Int, into packed: UnsafeMutablePointer<UInt64>) {
    let field = leafMemory[leaf]
    packed[field.word] ^= value &<< field.shift
    if field.spans { packed[field.word &+ 1] ^= value &>> (64 &- field.shift) }
  }
}
